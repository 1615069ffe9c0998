package io.nokv.sql.composite;

import io.nokv.sql.api.Column;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.expr.Infinity;
import io.nokv.sql.expr.Values;
import io.nokv.sql.row.Trees;
import io.nokv.sql.type.Dialect;
import io.nokv.sql.typing.Computed;
import io.nokv.sql.typing.FunctionTable;
import io.nokv.sql.typing.Resolution;
import io.nokv.sql.typing.Signature;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.apache.calcite.sql.SqlCall;
import org.apache.calcite.sql.SqlLiteral;
import org.apache.calcite.sql.SqlNode;
import org.jspecify.annotations.Nullable;

/**
 * The tests {@code range @> value}, {@code value <@ range} and {@code range && range}, where each range is a constructor such as
 * {@code tstzrange(a, b)}. There are no values of range types, so each test becomes one function of the bounds.
 */
public final class RangeTests {
    private static final Map<String, Column.Type> ELEMENTS = Map.of("int4range", Column.Type.INTEGER, "int8range",
            Column.Type.BIGINT, "numrange", Column.Type.DECIMAL, "daterange", Column.Type.DATE, "tsrange",
            Column.Type.LOCAL_TIMESTAMP, "tstzrange", Column.Type.TIMESTAMP);

    /** A range, in which a null bound is unlimited. */
    private record Range(@Nullable Object low, boolean lowIncluded, @Nullable Object high, boolean highIncluded) {
        /** Returns whether some value is neither below this range nor above the other one. */
        boolean startsWithin(Range other) {
            int order = low == null || other.high == null ? -1 : Values.compare(low, other.high);
            return order < 0 || (order == 0 && lowIncluded && other.highIncluded);
        }

        boolean overlaps(Range other) {
            return startsWithin(this) && other.startsWithin(other) && startsWithin(other) && other.startsWithin(this);
        }
    }

    private RangeTests() {}

    /** Returns the replacement of a test, or null for any other call. Fails with 0A000 for any other use of a range. */
    public static @Nullable SqlNode rewrite(SqlCall call) {
        String operator = Trees.name(call);
        if (ELEMENTS.containsKey(operator)) {
            throw SqlState.NOT_SUPPORTED.failure("range values are not supported", call)
                    .withHint("use a range constructor only in range @> value, value <@ range or range && range");
        }
        if (!List.of("@>", "<@", "&&").contains(operator) || call.operandCount() != 2) {
            return null;
        }
        SqlNode range = call.operand(operator.equals("<@") ? 1 : 0);
        SqlNode other = call.operand(operator.equals("<@") ? 0 : 1);
        String type = Trees.name(range);
        boolean overlap = operator.equals("&&");
        if (!ELEMENTS.containsKey(type) || (overlap && !Trees.name(other).equals(type))) {
            return null;
        }
        List<SqlNode> arguments = bounds((SqlCall) range);
        arguments.addAll(overlap ? bounds((SqlCall) other) : List.of(other));
        return Trees.call("nokv_" + type + (overlap ? " &&" : " @>"), call.getParserPosition(), arguments);
    }

    private static List<SqlNode> bounds(SqlCall range) {
        List<SqlNode> bounds = new ArrayList<>(range.getOperandList());
        if (bounds.size() == 2) {
            bounds.add(SqlLiteral.createCharString("[)", range.getParserPosition()));
        }
        if (bounds.size() != 3) {
            throw SqlState.UNDEFINED_FUNCTION.failure(Trees.name(range) + " takes two or three arguments", range);
        }
        return bounds;
    }

    static void register(FunctionTable table) {
        ELEMENTS.forEach((name, element) -> {
            Column.Type type = element == Column.Type.LOCAL_TIMESTAMP && table.dialect() != Dialect.POSTGRESQL
                    ? Column.Type.TIMESTAMP
                    : element;
            Column.Type text = Column.Type.VARCHAR;
            add(table, "nokv_" + name + " @>", List.of(type, type, text, type), v -> {
                Range range = range(type, v, 0);
                return v[3] == null ? null : range.overlaps(new Range(v[3], true, v[3], true));
            });
            add(table, "nokv_" + name + " &&", List.of(type, type, text, type, type, text),
                    v -> range(type, v, 0).overlaps(range(type, v, 3)));
        });
    }

    private static void add(FunctionTable table, String name, List<Column.Type> parameters,
            Function<Object[], @Nullable Boolean> test) {
        table.add(name, Signature.of(Column.Type.BOOLEAN, parameters, Resolution.Builder.of(
                new Computed(name, false, (_, operands) -> Polymorphic.withNulls(operands, (v, _) -> test.apply(v))))));
    }

    private static Range range(Column.Type type, Object[] arguments, int at) {
        Object low = arguments[at];
        Object high = arguments[at + 1];
        if (!(arguments[at + 2] instanceof String brackets) || !List.of("[)", "[]", "(]", "()").contains(brackets)) {
            throw SqlState.SYNTAX_ERROR.failure("the bounds of a range must be '[)', '[]', '(]' or '()'");
        }
        if (low != null && high != null && Values.compare(low, high) > 0) {
            throw new SqlFailure("22000", "INVALID_PARAMETER",
                    "the lower bound of a range must not be greater than its upper bound", null);
        }
        boolean lowIncluded = brackets.charAt(0) == '[';
        boolean discrete = type == Column.Type.INTEGER || type == Column.Type.BIGINT
                || (type == Column.Type.DATE && low instanceof Integer day && !Infinity.isDate(day));
        if (discrete && !lowIncluded && low instanceof Number number) {
            // No integer is between 1 and 2, so (1, 2) is empty.
            return new Range(Values.decimal(number).add(BigDecimal.ONE), true, high, brackets.charAt(1) == ']');
        }
        return new Range(low, lowIncluded, high, brackets.charAt(1) == ']');
    }
}
