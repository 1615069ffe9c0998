package io.nokv.sql.json;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.nokv.sql.api.Column;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.catalog.PostgresType;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.type.DataType;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.time.ZoneId;

/** The types {@code json} and {@code jsonb}. The binary form is the text, after a version byte for {@code jsonb}. */
public enum JsonType implements DataType {
    JSON, JSONB;

    private static final int JSONB_VERSION = 1;

    @Override
    public Column.Type id() {
        return this == JSON ? Column.Type.JSON : Column.Type.JSONB;
    }

    @Override
    public int oid() {
        return (this == JSON ? PostgresType.JSON : PostgresType.JSONB).oid();
    }

    @Override
    public String format(Object value, ZoneId zone) {
        return value.toString();
    }

    @Override
    public JsonValue parse(String text, ZoneId zone) {
        return parse(text);
    }

    public JsonValue parse(String text) {
        return this == JSON ? Json.parse(text) : Jsonb.parse(text);
    }

    @Override
    public void write(Object value, ByteBuf out) {
        ByteBufUtil.writeUtf8(this == JSON ? out : out.writeByte(JSONB_VERSION), value.toString());
    }

    @Override
    public JsonValue read(ByteBuf in) {
        if (this == JSONB && in.readByte() != JSONB_VERSION) {
            throw new SqlFailure("22P03", "INVALID_PARAMETER", "unsupported jsonb version number", null);
        }
        try {
            return parse(StandardCharsets.UTF_8.newDecoder().decode(in.readSlice(in.readableBytes()).nioBuffer())
                    .toString());
        } catch (CharacterCodingException e) {
            throw new SqlFailure("22021", SqlState.INVALID_TEXT.name(), "invalid byte sequence for encoding \"UTF8\"",
                    e);
        }
    }

    @Override
    public int compare(Object a, Object b) {
        if (this == JSON) {
            throw SqlState.UNDEFINED_FUNCTION.failure("values of type json cannot be compared; cast them to jsonb");
        }
        return ((Jsonb) a).compareTo((Jsonb) b);
    }

    /** Fails for {@code json}, whose values cannot be grouped. */
    @Override
    public int hash(Object value) {
        return this == JSON ? compare(value, value) : value.hashCode();
    }
}
