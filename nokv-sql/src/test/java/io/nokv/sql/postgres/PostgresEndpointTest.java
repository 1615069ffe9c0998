package io.nokv.sql.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.memory.MemoryPool;
import io.nokv.base.system.SystemClock;
import io.nokv.base.system.ThreadScheduler;
import io.nokv.fsmeta.api.Authenticator;
import io.nokv.sql.engine.ProbedEngine;
import io.nokv.sql.engine.TestSql;
import io.nokv.sql.expr.ValueText;
import io.nokv.sql.limit.ClientLimits;
import io.nokv.sql.limit.SharedLimit;
import io.nokv.testing.Await;
import io.nokv.testing.RunSeed;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The protocol message by message, over an engine in memory. */
@Tag(Tier.SYSTEM)
class PostgresEndpointTest {
    private static final int MOST_SESSIONS = 5;
    private static final int MESSAGE_BYTES = 64 << 10;

    private final ProbedEngine engine = new ProbedEngine();
    private final ThreadScheduler scheduler = new ThreadScheduler(1);
    private final ClientLimits limits = new ClientLimits(new SharedLimit(MOST_SESSIONS),
            new MemoryPool("requests", 1 << 20));
    private final PostgresEndpoint endpoint = PostgresEndpoint.start(engine, PostgresOptions.defaults()
            .withAddress(new InetSocketAddress("127.0.0.1", 0)).withDefaultMount("main")
            .withLimits(MESSAGE_BYTES, 0), Authenticator.NONE, limits, scheduler, new SystemClock());

    @AfterEach
    void nothingIsLeft() {
        endpoint.close();
        assertEquals(0, engine.openSessions.get(), "open sessions");
        assertEquals(0, engine.openResults.get(), "open results");
        assertEquals(0, limits.sessions().taken(), "sessions counted");
        assertEquals(0, limits.requestBytes().usedBytes(), "bytes counted");
        scheduler.close();
        engine.close();
    }

    private int port() {
        return endpoint.address().getPort();
    }

    private WireClient connect() throws IOException {
        return WireClient.loggedIn(port());
    }

    private static void await(BooleanSupplier condition) {
        Await.until("the server to reach the expected state", condition::getAsBoolean);
    }

    @Test
    void statementsOfOneQueryAreOneTransaction() throws IOException {
        try (WireClient c = connect()) {
            assertEquals(List.of("C INSERT 0 1", "E 23505 key 'a' exists", "Z I"), trimmed(c.send('Q',
                    TestSql.insert("a", 1) + "; " + TestSql.insert("a", 2) + "; DELETE FROM files").untilReady()));
            assertEquals(-1, engine.sizeOf("a"));
            assertEquals(List.of("C INSERT 0 1", "T", "D a 1", "C SELECT 1", "Z I"),
                    c.send('Q', TestSql.insert("a", 1) + "; " + TestSql.FILES).untilReady());
            assertEquals(1, engine.sizeOf("a"));
            assertEquals(List.of("I", "Z I"), c.send('Q', " ; -- nothing").untilReady());
        }
    }

    /** Replaces the message of a duplicate, which is not under test. */
    private static List<String> trimmed(List<String> messages) {
        return messages.stream().map(m -> m.startsWith("E 23505") ? "E 23505 key 'a' exists" : m).toList();
    }

    @Test
    void afterAnErrorEverythingUpToSyncIsSkipped() throws IOException {
        try (WireClient c = connect()) {
            c.send('P', "", "nonsense", 0);
            c.send('B', "", "", 0, 0, 0).send('E', "", 0L);
            c.send('S');
            List<String> messages = c.untilReady();
            assertEquals(2, messages.size(), messages.toString());
            assertTrue(messages.getFirst().startsWith("E 42601"), messages.toString());
            c.send('P', "s", TestSql.FILES, 0).send('P', "s", TestSql.FILES, 0).send('S');
            assertEquals(List.of("1", "E 42P05 prepared statement \"s\" already exists", "Z I"), c.untilReady());
        }
    }

    /** Bind, Execute and Sync of the statement "get", as one packet. */
    private static byte[] get(String key) {
        return bindAndExecute("get", key);
    }

    /** @param statement a name of three letters */
    private static byte[] bindAndExecute(String statement, String key) {
        byte[] value = key.getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(35 + value.length).put((byte) 'B').putInt(19 + value.length)
                .put(("\0" + statement + "\0").getBytes(StandardCharsets.UTF_8)).putShort((short) 0).putShort((short) 1)
                .putInt(value.length).put(value).putShort((short) 0).put((byte) 'E').putInt(9).put((byte) 0).putInt(0)
                .put((byte) 'S').putInt(4).array();
    }

    @Test
    void theEventLoopAnswersPointQueriesThatNeedNoWait() throws IOException {
        try (WireClient c = connect()) {
            c.send('Q', TestSql.insert("warm", 1) + "; " + TestSql.insert("cold", 2)).untilReady();
            c.send('P', "get", TestSql.SIZE, 0).send('S').untilReady();
            await(() -> endpoint.inFlight() == 0);
            c.raw(get("warm"));
            assertEquals(List.of("2", "D 1", "C SELECT 1", "Z I"), c.untilReady());
            assertEquals(1, engine.queriesOnLoop.get());
            c.raw(get("cold"));
            assertEquals(List.of("2", "D 2", "C SELECT 1", "Z I"), c.untilReady());
            c.send('Q', "BEGIN").untilReady();
            await(() -> endpoint.inFlight() == 0);
            c.raw(get("warm"));
            assertEquals(List.of("2", "D 1", "C SELECT 1", "Z T"), c.untilReady());
            assertEquals(1, engine.queriesOnLoop.get());
        }
    }

    @Test
    void theEventLoopAnswersPointQueriesWithValuesInTheirText() throws IOException {
        try (WireClient c = connect()) {
            c.send('Q', "CREATE TABLE t (id int PRIMARY KEY); INSERT INTO t VALUES (0), (1), (2), (3)").untilReady();
            for (int id = 0; id < 4; id++) {
                await(() -> endpoint.inFlight() == 0);
                assertEquals(List.of("T", "D " + id, "C SELECT 1", "Z I"),
                        c.send('Q', "SELECT id FROM t WHERE id = " + id + " LIMIT 21").untilReady());
            }
            assertEquals(2, engine.queriesOnLoop.get());
        }
    }

    @Test
    void theEventLoopAttemptsAQueryOfTablesUntilItProvesLong() throws IOException {
        try (WireClient c = connect()) {
            c.send('Q', "CREATE TABLE t (id int PRIMARY KEY, v text); INSERT INTO t SELECT n, repeat('v', 9000 / n / n)"
                    + " FROM generate_series(1, 2000) n").untilReady();
            c.send('P', "sum", "SELECT sum(id) FROM t WHERE id <= CAST($1 AS int)", 0)
                    .send('P', "big", "SELECT a.v FROM t a, t b WHERE a.id = 1 AND b.id <= CAST($1 AS int)", 0)
                    .send('S')
                    .untilReady();
            assertEquals("D 6", execute(c, "sum", "3").get(1));
            assertEquals(4, execute(c, "big", "1").size());
            assertEquals(2, engine.queriesOnLoop.get());
            assertEquals("D 2001000", execute(c, "sum", "2000").get(1));
            assertEquals(3 + 9, execute(c, "big", "9").size());
            assertEquals("D 6", execute(c, "sum", "3").get(1));
            assertEquals(2, engine.queriesOnLoop.get());
        }
    }

    @Test
    void theEventLoopWalksFewFilesButScansNone() throws IOException {
        try (WireClient c = connect()) {
            c.send('Q', "INSERT INTO files (path) SELECT '/d' || n / 10 || '/' || n FROM generate_series(0, 999) n")
                    .untilReady();
            c.send('P', "few", "SELECT path FROM files WHERE path LIKE $1", 0)
                    .send('P', "max", "SELECT max(name) FROM files WHERE path LIKE $1", 0).send('S').untilReady();
            assertEquals(3 + 10, execute(c, "few", "/d7/%").size());
            assertEquals(1, engine.queriesOnLoop.get());
            assertEquals("D 79", execute(c, "max", "/d7/%").get(1));
            assertEquals(3 + 1_100, execute(c, "few", "/d%").size());
            assertEquals(1, engine.queriesOnLoop.get());
        }
    }

    private List<String> execute(WireClient c, String statement, String parameter) throws IOException {
        await(() -> endpoint.inFlight() == 0);
        c.raw(bindAndExecute(statement, parameter));
        return c.untilReady();
    }

    @Test
    void aSimpleQueryLeavesTheThreadsForShortWorkWhenItLosesItsIndex() throws IOException {
        try (WireClient c = connect()) {
            c.send('Q', "CREATE TABLE t AS SELECT 1 AS id; CREATE UNIQUE INDEX by_id ON t (id)").untilReady();
            c.send('Q', "SET plan_cache_mode = force_generic_plan; BEGIN").untilReady();
            for (int expected = 0; expected < 3; expected++) {
                // The thread of the previous request would also take one that arrives before it has ended.
                await(() -> endpoint.inFlight() == 0);
                c.send('Q', "SELECT id FROM t WHERE id = " + expected).untilReady();
                assertEquals(expected, engine.queriesOnShortThreads.get());
            }
            c.send('Q', "COMMIT").untilReady();
            c.send('Q', "DROP INDEX by_id").untilReady();
            c.send('Q', "BEGIN").untilReady();
            await(() -> endpoint.inFlight() == 0);
            assertEquals(List.of("T", "D 1", "C SELECT 1", "Z T"),
                    c.send('Q', "SELECT id FROM t WHERE id = 1").untilReady());
            assertEquals(2, engine.queriesOnShortThreads.get());
        }
    }

    /** The event loop and flows take turns at one connection whose client does not wait for answers. */
    @Test
    void pipelinedAnswersKeepTheirOrder() throws IOException {
        try (WireClient c = connect()) {
            c.send('Q', TestSql.insert("warm", 1) + "; " + TestSql.insert("cold", 2)).untilReady();
            c.send('P', "get", TestSql.SIZE, 0).send('S').untilReady();
            for (int round = 0; round < 1_000; round++) {
                int warm = 1 + round % 8;
                c.raw(get("cold"));
                for (int i = 0; i < warm; i++) {
                    c.raw(get("warm"));
                }
                for (int i = 0; i <= warm; i++) {
                    assertEquals(List.of("2", i == 0 ? "D 2" : "D 1", "C SELECT 1", "Z I"), c.untilReady());
                }
            }
        }
    }

    @Test
    void aPortalGivesItsRowsInPortions() throws IOException {
        try (WireClient c = connect()) {
            c.send('Q', "BEGIN").untilReady();
            c.send('P', "", TestSql.failsAfter(3), 0).send('B', "p", "", 0, 0, 0).send('E', "p", 2L)
                    .send('E', "p", 1L).send('S');
            assertEquals(List.of("1", "2", "D 0", "D 1", "s", "D 2", "s", "Z T"), c.untilReady());
            c.send('C', 'P', "p").send('E', "p", 1L).send('S');
            assertEquals(List.of("3", "E 34000 portal \"p\" does not exist", "Z E"), c.untilReady());
            assertEquals(
                    List.of("E 25P02 current transaction is aborted, commands ignored until end of transaction block",
                            "Z E"),
                    c.send('Q', TestSql.FILES).untilReady());
            assertEquals(List.of("C ROLLBACK", "Z I"), c.send('Q', "COMMIT").untilReady());
        }
    }

    @Test
    void aStatementEndsWhenItIsCancelledOrItsClientGoes() throws IOException {
        try (WireClient c = connect()) {
            c.send('Q', TestSql.BLOCKED);
            await(() -> engine.blocked.get() == 1);
            c.cancel();
            List<String> messages = c.untilReady();
            assertTrue(messages.get(1).startsWith("E 57014"), messages.toString());
            c.send('Q', TestSql.BLOCKED);
            await(() -> engine.blocked.get() == 1);
        }
        await(() -> engine.openSessions.get() == 0);
    }

    @Test
    void aCancelRequestDuringPlanningEndsThatStatementAndNoLaterOne() throws IOException {
        try (WireClient c = connect()) {
            AtomicBoolean requested = new AtomicBoolean();
            AtomicBoolean planning = new AtomicBoolean();
            engine.whilePlanning = () -> {
                planning.set(true);
                await(requested::get);
            };
            c.send('Q', TestSql.BLOCKED);
            await(planning::get);
            c.cancel();
            requested.set(true);
            assertTrue(c.untilReady().get(1).startsWith("E 57014"));
            c.cancel();
            assertTrue(c.send('Q', TestSql.numbers(1000)).untilReady().contains("C SELECT 1000"));
        }
    }

    @Test
    void aClientThatDoesNotReadGetsNoMoreThanBuffersHold() throws IOException {
        try (WireClient c = connect()) {
            c.send('Q', TestSql.wide(100000));
            await(() -> engine.rowsRead.get() > 0);
            await(() -> endpoint.inFlight() == 1);
            c.next();
            // 10 GB would not fit.
            assertTrue(engine.rowsRead.get() < 10_000, engine.rowsRead + " rows");
        }
        await(() -> engine.openSessions.get() == 0);
    }

    @Test
    void lengthsThatCannotBeAreRefusedBeforeTheirBytesCome() throws IOException {
        for (char type : new char[]{'Q', 'E'}) {
            try (WireClient c = connect()) {
                int length = type == 'Q' ? Integer.MAX_VALUE : MESSAGE_BYTES + 1;
                c.raw(ByteBuffer.allocate(5).put((byte) type).putInt(length).array());
                assertEquals("E 54000 the message has more than " + MESSAGE_BYTES + " bytes", c.next());
                assertEquals("end", c.next());
            }
        }
        for (int length : new int[]{Integer.MAX_VALUE, 3, -1, 10_001}) {
            try (WireClient c = new WireClient(port())) {
                c.raw(ByteBuffer.allocate(8).putInt(length).putInt(3 << 16).array());
                assertEquals("E 08P01 invalid length of startup packet", c.next());
                assertEquals("end", c.next());
            }
        }
    }

    @Test
    void anOversizedMessageFailsOnlyItsStatement() throws IOException {
        String error = "E 54000 the message has more than " + MESSAGE_BYTES + " bytes";
        try (WireClient c = connect()) {
            c.raw(oversized('Q'));
            assertEquals(List.of(error, "Z I"), c.untilReady());
            for (char type : new char[]{'P', 'B'}) {
                c.send('Q', "BEGIN").untilReady();
                c.raw(oversized(type));
                c.raw(oversized(type));
                assertEquals(List.of(error, "Z E"), c.send('S').untilReady());
                assertEquals(List.of("C ROLLBACK", "Z I"), c.send('Q', "COMMIT").untilReady());
            }
            c.send('Q', "CREATE TEMP TABLE copied (n int)").untilReady();
            c.send('Q', "COPY copied FROM STDIN").next();
            c.raw(oversized('d'));
            c.raw(oversized('d'));
            assertEquals(List.of(error, "Z I"), c.send('c').untilReady());
            assertTrue(c.send('Q', "SELECT 1").untilReady().contains("C SELECT 1"));
        }
    }

    /** Returns a message that is larger than the limit and the buffers of a socket. */
    private static byte[] oversized(char type) {
        int length = MESSAGE_BYTES + (8 << 20);
        return ByteBuffer.allocate(1 + length).put((byte) type).putInt(length).array();
    }

    @Test
    void encryptionIsDeclinedAndSessionsAreCounted() throws IOException {
        WireClient[] clients = new WireClient[MOST_SESSIONS];
        for (int i = 0; i < clients.length; i++) {
            clients[i] = connect();
        }
        try (WireClient c = new WireClient(port())) {
            c.startup(80_877_104, "");
            assertEquals('N', c.readByte());
            c.startup(80_877_103, "");
            assertEquals('N', c.readByte());
            c.startup(3 << 16, "user\0me\0database\0main\0\0");
            assertEquals("E 53300 the server has reached its limit of 5 connections", c.next());
            assertEquals("end", c.next());
        }
        for (WireClient client : clients) {
            client.close();
        }
        await(() -> limits.sessions().taken() == 0);
    }

    @Test
    void valuesAreWrittenAsPostgresWritesThem() {
        assertEquals(
                List.of("1e+15", "123456789012345.6", "0.0001", "1e-05", "-0", "-1.5e-300", "NaN", "-Infinity", "100"),
                java.util.stream.DoubleStream
                        .of(1e15, 123456789012345.6, 1e-4, 1e-5, -0.0, -1.5e-300, Double.NaN, Double.NEGATIVE_INFINITY,
                                100)
                        .mapToObj(ValueText::ofDouble).toList());
    }

    /** Messages that are almost right: whatever comes, the server goes on and forgets the client. */
    @Test
    void nothingThatClientsSendBreaksTheServer() throws IOException {
        long seed = RunSeed.get();
        Random random = new Random(seed);
        for (int round = 0; round < 60; round++) {
            try (WireClient c = random.nextInt(4) == 0 ? new WireClient(port()) : connect()) {
                for (int i = 0; i < 20; i++) {
                    c.raw(almostRight(random));
                }
                c.raw(new byte[]{'X', 0, 0, 0, 4});
            } catch (IOException e) {
                // The server may have closed the connection already.
                continue;
            }
        }
        await(() -> engine.openSessions.get() == 0);
        try (WireClient c = connect()) {
            assertEquals(List.of("T", "C SELECT 0", "Z I"), c.send('Q', TestSql.FILES).untilReady(),
                    "replay: ./nokv test PostgresEndpointTest --seed " + seed);
        }
    }

    private static byte[] almostRight(Random random) {
        String[] messages = {"QSELECT * FROM generate_series(1, 3)\0", "P\0" + TestSql.SIZE + "\0\0\0",
                "B\0\0\0\0\0\1\0\0\0\1a\0\0", "DS\0", "E\0\0\0\0\0", "S", "H", "CP\0", "QBEGIN\0", "p\0\0\0\0",
                "QSET timezone = 'UTC'\0", "d12", "Q;;\0"};
        byte[] body = messages[random.nextInt(messages.length)].getBytes(StandardCharsets.ISO_8859_1);
        if (random.nextInt(3) == 0) {
            body[random.nextInt(body.length)] = (byte) random.nextInt(256);
        }
        int length = body.length + 3 + (random.nextInt(20) == 0 ? random.nextInt(9) - 4 : 0);
        return ByteBuffer.allocate(body.length + 4).put(body[0]).putInt(length).put(body, 1, body.length - 1).array();
    }
}
