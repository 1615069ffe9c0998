package io.nokv.server.launcher;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.server.testing.LocalServer;
import io.nokv.testing.ChildProcess;
import io.nokv.testing.Jvm;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The classes that {@code nokv sql -e} loads for a running server. Loading classes takes most of its time. */
@Tag(Tier.SYSTEM)
class ScriptStartTest {
    private static final int MAX_CLASSES = 6_200;
    /**
     * The storage engine, the namespace, the SQL engine with its planner, the servers, and the system's terminal. The
     * command does load the options of some of them, and the in-memory terminal that its parser needs.
     */
    private static final List<String> UNNEEDED = List.of("io.nokv.lsm.LsmEngine", "io.nokv.kv.mvcc.", "io.nokv.raft.",
            "io.nokv.fsmeta.exec.NamespaceExecutor", "io.nokv.sql.engine.", "io.nokv.sql.plan.", "io.nokv.sql.exec.",
            "org.apache.calcite.plan.", "org.apache.calcite.rel.", "org.apache.calcite.sql.",
            "io.grpc.netty.NettyServer", "org.jline.terminal.impl.DumbTerminal", "org.jline.terminal.impl.PosixSys",
            "org.jline.terminal.spi.Jna", "org.jline.terminal.spi.Jansi");

    @Test
    void aScriptLoadsNoDatabaseAndNoTerminal(@TempDir Path directory) throws IOException, InterruptedException {
        Path data = directory.resolve("data");
        Path log = directory.resolve("classes.log");
        try (LocalServer _ = LocalServer.start(data)) {
            String output = ChildProcess.run(Jvm.nokv().with("-Xlog:class+load:file=" + log + ":none")
                    .command("sql", "--data", data.toString(), "-e", "SELECT 6 * 7").directory(directory.toFile()));
            assertTrue(output.contains("42"), output);
        }
        List<String> classes = Files.readAllLines(log).stream().map(line -> line.substring(0, line.indexOf(' ')))
                .toList();
        assertEquals(List.of(), classes.stream().filter(name -> UNNEEDED.stream().anyMatch(name::startsWith)).toList());
        assertTrue(classes.size() < MAX_CLASSES, classes.size() + " classes");
    }
}
