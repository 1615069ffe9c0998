package io.nokv.sql.json;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The encoding of a {@link Jsonb} in a temporary file. Unlike the text, it is read without parsing and without sorting keys. */
@SuppressWarnings("EnumOrdinal") // The bytes never outlive the process.
public final class JsonbTrees {
    private static final List<JsonValue.Kind> KINDS = List.of(JsonValue.Kind.values());

    private JsonbTrees() {}

    public static byte[] encode(Jsonb value) {
        ByteWriter out = new ByteWriter();
        write(value, out);
        return out.finish();
    }

    private static void write(Jsonb value, ByteWriter out) {
        out.u8(value.kind().ordinal());
        switch (value.kind()) {
            case NULL -> {}
            case BOOLEAN -> out.u8((Boolean) value.scalar() ? 1 : 0);
            case STRING, NUMBER -> writeText(value.scalar().toString(), out);
            case ARRAY -> {
                out.varint(value.elements().size());
                for (Jsonb element : value.elements()) {
                    write(element, out);
                }
            }
            case OBJECT -> {
                List<Map.Entry<String, Jsonb>> members = value.members();
                out.u8(value.isAttributes() ? 1 : 0).varint(members.size());
                for (Map.Entry<String, Jsonb> member : members) {
                    writeText(member.getKey(), out);
                    write(member.getValue(), out);
                }
            }
        }
    }

    private static void writeText(String text, ByteWriter out) {
        out.bytes(text.getBytes(StandardCharsets.UTF_8));
    }

    public static Jsonb read(ByteReader in) {
        return switch (KINDS.get(in.u8())) {
            case NULL -> Jsonb.NULL;
            case BOOLEAN -> Jsonb.of(in.u8() != 0);
            case STRING -> Jsonb.of(in.utf8());
            case NUMBER -> Jsonb.of(new BigDecimal(in.utf8()));
            case ARRAY -> {
                List<Jsonb> elements = new ArrayList<>();
                for (int left = in.varint(in.remaining()); left > 0; left--) {
                    elements.add(read(in));
                }
                yield Jsonb.array(elements);
            }
            case OBJECT -> {
                boolean isAttributes = in.u8() != 0;
                String[] keys = new String[in.varint(in.remaining())];
                Jsonb[] values = new Jsonb[keys.length];
                for (int i = 0; i < keys.length; i++) {
                    keys[i] = in.utf8();
                    values[i] = read(in);
                }
                Jsonb object = Jsonb.sortedObject(List.of(keys), List.of(values));
                yield isAttributes ? object.asAttributes() : object;
            }
        };
    }
}
