package io.nokv.sql.function;

import static io.nokv.sql.api.Column.Type.BIGINT;
import static io.nokv.sql.api.Column.Type.DECIMAL;
import static io.nokv.sql.api.Column.Type.DOUBLE;
import static io.nokv.sql.api.Column.Type.INTEGER;
import static io.nokv.sql.api.Column.Type.REAL;
import static io.nokv.sql.api.Column.Type.SMALLINT;

import io.nokv.sql.api.Column;
import io.nokv.sql.expr.Arithmetic;
import io.nokv.sql.expr.Expr;
import io.nokv.sql.type.Dialect;
import io.nokv.sql.type.NamedType;
import io.nokv.sql.typing.Computed;
import io.nokv.sql.typing.FunctionTable;
import io.nokv.sql.typing.Operand;
import io.nokv.sql.typing.Resolution;
import io.nokv.sql.typing.Rule;
import io.nokv.sql.typing.Signature;
import java.util.Collections;
import java.util.List;
import java.util.function.BiFunction;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.SqlOperator;
import org.apache.calcite.sql.fun.SqlStdOperatorTable;

/** The arithmetic and bitwise operators. */
final class NumberOperators {
    static final List<Column.Type> INTEGERS = List.of(BIGINT, INTEGER, SMALLINT);

    private NumberOperators() {}

    static void register(FunctionTable table) {
        for (SqlOperator operator : List.of(SqlStdOperatorTable.PLUS, SqlStdOperatorTable.MINUS,
                SqlStdOperatorTable.MULTIPLY,
                SqlStdOperatorTable.DIVIDE, SqlStdOperatorTable.PERCENT_REMAINDER)) {
            binary(table, operator);
        }
        table.alias("%", "MOD");
        for (Column.Type type : List.of(DECIMAL, DOUBLE, REAL, BIGINT, INTEGER, SMALLINT)) {
            table.add("+", Signature.of(type, List.of(type), (_, _, values) -> values.getFirst()).asTotal());
            table.add("-", Signature.of(type, List.of(type), compiled("-", Arithmetic::negate)).asTotal());
            table.add("ABS", Signature.of(type, List.of(type), compiled("ABS", Arithmetic::abs)).asTotal());
        }
        table.add("+", keepingWhole(1, true, (_, _, values) -> values.getFirst()));
        table.add("-", keepingWhole(1, true, compiled("-", Arithmetic::negate)));
        table.add("ABS", keepingWhole(1, true, compiled("ABS", Arithmetic::abs)));
        table.alias("ABS", "@");
        bitwise(table);
    }

    static Resolution.Builder compiled(String name, BiFunction<RelDataType, Expr, Expr> function) {
        return Resolution.Builder
                .of(new Computed(name, false, (call, operands) -> function.apply(call.getType(), operands.getFirst())));
    }

    private static void binary(FunctionTable table, SqlOperator operator) {
        String name = operator.getName();
        // Calcite would simplify x * 1.0 to x, and so lose the scale.
        Resolution.Builder fractional = Resolution.Builder.of(new Computed(name, false,
                (call, operands) -> Arithmetic.binary(operator.getKind(), call.getType(), operands.get(0),
                        operands.get(1))));
        table.add(name, Signature.of(DECIMAL, List.of(DECIMAL, DECIMAL), fractional).asTotal());
        for (Column.Type type : INTEGERS) {
            table.add(name, Signature.of(type, List.of(type, type), Resolution.Builder.of(operator)).asTotal());
        }
        Signature doubles = Signature.of(DOUBLE, List.of(DOUBLE, DOUBLE), fractional).asTotal()
                .returning((resolver, operands) -> Operand.areDecimalDoubles(operands)
                        ? NamedType.of(resolver.types(), DOUBLE, NamedType.Variant.DECIMAL_DOUBLE)
                        : resolver.type(DOUBLE));
        table.add(name, operator.getKind() == SqlKind.MOD ? doubles.asExtension() : doubles);
        if (operator.getKind() != SqlKind.MOD && table.dialect() == Dialect.POSTGRESQL) {
            table.add(name, Signature.of(REAL, List.of(REAL, REAL), fractional).asTotal());
            table.add(name, Signature.of(DOUBLE, List.of(REAL, DOUBLE), fractional).asTotal());
            table.add(name, Signature.of(DOUBLE, List.of(DOUBLE, REAL), fractional).asTotal());
        }
        if (operator.getKind() != SqlKind.DIVIDE) {
            table.add(name, keepingWhole(2, true, Resolution.Builder.of(operator)));
        }
    }

    /**
     * Returns the rule by which {@link Dialect#NOKV} keeps a whole result an integer, where PostgreSQL's has a type with fractions.
     *
     * @param onlySums whether the rule applies only if an operand is such a result already
     */
    static Rule keepingWhole(int arity, boolean onlySums, Resolution.Builder builder) {
        return (resolver, operands) -> {
            if (resolver.dialect() != Dialect.NOKV || operands.size() != arity
                    || !operands.stream().allMatch(Operand::isWhole)
                    || (onlySums && operands.stream().noneMatch(each -> each.variant() == NamedType.Variant.EXACT))) {
                return null;
            }
            RelDataType exact = NamedType.of(resolver.types(),
                    !onlySums && operands.getFirst().id() == INTEGER ? INTEGER : BIGINT, NamedType.Variant.EXACT);
            return new Resolution(Collections.nCopies(arity, exact),
                    resolver.nullable(exact, Operand.anyNullable(operands)), builder);
        };
    }

    private static void bitwise(FunctionTable table) {
        for (Column.Type type : INTEGERS) {
            List<Column.Type> two = List.of(type, type);
            table.addTotal("&", type, two, v -> wrap(type, whole(v[0]) & whole(v[1])));
            table.addTotal("|", type, two, v -> wrap(type, whole(v[0]) | whole(v[1])));
            table.addTotal("#", type, two, v -> wrap(type, whole(v[0]) ^ whole(v[1])));
            table.addTotal("~", type, List.of(type), v -> wrap(type, ~whole(v[0])));
            table.addTotal("BITNOT", type, List.of(type), v -> wrap(type, ~whole(v[0])));
        }
        // INTEGER comes first, so that an untyped operand gets the type that it has beside a declared count in PostgreSQL.
        for (Column.Type type : List.of(INTEGER, BIGINT, Column.Type.SMALLINT)) {
            int mask = type == BIGINT ? 63 : 31;
            table.addTotal("<<", type, List.of(type, INTEGER), v -> wrap(type, whole(v[0]) << (whole(v[1]) & mask)));
            table.addTotal(">>", type, List.of(type, INTEGER), v -> wrap(type, whole(v[0]) >> (whole(v[1]) & mask)));
        }
        table.alias("&", "BITAND");
        table.alias("|", "BITOR");
        table.alias("#", "BITXOR");
        table.addTotal("BITCOUNT", BIGINT, List.of(BIGINT), v -> (long) Long.bitCount(whole(v[0])));
    }

    static long whole(Object value) {
        return ((Number) value).longValue();
    }

    /** Returns the low bits of a value, in the class of an integer type. */
    private static Object wrap(Column.Type type, long value) {
        if (type == BIGINT) {
            return value;
        }
        return type == SMALLINT ? (int) (short) value : (int) value;
    }
}
