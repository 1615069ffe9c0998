package io.nokv.sql.postgres;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.nokv.sql.api.Column;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.expr.DataTypes;
import io.nokv.sql.setting.SettingRules;
import java.time.ZoneId;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * How rows are written for COPY: PostgreSQL's text and CSV.
 *
 * @param nothing what stands for NULL
 * @param forced columns whose values are always quoted; null for all
 */
record CopyFormat(boolean csv, boolean header, char delimiter, String nothing, char quote, char escape,
        Set<String> forced) {
    private static final Set<String> KNOWN = Set.of("format", "header", "delimiter", "null", "quote", "escape",
            "force_quote", "encoding", "freeze");
    /** They mean something behind a backslash. */
    private static final String NO_DELIMITERS = ".abcdefghijklmnopqrstuvwxyz0123456789";
    private static final String ESCAPED = "\b\f\n\r\t\u000B\\";
    private static final String ESCAPES = "bfnrtv\\";

    /** Whether rows are in the binary format, which has no further options. */
    static boolean isBinary(Map<String, String> options) {
        String encoding = options.getOrDefault("encoding", "UTF8").replace("-", "");
        if (!encoding.equalsIgnoreCase("UTF8")) {
            throw refused("0A000", "NOT_SUPPORTED", "COPY encoding " + encoding + " is not supported")
                    .withHint("use UTF8");
        }
        // FREEZE has no effect, but its value must be valid.
        isOn(options, "freeze");
        boolean binary = options.getOrDefault("format", "").equalsIgnoreCase("binary");
        for (String name : options.keySet()) {
            if (binary && !Set.of("format", "freeze", "encoding").contains(name)) {
                throw refused(KNOWN.contains(name) ? "0A000" : "42601",
                        KNOWN.contains(name) ? "NOT_SUPPORTED" : "SYNTAX_ERROR",
                        "cannot specify " + name.toUpperCase(Locale.ROOT) + " in BINARY mode");
            }
        }
        return binary;
    }

    /** 0A000 for other forms and options of files that differ from ours; 22023 for values that cannot be. */
    static CopyFormat of(Map<String, String> options) {
        for (String name : options.keySet()) {
            if (!KNOWN.contains(name)) {
                throw refused("42601", "SYNTAX_ERROR", "option \"" + name + "\" not recognized");
            }
        }
        String format = options.getOrDefault("format", "text").toLowerCase(Locale.ROOT);
        boolean csv = format.equals("csv");
        if (!csv && !format.equals("text")) {
            throw refused("0A000", "NOT_SUPPORTED",
                    "COPY format " + format
                            + " is not supported")
                    .withHint("use text, csv or binary, or for COPY FROM also parquet or jsonl");
        }
        if (!csv && (options.containsKey("quote") || options.containsKey("escape")
                || options.containsKey("force_quote"))) {
            throw refused("0A000", "NOT_SUPPORTED", "quotes and escapes are available only in CSV mode");
        }
        char quote = one(options, "quote", '"');
        char delimiter = one(options, "delimiter", csv ? ',' : '\t');
        String forced = options.getOrDefault("force_quote", "");
        String nothing = options.getOrDefault("null", csv ? "" : "\\N");
        if ("\\\r\n".indexOf(delimiter) >= 0 || (csv ? delimiter == quote : NO_DELIMITERS.indexOf(delimiter) >= 0)) {
            throw refused("22023", "INVALID_PARAMETER", "COPY delimiter cannot be \"" + delimiter + "\"");
        }
        if (nothing.indexOf('\n') >= 0 || nothing.indexOf('\r') >= 0) {
            throw refused("22023", "INVALID_PARAMETER",
                    "COPY null representation cannot use newline or carriage return");
        }
        if (nothing.indexOf(delimiter) >= 0 || csv && nothing.indexOf(quote) >= 0) {
            throw refused("0A000", "NOT_SUPPORTED",
                    "COPY delimiter and quote must not appear in the NULL specification");
        }
        return new CopyFormat(csv, matchesHeader(options) || isOn(options, "header"), delimiter,
                nothing, quote, one(options, "escape", quote),
                forced.equals("*")
                        ? null
                        : forced.isEmpty()
                                ? Set.of()
                                : Set.copyOf(SettingRules.names(forced.toLowerCase(Locale.ROOT))));
    }

    /** Returns whether the header must name the columns. */
    static boolean matchesHeader(Map<String, String> options) {
        return options.getOrDefault("header", "").equalsIgnoreCase("match");
    }

    private static boolean isOn(Map<String, String> options, String name) {
        return switch (options.getOrDefault(name, "off").toLowerCase(Locale.ROOT)) {
            case "", "true", "on", "1" -> true;
            case "false", "off", "0" -> false;
            default -> throw refused("42601", "SYNTAX_ERROR", name + " requires a Boolean value");
        };
    }

    private static char one(Map<String, String> options, String name, char usual) {
        String written = options.get(name);
        if (written != null && (written.length() != 1 || written.charAt(0) >= 128)) {
            throw refused("0A000", "NOT_SUPPORTED", "COPY " + name + " must be a single one-byte character");
        }
        return written == null ? usual : written.charAt(0);
    }

    private static SqlFailure refused(String sqlState, String reason, String message) {
        return new SqlFailure(sqlState, reason, message, null);
    }

    /** One line. */
    void write(ByteBuf out, Object[] row, List<Column> columns, ZoneId zone) {
        for (int i = 0; i < row.length; i++) {
            if (i > 0) {
                out.writeByte(delimiter);
            }
            if (row[i] == null) {
                ByteBufUtil.writeUtf8(out, nothing);
                continue;
            }
            Column column = columns.get(i);
            field(out, DataTypes.of(column.type()).format(row[i], zone),
                    forced == null || forced.contains(column.label().toLowerCase(Locale.ROOT)), row.length == 1);
        }
        out.writeByte('\n');
    }

    void writeHeader(ByteBuf out, List<Column> columns) {
        for (int i = 0; i < columns.size(); i++) {
            if (i > 0) {
                out.writeByte(delimiter);
            }
            field(out, columns.get(i).label(), false, columns.size() == 1);
        }
        out.writeByte('\n');
    }

    private void field(ByteBuf out, String text, boolean always, boolean alone) {
        if (!csv) {
            ByteBufUtil.writeUtf8(out, escaped(text));
        } else if (always || text.equals(nothing) || alone && text.equals("\\.") || isSpecial(text)) {
            String escapes = text;
            if (escape != quote) {
                escapes = escapes.replace("" + escape, "" + escape + escape);
            }
            ByteBufUtil.writeUtf8(out, quote + escapes.replace("" + quote, "" + escape + quote) + quote);
        } else {
            ByteBufUtil.writeUtf8(out, text);
        }
    }

    private boolean isSpecial(String text) {
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == delimiter || c == quote || c == '\n' || c == '\r') {
                return true;
            }
        }
        return false;
    }

    private String escaped(String text) {
        StringBuilder out = null;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            int at = ESCAPED.indexOf(c);
            if (out == null && (at >= 0 || c == delimiter)) {
                out = new StringBuilder(text.length() + 8).append(text, 0, i);
            }
            if (out != null) {
                if (at >= 0 || c == delimiter) {
                    out.append('\\');
                }
                out.append(at >= 0 ? ESCAPES.charAt(at) : c);
            }
        }
        return out == null ? text : out.toString();
    }
}
