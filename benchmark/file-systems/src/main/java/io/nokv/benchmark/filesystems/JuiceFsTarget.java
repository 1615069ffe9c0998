package io.nokv.benchmark.filesystems;

import io.juicefs.JuiceFileSystemImpl;
import io.nokv.benchmark.namespace.PathSession;
import io.nokv.benchmark.namespace.Target;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileSystem;

/** JuiceFS through its Hadoop SDK, which runs in the clients' process. Redis stores the metadata, and a local directory the contents. */
public final class JuiceFsTarget implements Target {
    private static final String VOLUME = "benchmark";

    private final RedisServer redis;
    private final FileSystem fileSystem = new JuiceFileSystemImpl();

    /** Starts Redis and creates a volume in {@code directory}. */
    public JuiceFsTarget(Path directory) throws IOException {
        redis = RedisServer.start(directory.resolve("redis"));
        try {
            format(Files.createDirectories(directory.resolve("objects")));
            Configuration settings = new Configuration();
            settings.set("juicefs.meta", redis.url());
            // By default, JuiceFS sends usage statistics to its vendor.
            settings.setBoolean("juicefs.no-usage-report", true);
            settings.setBoolean("juicefs.no-bgjob", true);
            // The superuser skips permission checks.
            settings.set("juicefs.superuser", System.getProperty("user.name"));
            settings.setInt("juicefs.min-buffer-size", HadoopSession.BUFFER_BYTES);
            fileSystem.initialize(URI.create("jfs://" + VOLUME), settings);
        } catch (IOException | RuntimeException | LinkageError e) {
            redis.close();
            throw e;
        }
    }

    /** Writes the two keys of an empty volume without a trash. The SDK has no equivalent of the command {@code juicefs format}. */
    private void format(Path objects) throws IOException {
        String bucket = objects.toString().replace("\\", "\\\\").replace("\"", "\\\"");
        redis.set("setting", """
                {"Name": "%s", "UUID": "%s", "Storage": "file", "Bucket": "%s/", "BlockSize": 4096, "MetaVersion": 1,
                 "DirStats": true}"""
                .formatted(VOLUME, UUID.randomUUID(), bucket).getBytes(StandardCharsets.UTF_8));
        ByteBuffer root = ByteBuffer.allocate(72);
        root.put((byte) 0); // flags
        root.putShort((short) ((2 << 12) | 0777)); // type (directory) and mode
        root.put(new byte[2 * Integer.BYTES + 3 * (Long.BYTES + Integer.BYTES)]); // owner, group and three times
        root.putInt(2); // link count
        root.putLong(4_096); // size
        root.putInt(0); // device
        root.putLong(1); // parent
        redis.set("i1", root.array());
    }

    @Override
    public String name() {
        return "juicefs";
    }

    @Override
    public PathSession open() {
        return new HadoopSession(fileSystem);
    }

    @Override
    public boolean allowsVirtualThreads() {
        return false;
    }

    @Override
    public boolean supports(Calls calls) {
        return calls == Calls.BY_PATH;
    }

    @Override
    public void close() {
        try (redis) {
            fileSystem.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
