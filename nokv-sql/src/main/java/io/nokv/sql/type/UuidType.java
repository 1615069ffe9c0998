package io.nokv.sql.type;

import io.netty.buffer.ByteBuf;
import io.nokv.sql.api.Column;
import io.nokv.sql.error.SqlState;
import java.time.ZoneId;
import java.util.HexFormat;
import java.util.regex.Pattern;

/** The type UUID. */
public enum UuidType implements DataType {
    INSTANCE;

    /** PostgreSQL allows a hyphen after any group of four digits. */
    private static final Pattern DIGITS = Pattern.compile("\\p{XDigit}{4}(?:-?\\p{XDigit}{4}){7}");
    private static final int MAX_SHOWN_CHARS = 64;

    @Override
    public Column.Type id() {
        return Column.Type.UUID;
    }

    @Override
    public int oid() {
        return 2950;
    }

    @Override
    public int size() {
        return 16;
    }

    @Override
    public String format(Object value, ZoneId zone) {
        return value.toString();
    }

    @Override
    public Uuid parse(String text, ZoneId zone) {
        String bare = text.startsWith("{") && text.endsWith("}") ? text.substring(1, text.length() - 1) : text;
        if (!DIGITS.matcher(bare).matches()) {
            throw SqlState.INVALID_TEXT
                    .failure("'" + (text.length() > MAX_SHOWN_CHARS ? text.substring(0, MAX_SHOWN_CHARS) + "..." : text)
                            + "' is not a valid UUID")
                    .withHint("write 32 hexadecimal digits, as in 'a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11'");
        }
        String digits = bare.replace("-", "");
        return new Uuid(HexFormat.fromHexDigitsToLong(digits, 0, 16), HexFormat.fromHexDigitsToLong(digits, 16, 32));
    }

    @Override
    public void write(Object value, ByteBuf out) {
        out.writeLong(((Uuid) value).high()).writeLong(((Uuid) value).low());
    }

    @Override
    public Uuid read(ByteBuf in) {
        return new Uuid(in.readLong(), in.readLong());
    }

    @Override
    public int compare(Object a, Object b) {
        return ((Uuid) a).compareTo((Uuid) b);
    }
}
