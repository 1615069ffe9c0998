package io.nokv.sql.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.exec.NamespaceUnderTest;
import io.nokv.fsmeta.exec.TestStore;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** WATCH_SUBTREE: each call goes on where the last one ended. */
final class WatchFunctionTest {
    private static final long ROOT = NamespaceUnderTest.ROOT;
    private static final String EVENTS = "SELECT event, name, parent, cursor FROM WATCH_SUBTREE('/', cursor => ?)";

    private final SqlUnderTest sql = SqlUnderTest.open(TestStore.KV);
    private long cursor;

    @BeforeEach
    void now() {
        List<List<Object>> rows = sql.rows("SELECT event, cursor, version, inode FROM WATCH_SUBTREE('/')");
        assertEquals("PROGRESS", rows.getFirst().getFirst());
        assertEquals(Arrays.asList(null, null), rows.getFirst().subList(2, 4));
        assertEquals(1, rows.size());
        cursor = (Long) rows.getFirst().get(1);
    }

    @AfterEach
    void close() {
        sql.close();
    }

    /** Event and name of what came since the last call. */
    private List<String> since() {
        List<String> events = new ArrayList<>();
        for (List<Object> row : sql.rows(EVENTS, cursor)) {
            assertTrue((Long) row.get(3) >= cursor);
            cursor = (Long) row.get(3);
            events.add(row.get(0) + " " + row.get(1));
        }
        assertEquals("PROGRESS null", events.removeLast());
        return events;
    }

    @Test
    void theCursorOfAnotherDatabaseIsRejected() {
        long id = (Long) sql.rows("SELECT database_id FROM WATCH_DATABASE('/')").getFirst().getFirst();
        String resume = "SELECT event FROM WATCH_SUBTREE('/', ?, database_id => ?)";
        assertEquals(List.of("PROGRESS"), sql.lines(resume, cursor, id));
        assertEquals("NSWEX", sql.state(resume, cursor, id + 1));
        assertEquals(List.of("PROGRESS"), sql.lines(
                "SELECT w.event FROM WATCH_DATABASE('/') d, LATERAL WATCH_SUBTREE('/', database_id => d.database_id) w"));
    }

    @Test
    void onlyACallThatAsksForLabelsReceivesThem() {
        sql.fs.namespace().createFixedSnapshot(NamespaceUnderTest.MOUNT, sql.fs.mkdir(ROOT, "d"), "v1", "", "", false);
        assertEquals(List.of("v1"), sql.lines(
                "SELECT name FROM WATCH_SUBTREE('/', cursor => ?, labels => TRUE) WHERE event = 'LABELED'", cursor));
        assertEquals(List.of("CREATED d"), since());
    }

    @Test
    void eachEventIsToldOnce() {
        long directory = sql.fs.mkdir(ROOT, "d");
        sql.fs.file(directory, "a");
        assertEquals(List.of("CREATED d", "CREATED a"), since());
        assertEquals(List.of(), since());
        sql.update("UPDATE dentries SET name = 'b' WHERE name = 'a'");
        sql.update("DELETE FROM dentries WHERE name = 'b'");
        assertEquals(List.of("RENAMED_FROM a", "RENAMED_TO b", "REMOVED b"), since());
        assertEquals(List.of(), since());
    }

    @Test
    void whoWaitsHearsOfTheFirstEvent() throws InterruptedException {
        Thread writer = Thread.ofPlatform().start(() -> sql.fs.file(ROOT, "late"));
        assertEquals("CREATED|late",
                sql.lines("SELECT event, name FROM WATCH_SUBTREE('/', ?, 3600)", cursor).getFirst());
        writer.join();
    }

    @Test
    void aPollingLoopCanStartWithNull() {
        sql.fs.file(ROOT, "before");
        cursor = (Long) sql.rows(EVENTS, (Object) null).getFirst().get(3);
        sql.fs.file(ROOT, "after");
        assertEquals("CREATED after", since().getFirst());
    }

    @Test
    void whatCannotBeIsRefused() {
        assertEquals("22023", sql.state("SELECT * FROM WATCH_SUBTREE('/', ?, 3601)", cursor));
        assertEquals("22023", sql.state("SELECT * FROM WATCH_SUBTREE('/', ?, -1)", cursor));
        assertEquals("NSENT", sql.state("SELECT * FROM WATCH_SUBTREE('/nowhere')"));
    }
}
