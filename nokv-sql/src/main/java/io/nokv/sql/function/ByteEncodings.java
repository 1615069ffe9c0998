package io.nokv.sql.function;

import static io.nokv.sql.api.Column.Type.VARBINARY;
import static io.nokv.sql.api.Column.Type.VARCHAR;

import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.expr.Casts;
import io.nokv.sql.expr.DataTypes;
import java.nio.charset.StandardCharsets;
import java.time.ZoneOffset;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Locale;

/** The conversions between bytes and text of ENCODE, DECODE, CONVERT_FROM and CONVERT_TO. */
final class ByteEncodings {
    private static final int BASE64_LINE = 76;

    private ByteEncodings() {}

    static String encode(byte[] bytes, String format) {
        return switch (format.toLowerCase(Locale.ROOT)) {
            case "hex" -> HexFormat.of().formatHex(bytes);
            case "base64" -> Base64.getMimeEncoder(BASE64_LINE, new byte[]{'\n'}).encodeToString(bytes)
                    + (bytes.length > 0 && bytes.length % (BASE64_LINE / 4 * 3) == 0 ? "\n" : "");
            case "escape" -> escape(bytes);
            default -> throw unknown(format);
        };
    }

    private static String escape(byte[] bytes) {
        StringBuilder out = new StringBuilder();
        for (byte b : bytes) {
            if (b <= 0) {
                out.append(String.format(Locale.ROOT, "\\%03o", b & 0xFF));
            } else {
                out.append(b == '\\' ? "\\\\" : Character.toString(b));
            }
        }
        return out.toString();
    }

    static byte[] decode(String text, String format) {
        try {
            return switch (format.toLowerCase(Locale.ROOT)) {
                case "hex" -> HexFormat.of().parseHex(text.replaceAll("\\s", ""));
                case "base64" -> Base64.getDecoder().decode(text.replaceAll("\\s", ""));
                case "escape" -> (byte[]) DataTypes.of(VARBINARY).parse(text, ZoneOffset.UTC);
                default -> throw unknown(format);
            };
        } catch (IllegalArgumentException e) {
            throw SqlState.INVALID_PARAMETER.failure("invalid " + format + " data", e);
        }
    }

    private static SqlFailure unknown(String format) {
        return SqlState.INVALID_PARAMETER
                .failure("unrecognized encoding \"" + Casts.shorten(format) + "\"")
                .withHint("use hex, base64 or escape");
    }

    static String toText(byte[] bytes, String encoding) {
        requireUtf8(encoding);
        return (String) DataTypes.decode(DataTypes.of(VARCHAR), bytes);
    }

    static byte[] toBytes(String text, String encoding) {
        requireUtf8(encoding);
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static void requireUtf8(String encoding) {
        if (!encoding.replace("-", "").equalsIgnoreCase("utf8")) {
            throw SqlState.NOT_SUPPORTED
                    .failure("encoding \"" + Casts.shorten(encoding) + "\" is not supported").withHint("use UTF8");
        }
    }
}
