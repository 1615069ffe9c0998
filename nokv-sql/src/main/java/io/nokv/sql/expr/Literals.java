package io.nokv.sql.expr;

import java.math.BigDecimal;
import org.apache.calcite.avatica.util.ByteString;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.rex.RexBuilder;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.util.DateString;
import org.apache.calcite.util.TimeString;
import org.jspecify.annotations.Nullable;

/** The conversion of values to the planner's literals. */
public final class Literals {
    private static final int MAX_DIGITS = 1_000;
    /** The days of the years 1 to 9999, which are all that Calcite's dates hold. */
    private static final int MIN_DAY = -719_162;
    private static final int MAX_DAY = 2_932_896;

    private Literals() {}

    /** Returns an expression of {@code type} that Calcite sees as this constant, or null if Calcite would change or misjudge the value. */
    public static @Nullable RexNode of(RexBuilder rex, @Nullable Object value, RelDataType type) {
        if (value == null) {
            return rex.makeNullLiteral(type);
        }
        Object literal = switch (type.getSqlTypeName()) {
            case BOOLEAN -> value;
            // A literal is cut to the length of its type.
            case CHAR, VARCHAR ->
                type.getPrecision() >= 0 && ((String) value).length() > type.getPrecision() ? null : value;
            case TINYINT, SMALLINT, INTEGER, BIGINT -> BigDecimal.valueOf(((Number) value).longValue());
            case DECIMAL -> decimal(Values.decimal((Number) value), type);
            case FLOAT, REAL, DOUBLE -> approximate(((Number) value).doubleValue());
            case BINARY, VARBINARY -> new ByteString((byte[]) value);
            case DATE -> (Integer) value < MIN_DAY || (Integer) value > MAX_DAY
                    ? null
                    : DateString.fromDaysSinceEpoch((Integer) value);
            case TIME ->
                value instanceof BigDecimal || (Integer) value >= TimeText.END_OF_DAY
                        || (type.getPrecision() < 3 && (Integer) value % 1000 != 0)
                                ? null
                                : TimeString.fromMillisOfDay((Integer) value);
            default -> null;
        };
        return literal == null ? null : rex.makeLiteral(literal, type, true);
    }

    private static @Nullable BigDecimal decimal(BigDecimal value, RelDataType type) {
        return value.precision() <= MAX_DIGITS && (type.getPrecision() < 0
                || (value.scale() == type.getScale() && value.precision() <= type.getPrecision()))
                        ? value
                        : null;
    }

    /** Calcite orders negative zero below zero, and cannot print infinities. */
    private static @Nullable Double approximate(double value) {
        return Double.isFinite(value) && Double.compare(value, -0.0) != 0 ? value : null;
    }
}
