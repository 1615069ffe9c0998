package io.nokv.sql.engine;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.nokv.fsmeta.access.AccessControl;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentChange;
import io.nokv.fsmeta.api.Extent;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.exec.TestStore;
import io.nokv.sql.api.SqlEngine;
import io.nokv.sql.api.SqlSession;
import java.time.ZoneOffset;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** The system columns of {@code files} that read, write and copy contents. */
class ContentColumnsTest {
    private static final Content INLINE = Content.inline(new byte[]{0, -1, 2}).withChecksum("a \"sum\"");
    private static final Content PINNED = Content.ofLocation(7, "s3://b/k").withPin("v1", "e1").withChecksum("sum");

    private final SqlUnderTest sql = SqlUnderTest.open(TestStore.KV);
    private BlobId blob;
    private Content inBlob;

    @BeforeEach
    void createFiles() {
        long directory = sql.fs.mkdir(ROOT, "d");
        blob = sql.fs.namespace().contents().beginUploads(MOUNT, 0, 1, 0).blobs().getFirst();
        inBlob = Content.ofExtents(9, List.of(new Extent(4, 5, blob, 1, 6)));
        set(sql.fs.file(directory, "blob"), inBlob);
        set(sql.fs.file(directory, "inline"), INLINE);
        set(sql.fs.file(directory, "remote"), PINNED);
        set(sql.fs.file(directory, "unknown"), Content.none(2));
    }

    @AfterEach
    void close() {
        sql.close();
    }

    private void set(long inode, Content content) {
        ContentChange.replacing(content)
                .forEach(change -> sql.fs.apply(new Mutation.WriteContent(MOUNT, inode, change)));
    }

    private Content contentOf(String path) {
        return sql.fs.namespace().contents().read(MOUNT, (Long) sql.value("SELECT INODE_OF(?)", path), 0, 0, 10, 0)
                .content();
    }

    private List<BlobId> released() {
        TestStore.KV.collect(sql.fs);
        sql.fs.namespace().collectBlobs();
        return sql.fs.namespace().contents().released(MOUNT, null, 10);
    }

    private Executable returns(String expected, String query) {
        return () -> assertEquals(expected, String.join(" ", sql.lines(query)), query);
    }

    private Executable fails(String state, String statement) {
        return () -> assertEquals(state, sql.state(statement), statement);
    }

    @Test
    void aQueryOfASnapshotBecomesADatasetThatKeepsItsBlobs() {
        sql.update("INSERT INTO files (path, target) VALUES ('/d/sub/link', 'x')");
        long version = (Long) sql.value("SELECT read_version FROM SNAPSHOT_SUBTREE('/d', label => 'v1')");
        sql.update("UPDATE files SET location = 's3://b/new', size = 1 WHERE path IN ('/d/inline', '/d/remote')");
        sql.update("DELETE FROM files WHERE path = '/d/blob'");
        assertEquals(List.of(), released());
        assertEquals(6, sql.update("INSERT INTO files (path, type, size, target, mtime_ns, content)"
                + " SELECT '/copy' || path, type, size, target, 5, content FROM files FOR VERSION AS OF 'v1' WHERE path LIKE '/d/%'"));
        assertEquals(List.of(inBlob, INLINE, PINNED, Content.none(2)),
                List.of("blob", "inline", "remote", "unknown").stream().map(name -> contentOf("/copy/d/" + name))
                        .toList());
        assertEquals(5L, sql.value("SELECT mtime_ns FROM files WHERE path = '/copy/d/blob'"));

        sql.rows("SELECT * FROM RETIRE_SNAPSHOT(?, INODE_OF('/d'), ?)", MOUNT, version);
        assertEquals(List.of(), released());
        sql.update("CREATE TEMP TABLE saved AS SELECT content FROM files WHERE path = '/copy/d/blob'");
        sql.update("DELETE FROM files WHERE path = '/copy/d/blob'");
        assertEquals(List.of(blob), released());
        assertEquals("NSBNF", sql.state("INSERT INTO files (path, content) SELECT '/late', content FROM saved"));
    }

    @Test
    void aCopyHasAllExtents() {
        int count = Content.MAX_EXTENTS + 1;
        set(sql.fs.file(ROOT, "large"), Content
                .ofExtents(count, LongStream.range(0, count).mapToObj(i -> new Extent(i, 1, blob, 2 * i)).toList())
                .withChecksum("sum"));
        sql.update("INSERT INTO files (path, content) SELECT '/copy', content FROM files WHERE path = '/large'");
        assertEquals(List.of(count + "|20000"),
                sql.lines("SELECT count(*), max(blob_offset) FROM extents WHERE inode = INODE_OF('/copy')"));
        assertEquals("sum", sql.value("SELECT checksum FROM files WHERE path = '/copy'"));
    }

    @Test
    void theColumnsWorkInEveryClause() {
        assertAll(
                returns("s3://b/k|v1|e1|sum",
                        "SELECT location, version_id, f.etag, CHECKSUM FROM files f WHERE location LIKE 's3:%'"),
                returns("s3://b/k|1 NULL|4",
                        "SELECT location, count(*) FROM files GROUP BY location ORDER BY location"),
                returns("s3://b/k", "SELECT DISTINCT f.location FROM files f WHERE etag = 'e1' ORDER BY location"),
                returns("7", "SELECT sum(size) FROM files GROUP BY etag HAVING etag IS NOT NULL"),
                returns("remote", "SELECT name FROM files ORDER BY location LIMIT 1"),
                returns("4", "SELECT max(n) FROM (SELECT count(*) OVER (PARTITION BY location) n FROM files) t"),
                returns("EXTENTS INLINE LOCATION NONE NULL", "SELECT content ->> 'kind' FROM files ORDER BY 1"),
                returns("remote", "SELECT f.name FROM files f JOIN (VALUES ('e1')) t (e) ON etag = e"),
                returns("NULL", "SELECT f.location FROM (VALUES ('/none')) t (p) LEFT JOIN files f ON f.path = p"),
                returns("remote",
                        "SELECT name FROM files f WHERE EXISTS (SELECT 1 FROM files g WHERE g.location = f.location)"),
                returns("s3://b/k", "SELECT max(location) FROM files TABLESAMPLE BERNOULLI (100)"),
                returns("s3://b/k", "WITH t AS (SELECT * FROM all_mounts.files) SELECT max(location) FROM t"),
                fails("42702", "SELECT location FROM files f, files g"),
                fails("42703", "SELECT location FROM entries"));
        assertEquals(List.of("location", "content"), sql.columns("SELECT location, f.content FROM files f").stream()
                .map(column -> column.split("[ :]", 2)[0]).toList());
    }

    @Test
    void ordinaryColumnsOfTheSameQueryTakePrecedence() {
        sql.update("CREATE TEMP TABLE t AS SELECT '/d/blob' AS p, 'mine' AS location, 'text' AS content");
        assertFalse(sql.columns("SELECT * FROM files").toString().contains("location"));
        assertAll(returns("s3://b/k", "SELECT location FROM files JOIN contents USING (inode) WHERE name = 'remote'"),
                returns("mine|text", "SELECT location, content FROM files JOIN t ON path = p"),
                returns("s3://b/k", "SELECT (SELECT location FROM files WHERE name = 'remote') FROM t"),
                returns("blob", "SELECT name AS location FROM files ORDER BY location LIMIT 1"),
                returns("mine", "UPDATE files SET mode = 256 FROM t WHERE path = p RETURNING location"));
    }

    @Test
    void anAssignmentKeepsWhatItDoesNotName() {
        assertAll(returns("s3://b/n|v|e|3", "INSERT INTO files (path, size, location, version_id, etag)"
                + " VALUES ('/n', 3, 's3://b/n', 'v', '\"e\"') RETURNING location, version_id, etag, size"));
        assertEquals(6, sql.update("UPDATE files SET location = replace(location, '//b/', '//c/'), version_id = NULL"));
        assertEquals(List.of(inBlob, INLINE, Content.ofLocation(7, "s3://c/k").withPin("", "e1").withChecksum("sum")),
                List.of(contentOf("/d/blob"), contentOf("/d/inline"), contentOf("/d/remote")));
        sql.update("UPDATE files SET location = NULL WHERE path = '/n'");
        assertEquals(Content.none(3), contentOf("/n"));
        sql.update("UPDATE files SET checksum = 'new', size = 10 WHERE path = '/d/blob'");
        assertEquals(Content.ofExtents(10, inBlob.extents()).withChecksum("new"), contentOf("/d/blob"));
        sql.update("INSERT INTO files (path, content) SELECT '/d/blob', content FROM files WHERE name = 'inline'"
                + " ON CONFLICT (path) DO UPDATE SET content = excluded.content");
        assertEquals(List.of(INLINE, List.of(blob)), List.of(contentOf("/d/blob"), released()));
        sql.update("MERGE INTO files f USING (VALUES ('/n', 's3://b/1'), ('/m', 's3://b/2')) s (p, url) ON f.path = p"
                + " WHEN MATCHED AND f.location IS NULL THEN UPDATE SET location = url"
                + " WHEN NOT MATCHED THEN INSERT (path, size, location) VALUES (p, 4, url)");
        assertEquals(List.of(Content.ofLocation(3, "s3://b/1"), Content.ofLocation(4, "s3://b/2")),
                List.of(contentOf("/n"), contentOf("/m")));
    }

    @Test
    void aRejectedStatementChangesNothing() {
        sql.update("INSERT INTO mounts (mount) VALUES ('other')");
        sql.update("INSERT INTO nokv.quotas (limit_bytes) VALUES (30)");
        String state = "SELECT mount, path, content FROM all_mounts.files ORDER BY 1, 2";
        List<String> before = sql.lines(state);
        String insert = "INSERT INTO files (path, content) VALUES ('/x', ";
        assertAll(fails("23502", "INSERT INTO files (path, location) VALUES ('/x', 's3://b/k')"),
                fails("22023", "INSERT INTO files (path, etag) VALUES ('/x', 'e')"),
                fails("22023", "UPDATE files SET location = 's3://b/k'"),
                fails("23502", "UPDATE files SET content = NULL"),
                fails("42701", "UPDATE files SET content = content, location = 'x'"),
                fails("42703", "UPDATE entries SET location = 'x'"),
                fails("42703", "UPDATE files SET location = 'x' FROM (VALUES (1)) t (n) RETURNING location"),
                fails("0A000",
                        "INSERT INTO files (path, inode, content) SELECT '/x', inode, content FROM files WHERE size = 7"),
                fails("22023",
                        "INSERT INTO files (path, size, content) SELECT '/x', 1, content FROM files WHERE size = 7"),
                fails("22023", insert + "'[]')"), fails("22023", insert + "'{\"kind\": \"NONE\"}')"),
                fails("22023", insert + "'{\"kind\": \"NONE\", \"size\": 1, \"url\": \"x\"}')"),
                fails("22023", insert + "'{\"kind\": \"EXTENTS\", \"size\": 1, \"extents\": [[0, 1, \"x\", 0, 0]]}')"),
                fails("NSDQT",
                        "INSERT INTO files (path, content) SELECT path || '2', content FROM files WHERE size > 0"),
                fails("NSBNF",
                        "INSERT INTO files (mount, path, content) SELECT 'other', path, content FROM files WHERE size > 0"));
        assertEquals(before, sql.lines(state));
        sql.update("INSERT INTO files (mount, path, content) SELECT 'other', path, content FROM files"
                + " WHERE content ->> 'kind' <> 'EXTENTS'");
        assertAll(returns("inline|3|NULL remote|7|v1 unknown|2|NULL",
                "SELECT name, size, version_id FROM files WHERE mount = 'other' AND type = 'FILE' ORDER BY name"));
    }

    @Test
    void aUserCopiesOnlyWhatTheUserMayRead() {
        sql.update("INSERT INTO files (path, type, mode) VALUES ('/own', 'DIRECTORY', 511)");
        sql.update("UPDATE files SET mode = 384 WHERE name IN ('blob', 'remote')");
        List.of("CREATE USER root SUPERUSER", "CREATE USER ann UID 7 GID 7", "GRANT ALL ON MOUNT m TO ann",
                "CREATE USER bob",
                "GRANT ALL ON DIRECTORY '/own' TO bob").forEach(sql::update);
        long remote = (Long) sql.value("SELECT INODE_OF('/d/remote')");
        String copy = "INSERT INTO files (path, mode, content) SELECT '/own/' || name, 256, content FROM files WHERE path LIKE '/d/%'";
        try (SqlSession ann = login("ann"); SqlSession bob = login("bob")) {
            assertEquals("42501", sql.failure(ann, copy).sqlState());
            assertEquals(List.of(), sql.rows(ann, "SELECT name FROM files WHERE location IS NOT NULL"));
            assertEquals(2, sql.update(ann, copy + " AND content ->> 'kind' IS DISTINCT FROM 'HIDDEN'"));
            assertEquals(INLINE, contentOf("/own/inline"));
            assertEquals("NSACC",
                    sql.failure(ann, "UPDATE files SET location = 's3://b/x' WHERE path = '/d/inline'").sqlState());
            assertEquals(0, sql.update(bob, copy));
            assertEquals(List.of(List.of(true)),
                    sql.rows(bob, "SELECT nokv_content_of(?, ?, 'content') IS NULL", MOUNT, remote));
        }
    }

    private SqlSession login(String user) {
        AccessControl access = new AccessControl(sql.fs.namespace(), false);
        return sql.engine.forClients(access::as, access::isAdministrator)
                .open(new SqlEngine.SessionOptions(MOUNT, user, user, ZoneOffset.UTC));
    }

    @Test
    void anotherLocationDropsThePinnedMtimeOfALocalFile() {
        set(sql.fs.file(ROOT, "local"), Content.ofLocation(3, "file:///data/f").withMtimePin(5));
        sql.update("UPDATE files SET checksum = 'sum' WHERE path = '/local'");
        assertEquals("mtime:5", sql.value("SELECT version_id FROM files WHERE path = '/local'"));
        sql.update("UPDATE files SET location = 's3://b/f' WHERE path = '/local'");
        assertEquals(List.of("NULL"), sql.lines("SELECT version_id FROM files WHERE path = '/local'"));
    }

    @Test
    void aFileWithoutAGidInheritsFromASetgidDirectory() {
        sql.fs.apply(new Mutation.SetAttr(MOUNT, ROOT, 02775, null, 50, null, null, null, null));
        sql.update("INSERT INTO files (path) VALUES ('/top'), ('/new/deep/f'), ('/d/plain')");
        sql.update("INSERT INTO files (path, gid) VALUES ('/new/given', 7)");
        assertEquals(List.of("0", "50", "7", "50"), sql.lines(
                "SELECT gid FROM files WHERE name IN ('top', 'f', 'plain', 'given') ORDER BY path"));
    }

    @Test
    void everyTableInheritsADefaultAclAndAGroup() {
        byte[] privateAcl = HexFormat.of().parseHex("0200000001000700ffffffff04000500ffffffff20000000ffffffff");
        sql.fs.apply(new Mutation.SetXattr(MOUNT, ROOT, XattrName.of("system.posix_acl_default"), privateAcl,
                Mutation.XattrMode.ANY));
        sql.update("INSERT INTO files (path) VALUES ('/new/deep/n1')");
        sql.fs.apply(new Mutation.SetAttr(MOUNT, ROOT, 02775, null, 50, null, null, null, null));
        sql.update("INSERT INTO entries (parent, name) VALUES (" + ROOT + ", 'n2')");
        sql.update("INSERT INTO dentries (parent, name, type) VALUES (" + ROOT + ", 'n3', 'FILE')");
        assertEquals(List.of("0", "50", "50"),
                sql.lines("SELECT gid FROM files WHERE name LIKE 'n_' AND mode = 416 ORDER BY name"));
    }
}
