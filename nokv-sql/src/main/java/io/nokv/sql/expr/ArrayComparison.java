package io.nokv.sql.expr;

import io.nokv.sql.type.Dialect;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.sql.SqlFunction;
import org.apache.calcite.sql.SqlFunctionCategory;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.SqlOperator;
import org.apache.calcite.sql.type.OperandTypes;
import org.apache.calcite.sql.type.ReturnTypes;
import org.apache.calcite.sql.type.SqlTypeName;
import org.apache.calcite.sql.type.SqlTypeUtil;

/**
 * {@code x = ANY(array)} and its kind, where the array is known when the statement runs: a text as {@link ArrayText} reads it,
 * with elements of the type of x.
 */
public final class ArrayComparison extends SqlFunction implements SelfCompiled {
    private static final Map<SqlKind, ArrayComparison> ANY = new EnumMap<>(SqlKind.class);
    private static final Map<SqlKind, ArrayComparison> ALL = new EnumMap<>(SqlKind.class);

    static {
        for (SqlKind kind : List.of(SqlKind.EQUALS, SqlKind.NOT_EQUALS, SqlKind.LESS_THAN, SqlKind.LESS_THAN_OR_EQUAL,
                SqlKind.GREATER_THAN, SqlKind.GREATER_THAN_OR_EQUAL)) {
            ANY.put(kind, new ArrayComparison(kind, false));
            ALL.put(kind, new ArrayComparison(kind, true));
        }
    }

    private final SqlKind comparison;
    private final boolean all;

    private ArrayComparison(SqlKind comparison, boolean all) {
        super(comparison.sql + (all ? " ALL" : " ANY"), SqlKind.OTHER_FUNCTION, ReturnTypes.BOOLEAN_FORCE_NULLABLE,
                (binding, _, types) -> types[1] = binding.getTypeFactory().createTypeWithNullability(
                        binding.getTypeFactory().createSqlType(SqlTypeName.VARCHAR), true),
                OperandTypes.VARIADIC, SqlFunctionCategory.USER_DEFINED_FUNCTION);
        this.comparison = comparison;
        this.all = all;
    }

    public static List<SqlOperator> all() {
        return Stream.of(ANY, ALL).flatMap(each -> each.values().stream()).<SqlOperator>map(each -> each).toList();
    }

    /** @param all ALL, else ANY */
    public static ArrayComparison of(SqlKind comparison, boolean all) {
        return (all ? ALL : ANY).get(comparison);
    }

    /** Whether it is {@code = ANY}: the array has all values that x may have. */
    public boolean isMembership() {
        return comparison == SqlKind.EQUALS && !all;
    }

    /** What an array has in it, besides NULLs. */
    private record Elements(String text, ZoneId zone, TreeSet<Object> values, boolean hasNull) {
        boolean isEmpty() {
            return values.isEmpty() && !hasNull;
        }

        /** Whether one of them makes the comparison true. */
        boolean any(SqlKind comparison, Object x) {
            if (values.isEmpty()) {
                return false;
            }
            return switch (comparison) {
                case EQUALS -> values.contains(x);
                case NOT_EQUALS -> values.size() > 1 || !values.contains(x);
                case LESS_THAN -> Values.compare(x, values.last()) < 0;
                case LESS_THAN_OR_EQUAL -> Values.compare(x, values.last()) <= 0;
                case GREATER_THAN -> Values.compare(x, values.first()) > 0;
                case GREATER_THAN_OR_EQUAL -> Values.compare(x, values.first()) >= 0;
                default -> throw new AssertionError(comparison);
            };
        }
    }

    private interface Reader {
        /** Null for a NULL array. */
        Elements read(Object[] row, Frame frame);
    }

    /** Reads an array once for many rows. */
    private static Reader reader(Expr array, RelDataType type, RelDataType textType) {
        Casts.Cast cast = SqlTypeUtil.isIntType(type)
                ? (text, _) -> Casts.parseWhole((String) text, "BIGINT")
                : Casts.of(textType, type, Dialect.NOKV);
        boolean zoned = Casts.usesZone(textType, type);
        Elements[] last = new Elements[1];
        return (row, frame) -> {
            String text = (String) array.eval(row, frame);
            if (text == null) {
                return null;
            }
            ZoneId zone = zoned ? frame.zone() : null;
            Elements known = last[0];
            if (known != null && known.text.equals(text) && (zone == null || zone.equals(known.zone))) {
                return known;
            }
            TreeSet<Object> values = new TreeSet<>(Values::compare);
            boolean hasNull = false;
            for (String element : ArrayText.elements(text)) {
                frame.tick();
                if (element == null) {
                    hasNull = true;
                } else {
                    values.add(cast.of(element, zone));
                }
            }
            Elements read = new Elements(text, zone, values, hasNull);
            last[0] = read;
            return read;
        };
    }

    @Override
    public Expr compile(RexCall call, List<Expr> operands) {
        Expr value = operands.get(0);
        Reader reader = reader(operands.get(1), call.getOperands().get(0).getType(),
                call.getOperands().get(1).getType());
        SqlKind searched = all ? comparison.negateNullSafe() : comparison;
        return (row, frame) -> {
            Elements array = reader.read(row, frame);
            if (array == null || array.isEmpty()) {
                return array == null ? null : all;
            }
            Object x = value.eval(row, frame);
            if (x == null) {
                return null;
            }
            return array.any(searched, x) ? (Boolean) !all : array.hasNull ? null : (Boolean) all;
        };
    }

    /** The elements besides NULLs as a list, for whoever looks them up. */
    public static Expr elements(Expr array, RelDataType type, RelDataType textType) {
        Reader reader = reader(array, type, textType);
        return (row, frame) -> {
            Elements elements = reader.read(row, frame);
            return elements == null ? List.of() : new ArrayList<>(elements.values);
        };
    }
}
