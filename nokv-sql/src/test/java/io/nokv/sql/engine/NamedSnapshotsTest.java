package io.nokv.sql.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.exec.NamespaceUnderTest;
import io.nokv.fsmeta.exec.TestStore;
import io.nokv.fsmeta.txn.ManualClock;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Labels and times in place of versions, sessions that are pinned to them, and snapshots that expire. */
final class NamedSnapshotsTest {
    private final SqlUnderTest sql = SqlUnderTest.open(TestStore.KV);

    @AfterEach
    void close() {
        sql.close();
    }

    @Test
    void aLabelOrATimeStandsForAVersion() {
        sql.update("INSERT INTO files (path) VALUES ('/d/old')");
        Object version = sql.value("SELECT read_version FROM SNAPSHOT_SUBTREE('/d', label => 'v1')");
        sql.fs.clock.passMillis(10_000);
        sql.update("INSERT INTO files (path) VALUES ('/d/new')");
        assertEquals(version, sql.value("SELECT version_of('v1')"));
        for (Object name : List.of("v1", "2026-01-01 00:00:05Z", version)) {
            assertEquals(List.of("old"), sql.lines("SELECT name FROM READDIRPLUS('/d', snapshot => ?)", name));
            assertEquals(List.of("/d/old"),
                    sql.lines("SELECT path FROM files FOR VERSION AS OF ? WHERE depth = 2", name));
        }
        assertEquals(List.of("old"),
                sql.lines("SELECT name FROM READDIRPLUS('/d', snapshot => TIMESTAMPTZ '2026-01-01 00:00:05Z')"));
        assertEquals(1L, sql.value("SELECT count(*) FROM SNAPSHOT_DIFF('/d', 'v1') WHERE path_after LIKE '%new'"));
        assertEquals("NSSNF", sql.state("SELECT * FROM SUBTREE('/d', snapshot => 'v2')"));
        sql.rows("SELECT * FROM RESTORE_SUBTREE('/d', 'v1')");
        assertEquals(List.of("old"), sql.lines("SELECT name FROM READDIRPLUS('/d')"));
        sql.rows("SELECT * FROM SNAPSHOT_SUBTREE('/', label => 'v1')");
        assertEquals("22023", sql.state("SELECT version_of('v1')"));
        assertEquals(version, sql.value("SELECT version_of('v1', '/d')"));
    }

    @Test
    void aPinnedSessionReadsItsSnapshotAndChangesOnlyTemporaryTables() {
        sql.update("INSERT INTO files (path) VALUES ('/old')");
        sql.rows("SELECT * FROM SNAPSHOT_SUBTREE('/', label => 'v1')");
        sql.update("INSERT INTO files (path) VALUES ('/new')");
        sql.update("SET nokv.snapshot = 'v1'");
        assertEquals(List.of("/old"), sql.lines("SELECT path FROM files"));
        assertEquals("25006", sql.state("DELETE FROM files"));
        sql.update("BEGIN");
        assertEquals(1, sql.update("CREATE TEMP TABLE t AS SELECT name FROM entries"));
        assertEquals("25006", sql.state("DELETE FROM files"));
        sql.update("COMMIT");
        sql.update("RESET nokv.snapshot");
        assertEquals(List.of("/new", "/old"), sql.lines("SELECT path FROM files ORDER BY 1"));
    }

    @Test
    void yearsAndMonthsCountTowardsTheTimeToLive() {
        sql.rows("SELECT * FROM SNAPSHOT_SUBTREE('/', ttl => INTERVAL '4 years 1 month 1 day')");
        assertEquals(List.of(Long.toString(ManualClock.START_MILLIS + (1_461 + 30 + 1) * 86_400_000L)),
                sql.lines("SELECT snapshot_expiry(mount, root_inode, read_version) FROM snapshots"));
    }

    @Test
    @Tag(Tier.SYSTEM)
    void anExpiredSnapshotIsRetired() {
        sql.rows("SELECT * FROM SNAPSHOT_SUBTREE('/', label => 'short', ttl => INTERVAL '1' HOUR)");
        sql.rows("SELECT * FROM SNAPSHOT_SUBTREE('/', label => 'always')");
        assertEquals(List.of("always|NULL", "short|" + (ManualClock.START_MILLIS + 3_600_000)),
                sql.lines("SELECT label, snapshot_expiry(mount, root_inode, read_version) FROM snapshots ORDER BY 1"));
        assertEquals("22023", sql.state("SELECT * FROM SNAPSHOT_SUBTREE('/', ttl => -1)"));
        sql.fs.clock.passMillis(3_600_000);
        // The test's clock does not drive timers; a new snapshot that expires starts a round.
        sql.rows("SELECT * FROM SNAPSHOT_SUBTREE('/', label => 'long', ttl => 60)");
        Await.until("the expiry",
                () -> sql.lines("SELECT label FROM snapshots ORDER BY 1").equals(List.of("always", "long")));
        sql.fs.clock.passMillis(60_000);
        Namespace reopened = sql.fs.reopen();
        Await.until("the expiry after a restart", () -> reopened.snapshots(NamespaceUnderTest.MOUNT).size() == 1);
    }

    @Test
    void aFixedSnapshotKeepsItsLabelWhenItsDirectoryIsReplaced() {
        sql.update("INSERT INTO files (path) VALUES ('/d/old')");
        sql.rows("SELECT * FROM SNAPSHOT_SUBTREE('/d', label => 'v1', fixed => TRUE, message => 'first')");
        sql.rows("SELECT * FROM SNAPSHOT_SUBTREE('/d', label => '2026-01-01')");
        assertEquals(List.of("2026-01-01|false|NULL|NULL|false|0", "v1|true|/d|first|true|0"), sql.lines(
                "SELECT label, fixed, path, message, author IS NOT NULL, held_blob_bytes FROM snapshots ORDER BY 1"));
        assertEquals("NSSNF", sql.state("SELECT version_of('2026-01-01', '/')"));
        sql.update("DELETE FROM files WHERE path LIKE '/d%'");
        sql.update("INSERT INTO files (path) VALUES ('/d/new')");
        assertEquals(List.of("old"), sql.lines("SELECT name FROM READDIRPLUS('/d', snapshot => 'v1')"));
        assertEquals("23505", sql.state("SELECT * FROM SNAPSHOT_SUBTREE('/d', label => 'v1')"));
        assertEquals("22023",
                sql.state("SELECT * FROM SNAPSHOT_SUBTREE('/d', label => 'v2', fixed => TRUE, ttl => 5)"));
        assertEquals("22023", sql.state("SELECT * FROM SNAPSHOT_SUBTREE('/d', label => 'v2', message => 'm')"));

        assertEquals(1L, sql.value("SELECT count(*) FROM mounts m JOIN snapshots s ON s.fixed"));
        assertEquals(1L, sql.value("SELECT count(*) FROM snapshots GROUP BY fixed HAVING fixed"));
        Object root = sql.value("SELECT root_inode FROM snapshots WHERE fixed");
        String retire = "SELECT * FROM RETIRE_SNAPSHOT('m', " + root + ", version_of('v1', '/d')";
        assertEquals("42501", sql.state(retire + ")"));
        sql.rows(retire + ", force => TRUE)");
        assertEquals(0L, sql.value("SELECT count(*) FROM snapshots WHERE fixed"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSnapshotCoversTheNewPathOfItsDirectory(boolean wasTaken) {
        sql.update("INSERT INTO files (path) VALUES ('/staging/t/a'), (?)", wasTaken ? "/ds/t/other" : "/other");
        Object version = sql
                .value("SELECT read_version FROM SNAPSHOT_SUBTREE('/staging', label => 'v1', fixed => TRUE)");
        sql.update("UPDATE files SET path = '/previous' WHERE path = '/ds'");
        sql.update("UPDATE files SET path = '/ds' WHERE path = '/staging'");
        sql.update("UPDATE files SET path = '/ds/u' WHERE path = '/ds/t'");
        sql.update("INSERT INTO files (path) VALUES ('/ds/t/b')");
        assertEquals(List.of("/ds/t", "/ds/t/a"), sql.lines("SELECT path FROM SUBTREE('/ds', snapshot => 'v1')"));
        assertEquals(List.of("a"), sql.lines("SELECT name FROM READDIRPLUS(?, snapshot => ?)", "/ds/t", "v1"));
        assertEquals(List.of(wasTaken ? "other" : "a"),
                sql.lines("SELECT name FROM READDIRPLUS('/ds/t', snapshot => ?)", version));
        assertEquals(1L, sql.value("SELECT files FROM DU('/ds', snapshot => 'v1')"));
        assertEquals("NSENT", sql.state("SELECT * FROM SUBTREE('/ds/u', snapshot => 'v1')"));
        sql.rows("SELECT * FROM CLONE_SUBTREE('/ds', '/copy', 'v1')");
        sql.rows("SELECT * FROM ROLLBACK_PATH('/ds', 'v1')");
        assertEquals(List.of(), sql.lines("SELECT * FROM TREE_DIFF('/ds', '/ds', 'v1')"));
        assertEquals(List.of("/copy/t/a", "/ds/t/a"),
                sql.lines("SELECT path FROM files WHERE name IN ('a', 'b') ORDER BY 1"));
    }
}
