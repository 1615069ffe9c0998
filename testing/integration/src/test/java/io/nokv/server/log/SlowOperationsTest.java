package io.nokv.server.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.nokv.fsmeta.api.Change;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.fsmeta.grpc.wire.WireRequests;
import io.nokv.proto.fsmeta.v1.CreateRequest;
import io.nokv.proto.fsmeta.v1.TransactRequest;
import io.nokv.proto.fsmeta.v1.TransactStep;
import io.nokv.server.config.ConfigFile;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.Tier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Slow statements and calls are logged with what people call things. */
@Tag(Tier.INTEGRATION)
class SlowOperationsTest {
    @Test
    void passwordsAndLineBreaksAreNotShown() {
        assertEquals("ALTER USER ada PASSWORD ...", SlowOperations.shown("ALTER USER ada\n Password 'hunter2'"));
        assertEquals(1_004, SlowOperations.shown("x".repeat(5_000)).length());
    }

    @Test
    void times() {
        assertEquals("350 µs", Amounts.time(350_900));
        assertEquals("12 ms", Amounts.time(12_900_000));
        assertEquals("1.5 s", Amounts.time(1_590_000_000));
        assertEquals("2 min 5 s", Amounts.time(125_000_000_000L));
        assertEquals("3 h 20 min", Amounts.time(12_000_000_000_000L));
        assertEquals("1.5 KiB", Amounts.bytes(1_536));
        assertEquals("1 table", Amounts.count(1, "table", "tables"));
        assertEquals("1,200 tables", Amounts.count(1_200, "table", "tables"));
    }

    @Test
    @Tag(Tier.SYSTEM)
    void whatTookLongIsNamedByMountAndPath(@TempDir Path directory) throws Exception {
        BlockingQueue<String> said = new LinkedBlockingQueue<>();
        Handler handler = new Handler() {
            @Override
            public void publish(LogRecord entry) {
                said.add(entry.getMessage());
            }

            @Override
            public void flush() {}

            @Override
            public void close() {}
        };
        Logger logger = Logger.getLogger("io.nokv.slow");
        logger.addHandler(handler);
        Path file = Files.writeString(directory.resolve("c.json"), """
                { "jdbc": {"port": 0}, "grpc": {"port": 0}, "http": {"port": 0},
                  "log": {"slowMillis": 0} }""");
        NokvConfig config = ConfigFile.find(file, directory);
        try (LocalServer server = LocalServer.start(directory.resolve("data"), config);
                SlowOperations all = SlowOperations.start(1, server.database().namespace());
                NamespaceClient client = NamespaceClient.connect("127.0.0.1",
                        Integer.parseInt(server.grpcAddress().split(":")[1]));
                Connection connection = DriverManager.getConnection("jdbc:nokv://" + server.jdbcAddress());
                Statement statement = connection.createStatement()) {
            Entry runs = client.apply(new Mutation.Create("default", Namespace.ROOT_INODE, FileName.of("runs"),
                    NewInode.directory(0755)), null).entry();
            CreateRequest request = CreateRequest.newBuilder().setMount("default")
                    .setParent(runs.inode()).setName(ByteString.copyFromUtf8("a\nb")).build();
            all.calls().listener().took("Create", request, 1_200_000_000L, null);
            assertEquals("Create of default:/runs/a\nb took 1.2 s", said.take());
            all.calls().listener().took("Transact", TransactRequest.newBuilder()
                    .addSteps(TransactStep.newBuilder().setCreate(request)).build(),
                    2_000_000L, Reason.CONFLICT);
            assertEquals("Transact of 1 step, the first of default:/runs/a\nb took 2 ms and failed: CONFLICT",
                    said.take());
            Change byPath = Change.unlink("default", EntryPath.below(runs.inode(), "x/y")).allowingFailure();
            all.calls().listener().took("Transact",
                    TransactRequest.newBuilder().addSteps(WireRequests.step(byPath)).build(), 2_000_000L, null);
            assertEquals("Transact of 1 step, the first of default:/runs/x/y took 2 ms", said.take());
            all.statement("SELECT 1", "default", "ada", 999_999, null);
            all.statement("SELECT 2", "default", "ada", 3_000_000, "57014 TIMEOUT");
            assertEquals("a statement of ada on mount default took 3 ms and failed: 57014 TIMEOUT: SELECT 2",
                    said.take());
            assertTrue(statement.execute("SELECT count(*) FROM entries"));
            assertFalse(said.stream().anyMatch(line -> line.contains("SELECT 1")), said.toString());
        } finally {
            logger.removeHandler(handler);
        }
    }
}
