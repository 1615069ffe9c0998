package io.nokv.benchmark.filesystems;

import io.nokv.benchmark.namespace.ChildProcess;
import io.nokv.benchmark.namespace.PathSession;
import io.nokv.benchmark.namespace.Target;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.hadoop.hdfs.DistributedFileSystem;
import org.apache.hadoop.hdfs.HdfsConfiguration;

/** An HDFS NameNode in a process of its own. All clients share one connection, which is how Hadoop's RPC client works. */
public final class HdfsTarget implements Target {
    private final ChildProcess nameNode;
    private final DistributedFileSystem fileSystem = new DistributedFileSystem();

    /** Starts a NameNode that stores its files in {@code directory}. */
    public HdfsTarget(Path directory) throws IOException {
        nameNode = ChildProcess.start(
                List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-Xmx2g",
                        "-XX:+UseParallelGC", "-XX:+UseCompactObjectHeaders", "-XX:+UseTransparentHugePages",
                        "--enable-native-access=ALL-UNNAMED", "--sun-misc-unsafe-memory-access=allow", "-cp",
                        System.getProperty("java.class.path"), NameNodeProcess.class.getName(), directory.toString()),
                Map.of(), line -> line.startsWith(NameNodeProcess.READY));
        try {
            String port = nameNode.heard().getLast().substring(NameNodeProcess.READY.length());
            fileSystem.initialize(URI.create("hdfs://127.0.0.1:" + port), new HdfsConfiguration());
        } catch (IOException | RuntimeException | LinkageError e) {
            nameNode.close();
            throw e;
        }
    }

    DistributedFileSystem fileSystem() {
        return fileSystem;
    }

    @Override
    public String name() {
        return "hdfs";
    }

    @Override
    public PathSession open() {
        return new NameNodeSession(fileSystem);
    }

    @Override
    public boolean supports(Calls calls) {
        return calls == Calls.BY_PATH;
    }

    @Override
    public void close() {
        try (nameNode) {
            fileSystem.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
