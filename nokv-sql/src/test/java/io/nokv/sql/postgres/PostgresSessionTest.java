package io.nokv.sql.postgres;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.memory.MemoryPool;
import io.nokv.base.system.SystemClock;
import io.nokv.base.system.ThreadScheduler;
import io.nokv.fsmeta.api.Authenticator;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.exec.NamespaceUnderTest;
import io.nokv.fsmeta.exec.TestStore;
import io.nokv.sql.api.SqlSession;
import io.nokv.sql.engine.SqlUnderTest;
import io.nokv.sql.limit.ClientLimits;
import io.nokv.sql.limit.SharedLimit;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Transactions, comments, settings and COPY over the wire, on the real engine. The directory starts with one file, "keep". */
@Tag(Tier.SYSTEM)
class PostgresSessionTest {
    private static final String DELETE = "DELETE FROM entries WHERE name = 'keep'";
    private static final String INSERT = "INSERT INTO entries (parent, name) VALUES (INODE_OF('/'), 'new')";
    private static final String NAMES = "SELECT name FROM entries ORDER BY name";
    private static final byte[] BINARY_HEADER = "PGCOPY\n\377\r\n\0\0\0\0\0\0\0\0\0".getBytes(ISO_8859_1);

    private static SqlUnderTest sql;
    private static ThreadScheduler scheduler;
    private static PostgresEndpoint endpoint;

    private WireClient client;

    @BeforeAll
    static void start() {
        sql = SqlUnderTest.open(TestStore.REFERENCE);
        scheduler = new ThreadScheduler(1);
        endpoint = PostgresEndpoint.start(sql.engine,
                PostgresOptions.defaults().withAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                        .withDefaultMount(NamespaceUnderTest.MOUNT),
                Authenticator.NONE, new ClientLimits(new SharedLimit(100), new MemoryPool("requests", 1 << 20)),
                scheduler,
                new SystemClock());
    }

    @AfterAll
    static void stop() {
        endpoint.close();
        scheduler.close();
        sql.close();
    }

    @BeforeEach
    void connect() throws IOException {
        client = startup(3 << 16, "");
        client.untilReady();
        query("DELETE FROM entries; INSERT INTO entries (parent, name) VALUES (INODE_OF('/'), 'keep')");
    }

    @AfterEach
    void disconnect() throws IOException {
        client.close();
    }

    private static WireClient startup(int version, String parameters) throws IOException {
        WireClient started = new WireClient(endpoint.address().getPort());
        started.startup(version, "user\0me\0" + parameters + "\0");
        return started;
    }

    /** Removes the text of an error or warning. */
    private static String brief(String message) {
        return message.startsWith("E ") || message.startsWith("N ")
                ? message.substring(0, "E 00000".length())
                : message;
    }

    private String responses() throws IOException {
        return client.untilReady().stream().map(PostgresSessionTest::brief).collect(Collectors.joining(", "));
    }

    private String query(String text) throws IOException {
        client.send('Q', text);
        return responses();
    }

    private String sync() throws IOException {
        client.send('S');
        return responses();
    }

    private String execute(String statement) throws IOException {
        client.send('B', "", statement, 0, 0, 0).send('E', "", 0L);
        return sync();
    }

    private String extended(String text) throws IOException {
        client.send('P', "", text, 0);
        return execute("");
    }

    /** Returns the rows of a query, separated by spaces. */
    private String rows(String text) throws IOException {
        return client.send('Q', text).untilReady().stream().filter(message -> "DE".indexOf(message.charAt(0)) >= 0)
                .map(message -> brief(message).substring(2)).collect(Collectors.joining(" "));
    }

    // ---- PREPARE and EXECUTE ----------------------------------------------------------------------------------

    @Test
    void executeRunsAPreparedStatementWithItsOwnTag() throws IOException {
        assertEquals("C PREPARE, Z I", query("PREPARE add (text, bigint) AS"
                + " INSERT INTO entries (parent, name, size) VALUES (INODE_OF('/'), $1, $2)"));
        assertEquals("C INSERT 0 1, Z I", query("EXECUTE add ('n' || 'ew', 6.5)"));
        query("PREPARE find AS SELECT name, size FROM entries WHERE size >= $1 OR uid > $1 ORDER BY name");
        assertEquals("T, D new 7, C SELECT 1, Z I", query("EXECUTE find ('7')"));
        assertEquals("T, C SELECT 0, Z I", query("EXECUTE find (NULL)"));
        assertEquals("1, 2, D keep 0, D new 7, C SELECT 2, Z I", extended("EXECUTE find (0)"));
        assertEquals("E 42601, Z I", query("EXECUTE find"));
        assertEquals("E 22P02, Z I", query("EXECUTE find ('many')"));
        assertEquals("E 42P05, Z I", query("PREPARE find AS SELECT 1"));
        assertEquals("C DEALLOCATE, E 26000, Z I", query("DEALLOCATE find; EXECUTE find (1)"));
    }

    @Test
    void aChangeAfterWithHasItsOwnTag() throws IOException {
        assertEquals("C DELETE 1, Z I", query("WITH n AS (SELECT 'keep') DELETE FROM entries WHERE name IN (TABLE n)"));
    }

    @Test
    void executeIsPartOfTheTransactionAndPrepareIsNot() throws IOException {
        query("BEGIN; PREPARE remove AS " + DELETE + " RETURNING name");
        assertEquals("keep", rows("EXECUTE remove"));
        query("ROLLBACK; BEGIN READ ONLY");
        assertEquals("25006", rows("EXECUTE remove"));
        assertEquals("25P02", rows("EXECUTE remove"));
        query("ROLLBACK");
        assertEquals("2, D keep, C DELETE 1, Z I", execute("remove"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"SELECT 'é';\nSELECT 1 + oops oops oops", "SELECT 1; SELECT 1; SELECT oops",
            "PREPARE p AS\n SELECT oops", "COPY (SELECT oops) TO STDOUT", "DECLARE c CURSOR FOR SELECT oops"})
    void anErrorHasItsPositionInTheQueryString(String text) throws IOException {
        client.send('Q', text);
        String message = client.next();
        while (!message.startsWith("E ")) {
            message = client.next();
        }
        String fields = new String(client.lastBody(), ISO_8859_1);
        assertTrue(fields.contains("\0P" + (text.lastIndexOf("oops") + 1) + "\0"), fields);
        client.untilReady();
    }

    // ---- transactions -----------------------------------------------------------------------------------------

    @ParameterizedTest
    @ValueSource(strings = {"BEGIN", "BEGIN READ ONLY", "BEGIN; SAVEPOINT a"})
    void aFailedTransactionRejectsPreparedStatements(String begin) throws IOException {
        client.send('P', "delete", DELETE, 0).send('P', "names", NAMES, 0).send('P', "rollback", "ROLLBACK", 0);
        sync();
        query(begin);
        client.send('B', "early", "delete", 0, 0, 0);
        assertEquals("2, Z T", sync());
        assertEquals("E 42703, Z E", query("SELECT nickname FROM entries"));
        assertEquals("E 25P02, Z E", execute("delete"));
        client.send('E', "early", 0L);
        assertEquals("E 25P02, Z E", sync());
        client.send('D', 'S', "delete").send('D', 'S', "names");
        assertEquals("t, n, E 25P02, Z E", sync());
        assertEquals("2, C ROLLBACK, Z I", execute("rollback"));
        assertEquals("keep", rows(NAMES));
    }

    @Test
    void anErrorIsSentWithoutWaitingForSync() throws IOException {
        client.send('P', "", "SELECT nickname FROM entries", 0).send('D', 'S', "").send('H');
        assertEquals("E 42703", brief(client.next()));
        assertEquals("Z I", sync());
    }

    @ParameterizedTest
    @CsvSource({"/* x */ ROLLBACK TO SAVEPOINT a, keep new", "ROLLBACK /* x */ TO a -- y, keep new",
            "ROLLBACK AND CHAIN, keep", "COMMIT AND CHAIN, keep"})
    void theBlockContinuesAfterRollbackToAndChain(String recovery, String names) throws IOException {
        query("BEGIN; " + INSERT + "; SAVEPOINT a /*x*/; SELECT nickname FROM entries");
        assertEquals("C ROLLBACK, Z T", query(recovery));
        assertEquals(names, rows(NAMES));
        assertEquals("C DELETE 1, C ROLLBACK, Z I", query(DELETE + "; ROLLBACK"));
        assertEquals("keep", rows(NAMES));
    }

    @Test
    void aSyntaxErrorKeepsTheWholeQueryFromRunning() throws IOException {
        assertEquals("E 42601, Z I", query("BEGIN; " + DELETE + "; COMMIT; SELEC 1"));
        assertEquals("keep", rows(NAMES));
    }

    @Test
    void aChangeInsideCopyOrDeclareCannotEscapeTheTransaction() throws IOException {
        query("COPY (" + DELETE + " RETURNING name) TO STDOUT; SELECT nickname FROM entries");
        assertEquals("E 42601, Z I", query("DECLARE c CURSOR WITH HOLD FOR " + DELETE + " RETURNING name"));
        assertEquals("keep", rows(NAMES));
    }

    @Test
    void aTransactionCanBecomeReadOnlyAtAnyTime() throws IOException {
        assertEquals("C INSERT 0 1, C BEGIN, E 25006, Z E", query(INSERT + "; BEGIN READ ONLY; " + DELETE));
        query("ROLLBACK; BEGIN; SAVEPOINT a; SET TRANSACTION READ ONLY; " + NAMES);
        assertEquals("E 25006, Z E", query("COPY entries (parent, name) FROM STDIN"));
        assertEquals("C ROLLBACK, C DELETE 1, Z T", query("ROLLBACK TO a; " + DELETE));
    }

    @Test
    void aCursorSurvivesAnErrorInALaterSavepoint() throws IOException {
        query(INSERT + "; BEGIN; DECLARE c CURSOR FOR " + NAMES
                + "; FETCH c; SAVEPOINT a; SELECT nickname FROM entries");
        assertEquals("new", rows("ROLLBACK TO a; FETCH c"));
    }

    @Test
    void aFailedCommitEndsTheTransactionAndUndoesItsSettings() throws IOException {
        query("BEGIN; SET lock_timeout = 5; " + INSERT);
        sql.run(sql.session, INSERT).close();
        assertEquals("E 40001, Z I", query("COMMIT AND CHAIN"));
        assertEquals("0", rows("SHOW lock_timeout"));
    }

    @Test
    void sessionCommandsAcceptTheCurrentDatabaseInNames() throws IOException {
        String table = '"' + rows("SELECT current_database()") + "\".pg_temp.named";
        assertEquals("C CREATE TABLE, C LOCK TABLE, C PREPARE, Z I", query("CREATE TABLE " + table
                + " (n int); LOCK TABLE " + table + "; PREPARE counted AS SELECT count(*) FROM " + table));
        assertEquals("0", rows("EXECUTE counted"));
    }

    @Test
    void changesOutsideTransactionsAreRejectedInsideOne() throws IOException {
        assertEquals("E 25001, Z I", query("CREATE USER ada; SELECT 1"));
        assertEquals("C BEGIN, E 25001, Z E",
                query("BEGIN; SELECT * FROM CLONE_SUBTREE('/', '/copy')").replace("T, ", ""));
        query("ROLLBACK; SET default_transaction_read_only = on");
        assertEquals("25006", rows("SELECT * FROM SNAPSHOT_SUBTREE('/')"));
        assertEquals("25006", rows("CREATE USER ada"));
    }

    // ---- the lexer --------------------------------------------------------------------------------------------

    @Test
    void commentsNestAndEndAtCarriageReturns() throws IOException {
        assertEquals("T, D 1, C SELECT 1, Z I", query("SELECT 1 /* a /* b */ ; " + DELETE + "; -- */"));
        assertEquals("1 2", rows("SELECT 1; -- it's\rSELECT 2"));
        assertEquals("C DELETE 0, Z I", query("DELETE FROM entries /***/ WHERE name = 'other' /* x */"));
        assertEquals("42601", rows(DELETE + "; /* a /* b"));
        assertEquals("keep", rows(NAMES));
    }

    @Test
    void parseAcceptsASemicolonAfterACommand() throws IOException {
        query("BEGIN");
        assertEquals("1, 2, C SAVEPOINT, Z T", extended("SAVEPOINT b;"));
        assertEquals("1, 2, C SET, Z T", extended("SET statement_timeout = 0;"));
        assertEquals("1, 2, D UTC, C SHOW, Z T", extended("SHOW TimeZone;"));
        assertEquals("E 42601, Z E", extended("COMMIT; " + DELETE));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", " ; ", "-- ping"})
    void anEmptyStatementGetsEmptyQueryResponse(String text) throws IOException {
        assertEquals("1, 2, I, Z I", extended(text));
    }

    @Test
    void textThatIsNotUtf8FailsOnlyTheStatement() throws IOException {
        client.send('Q', (Object) "SELECT '\377'\0".getBytes(ISO_8859_1));
        assertEquals("E 22021, Z I", responses());
    }

    // ---- settings ---------------------------------------------------------------------------------------------

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            'GMT-08:00'                      | GMT-08:00      | 20:00:00+08
            'UTC+3'                          | UTC+3          | 09:00:00-03
            '+05:30'                         | +05:30         | 06:30:00-05:30
            '<+03>-03'                       | <+03>-03       | 15:00:00+03
            5.5                              | <+05:30>-05:30 | 17:30:00+05:30
            -8                               | <-08>+08       | 04:00:00-08
            INTERVAL '+00:00' HOUR TO MINUTE | <+00>-00       | 12:00:00+00
            'europe/BERLIN'                  | Europe/Berlin  | 14:00:00+02
            """)
    void zonesHavePostgresSignsAndNames(String zone, String name, String noonUtc) throws IOException {
        query("SET TIME ZONE " + zone);
        assertEquals(name + " " + name, rows("SHOW TimeZone; SELECT current_setting('timezone')"));
        assertEquals("2026-07-01 " + noonUtc, rows("SELECT TIMESTAMPTZ '2026-07-01 12:00:00+00'"));
    }

    @Test
    void theZoneOfTheStartupMessageAppliesToLiterals() throws IOException {
        client.close();
        // PostgreSQL's JDBC driver sends this for a JVM at GMT+08:00.
        client = startup(3 << 16, "TimeZone\0GMT-08:00\0");
        client.untilReady();
        assertEquals("t", rows("SELECT TIMESTAMP '2026-07-01 08:00:00' = TIMESTAMPTZ '2026-07-01 00:00:00+00'"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"SET search_path = all_mounts, nokv",
            "SET SCHEMA 'all_mounts'",
            "SET SESSION AUTHORIZATION ada", "SET session_authorization = ada", "SET ROLE ada",
            "SET search_path = myschema, information_schema, public",
            "SET backslash_quote = off",
            "SET DateStyle = German", "SET TIME ZONE 'CET-1CEST,M3.5.0,M10.5.0/3'",
            "SET TIME ZONE 20", "PREPARE TRANSACTION 't'", "NOTIFY c", "SET TRANSACTION SNAPSHOT '1'",
            "COPY entries (name) FROM STDIN (FORMAT csv, FORCE_QUOTE *)",
            "COPY entries TO STDOUT (FORMAT binary, ENCODING 'LATIN1')"})
    void aValueThatCannotBeHonouredIsRejected(String statement) throws IOException {
        assertEquals("E 0A000, Z I", query(statement));
    }

    @ParameterizedTest
    @ValueSource(strings = {"backslash_quote\0off\0", "transaction_read_only\0on\0",
            "options\0-c backslash_quote=off\0"})
    void theStartupMessageIsCheckedLikeSet(String parameters) throws IOException {
        try (WireClient rejected = startup(3 << 16, parameters)) {
            assertEquals("E 0A000", brief(rejected.next()));
        }
    }

    @Test
    void readCommittedCannotBeTurnedOff() throws IOException {
        assertEquals("E 22023, Z I", query("SET nokv.read_committed = off"));
        assertEquals("read committed", rows("SET nokv.read_committed = on; BEGIN; SHOW transaction_isolation"));
    }

    @Test
    void settingsFollowTheTransaction() throws IOException {
        String show = "SHOW application_name; SELECT current_setting('application_name');"
                + " SELECT setting FROM pg_settings WHERE name = 'application_name'";
        assertEquals("C SET, S, Z I", query("SET application_name = a"));
        assertEquals("C BEGIN, C SET, S, Z T", query("BEGIN; SET LOCAL application_name = b"));
        assertEquals("b b b", rows(show));
        assertEquals("C COMMIT, S, Z I", query("COMMIT"));
        assertEquals("C BEGIN, C SET, C ROLLBACK, Z I", query("BEGIN; SET application_name = c; ROLLBACK"));
        query("SET application_name = d; SELECT nickname FROM entries");
        assertEquals("a a a", rows(show));
        query("BEGIN; SET application_name = e; SAVEPOINT s; RESET ALL; ROLLBACK TO s; COMMIT");
        assertEquals("e e e", rows(show));
    }

    @Test
    void idleTimeoutsEndTheConnection() throws IOException {
        query("BEGIN; SET LOCAL idle_in_transaction_session_timeout = 1; " + DELETE);
        assertEquals(List.of("E 25P03", "end"), List.of(brief(client.next()), client.next()));
        client.close();
        client = startup(3 << 16, "");
        client.untilReady();
        assertEquals("keep", rows("SET idle_session_timeout = 1; " + NAMES));
        assertEquals(List.of("E 57P05", "end"), List.of(brief(client.next()), client.next()));
    }

    // ---- COPY and startup -------------------------------------------------------------------------------------

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"parent,name | G, C COPY 1, Z I", "name,parent | G, E 22P04, Z I",
            "parent | G, E 22P04, Z I"})
    void headerMatchComparesTheColumnNames(String header, String expected) throws IOException {
        client.send('Q', "COPY entries (parent, name) FROM STDIN (FORMAT csv, HEADER match)")
                .send('d', (Object) (header + "\n" + Namespace.ROOT_INODE + ",new\n").getBytes(UTF_8)).send('c');
        assertEquals(expected, responses());
    }

    @Test
    void copyRejectsConflictingOptions() throws IOException {
        assertEquals("E 42601, Z I", query("COPY entries TO STDOUT (FORMAT csv, FORMAT binary)"));
    }

    @Test
    void binaryCopyNeedsNoTrailer() throws IOException {
        byte[] row = ByteBuffer.allocate(19).putShort((short) 2).putInt(8).putLong(Namespace.ROOT_INODE).putInt(1)
                .put((byte) 'x').array();
        client.send('Q', "COPY entries (parent, name) FROM STDIN (FORMAT binary)").send('d', BINARY_HEADER, row)
                .send('c');
        assertEquals("G, C COPY 1, Z I", responses());
        assertEquals("keep x", rows(NAMES));
    }

    @Test
    void theBinarySignatureSharesAMessageWithTheFirstRowOrTheTrailer() throws IOException {
        client.send('Q', "COPY (SELECT 1::bigint) TO STDOUT (FORMAT binary)");
        assertEquals(List.of("H", "d"), List.of(client.next(), client.next()));
        assertArrayEquals(ByteBuffer.allocate(33).put(BINARY_HEADER).putShort((short) 1).putInt(8).putLong(1).array(),
                client.lastBody());
        assertEquals("d, c, C COPY 1, Z I", responses());
        client.send('Q', "COPY (SELECT size FROM entries WHERE name = 'none') TO STDOUT (FORMAT binary)");
        assertEquals(List.of("H", "d"), List.of(client.next(), client.next()));
        assertArrayEquals(ByteBuffer.allocate(21).put(BINARY_HEADER).putShort((short) -1).array(), client.lastBody());
        assertEquals("c, C COPY 0, Z I", responses());
    }

    @Test
    void aNewerProtocolIsNegotiatedDownToVersionThree() throws IOException {
        try (WireClient newer = startup((3 << 16) + 2, "")) {
            assertEquals("v", newer.next());
            assertEquals(196_608, ByteBuffer.wrap(newer.lastBody()).getInt());
            assertEquals("Z I", newer.untilReady().getLast());
        }
    }

    @Test
    void pointQueriesWithValuesInTheirTextKeepTheirResponses() throws IOException {
        List<List<String>> responses = new ArrayList<>();
        for (String mode : List.of("force_custom_plan", "auto")) {
            query("SET plan_cache_mode = " + mode);
            responses.add(new ArrayList<>());
            for (String size : List.of("0", "1", "2", "0", "'x'", "'0'", "0.5", "0 0", "0")) {
                String text = "SELECT name FROM files WHERE path = '/keep' AND size = " + size;
                responses.getLast().addAll(client.send('Q', text).untilReady());
                client.send('P', "", text, 0).send('B', "", "", 0, 0, 0).send('E', "", 0L);
                responses.getLast().addAll(client.send('S').untilReady());
            }
        }
        assertEquals(responses.getFirst(), responses.getLast());
    }

    /** Sends the executions of a batch behind a statement that waits, so that the server finds them all in its queue. */
    private List<String> queuedBatch(String text, List<String> values) throws IOException {
        try (SqlSession holder = sql.openSession()) {
            sql.rows(holder, "SELECT pg_advisory_lock(1)");
            client.send('P', "", "SELECT pg_advisory_xact_lock(1)", 0).send('B', "", "", 0, 0, 0).send('E', "", 0L);
            client.send('P', "", text, 0);
            for (String value : values) {
                byte[] bytes = value.getBytes(ISO_8859_1);
                client.send('B', "", "", 0, 1, (long) bytes.length, bytes, 0).send('D', 'P', "").send('E', "", 0L);
            }
            client.send('S');
        }
        List<String> responses = client.untilReady().stream().map(PostgresSessionTest::brief).toList();
        return responses.subList(responses.lastIndexOf("1") + 1, responses.size());
    }

    @Test
    void eachExecutionOfAQueuedBatchGetsItsOwnResponses() throws IOException {
        List<String> paths = IntStream.range(0, 100).mapToObj(i -> i == 30 ? "/keep" : "/f" + (i == 70 ? 5 : i))
                .toList();
        List<String> skipping = new ArrayList<>();
        List<String> failing = new ArrayList<>();
        for (int i = 0; i < paths.size(); i++) {
            skipping.addAll(List.of("2", "n", "C INSERT 0 " + (i == 30 || i == 70 ? 0 : 1)));
            failing.addAll(i > 30 ? List.of() : List.of("2", "n", i == 30 ? "E 23505" : "C INSERT 0 1"));
        }
        skipping.add("Z I");
        failing.add("Z I");
        assertEquals(failing, queuedBatch("INSERT INTO files (path) VALUES ($1)", paths));
        assertEquals(1L, sql.value("SELECT count(*) FROM entries"), "the batch is one transaction");
        assertEquals(skipping, queuedBatch("INSERT INTO files (path) VALUES ($1) ON CONFLICT DO NOTHING", paths));
        assertEquals(99L, sql.value("SELECT count(*) FROM entries"));

        List<String> numbers = IntStream.range(0, 60).mapToObj(i -> i == 40 ? "x" : "" + i).toList();
        List<String> responses = queuedBatch("INSERT INTO files (path) VALUES ('/n' || $1::int)", numbers);
        assertEquals(List.of("C INSERT 0 1", "E 22P02", "Z I"), responses.subList(3 * 40 - 1, responses.size()));
    }
}
