package io.nokv.sql.function;

import static io.nokv.sql.api.Column.Type.BIGINT;
import static io.nokv.sql.api.Column.Type.BOOLEAN;
import static io.nokv.sql.api.Column.Type.INTEGER;
import static io.nokv.sql.api.Column.Type.VARBINARY;
import static io.nokv.sql.api.Column.Type.VARCHAR;

import com.google.common.hash.Hashing;
import io.nokv.sql.api.Column;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.expr.Casts;
import io.nokv.sql.expr.Expr;
import io.nokv.sql.expr.Texts;
import io.nokv.sql.type.Dialect;
import io.nokv.sql.typing.Computed;
import io.nokv.sql.typing.FunctionTable;
import io.nokv.sql.typing.Operand;
import io.nokv.sql.typing.Resolution;
import io.nokv.sql.typing.Resolver;
import io.nokv.sql.typing.Signature;
import java.nio.charset.StandardCharsets;
import java.text.Normalizer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.IntUnaryOperator;
import java.util.stream.Stream;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.sql.fun.SqlStdOperatorTable;

/** The functions of text and bytes. */
final class TextFunctions {
    private static final List<Column.Type> ONE = List.of(VARCHAR);
    private static final List<Column.Type> TWO = List.of(VARCHAR, VARCHAR);
    private static final List<Column.Type> THREE = List.of(VARCHAR, VARCHAR, VARCHAR);

    private TextFunctions() {}

    private static String normalized(String text, String form) {
        for (Normalizer.Form known : Normalizer.Form.values()) {
            if (known.name().equals(form)) {
                // One character can decompose into 18, so the length is checked first.
                if (text.length() > Texts.MAX_CHARS / (form.startsWith("NFK") ? 18 : 4)) {
                    throw Texts.tooLong();
                }
                return Normalizer.normalize(text, known);
            }
        }
        throw SqlState.INVALID_PARAMETER.failure("unknown normalization form").withHint("use NFC, NFD, NFKC or NFKD");
    }

    static void register(FunctionTable table) {
        concatenation(table);
        letters(table);
        parts(table);
        bytes(table);
        table.addTotal("ASCII", INTEGER, ONE, v -> text(v[0]).isEmpty() ? 0 : text(v[0]).codePointAt(0));
        table.addTotal("CHR", VARCHAR, List.of(INTEGER), v -> character(whole(v[0])));
        table.alias("CHR", "CHAR");
        table.addTotal("NORMALIZE", VARCHAR, List.of(VARCHAR, VARCHAR), v -> normalized(text(v[0]), text(v[1])));
        table.add("TO_NUMBER", Column.Type.DECIMAL, List.of(VARCHAR, VARCHAR),
                v -> NumberParser.parse(text(v[0]), text(v[1])));
        table.addTotal("REPLACE", VARCHAR, THREE, v -> Texts.replace(text(v[0]), text(v[1]), text(v[2])));
        table.addTotal("TRANSLATE", VARCHAR, THREE, v -> translate(text(v[0]), text(v[1]), text(v[2])));
        table.addTotal("REVERSE", VARCHAR, ONE, v -> new StringBuilder(text(v[0])).reverse().toString());
        table.addTotal("REPEAT", VARCHAR, List.of(VARCHAR, INTEGER), v -> repeat(text(v[0]), whole(v[1])));
        table.addTotal("SPACE", VARCHAR, List.of(INTEGER), v -> repeat(" ", whole(v[0])));
        table.addTotal("STARTS_WITH", BOOLEAN, TWO, v -> text(v[0]).startsWith(text(v[1])));
        table.alias("STARTS_WITH", "^@");
        table.addTotal("ENDS_WITH", BOOLEAN, TWO, v -> text(v[0]).endsWith(text(v[1])));
        table.addTotal("STRPOS", INTEGER, TWO, v -> Texts.position(text(v[1]), text(v[0]), 1));
        table.addTotal("POSITION", INTEGER, TWO, v -> Texts.position(text(v[0]), text(v[1]), 1));
        table.addTotal("POSITION", INTEGER, List.of(VARCHAR, VARCHAR, INTEGER),
                v -> Texts.position(text(v[0]), text(v[1]), whole(v[2])));
        table.addTotal("TO_HEX", VARCHAR, List.of(BIGINT), v -> Long.toHexString(whole(v[0])));
        table.addTotal("TO_HEX", VARCHAR, List.of(INTEGER), v -> Integer.toHexString((int) whole(v[0])));
        table.addTotal("TO_OCT", VARCHAR, List.of(BIGINT), v -> Long.toOctalString(whole(v[0])));
        table.addTotal("TO_OCT", VARCHAR, List.of(INTEGER), v -> Integer.toOctalString((int) whole(v[0])));
        table.addTotal("TO_BIN", VARCHAR, List.of(BIGINT), v -> Long.toBinaryString(whole(v[0])));
        table.addTotal("TO_BIN", VARCHAR, List.of(INTEGER), v -> Integer.toBinaryString((int) whole(v[0])));
    }

    private static void concatenation(FunctionTable table) {
        Resolution.Builder concat = Resolution.Builder.of(SqlStdOperatorTable.CONCAT);
        table.add("||",
                (resolver, operands) -> operands.size() == 2 && joinsAsText(resolver, operands.get(0), operands.get(1))
                        ? new Resolution(Collections.nCopies(2, resolver.type(VARCHAR)),
                                resolver.nullable(resolver.type(VARCHAR), Operand.anyNullable(operands)), concat)
                        : null);
        table.add("||", Signature.of(VARBINARY, List.of(VARBINARY, VARBINARY), concat).asTotal());
        table.add("CONCAT", (resolver, operands) -> operands.isEmpty() ? null : joining(resolver, operands, false));
        table.add("CONCAT_WS", (resolver, operands) -> operands.isEmpty() ? null : joining(resolver, operands, true));
    }

    /** Text is concatenated with the text form of any scalar. An unknown operand takes the type of a neighbour that has its own operator. */
    private static boolean joinsAsText(Resolver resolver, Operand a, Operand b) {
        if (a.id().element() != null || b.id().element() != null) {
            return false;
        }
        boolean hasOperator = Stream.of(a, b)
                .anyMatch(each -> each.id() == VARBINARY || each.id() == Column.Type.JSONB);
        return a.id() == VARCHAR || b.id() == VARCHAR || resolver.lenient()
                || (!hasOperator && (a.isUnknown() || b.isUnknown()));
    }

    private static Resolution joining(Resolver resolver, List<Operand> operands, boolean separated) {
        Dialect dialect = resolver.dialect();
        Computed operator = new Computed(separated ? "CONCAT_WS" : "CONCAT", false, (call, arguments) -> {
            List<Expr> texts = new ArrayList<>();
            for (int i = 0; i < arguments.size(); i++) {
                texts.add(Casts.output(call.getOperands().get(i).getType(), arguments.get(i), dialect));
            }
            return separated ? joined(texts.getFirst(), texts.subList(1, texts.size())) : joined((_, _) -> "", texts);
        });
        List<RelDataType> types = new ArrayList<>(operands.stream().map(resolver::printedType).toList());
        if (separated) {
            types.set(0, resolver.type(VARCHAR));
        }
        return new Resolution(types,
                resolver.nullable(resolver.type(VARCHAR), separated && operands.getFirst().isNullable()),
                Resolution.Builder.of(operator));
    }

    /** Skips NULLs, with their separators. */
    private static Expr joined(Expr separator, List<Expr> texts) {
        return (row, frame) -> {
            String between = (String) separator.eval(row, frame);
            if (between == null) {
                return null;
            }
            frame.tick();
            StringBuilder out = new StringBuilder();
            String before = "";
            for (Expr each : texts) {
                if (each.eval(row, frame) instanceof String text) {
                    Texts.append(Texts.append(out, before, 0, before.length()), text, 0, text.length());
                    before = between;
                }
            }
            return out.toString();
        };
    }

    private static void letters(FunctionTable table) {
        // PostgreSQL maps each character to exactly one.
        boolean simple = table.dialect() == Dialect.POSTGRESQL;
        table.addTotal("UPPER", VARCHAR, ONE,
                v -> simple ? map(text(v[0]), Character::toUpperCase) : text(v[0]).toUpperCase(Locale.ROOT));
        table.addTotal("LOWER", VARCHAR, ONE,
                v -> simple ? map(text(v[0]), Character::toLowerCase) : text(v[0]).toLowerCase(Locale.ROOT));
        table.addTotal("INITCAP", VARCHAR, ONE, v -> initCap(text(v[0])));
    }

    private static String map(String text, IntUnaryOperator letter) {
        StringBuilder out = null;
        for (int at = 0; at < text.length();) {
            int given = text.codePointAt(at);
            int mapped = letter.applyAsInt(given);
            if (out == null && mapped != given) {
                out = new StringBuilder(text.length()).append(text, 0, at);
            }
            if (out != null) {
                out.appendCodePoint(mapped);
            }
            at += Character.charCount(given);
        }
        return out == null ? text : out.toString();
    }

    private static void parts(FunctionTable table) {
        for (Column.Type type : List.of(VARCHAR, VARBINARY)) {
            table.addTotal("LENGTH", INTEGER, List.of(type), v -> Texts.length(v[0]));
            table.addTotal("OCTET_LENGTH", INTEGER, List.of(type), v -> bytes(v[0]).length);
            table.addTotal("BIT_LENGTH", INTEGER, List.of(type), v -> 8 * bytes(v[0]).length);
            for (String name : List.of("SUBSTRING", "SUBSTR")) {
                table.addTotal(name, type, List.of(type, INTEGER),
                        v -> Texts.substring(v[0], whole(v[1]), Long.MAX_VALUE));
                table.addTotal(name, type, List.of(type, INTEGER, INTEGER),
                        v -> Texts.substring(v[0], whole(v[1]), whole(v[2])));
                table.add(name, Signature.of(type, List.of(type, BIGINT, BIGINT),
                        Computed.strict(name, v -> Texts.substring(v[0], whole(v[1]), whole(v[2])))).asTotal()
                        .asExtension());
            }
            part(table, "LEFT", type, v -> Texts.left(v[0], whole(v[1])));
            part(table, "RIGHT", type, v -> Texts.right(v[0], whole(v[1])));
        }
        table.alias("LENGTH", "CHAR_LENGTH", "CHARACTER_LENGTH");
        table.addTotal("OVERLAY", VARCHAR, List.of(VARCHAR, VARCHAR, INTEGER), Texts::overlay);
        table.addTotal("OVERLAY", VARCHAR, List.of(VARCHAR, VARCHAR, INTEGER, INTEGER), Texts::overlay);
        table.addTotal("SPLIT_PART", VARCHAR, List.of(VARCHAR, VARCHAR, INTEGER),
                v -> Texts.splitPart(text(v[0]), text(v[1]), whole(v[2])));
        for (String name : List.of("LTRIM", "RTRIM", "BTRIM")) {
            boolean leading = !name.equals("RTRIM");
            boolean trailing = !name.equals("LTRIM");
            table.addTotal(name, VARCHAR, ONE, v -> Texts.trim(text(v[0]), " ", leading, trailing));
            table.addTotal(name, VARCHAR, TWO, v -> Texts.trim(text(v[0]), text(v[1]), leading, trailing));
        }
        for (String name : List.of("LPAD", "RPAD")) {
            boolean left = name.equals("LPAD");
            table.addTotal(name, VARCHAR, List.of(VARCHAR, INTEGER), v -> pad(text(v[0]), whole(v[1]), " ", left));
            table.addTotal(name, VARCHAR, List.of(VARCHAR, INTEGER, VARCHAR),
                    v -> pad(text(v[0]), whole(v[1]), text(v[2]), left));
        }
    }

    private static void part(FunctionTable table, String name, Column.Type type, Computed.Body body) {
        table.addTotal(name, type, List.of(type, INTEGER), body);
        table.add(name, Signature.of(type, List.of(type, BIGINT), Computed.strict(name, body)).asTotal().asExtension());
    }

    private static void bytes(FunctionTable table) {
        table.addTotal("MD5", VARCHAR, ONE, v -> HexFormat.of().formatHex(md5(bytes(v[0]))));
        table.addTotal("MD5", VARCHAR, List.of(VARBINARY), v -> HexFormat.of().formatHex(md5(bytes(v[0]))));
        table.addTotal("SHA256", VARBINARY, List.of(VARBINARY), v -> Hashing.sha256().hashBytes(bytes(v[0])).asBytes());
        table.addTotal("POSITION", INTEGER, List.of(VARBINARY, VARBINARY),
                v -> Texts.position(latin1(v[0]), latin1(v[1]), 1));
        table.addTotal("ENCODE", VARCHAR, List.of(VARBINARY, VARCHAR),
                v -> Texts.bounded(ByteEncodings.encode(bytes(v[0]), text(v[1]))));
        table.addTotal("DECODE", VARBINARY, TWO, v -> ByteEncodings.decode(text(v[0]), text(v[1])));
        table.addTotal("CONVERT_FROM", VARCHAR, List.of(VARBINARY, VARCHAR),
                v -> ByteEncodings.toText(bytes(v[0]), text(v[1])));
        table.addTotal("CONVERT_TO", VARBINARY, TWO, v -> ByteEncodings.toBytes(text(v[0]), text(v[1])));
    }

    private static String latin1(Object bytes) {
        return new String((byte[]) bytes, StandardCharsets.ISO_8859_1);
    }

    @SuppressWarnings("deprecation") // SQL has this function.
    private static byte[] md5(byte[] bytes) {
        return Hashing.md5().hashBytes(bytes).asBytes();
    }

    private static String pad(String text, long length, String fill, boolean left) {
        if (length > Texts.MAX_CHARS) {
            throw Texts.tooLong();
        }
        int missing = (int) Math.max(0, length) - Texts.length(text);
        if (missing <= 0 || fill.isEmpty()) {
            return (String) Texts.left(text, Math.max(0, length));
        }
        String padding = (String) Texts.left(fill.repeat(missing / Texts.length(fill) + 1), missing);
        return left ? padding + text : text + padding;
    }

    private static String repeat(String text, long times) {
        if (times <= 0 || text.isEmpty()) {
            return "";
        }
        if (times > Texts.MAX_CHARS / text.length()) {
            throw Texts.tooLong();
        }
        return text.repeat((int) times);
    }

    private static String initCap(String text) {
        StringBuilder out = new StringBuilder(text.length());
        boolean start = true;
        for (int c : text.codePoints().toArray()) {
            out.appendCodePoint(start ? Character.toTitleCase(c) : Character.toLowerCase(c));
            start = !Character.isLetterOrDigit(c);
        }
        return out.toString();
    }

    private static String translate(String text, String from, String to) {
        int[] replacements = to.codePoints().toArray();
        int[] originals = from.codePoints().toArray();
        Map<Integer, Integer> mapping = new HashMap<>();
        for (int i = 0; i < originals.length; i++) {
            mapping.putIfAbsent(originals[i], i < replacements.length ? replacements[i] : -1);
        }
        StringBuilder out = new StringBuilder(text.length());
        text.codePoints().map(c -> mapping.getOrDefault(c, c)).filter(c -> c >= 0).forEach(out::appendCodePoint);
        return out.toString();
    }

    private static String character(long code) {
        if (code <= 0 || code > Character.MAX_CODE_POINT
                || (code >= Character.MIN_SURROGATE && code <= Character.MAX_SURROGATE)) {
            throw SqlState.INVALID_PARAMETER
                    .failure("invalid character code " + code + "; it must be a Unicode code point other than 0");
        }
        return Character.toString((int) code);
    }

    private static byte[] bytes(Object value) {
        return value instanceof byte[] bytes ? bytes : text(value).getBytes(StandardCharsets.UTF_8);
    }

    static String text(Object value) {
        return (String) value;
    }

    private static long whole(Object value) {
        return ((Number) value).longValue();
    }
}
