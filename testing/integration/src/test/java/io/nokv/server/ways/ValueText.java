package io.nokv.server.ways;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Types;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/** The text of a value in the scripts and the manual. It is the same for NoKV's driver and for Avatica's. */
public final class ValueText {
    private ValueText() {}

    /** Returns null for NULL. */
    public static @Nullable String of(ResultSet rows, int column) throws SQLException {
        if (rows.getObject(column) == null) {
            return null;
        }
        return switch (rows.getMetaData().getColumnType(column)) {
            case Types.BOOLEAN, Types.BIT -> Boolean.toString(rows.getBoolean(column));
            case Types.VARBINARY, Types.BINARY -> HexFormat.of().formatHex(rows.getBytes(column));
            case Types.DOUBLE, Types.REAL -> Double.toString(rows.getDouble(column));
            case Types.TIMESTAMP -> withMillis(rows.getString(column).replaceFirst("\\+00$", ""));
            case Types.TIME -> withMillis(rows.getString(column)).replaceFirst("\\.000$", "");
            default -> rows.getString(column);
        };
    }

    /** Pads the fraction of a second to three digits. */
    private static String withMillis(String time) {
        int digits = time.contains(".") ? time.length() - time.indexOf('.') - 1 : 0;
        return time.contains(":") ? time + (digits == 0 ? "." : "") + "0".repeat(Math.max(0, 3 - digits)) : time;
    }
}
