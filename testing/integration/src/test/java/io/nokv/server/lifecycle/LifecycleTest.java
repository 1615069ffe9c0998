package io.nokv.server.lifecycle;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.DatabaseCheck;
import io.nokv.fsmeta.api.DetachedObject;
import io.nokv.fsmeta.api.FileLock;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.OwnedKind;
import io.nokv.server.cli.CapturedRun;
import io.nokv.server.process.ServerProcess;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.Await;
import io.nokv.testing.SourceTree;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Verifies each cell of {@link Outcomes}. The cells share a server with {@code --memory 512M}, except for the late restore. */
@Tag(Tier.SYSTEM)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class LifecycleTest {
    @TempDir
    private static Path directory;
    private static ServerProcess process;
    private static Deployment.Served server;

    @BeforeAll
    static void start() throws Exception {
        Files.writeString(directory.resolve("password"), Deployment.PASSWORD);
        startServer("data", "first.log");
        server.createUsers();
    }

    private static void startServer(String data, String log) throws IOException {
        process = ServerProcess.within(512L << 20, directory.resolve(data), directory.resolve(log));
        server = new Deployment.Served(process.address("grpc"), process.address("jdbc"), process.address("http"));
    }

    @AfterAll
    static void stop() throws SQLException {
        try {
            server.close();
        } finally {
            process.kill();
            process.close();
        }
    }

    private static String path(String name) {
        return directory.resolve(name).toString();
    }

    private static CapturedRun nokv(String... arguments) {
        return CapturedRun.of(Stream
                .concat(Stream.of(arguments),
                        Stream.of("--addr", server.grpc, "--user", "root", "--password-file", path("password")))
                .toArray(String[]::new)).expect(0);
    }

    private static List<Cell> cells(Deployment deployment, Event event) throws Exception {
        List<Cell> cells = new ArrayList<>();
        for (OwnedKind kind : OwnedKind.values()) {
            cells.add(new Cell(deployment, kind, (kind + "-" + event).toLowerCase(Locale.ROOT),
                    directory.resolve("blobs")));
            Subjects.create(cells.getLast());
        }
        return cells;
    }

    /** Runs a step for every cell, and reports all failures. */
    private static void forEach(List<Cell> cells, Step step) {
        assertAll(cells.stream().map(cell -> () -> {
            try {
                step.run(cell);
            } catch (Exception | AssertionError e) {
                throw new AssertionError(cell.mount + ": " + e, e);
            }
        }));
    }

    private static void verify(Cell cell, Event event) throws Exception {
        Outcomes.Outcome outcome = Outcomes.of(cell.kind, event);
        if (outcome.result() == Outcomes.Result.REJECTED) {
            assertFails(outcome.error(), () -> event.cause(cell));
        } else {
            event.cause(cell);
        }
        if (outcome.result() != Outcomes.Result.ENDS) {
            assertTrue(Subjects.works(cell), "it no longer works");
        } else if (outcome.error().isEmpty()) {
            assertFalse(Subjects.works(cell), "it still works");
        } else {
            assertFails(outcome.error(), () -> Subjects.works(cell));
        }
        outcome.sign().run(cell);
    }

    private static void assertFails(String pattern, Executable action) {
        Exception failure = assertThrows(Exception.class, action);
        String text = (failure instanceof SQLException sql ? sql.getSQLState() + " " : "") + failure;
        assertTrue(Pattern.compile(pattern).matcher(text).find(), text);
    }

    /** It runs last, because it leaves warnings for the doctor, and a server full of objects. */
    @ParameterizedTest
    @EnumSource
    @Order(Integer.MAX_VALUE)
    void eachKindHasItsOutcome(Event event) throws Exception {
        switch (event) {
            case MOUNT_RESTORED -> restoreMounts();
            case RESTORED_LATE -> restoreLate();
            case THOUSAND -> multiplyAndRestart();
            default -> forEach(cells(server, event), cell -> verify(cell, event));
        }
    }

    private static void restoreMounts() throws Exception {
        List<Cell> cells = cells(server, Event.MOUNT_RESTORED);
        nokv("backup", path("backups"));
        forEach(cells, cell -> {
            cell.warnings = nokv("restore", path("backups"), "--allow-omitted-objects",
                    "--mount", cell.mount, "--to-mount", cell.mount + "-copy")
                    .err();
            cell.mount += "-copy";
            cell.sql("root", "GRANT ALL ON DIRECTORY '/lake', '/home' TO ada");
            verify(cell, Event.MOUNT_RESTORED);
        });
    }

    private static void restoreLate() throws Exception {
        List<Cell> cells;
        try (Deployment.Past past = new Deployment.Past(Files.createDirectory(directory.resolve("past")))) {
            past.createUsers();
            cells = cells(past, Event.RESTORED_LATE);
            past.backUp(directory.resolve("old"));
        }
        CapturedRun.of("restore", path("old"), "--data", path("restored")).expect(0);
        try (LocalServer restored = LocalServer.start(directory.resolve("restored"));
                Deployment.Served served = new Deployment.Served(restored.grpcAddress(), restored.jdbcAddress(),
                        restored.httpAddress())) {
            forEach(cells, cell -> {
                cell.deployment = served;
                verify(cell, Event.RESTORED_LATE);
            });
        }
    }

    /** A new server gets a thousand of every kind at once, and must start with them after it was killed. */
    private static void multiplyAndRestart() throws Exception {
        assertEquals(List.of(), findings());
        stop();
        startServer("thousand", "second.log");
        server.createUsers();
        List<Cell> cells = cells(server, Event.THOUSAND);
        // Consumers come last, because their background work slows down the other kinds.
        cells.sort(Comparator.comparing(cell -> cell.kind == OwnedKind.CONSUMER));
        forEach(cells, cell -> verify(cell, Event.THOUSAND));
        stop();
        startServer("thousand", "third.log");
        forEach(cells, cell -> {
            cell.deployment = server;
            if (Outcomes.of(cell.kind, Event.THOUSAND).result() == Outcomes.Result.WORKS) {
                assertEquals(Subjects.many(cell.kind), Subjects.count(cell));
            }
            assertTrue(Subjects.works(cell), "it no longer works after the restart");
        });
        assertEquals(List.of(), findings());
    }

    private static List<DatabaseCheck.Finding> findings() {
        List<DatabaseCheck.Finding> findings = new ArrayList<>();
        server.namespace("root").checkDatabase(findings::add, _ -> {});
        return findings;
    }

    /** The doctor reads the metrics on which the alerts fire. */
    @Test
    void theDoctorReportsAReplacedDirectoryUntilItHasItsObjectsAgain() throws Exception {
        List<Cell> cells = new ArrayList<>();
        for (OwnedKind kind : DetachedObject.KINDS) {
            cells.add(new Cell(server, kind, kind + "-doctor", directory));
            Subjects.create(cells.getLast());
            Event.RECREATED.cause(cells.getLast());
        }
        String report = doctor();
        forEach(cells,
                cell -> assertTrue(report.contains("a " + cell.kind.name().toLowerCase(Locale.ROOT) + " of mount"),
                        report));
        assertTrue(report.contains("paused snapshot schedule"), report);
        forEach(cells, Subjects::create);
        Await.value("the end of the warnings", LifecycleTest::doctor, text -> !text.contains("created again"));
    }

    private static String doctor() {
        return CapturedRun.of("doctor", "--http", server.http).out().replaceAll("\\s+", " ");
    }

    @Test
    void aRevokedUserGetsNothingThroughOpenWatchesSessionsOrClaims() throws Exception {
        Cell c = new Cell(server, OwnedKind.CONSUMER, "open", directory);
        Subjects.create(c);
        long file = c.inode(Cell.DS + "/a");
        long session = c.ada().createSession(c.mount, "client", 300_000).id();
        FileLock lock = new FileLock(file, session, 1, FileLock.Kind.POSIX, FileLock.Type.WRITE, 0, 9, 0);
        c.ada().apply(new Mutation.Open(c.mount, file, session), null);
        c.ada().setLock(c.mount, lock, 0);
        c.sql("root", "SELECT id FROM changes");
        c.sql("ada", "BEGIN");
        List<String> claimed = c.sql("ada", "SELECT path FROM CLAIM_CHANGES('o0')");
        try (Namespace.Watch watch = c.ada().watchSubtree(c.mount, c.original, 0)) {
            Event.REVOKED.cause(c);
            c.create(Cell.DS + "/secret");
            assertFails("NOT_FOUND", () -> watch.next(60_000));
        }
        assertFails("NSENT", () -> c.sql("ada", "SELECT path FROM CLAIM_CHANGES('o0')"));
        c.sql("ada", "ROLLBACK");
        assertEquals(claimed, c.sql("root", "SELECT path FROM CLAIM_CHANGES('o0')"));
        assertFails("NOT_FOUND", () -> c.ada().contents().read(c.mount, file, 0, 0, 1, 0));
        assertFails("NOT_FOUND", () -> c.ada().setLock(c.mount, lock, 0));
        assertEquals(List.of(Long.toString(session)), c.sql("root", "SELECT session FROM locks"));
        c.sql("root", "REVOKE ALL ON DIRECTORY '/home' FROM ada");
        assertFails("MOUNT_NOT_FOUND", () -> c.ada().renewSession(c.mount, session));
        c.sql("root", "DELETE FROM nokv.sessions");
        Await.until("the lock is released", () -> c.sql("root", "SELECT session FROM locks").isEmpty());
    }

    @Test
    void theManualHasTheTable() throws IOException {
        Path page = SourceTree.resolve("docs/reference/lifecycle.md");
        String text = Files.readString(page);
        int start = text.indexOf("| Object |");
        String expected = text.substring(0, start) + Outcomes.markdown() + text.substring(text.indexOf("\n## ", start));
        if (Boolean.getBoolean("nokv.rewrite")) {
            Files.writeString(page, expected);
        }
        assertEquals(expected, Files.readString(page), "run this test with -Dnokv.rewrite=true");
    }
}
