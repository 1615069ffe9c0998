package io.nokv.control.rpc;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The encoding of a message between nodes. */
public record Codec<T>(BiConsumer<ByteWriter, T> writer, Function<ByteReader, T> reader) {
    public static final Codec<Boolean> BOOLEAN = new Codec<>((out, value) -> out.u8(value ? 1 : 0), in -> in.u8() != 0);
    public static final Codec<Long> LONG = new Codec<>(ByteWriter::u64, ByteReader::u64);
    public static final Codec<byte[]> BYTES = new Codec<>(ByteWriter::bytes, ByteReader::bytes);
    public static final Codec<String> TEXT = new Codec<>(
            (out, text) -> out.bytes(text.getBytes(StandardCharsets.UTF_8)),
            in -> new String(in.bytes(), StandardCharsets.UTF_8));

    public void write(ByteWriter out, T value) {
        writer.accept(out, value);
    }

    public T read(ByteReader in) {
        return reader.apply(in);
    }

    public void writeNullable(ByteWriter out, @Nullable T value) {
        out.u8(value == null ? 0 : 1);
        if (value != null) {
            write(out, value);
        }
    }

    public @Nullable T readNullable(ByteReader in) {
        return in.u8() == 0 ? null : read(in);
    }

    /** Returns the codec of a list of these. */
    public Codec<List<T>> list() {
        return new Codec<>((out, values) -> {
            out.varint(values.size());
            values.forEach(value -> write(out, value));
        }, in -> {
            int count = in.varint(in.remaining());
            List<T> values = new ArrayList<>(count);
            for (int i = 0; i < count; i++) {
                values.add(read(in));
            }
            return values;
        });
    }
}
