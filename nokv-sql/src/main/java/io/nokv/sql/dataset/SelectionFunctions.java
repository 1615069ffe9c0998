package io.nokv.sql.dataset;

import static io.nokv.sql.api.Column.Type.BIGINT;
import static io.nokv.sql.api.Column.Type.BOOLEAN;
import static io.nokv.sql.api.Column.Type.DOUBLE;
import static io.nokv.sql.api.Column.Type.INTEGER;
import static io.nokv.sql.api.Column.Type.VARBINARY;
import static io.nokv.sql.api.Column.Type.VARCHAR;

import io.nokv.base.port.Entropy;
import io.nokv.sql.api.Column;
import io.nokv.sql.array.ArrayValue;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.expr.Casts;
import io.nokv.sql.expr.Values;
import io.nokv.sql.typing.Computed;
import io.nokv.sql.typing.Effect;
import io.nokv.sql.typing.FunctionTable;
import io.nokv.sql.typing.Resolution;
import io.nokv.sql.typing.Signature;
import java.util.List;
import java.util.UUID;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The functions with which queries put rows into buckets and splits, or give them random identifiers. */
public final class SelectionFunctions {
    /** The filter for a LIMIT that has a subquery. Its arguments are the number of a row, the offset and the limit. */
    public static final String WITHIN_LIMIT = "nokv_within_limit";
    /** The cast {@code text::bit(n)::integer}. Its arguments are the text, n, and the width of the integer. */
    public static final String BITS = "nokv_bits";
    private static final Pattern BIT_STRING = Pattern.compile("[xX]\\p{XDigit}*+|[bB]?[01]*+");

    private SelectionFunctions() {}

    static void register(FunctionTable table) {
        table.add(WITHIN_LIMIT, Signature.of(BOOLEAN, List.of(BIGINT, BIGINT, BIGINT), Resolution.Builder.of(
                new Computed(WITHIN_LIMIT, false, (_, a) -> (row, frame) -> {
                    long position = Values.whole(a.get(0).eval(row, frame))
                            - count(a.get(1).eval(row, frame), 0, "OFFSET");
                    return position > 0 && position <= count(a.get(2).eval(row, frame), Long.MAX_VALUE, "LIMIT");
                }))));
        table.addTotal(BITS, BIGINT, List.of(VARCHAR, INTEGER, INTEGER),
                v -> bits((String) v[0], (int) Values.whole(v[1]), (int) Values.whole(v[2])));
        table.addTotal("GET_BYTE", INTEGER, List.of(VARBINARY, INTEGER),
                v -> byteAt((byte[]) v[0], Values.whole(v[1])));
        for (Column.Type type : List.of(INTEGER, BIGINT, Column.Type.DECIMAL, DOUBLE, Column.Type.TIMESTAMP)) {
            table.addTotal("WIDTH_BUCKET", INTEGER, List.of(type, type.array()), v -> bucket(v[0], (ArrayValue) v[1]));
        }
        table.declaring(Effect.VOLATILE).add("GEN_RANDOM_UUID", Signature
                .of(VARCHAR, List.of(), Computed.ofSession("GEN_RANDOM_UUID",
                        (_, frame) -> uuid(DatasetFunctions.random(frame).entropy())))
                .asTotal());
    }

    private static long count(@Nullable Object given, long otherwise, String clause) {
        long count = given == null ? otherwise : Values.whole(given);
        if (count < 0) {
            throw SqlState.INVALID_PARAMETER.failure(clause + " must not be negative");
        }
        return count;
    }

    /** Returns the first {@code count} bits, padded with zeros on the right. */
    private static long bits(String text, int count, int width) {
        if (!BIT_STRING.matcher(text).matches()) {
            throw SqlState.INVALID_TEXT.failure("invalid bit string '" + Casts.shorten(text) + "'")
                    .withHint("use x followed by hexadecimal digits");
        }
        int first = !text.isEmpty() && Character.isLetter(text.charAt(0)) ? 1 : 0;
        int digitBits = text.startsWith("x") || text.startsWith("X") ? 4 : 1;
        long value = 0;
        for (int bit = 0; bit < count; bit++) {
            int at = first + bit / digitBits;
            int digit = at < text.length() ? Character.digit(text.charAt(at), 16) : 0;
            value = (value << 1) | ((digit >> (digitBits - 1 - bit % digitBits)) & 1);
        }
        return width == Integer.SIZE ? (int) value : value;
    }

    private static int byteAt(byte[] bytes, long index) {
        if (index < 0 || index >= bytes.length) {
            throw SqlState.ARRAY_SUBSCRIPT.failure("index " + index + " out of valid range, 0.." + (bytes.length - 1));
        }
        return Byte.toUnsignedInt(bytes[(int) index]);
    }

    /** Returns the number of ascending thresholds that a value has reached. */
    private static int bucket(Object value, ArrayValue thresholds) {
        if (thresholds.dimensions().size() > 1) {
            throw SqlState.ARRAY_SUBSCRIPT.failure("thresholds must be one-dimensional array");
        }
        int bucket = 0;
        for (Object threshold : thresholds.elements()) {
            if (threshold == null) {
                throw SqlState.NULL_NOT_ALLOWED.failure("thresholds array must not contain NULLs");
            }
            bucket += Values.compare(value, threshold) >= 0 ? 1 : 0;
        }
        return bucket;
    }

    /** Returns a UUID of version 4. */
    private static String uuid(Entropy entropy) {
        return new UUID((entropy.nextLong() & ~0xF000L) | 0x4000L, (entropy.nextLong() >>> 2) | Long.MIN_VALUE)
                .toString();
    }
}
