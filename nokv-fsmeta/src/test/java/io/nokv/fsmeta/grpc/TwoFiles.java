package io.nokv.fsmeta.grpc;

import static io.nokv.fsmeta.grpc.Samples.file;

import io.nokv.fsmeta.api.DatabaseCopy;
import java.io.File;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Hands its files over byte by byte. */
final class TwoFiles implements DatabaseCopy {
    private static final Map<String, String> CONTENT = new TreeMap<>(Map.of("1", "first", "2", "second"));

    @Override
    public String layout() {
        return "layout";
    }

    @Override
    public long version() {
        return 77;
    }

    @Override
    public List<File> files() {
        return CONTENT.entrySet().stream().map(file -> new File(file.getKey(), file.getValue().length(), -5))
                .toList();
    }

    @Override
    public void read(File file, Consumer<ByteBuffer> next) {
        for (byte b : CONTENT.get(file.name()).getBytes(StandardCharsets.UTF_8)) {
            next.accept(ByteBuffer.wrap(new byte[]{b}));
        }
    }

    @Override
    public void close() {}
}
