package io.nokv.sql.engine;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.SourceFacts;
import io.nokv.fsmeta.exec.TestStore;
import io.nokv.sql.api.SqlSession;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** The system columns with the facts of a source, through each access path. */
class SourceFactColumnsTest {
    private final SqlUnderTest sql = SqlUnderTest.open(TestStore.KV);
    private long image;

    @BeforeEach
    void fill() {
        long directory = sql.fs.mkdir(ROOT, "d");
        image = file(directory, "image", 1L << 40, new SourceFacts(4_096, "alice", "staff", 1, 1));
        sql.fs.link(file(directory, "linked", 10, new SourceFacts(512, "bob", "", 2, 1)), ROOT, "other");
        sql.fs.file(sql.fs.mkdir(ROOT, "native"), "f", 5);
    }

    private long file(long parent, String name, long size, SourceFacts facts) {
        return sql.fs.apply(new Mutation.Create(MOUNT, parent, FileName.of(name),
                new NewInode(FileType.FILE, 0644, 0, 0, size, 0, null, null).withFacts(facts))).entry().inode();
    }

    @AfterEach
    void close() {
        sql.close();
    }

    private Executable gives(String expected, String query) {
        return () -> assertEquals(expected, String.join(" ", sql.lines(query)), query);
    }

    @Test
    void everyAccessPathHasTheFacts() {
        sql.update("CREATE INDEX by_size ON files (size)");
        String facts = "SELECT allocated_bytes, owner_name, group_name FROM ";
        String alice = "4096|alice|staff";
        assertAll(gives(alice, facts + "files WHERE path = '/d/image'"),
                gives(alice, facts + "files WHERE inode = " + image),
                gives(alice, facts + "files WHERE name = 'image'"),
                gives(alice, facts + "files WHERE size = 1099511627776"),
                gives(alice, facts + "files WHERE allocated_bytes > 1000 AND owner_name IN ('alice', 'carol')"),
                gives(alice, facts + "(VALUES ('/d/image')) v(p) JOIN files ON path = p"),
                gives(alice, facts + "inodes WHERE owner_name = 'alice'"),
                gives("NULL|NULL|NULL", facts + "files WHERE path = '/native/f'"),
                gives("512|bob|NULL", facts + "files WHERE path LIKE '/d/l%'"),
                gives("alice|4096 bob|512 NULL|NULL",
                        "SELECT owner_name, sum(allocated_bytes) FROM inodes GROUP BY 1 ORDER BY 1"),
                gives("alice|4096 bob|1024 NULL|NULL",
                        "SELECT owner_name, sum(allocated_bytes) FROM files GROUP BY 1 ORDER BY 1"),
                gives("/d/image", "SELECT path FROM files ORDER BY allocated_bytes DESC NULLS LAST LIMIT 1"),
                gives("4096", "UPDATE files SET mode = 0 WHERE owner_name = 'alice' RETURNING allocated_bytes"));
        assertFalse(sql.columns("SELECT * FROM files").toString().contains("allocated_bytes"));
    }

    @Test
    void duSumsTheKnownAllocatedBytes() {
        assertAll(gives("1099511627791|4608", "SELECT bytes, allocated_bytes FROM DU('/')"),
                gives("/|4608 /d|4608 /native|NULL", "SELECT path, allocated_bytes FROM DU('/', 1) ORDER BY 1"));
        sql.fs.unlink(ROOT, "other");
        assertAll(gives("/|4608 /d|4608 /native|NULL", "SELECT path, allocated_bytes FROM DU('/', 1) ORDER BY 1"));
    }

    @Test
    void aRefreshShowsInScansAndFailsNoTransaction() {
        String scan = "SELECT atime_ns, version FROM entries WHERE size > 100";
        Object version = sql.rows(scan).getFirst().getLast();
        sql.fs.namespace().journals().set(MOUNT, 0, 0);
        sql.fs.apply(Mutation.SetAttr.refresh(MOUNT, image, 7L, null));
        assertEquals(List.of(List.of(7L, version)), sql.rows(scan));
        assertEquals(0L, sql.value("SELECT count(*) FROM changes WHERE inode = " + image));
        try (SqlSession worker = sql.openSession()) {
            worker.setAutoCommit(false);
            sql.rows(worker, "SELECT count(*) FROM files");
            sql.fs.apply(Mutation.SetAttr.refresh(MOUNT, image, 8L, null));
            sql.rows(worker, "SELECT path FROM files WHERE path = '/d/image' FOR UPDATE");
            sql.update(worker, "UPDATE files SET xattrs['user.label'] = '\"x\"' WHERE path = '/d/image'");
            sql.fs.apply(Mutation.SetAttr.refresh(MOUNT, image, 9L, null));
            worker.commit();
        }
        assertEquals("x", sql.value("SELECT xattrs ->> 'user.label' FROM files WHERE path = '/d/image'"));
    }

    @Test
    void aLabelChangesNoTimeOfTheSource() {
        sql.fs.apply(Mutation.SetAttr.refresh(MOUNT, (Long) sql.value("SELECT INODE_OF('/d')"), null,
                new SourceFacts(0, "", "", 7, 1_000_000, true, 2_000_001, SourceFacts.ScanState.UNREAD, 0, false)));
        sql.update("UPDATE files SET xattrs = '{\"user.a\": \"b\"}' WHERE path = '/d'");
        for (String from : List.of("files WHERE path = '/d'", "files WHERE is_unread",
                "inodes WHERE source_ctime < now()")) {
            assertEquals(List.of(List.of(7L, 1L, 2L, 2_000_001L, true, true, false)), sql.rows(
                    "SELECT source_inode, source_birth_time, source_ctime, source_ctime_ns, is_mount_point, is_unread, is_excluded FROM "
                            + from),
                    from);
        }
    }

    @Test
    void theLinkCountIncludesTheNamesInTheSource() {
        sql.update("CREATE INDEX by_size ON files (size)");
        long shared = file(ROOT, "shared", 77, SourceFacts.NONE.withLinkCount(2));
        sql.fs.apply(new Mutation.Create(MOUNT, ROOT, FileName.of("symlink"),
                new NewInode(FileType.SYMLINK, 0777, 0, 0, 1, 0, null, new byte[]{'c'})
                        .withFacts(SourceFacts.NONE.withLinkCount(300))));
        assertAll(Stream
                .of("files WHERE path = '/shared'", "files WHERE size = 77", "files WHERE name LIKE 's%d'",
                        "entries WHERE name = 'shared'", "inodes WHERE inode = " + shared)
                .map(from -> gives("2", "SELECT link_count FROM " + from)));
        assertAll(gives("f image", "SELECT name FROM files WHERE link_count = 1 ORDER BY 1"),
                gives("300", "SELECT max(link_count) FROM files"));
        sql.fs.link(shared, ROOT, "second");
        sql.fs.link(shared, ROOT, "third");
        assertAll(gives("3", "SELECT DISTINCT link_count FROM files WHERE size = 77"));
        sql.fs.unlink(ROOT, "second");
        sql.fs.unlink(ROOT, "third");
        assertAll(gives("2", "SELECT link_count FROM files WHERE name LIKE 's%d'"));
    }

    @Test
    void anUnknownAccessTimeIsNull() {
        sql.fs.unlink(ROOT, "other");
        for (int d = 0; d < 3; d++) {
            long directory = sql.fs.mkdir(ROOT, "many" + d);
            int unknown = d;
            sql.fs.namespace().transact(IntStream.range(0, 3_000)
                    .mapToObj(i -> new Mutation.Create(MOUNT, directory, FileName.of("f" + i),
                            new NewInode(FileType.FILE, 0644, 0, 0, 3, 0,
                                    new NewInode.Times(1_000_000L * (i - 9), 7, 7), null)
                                    .withFacts(SourceFacts.NONE.withLacksAtime(i % 2 < unknown))))
                    .toList(), null);
        }
        for (int round = 0; round < 3; round++) {
            assertAll(gives("4500", "SELECT count(*) FROM files WHERE atime IS NULL"),
                    gives("NULL|NULL", "SELECT atime, atime_ns FROM files WHERE path = '/many2/f1'"),
                    gives("1500", "SELECT count(*) FROM files WHERE path LIKE '/many1/%' AND atime_ns IS NULL"));
            for (String query : List.of("SELECT count(atime), min(atime), max(atime_ns), min(atime_ns) FROM @",
                    "SELECT count(DISTINCT atime), sum(atime_ns) FROM @ AND size = 3",
                    "SELECT count(*) FROM @ AND atime < TIMESTAMP '1970-01-01 00:00:01'",
                    "SELECT count(*) FROM @ AND atime_ns <> 0", "SELECT count(*) FROM @ AND atime IS NOT NULL",
                    "SELECT count(*) FROM @ AND (atime_ns < 0 OR atime_ns IS NULL)",
                    "SELECT atime, count(*) FROM @ GROUP BY 1 ORDER BY 2 DESC, 1 LIMIT 3",
                    "SELECT atime FROM @ ORDER BY atime LIMIT 3", "SELECT atime FROM @ ORDER BY atime DESC LIMIT 3",
                    "SELECT atime_ns, inode FROM @ ORDER BY 1 NULLS FIRST, 2 DESC LIMIT 3",
                    "SELECT atime_ns FROM @ ORDER BY 1 DESC NULLS LAST LIMIT 3")) {
                assertEquals(sql.lines(query.replace("@", "inodes WHERE type = 'FILE'")),
                        sql.lines(query.replace("@", "files WHERE type = 'FILE'")), query);
            }
        }
        sql.update("UPDATE files SET mode = 0, atime = atime WHERE path = '/many2/f1'");
        sql.update("UPDATE files SET atime_ns = 5 WHERE path = '/many2/f2'");
        assertAll(gives("f2|5", "SELECT name, atime_ns FROM files WHERE path LIKE '/many2/%' AND atime < now()"));
    }

    /** The table inodes reads the rows themselves. */
    @Test
    void cachedColumnsAgreeWithTheRows() {
        sql.fs.unlink(ROOT, "other");
        for (int d = 0; d < 3; d++) {
            long directory = sql.fs.mkdir(ROOT, "many" + d);
            int owners = 3 + 40 * d;
            sql.fs.namespace()
                    .transact(
                            IntStream.range(0, 4_000)
                                    .mapToObj(i -> new Mutation.Create(MOUNT, directory, FileName.of("f" + i),
                                            NewInode.file(0644)
                                                    .withFacts(new SourceFacts(i % 9 - owners % 3 / 2,
                                                            "é".repeat(i % owners), "g" + i % 2, i, 0))))
                                    .toList(),
                            null);
        }
        for (String renamed : List.of("alice", "carol", "dave")) {
            sql.fs.apply(Mutation.SetAttr.refresh(MOUNT, image, null, new SourceFacts(1, renamed, "", 1, 1)));
            for (String query : List.of(
                    "SELECT owner_name, count(*), sum(allocated_bytes) FROM @ GROUP BY 1 ORDER BY 1",
                    "SELECT group_name, owner_name, count(allocated_bytes) FROM @ GROUP BY 1, 2 ORDER BY 1, 2",
                    "SELECT count(DISTINCT owner_name), min(owner_name), avg(allocated_bytes) FROM @",
                    "SELECT count(*) FROM @ AND (owner_name IN ('éé', 'carol') OR owner_name IS NULL)",
                    "SELECT inode, owner_name FROM @ AND size > 1 AND owner_name <> 'dave' ORDER BY 1")) {
                assertEquals(sql.lines(query.replace("@", "inodes WHERE type = 'FILE'")),
                        sql.lines(query.replace("@", "files WHERE type = 'FILE'")), query);
            }
        }
    }
}
