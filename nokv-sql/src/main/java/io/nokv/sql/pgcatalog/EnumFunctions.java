package io.nokv.sql.pgcatalog;

import io.nokv.sql.array.ArrayValue;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.type.EnumType;
import io.nokv.sql.type.EnumValue;
import io.nokv.sql.typing.Computed;
import io.nokv.sql.typing.FunctionTable;
import io.nokv.sql.typing.Resolution;
import io.nokv.sql.typing.Rule;
import java.util.Collections;
import java.util.List;
import java.util.function.BiFunction;
import org.apache.calcite.rel.type.RelDataType;

/** The functions that list the values of their arguments' enum type. */
final class EnumFunctions {
    private EnumFunctions() {}

    static void register(FunctionTable table) {
        add(table, "ENUM_FIRST", false, (type, _) -> nonEmpty(type).getFirst());
        add(table, "ENUM_LAST", false, (type, _) -> nonEmpty(type).getLast());
        add(table, "ENUM_RANGE", true, (type, bounds) -> ArrayValue.of(type, type.values().stream()
                .filter(value -> bounds.length == 1 || ((bounds[0] == null || type.compare(bounds[0], value) <= 0)
                        && (bounds[1] == null || type.compare(value, bounds[1]) <= 0)))
                .toList()));
    }

    private static List<EnumValue> nonEmpty(EnumType type) {
        List<EnumValue> values = type.values();
        if (values.isEmpty()) {
            throw SqlState.WRONG_OBJECT_STATE.failure("enum " + type.name() + " contains no values");
        }
        return values;
    }

    private static void add(FunctionTable table, String name, boolean isRange,
            BiFunction<EnumType, Object[], Object> body) {
        table.add(name, (Rule) (resolver, operands) -> {
            RelDataType common = resolver.commonType(operands);
            EnumType type = EnumType.of(common);
            if (common == null || type == null || common.getComponentType() != null
                    || operands.size() > (isRange ? 2 : 1)) {
                return null;
            }
            return new Resolution(Collections.nCopies(operands.size(), common),
                    isRange ? resolver.arrayOf(common) : common,
                    Resolution.Builder.of(new Computed(name, false, (_, arguments) -> (row, frame) -> body.apply(type,
                            arguments.stream().map(argument -> argument.eval(row, frame)).toArray()))));
        });
    }
}
