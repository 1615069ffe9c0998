package io.nokv.sql.engine;

import static io.nokv.sql.engine.RowLocksTest.run;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.access.AccessControl;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.SourceChange;
import io.nokv.fsmeta.exec.TestStore;
import io.nokv.fsmeta.fsck.Fsck;
import io.nokv.sql.api.SqlEngine;
import io.nokv.sql.api.SqlSession;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Every grant can be listed and revoked, and nothing that was attached to a removed directory ends without a trace. */
final class RevocationTest {
    private static final String READ_V1 = "SELECT path FROM files FOR VERSION AS OF %d WHERE name = 'a'";
    private static final String DETACHED = "SELECT concat_ws('|', kind, path, details, CASE WHEN replacement > 0 THEN 'true' END) FROM DETACHED()";

    private final SqlUnderTest sql = SqlUnderTest.open(TestStore.KV);
    private final List<String> notices = new ArrayList<>();
    private SqlSession root;
    private SqlSession ada;

    @BeforeEach
    void createUsers() {
        Stream.of("INSERT INTO files (path) VALUES ('/ds/a'), ('/home/x')", "CREATE USER root SUPERUSER",
                "CREATE USER ada", "GRANT ALL ON DIRECTORY '/home' TO ada").forEach(sql::update);
        root = login("root");
        ada = login("ada");
        root.sendNoticesTo(notices::add);
    }

    @AfterEach
    void close() {
        root.close();
        ada.close();
        sql.close();
    }

    private SqlSession login(String user) {
        AccessControl access = new AccessControl(sql.fs.namespace(), false);
        return sql.engine.forClients(access::as, access::isAdministrator)
                .open(new SqlEngine.SessionOptions("m", user, user, ZoneOffset.UTC));
    }

    private void admin(String... statements) {
        Stream.of(statements).forEach(statement -> sql.run(root, statement).close());
    }

    private long inode(String path) {
        return Long.parseLong(run(root, "SELECT INODE_OF('" + path + "')"));
    }

    private String fixV1() {
        return READ_V1.formatted(
                sql.fs.namespace().createFixedSnapshot("m", inode("/ds"), "v1", "", "", false).readVersion());
    }

    private void remove(String how) {
        if (how.equals("rmdir")) {
            admin("DELETE FROM files WHERE path LIKE '/ds/%'", "DELETE FROM files WHERE path = '/ds'");
            return;
        }
        if (how.equals("rename first")) {
            admin("UPDATE files SET path = '/old' WHERE path = '/ds'");
        }
        sql.fs.apply(new Mutation.RemoveSubtree("m", Namespace.ROOT_INODE,
                FileName.of(how.equals("rename first") ? "old" : "ds")));
        if (!how.equals("trash")) {
            sql.fs.namespace().readDir("m", Namespace.TRASH_INODE, null, 10, 0).items().forEach(
                    holder -> sql.fs.apply(new Mutation.RemoveSubtree("m", Namespace.TRASH_INODE, holder.name())));
            sql.fs.awaitBackground();
        }
    }

    private void replace(String how) {
        remove(how);
        admin("INSERT INTO files (path) VALUES ('/ds/b')");
    }

    @ParameterizedTest
    @ValueSource(strings = {"rmdir", "trash", "purge", "rename first"})
    void revokingAPathCoversItsRemovedDirectories(String how) {
        admin("GRANT SELECT ON DIRECTORY '/ds' TO ada");
        String read = how.equals("purge") ? fixV1() : READ_V1.formatted(sql.fs.namespace().readVersion());
        replace(how);
        assertEquals("/ds/a", run(ada, read));
        admin("REVOKE SELECT ON DIRECTORY '/ds' FROM ada");
        assertEquals("", run(ada, read));
        assertEquals("/home", run(root, "SELECT name FROM GRANTS()"));
        assertEquals(List.of(), notices);
    }

    @Test
    void aSnapshotRevealsThePathOfARemovedDirectory() {
        admin("UPDATE files SET path = '/staging' WHERE path = '/ds'", "GRANT SELECT ON DIRECTORY '/staging' TO ada",
                "UPDATE files SET path = '/ds' WHERE path = '/staging'");
        String read = fixV1();
        remove("purge");
        assertEquals("NSENT", run(root, "REVOKE SELECT ON DIRECTORY '/typo' FROM ada"));
        admin("REVOKE SELECT ON DIRECTORY '/ds/' FROM ada");
        assertEquals("", run(ada, read));
    }

    @Test
    void aGrantIsRevokedByItsInodeNumber() {
        long ds = inode("/ds");
        admin("GRANT SELECT ON DIRECTORY '/ds' TO ada");
        remove("purge");
        admin("REVOKE ALL ON DIRECTORY '/home' FROM ada");
        assertTrue(notices.toString().contains("removed directory " + ds), notices::toString);
        assertEquals("/ds|" + ds, run(root, "SELECT name || '|' || directory FROM GRANTS() WHERE detached"));
        assertEquals("42501", run(ada, "REVOKE ALL ON DIRECTORY '" + ds + "' FROM ada"));
        assertEquals("22023", run(root, "GRANT ALL ON DIRECTORY '" + ds + "' TO ada"));
        admin("REVOKE ALL ON DIRECTORY 'm:" + ds + "' FROM ada");
        assertEquals("", run(root, "SELECT name FROM GRANTS()"));
    }

    @Test
    void revokingThePathOfARenamedDirectorySendsANotice() {
        admin("GRANT SELECT ON DIRECTORY '/ds' TO ada", "UPDATE files SET path = '/old' WHERE path = '/ds'",
                "INSERT INTO files (path) VALUES ('/ds/b')", "REVOKE ALL ON DIRECTORY '/ds' FROM ada");
        assertTrue(notices.toString().contains("nothing was revoked"), notices::toString);
        assertEquals("/old/a", run(ada, "SELECT path FROM files WHERE name = 'a'"));
    }

    @Test
    void aRemovedDirectoryDoesNotPreventRevokingWriteAccessToTheMount() {
        admin("GRANT ALL ON DIRECTORY '/ds' TO ada");
        remove("purge");
        admin("REVOKE INSERT, UPDATE, DELETE ON MOUNT m FROM ada");
        assertEquals("42501", run(ada, "DELETE FROM files WHERE path = '/home/x'"));
    }

    private void grantRelations() {
        admin("CREATE TABLE t AS SELECT 1 AS k", "CREATE VIEW v AS SELECT 2 AS k", "GRANT SELECT, INSERT ON t TO ada",
                "GRANT SELECT ON v TO ada", "GRANT CREATE ON MOUNT m TO ada");
    }

    @Test
    void allKindsOfGrantsAreListed() {
        grantRelations();
        assertEquals("DIRECTORY /home ALL,MOUNT m CREATE,TABLE t INSERT,TABLE t SELECT,VIEW v SELECT", run(root,
                "SELECT string_agg(kind || ' ' || name || ' ' || privilege, ',' ORDER BY kind, privilege) FROM GRANTS() WHERE grantee = 'ada'"));
        assertEquals("42501", run(ada, "SELECT * FROM GRANTS()"));
        assertEquals("42501", run(ada, "SELECT * FROM DETACHED()"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"REVOKE ALL ON t FROM ada;REVOKE SELECT ON v FROM ada;REVOKE CREATE ON MOUNT m FROM ada",
            "DROP OWNED BY ada;GRANT SELECT ON DIRECTORY '/home' TO ada"})
    void aRetiredMountAcceptsRevocationsButNoGrantsOnRelations(String statements) {
        grantRelations();
        sql.fs.namespace().retireMount("m");
        assertEquals("1", run(ada, "SELECT k FROM t"));
        admin(statements.split(";", -1));
        for (String privilege : List.of("SELECT ON t", "SELECT ON v", "CREATE ON MOUNT m")) {
            assertEquals("NSMRT", run(root, "GRANT " + privilege + " TO ada"));
        }
        assertEquals("42P01", run(ada, "SELECT k FROM t"));
        assertEquals("42P01", run(ada, "SELECT k FROM v"));
        assertEquals("/home", run(root, "SELECT name FROM GRANTS() WHERE grantee = 'ada'"));
    }

    @Test
    void dropOwnedRevokesViews() {
        grantRelations();
        admin("DROP OWNED BY ada", "GRANT SELECT ON MOUNT m TO ada");
        assertEquals("42P01", run(ada, "SELECT k FROM v"));
    }

    @Test
    void theOwnerStillSeesTheScheduleOfARemovedDirectory() {
        run(ada, "INSERT INTO files (path, type) VALUES ('/home/out', 'DIRECTORY')");
        run(ada, "SELECT * FROM SCHEDULE_SNAPSHOTS('/home/out', 1)");
        long out = inode("/home/out");
        admin("DELETE FROM files WHERE path = '/home/out'");
        assertEquals("1", run(ada, "SELECT count(*) FROM SNAPSHOT_SCHEDULES() WHERE problem LIKE '%removed%'"));
        assertEquals("42501", run(ada, "SELECT kind FROM DROP_DETACHED('m', " + out + ")"));
        assertEquals("SCHEDULE", run(root, "SELECT kind FROM DROP_DETACHED('m', " + out + ")"));
        assertEquals("0", run(ada, "SELECT count(*) FROM SNAPSHOT_SCHEDULES()"));
    }

    private void setQuota() {
        admin("INSERT INTO nokv.quotas (scope, limit_bytes) VALUES (INODE_OF('/ds'), 1000)");
    }

    @ParameterizedTest
    @ValueSource(strings = {"rmdir", "trash", "purge", "rename first"})
    void theQuotaOfARemovedDirectoryIsListedUntilItIsDropped(String how) {
        long ds = inode("/ds");
        setQuota();
        assertEquals("NSENT", run(root, "SELECT kind FROM DROP_DETACHED('m', " + ds + ")"));
        replace(how);
        assertEquals("QUOTA|/ds|limit_bytes=1000 limit_inodes=0|true", run(root, DETACHED));
        assertEquals(List.of(), Fsck.findings(sql.fs.runner.latest(), 10));
        assertEquals("QUOTA", run(root, "SELECT kind FROM DROP_DETACHED('m', " + ds + ")"));
        assertEquals("", run(root, DETACHED));
    }

    @Test
    void aQuotaThatIsSetAgainEveryDayLeavesNothingBehind() {
        admin("INSERT INTO nokv.journals (retention_ms) VALUES (86400000)");
        for (int day = 0; day < 3; day++) {
            setQuota();
            replace("rmdir");
        }
        assertEquals("3", run(root, "SELECT count(*) FROM changes WHERE operation = 'DROP_QUOTA' AND path = '/ds'"));
        assertEquals("1", run(root, "SELECT count(*) FROM DETACHED()"));
        setQuota();
        admin("DELETE FROM nokv.quotas");
        replace("rmdir");
        assertEquals("", run(root, DETACHED));
    }

    @Test
    void aSourceThatEndedInTheTrashIsListedAfterItsDirectoryReturns() {
        long ds = inode("/ds");
        SourceChange claim = new SourceChange.Claim("file:/data", "none", "follower", 5_000);
        sql.fs.namespace().sources().change("m", ds, claim);
        remove("trash");
        sql.fs.namespace().sources().change("m", inode("/home"), claim);
        sql.fs.rename(sql.fs.namespace().lookupInode("m", ds, 0).parent(), "ds", Namespace.ROOT_INODE, "ds");
        assertEquals("SOURCE|/ds|file:/data|true", run(root, DETACHED));
        sql.fs.namespace().sources().change("m", ds, claim);
        assertEquals("", run(root, DETACHED));
    }

    @Test
    void revokingARotatedPathNamesTheRenamedDirectory() {
        admin("GRANT SELECT ON DIRECTORY '/ds' TO ada");
        String read = fixV1();
        admin("UPDATE files SET path = '/ds.old' WHERE path = '/ds'", "INSERT INTO files (path) VALUES ('/ds/b')",
                "GRANT SELECT ON DIRECTORY '/ds' TO ada", "REVOKE ALL ON DIRECTORY '/ds' FROM ada");
        assertEquals(1, notices.size(), notices::toString);
        assertTrue(notices.getFirst().contains("ada keeps a grant on /ds.old"), notices::toString);
        assertEquals("/ds/a", run(ada, read));
        notices.clear();
        admin("GRANT SELECT ON DIRECTORY '/ds' TO ada", "REVOKE ALL ON DIRECTORY '/ds', '/ds.old' FROM ada");
        assertEquals(List.of(), notices);
        assertEquals("", run(ada, read));
    }

    @ParameterizedTest
    @ValueSource(strings = {"rmdir", "trash", "purge"})
    void theEarlierVersionsOfAReplacedDirectoryCanBeGrantedAlone(String how) {
        String read = fixV1();
        String grant = "GRANT SELECT ON DIRECTORY '/ds' FOR VERSION AS OF 'v1' TO ada";
        assertEquals("22023", run(root, grant));
        replace(how);
        assertEquals("", run(ada, read));
        admin(grant, grant);
        assertEquals("42501", run(ada, grant));
        assertEquals("/ds/a", run(ada, read));
        assertEquals("/ds/a", run(ada, "SELECT path FROM SUBTREE('/ds', snapshot => 'v1')"));
        assertEquals("", run(ada, "SELECT path FROM files WHERE name = 'b'"));
        assertEquals("/ds", run(root, "SELECT name FROM GRANTS() WHERE detached"));
        admin("REVOKE SELECT ON DIRECTORY '/ds' FROM ada");
        assertEquals("", run(ada, read));
    }

    @Test
    void anAttachedDraftNeedsThePrivilegesOfTheCurrentDirectories() {
        admin("GRANT ALL ON DIRECTORY '/ds' TO ada", "SELECT * FROM CREATE_DRAFT('/ds', '/home/work')");
        replace("trash");
        String attach = "SELECT relative_path FROM ATTACH_DRAFT('/ds', '/home/work') WHERE kind = 'REMOVED'";
        assertEquals("NSENT", run(ada, attach));
        admin("GRANT SELECT ON DIRECTORY '/ds' TO ada");
        assertEquals("42501", run(ada, "SELECT kind FROM ATTACH_DRAFT('/home/work', '/ds')"));
        assertEquals("b", run(ada, attach));
        assertEquals("42501", run(ada, "SELECT changes FROM MERGE_DRAFT('/home/work')"));
        assertEquals("2", run(root, "SELECT changes FROM MERGE_DRAFT('/home/work')"));
    }

    @Test
    void aRollbackDoesNotCopyAMovedDirectoryToTheGranteesOfItsSuccessor() {
        admin("INSERT INTO files (path) VALUES ('/ds/current/secret')");
        fixV1();
        admin("UPDATE files SET path = '/archived' WHERE path = '/ds/current'",
                "INSERT INTO files (path) VALUES ('/ds/current/own')",
                "GRANT SELECT ON DIRECTORY '/ds/current' TO ada");
        String rollback = "SELECT changes FROM ROLLBACK_PATH('/ds', 'v1')";
        String read = "SELECT name FROM files WHERE path LIKE '/ds/%'";
        assertEquals("42501", run(root, rollback));
        assertEquals("own", run(ada, read));
        admin("GRANT SELECT ON DIRECTORY '/archived' TO ada");
        assertEquals("2", run(root, rollback));
        assertEquals("secret", run(ada, read));
    }

    @ParameterizedTest
    @CsvSource({"GRANT SELECT ON DIRECTORY '/home' TO ada, ada keeps write access",
            "REVOKE ALL ON MOUNT other FROM ada, ada has no grant of their own in mount other",
            "CREATE ROLE team UID 7 GID 7, members do not inherit"})
    void aStatementThatRestrictsNobodySendsANotice(String statement, String notice) {
        sql.fs.namespace().registerMount("other");
        admin(statement);
        assertTrue(notices.toString().contains(notice), notices::toString);
    }
}
