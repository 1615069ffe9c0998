package io.nokv.server.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.nokv.server.cli.CapturedRun;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.testing.Tier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A server stays within the memory that its configuration gives it, as the limit of a container counts it. */
@Tag(Tier.SYSTEM)
@Timeout(1_200)
class MemoryTest {
    private static final long MEMORY = 512L << 20;
    private static final int CLIENTS = 4;
    /** The short form imports only a part of /usr. */
    private static final String SOURCE = List.of("/usr/share", "/usr").get(Tier.size(0, 1));

    @TempDir
    Path directory;

    @Test
    void theProcessStaysWithinItsMemory() throws Exception {
        assumeTrue(Files.exists(Path.of("/proc/self/status")), "no /proc");
        try (ServerProcess server = ServerProcess.within(MEMORY, directory.resolve("data"), directory.resolve("log"));
                ExecutorService clients = Executors.newFixedThreadPool(CLIENTS)) {
            List<Future<CapturedRun>> runs = new ArrayList<>();
            for (int i = 0; i < CLIENTS; i++) {
                String path = "/copy-" + i;
                runs.add(clients.submit(() -> CapturedRun.of("import", SOURCE, "--path", path, "--addr",
                        server.address("grpc"))));
            }
            for (Future<CapturedRun> run : runs) {
                run.get().expect(ExitCode.OK);
            }
            runs.clear();
            for (int i = 0; i < CLIENTS; i++) {
                // Some are told that all together need too much.
                runs.add(clients.submit(() -> CapturedRun.of("sql", "jdbc:nokv://" + server.address("jdbc"),
                        "--format", "csv", "-e",
                        "SELECT name, size FROM entries ORDER BY size DESC, name LIMIT 200000")));
            }
            for (Future<CapturedRun> run : runs) {
                run.get();
            }
            assertTrue(server.peakBytes() < MEMORY, server.peakBytes() + " bytes");
            assertEquals(143, server.terminate(), server.errors());
        }
    }
}
