package io.nokv.sql.expr;

import static io.nokv.sql.expr.Arithmetic.strict;

import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import org.apache.calcite.rel.type.RelDataType;

/** The implementations of the operators that the planner creates or inspects, by name. */
final class ScalarFunctions {
    /** Makes the closure of one call. */
    interface Maker {
        Expr make(RelDataType type, Expr[] arguments);
    }

    private static final Map<String, Maker> BY_NAME = new HashMap<>();

    private ScalarFunctions() {}

    /** Null when there is none. */
    static Maker find(String name) {
        return BY_NAME.get(name.toUpperCase(Locale.ROOT));
    }

    static {
        putText("||", (_, a) -> strict(a, ScalarFunctions::concat));
        namespace();
    }

    private static void namespace() {

        put("NOKV_CASE", (_, a) -> Conditions.choose(a));
        NamespaceFunctions.register(ScalarFunctions::put);
    }

    /** For functions whose time grows with their texts: a check point each. */
    private static void putText(String name, Maker maker) {
        put(name, (type, arguments) -> {
            Expr function = maker.make(type, arguments);
            return (row, frame) -> {
                frame.tick();
                return function.eval(row, frame);
            };
        });
    }

    private static void put(String name, Maker maker) {
        BY_NAME.put(name, maker);
    }

    private static Object concat(Object[] values) {
        if (values[0] instanceof byte[]) {
            java.io.ByteArrayOutputStream out = new java.io.ByteArrayOutputStream();
            for (Object value : values) {
                out.writeBytes((byte[]) value);
                if (out.size() > Texts.MAX_CHARS) {
                    throw Texts.tooLong();
                }
            }
            return out.toByteArray();
        }
        StringBuilder out = new StringBuilder();
        for (Object value : values) {
            Texts.append(out, (String) value, 0, ((String) value).length());
        }
        return out.toString();
    }
}
