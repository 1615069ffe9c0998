package io.nokv.hadoop.shaded;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.nokv.testing.ChildProcess;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** A process of {@code nokv fuse}, and the system calls on its mount point. */
final class FuseClient implements FileClient, AutoCloseable {
    private final Path mountPoint;
    private final ChildProcess process;
    private Path file;
    private FileOutputStream out;

    FuseClient(SecureCluster cluster, String user, Map<String, String> environment) throws IOException {
        mountPoint = Files.createDirectory(cluster.file("mounted"));
        process = cluster.startGateway(user, environment, "fuse", mountPoint.toString(), "--mount", "default");
    }

    static void assumeMountable() {
        assumeTrue(Files.isWritable(Path.of("/dev/fuse")) && System.getProperty("user.name").equals("root"),
                "mounting needs root and /dev/fuse");
    }

    void awaitMount() throws IOException {
        process.awaitLine("mounted on ");
    }

    /** Syncs the open file, kills the process, mounts again, and reopens the file at its end. */
    void killAndRestart() throws IOException {
        out.getFD().sync();
        close();
        assertThrows(IOException.class, () -> {
            try (FileOutputStream orphaned = out) {
                orphaned.write(0);
            }
        });
        process.restart();
        awaitMount();
        out = new FileOutputStream(file.toFile(), true);
    }

    @Override
    public void begin(String name, byte[] head) throws IOException {
        file = mountPoint.resolve("shared").resolve(name);
        out = new FileOutputStream(file.toFile());
        out.write(head);
    }

    @Override
    public void finish(byte[] tail) throws IOException {
        out.write(tail);
        out.close();
    }

    @Override
    public String hash(String name) throws IOException {
        return FileClient.sha256(Files.readAllBytes(mountPoint.resolve("shared").resolve(name)));
    }

    @Override
    public void close() throws IOException {
        process.close();
        new ProcessBuilder("umount", "--lazy", "--no-canonicalize", mountPoint.toString()).inheritIO().start().onExit()
                .join();
    }
}
