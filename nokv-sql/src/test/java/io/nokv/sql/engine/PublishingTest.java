package io.nokv.sql.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.nokv.fsmeta.access.AccessControl;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentChange;
import io.nokv.fsmeta.api.Extent;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.exec.NamespaceUnderTest;
import io.nokv.fsmeta.exec.TestStore;
import io.nokv.fsmeta.fsck.Fsck;
import io.nokv.sql.api.SqlEngine;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.api.SqlSession;
import io.nokv.testing.Tier;
import java.time.ZoneOffset;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Transactions that merge a draft, change rows and label their commit. */
@Tag(Tier.INTEGRATION)
final class PublishingTest {
    private static final String MERGE = "SELECT * FROM MERGE_DRAFT('/work', if_unchanged => TRUE)";
    private static final String LABEL = "SELECT * FROM LABEL_COMMIT('/ds', 'v2', 'why')";
    private static final String STATE = "SELECT (SELECT count(*) FROM files WHERE path LIKE '/ds/%'), (SELECT count(*) FROM boxes), (SELECT count(*) FROM snapshots)";

    /** The merge spills its writes, as a large one does. */
    private final SqlUnderTest sql = new SqlUnderTest(
            NamespaceUnderTest.open(ports -> TestStore.openStaging(ports, 20)));
    private SqlSession other = sql.openSession();

    @BeforeEach
    void createDraft() {
        run("INSERT INTO files (path) VALUES ('/ds/sub/a')", "CREATE TABLE boxes (image text)",
                "SELECT * FROM CREATE_DRAFT('/ds', '/work')",
                "INSERT INTO files (path, size) SELECT '/work/f' || n, 1 FROM generate_series(1, 48) AS g(n)");
        writeBlob("/work/f1", "");
    }

    @AfterEach
    void close() {
        other.close();
        sql.fs.stop();
        assertEquals(List.of(), Fsck.findings(sql.fs.runner.latest(), 5));
        sql.close();
    }

    private void writeBlob(String path, String checksum) {
        BlobId blob = sql.fs.namespace().contents().beginUploads("m", 0, 1, 0).blobs().getFirst();
        sql.fs.apply(new Mutation.WriteContent("m", (Long) sql.value("SELECT INODE_OF('" + path + "')"),
                new ContentChange.Replace(
                        Content.ofExtents(1, List.of(new Extent(0, 1, blob, 0))).withChecksum(checksum))));
    }

    private void run(String... statements) {
        Stream.of(statements).forEach(sql::rows);
    }

    private void assertCommitted(String state) {
        assertEquals(state, SqlUnderTest.line(sql.rows(other, STATE).getFirst()));
    }

    @Test
    void filesRowsAndLabelAppearInOneCommit() {
        run("INSERT INTO nokv.journals (mount) VALUES ('m')", "BEGIN", "INSERT INTO boxes VALUES ('f1')", MERGE, LABEL,
                "DELETE FROM files WHERE path = '/ds/f2'");
        assertEquals(List.of("49|1|0"), sql.lines(STATE));
        assertCommitted("2|0|0");
        run("COMMIT");
        assertCommitted("49|1|1");
        long version = (Long) sql.value("SELECT read_version FROM snapshots WHERE fixed AND message = 'why'");
        assertEquals(List.of("f1"), sql.lines("SELECT image FROM boxes FOR VERSION AS OF 'v2'"));
        assertEquals(List.of(), sql.lines("SELECT image FROM boxes FOR VERSION AS OF " + (version - 1)));
        assertEquals(List.of(), sql.lines("SELECT * FROM DRAFT_DIFF('/work')"));
        assertEquals(List.of("CREATE_SNAPSHOT"),
                sql.lines("SELECT operation FROM changes WHERE operation LIKE '%SNAPSHOT'"));
    }

    @Test
    void rollbacksUndoTheMergeAndTheLabel() {
        run("BEGIN", MERGE, LABEL, "ROLLBACK", "BEGIN", "INSERT INTO boxes VALUES ('f1')", "SAVEPOINT s", MERGE, LABEL,
                "ROLLBACK TO s");
        assertEquals("22012", sql.state("SELECT 1 / conflicts FROM MERGE_DRAFT('/work')"));
        run("COMMIT");
        assertCommitted("2|1|0");
        run("BEGIN", MERGE, "COMMIT", "BEGIN", LABEL, "COMMIT");
        assertCommitted("50|1|1");
    }

    @Test
    void aConcurrentEntryOrLabelFailsTheCommit() {
        run("BEGIN", MERGE, LABEL, "INSERT INTO boxes VALUES ('f1')");
        sql.update(other, "INSERT INTO files (path) VALUES ('/ds/late')");
        assertEquals("40001", sql.state("COMMIT"));
        assertCommitted("3|0|0");
        assertEquals("NSCND", sql.state(MERGE));
        run("BEGIN", "SELECT * FROM MERGE_DRAFT('/work')", LABEL);
        sql.rows(other, "SELECT * FROM SNAPSHOT_SUBTREE('/ds', label => 'v2')");
        assertEquals("40001", sql.state("COMMIT"));
        assertCommitted("3|0|1");
    }

    @Test
    void aTransactionThatAdvancesStillNoticesANewEntry() {
        for (String path : List.of("/ds/late", "/ds/sub/late")) {
            run("BEGIN", MERGE, LABEL);
            sql.update(other, "INSERT INTO files (path) VALUES ('" + path + "')");
            assertEquals("40001",
                    assertThrows(SqlFailure.class, () -> run("SELECT * FROM boxes FOR UPDATE", "COMMIT")).sqlState());
            run("ROLLBACK", "DELETE FROM files WHERE name = 'late'");
        }
    }

    @Test
    void quotasApplyAfterTheMerge() {
        sql.fs.namespace().setQuota("m", (Long) sql.value("SELECT INODE_OF('/ds')"), 50, 0);
        run("BEGIN", MERGE);
        assertEquals("QUOTA_EXCEEDED", sql.failure("INSERT INTO files (path, size) VALUES ('/ds/big', 3)").reason());
        run("COMMIT");
    }

    @Test
    void misuseIsRejected() {
        assertEquals("25P01", sql.state(LABEL));
        run("BEGIN", "DELETE FROM files WHERE path = '/work/f1'");
        assertEquals("0A000", sql.state(MERGE));
        run("ROLLBACK", "BEGIN READ ONLY");
        assertEquals("25006", sql.state(MERGE));
        run("ROLLBACK", "BEGIN", MERGE, LABEL);
        assertEquals("0A000", sql.state(MERGE));
        assertEquals("22023", sql.state(LABEL));
        run("DELETE FROM files WHERE path LIKE '/ds%'");
        assertEquals("NSENT", sql.state("COMMIT"));
        assertCommitted("2|0|0");
    }

    @Test
    void publishingNeedsWriteAccessUntilTheCommit() {
        run("CREATE USER root SUPERUSER", "CREATE USER ada", "GRANT ALL ON DIRECTORY '/work' TO ada",
                "GRANT SELECT ON DIRECTORY '/ds' TO ada");
        AccessControl access = new AccessControl(sql.fs.namespace(), false);
        other.close();
        other = sql.engine.forClients(access::as, access::isAdministrator)
                .open(new SqlEngine.SessionOptions("m", "ada", "ada", ZoneOffset.UTC));
        sql.rows(other, "BEGIN");
        assertEquals("42501", sql.failure(other, MERGE).sqlState());
        assertEquals("42501", sql.failure(other, LABEL).sqlState());
        run("GRANT ALL ON DIRECTORY '/ds' TO ada");
        Stream.of("ROLLBACK", "BEGIN", MERGE, LABEL).forEach(statement -> sql.rows(other, statement));
        run("REVOKE ALL ON DIRECTORY '/ds' FROM ada");
        sql.failure(other, "COMMIT");
        run("GRANT ALL ON DIRECTORY '/ds' TO ada");
        Stream.of("BEGIN", MERGE, LABEL, "COMMIT").forEach(statement -> sql.rows(other, statement));
        assertEquals(List.of("ada"), sql.lines("SELECT author FROM snapshots"));
    }

    @Test
    void equalChecksumsNeitherConflictNorHaveToDiffer() {
        String diff = "SELECT relative_path FROM TREE_DIFF('/ds/sub', '/work/sub'%s)";
        writeBlob("/ds/sub/a", "sha256:1");
        writeBlob("/work/sub/a", "sha256:2");
        assertEquals(List.of("a"), sql.lines(diff.formatted(", by_checksum => TRUE")));
        writeBlob("/work/sub/a", "sha256:1");
        assertEquals(List.of("a"), sql.lines(diff.formatted("")));
        assertEquals(List.of(), sql.lines(diff.formatted(", by_checksum => TRUE")));
        assertEquals(List.of(), sql.lines("SELECT * FROM DRAFT_CONFLICTS('/work')"));
    }
}
