package io.nokv.server.standalone;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.port.Ports;
import io.nokv.base.system.SystemClock;
import io.nokv.base.system.SystemEntropy;
import io.nokv.base.system.ThreadScheduler;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Operation;
import io.nokv.lsm.Engine;
import io.nokv.lsm.EngineOptions;
import io.nokv.lsm.vfs.RealVfs;
import io.nokv.server.database.Database;
import io.nokv.server.database.DatabaseOptions;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.Tier;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Point queries that the event loop tries and hands over, because their blocks are on disk, are answered and counted once. */
@Tag(Tier.SYSTEM)
class ColdPointQueriesTest {
    private static final int FILES = 3_000;
    private static final int STEP = 10;

    @Test
    void rowsOnDiskAreFound(@TempDir Path directory) throws Exception {
        Path data = directory.resolve("data");
        try (Database database = Database.open(data, DatabaseOptions.defaults())) {
            database.namespace().transact(IntStream.range(0, FILES)
                    .<Operation>mapToObj(i -> new Mutation.Create("default", Namespace.ROOT_INODE,
                            FileName.of("f" + i), new NewInode(FileType.FILE, 0644, 0, 0, i, 0, null, null)))
                    .toList(), null);
        }
        try (ThreadScheduler scheduler = new ThreadScheduler(1);
                Engine engine = Engine.open("engine", EngineOptions.defaults(),
                        new Ports(new SystemClock(), new SystemEntropy(), scheduler, new RealVfs(data)))) {
            engine.flush();
        }
        try (LocalServer server = LocalServer.start(data);
                Connection connection = DriverManager.getConnection(
                        "jdbc:postgresql://" + server.postgresAddress() + "/default?user=u&prepareThreshold=1");
                PreparedStatement byName = connection.prepareStatement(
                        "SELECT size FROM entries WHERE parent = " + Namespace.ROOT_INODE + " AND name = ?");
                PreparedStatement byPath = connection
                        .prepareStatement("SELECT size FROM inodes WHERE inode = INODE_OF(?)")) {
            long before = statements(server);
            long missesBefore = metric(server, "nokv_engine_reads_cache_misses");
            for (int i = 0; i < FILES; i += STEP) {
                PreparedStatement query = i < FILES / 2 ? byName : byPath;
                query.setString(1, (query == byName ? "f" : "/f") + i);
                try (ResultSet rows = query.executeQuery()) {
                    assertTrue(rows.next());
                    assertEquals(i, rows.getLong(1));
                    assertFalse(rows.next());
                }
            }
            assertTrue(metric(server, "nokv_engine_reads_cache_misses") > missesBefore, "the blocks were cold");
            assertEquals(FILES / STEP, statements(server) - before);
            assertEquals(List.of(), server.database().holds().stream()
                    .filter(hold -> hold.holder().equals("view")).toList());
        }
    }

    private static long statements(LocalServer server) throws Exception {
        return metric(server, "nokv_sql_statement_duration_seconds_count");
    }

    private static long metric(LocalServer server, String name) throws Exception {
        try (var in = URI.create("http://" + server.httpAddress() + "/metrics").toURL().openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8).lines()
                    .filter(line -> line.startsWith(name + " "))
                    .mapToLong(line -> Long.parseLong(line.substring(name.length() + 1))).findFirst().orElseThrow();
        }
    }
}
