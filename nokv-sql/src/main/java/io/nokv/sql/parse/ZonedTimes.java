package io.nokv.sql.parse;

import java.util.Locale;
import org.apache.calcite.sql.SqlCall;
import org.apache.calcite.sql.SqlDataTypeSpec;
import org.apache.calcite.sql.SqlFunction;
import org.apache.calcite.sql.SqlFunctionCategory;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.SqlUnknownLiteral;
import org.apache.calcite.sql.type.OperandTypes;
import org.apache.calcite.sql.type.ReturnTypes;
import org.apache.calcite.sql.type.SqlTypeFamily;
import org.apache.calcite.sql.type.SqlTypeName;

/**
 * AT TIME ZONE. Of an instant it is what clocks in the zone show, of a local time the instant at which they show it.
 * PostgreSQL has a type for each; here a local time is what the statement writes as one: {@code TIMESTAMP '...'}, a CAST to
 * TIMESTAMP, or what AT TIME ZONE gave.
 */
public final class ZonedTimes {
    static final String AT_TIME_ZONE = "NOKV_AT_TIME_ZONE";

    static final SqlFunction LOCAL = function("NOKV_LOCAL_IN");
    static final SqlFunction INSTANT = function("NOKV_INSTANT_OF");

    private ZonedTimes() {}

    /** (time, zone) */
    private static SqlFunction function(String name) {
        return new SqlFunction(name, SqlKind.OTHER_FUNCTION, ReturnTypes.TIMESTAMP_NULLABLE, (binding, _, types) -> {
            types[0] = binding.getTypeFactory().createSqlType(SqlTypeName.TIMESTAMP);
            types[1] = binding.getTypeFactory().createSqlType(SqlTypeName.VARCHAR);
        }, OperandTypes.family(SqlTypeFamily.DATETIME, SqlTypeFamily.CHARACTER), SqlFunctionCategory.TIMEDATE);
    }

    /** The call itself unless it is AT TIME ZONE. */
    static SqlCall directed(SqlCall call) {
        if (!call.getOperator().getName().equalsIgnoreCase(AT_TIME_ZONE) || call.operandCount() != 2) {
            return call;
        }
        SqlFunction function = isLocal(call.operand(0)) ? INSTANT : LOCAL;
        return function.createCall(call.getParserPosition(), call.operand(0), call.operand(1));
    }

    /** Returns whether a call is AT TIME ZONE of a local time. */
    public static boolean convertsLocalTime(SqlCall call) {
        return call.getOperator().getName().equalsIgnoreCase(AT_TIME_ZONE) && call.operandCount() == 2
                && isLocal(call.operand(0));
    }

    private static boolean isLocal(SqlNode time) {
        return switch (time) {
            case SqlUnknownLiteral literal -> literal.tag.toUpperCase(Locale.ROOT).equals("TIMESTAMP");
            case SqlCall call when call.getKind() == SqlKind.CAST && call.operand(1) instanceof SqlDataTypeSpec type ->
                type.getTypeName().getSimple().equalsIgnoreCase("TIMESTAMP");
            case SqlCall call when call.getOperator().getName().equalsIgnoreCase(AT_TIME_ZONE) ->
                !isLocal(call.operand(0));
            default -> false;
        };
    }
}
