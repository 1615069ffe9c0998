package io.nokv.fsmeta.exec;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.RequestId;
import io.nokv.fsmeta.fsck.Fsck;
import io.nokv.fsmeta.record.Inodes;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * One store with a region for each directory and one for what concerns the whole mount: a change of one directory commits in
 * one phase when all its rows lie with that directory. Expected are the rows of each change: "d:DIS" are a dentry, an inode and
 * the state of directory d.
 */
class RegionPerDirectoryTest {
    private TouchedRows touched;
    private final NamespaceUnderTest fs = NamespaceUnderTest.open(ports -> {
        touched = new TouchedRows(TestStore.KV.open(ports));
        return touched;
    });
    private long d;
    private long e;
    private long f;
    private long lastId;

    @BeforeEach
    void cut() {
        d = fs.mkdir(ROOT, "d");
        e = fs.mkdir(ROOT, "e");
        f = fs.file(d, "f", 10);
        touched.name(0, "mount");
        touched.name(Inodes.group(ROOT), "root");
        touched.name(Inodes.group(d), "d");
        touched.name(Inodes.group(e), "e");
    }

    @AfterEach
    void close() {
        assertEquals(List.of(), Fsck.findings(fs.runner.latest(), 10));
        fs.close();
    }

    /** The rows that {@code change} wrote, added to or checked. */
    private String rowsOf(Runnable change) {
        change.run();
        return touched.last();
    }

    private String rowsOf(Mutation change) {
        return rowsOf(() -> fs.namespace().apply(change, null));
    }

    private String rowsOfRequest(Mutation change) {
        return rowsOf(() -> fs.namespace().apply(change, new RequestId(5, ++lastId)));
    }

    private static Mutation.Create create(long parent, String name) {
        return new Mutation.Create(MOUNT, parent, FileName.of(name), NewInode.file(0644));
    }

    private static Mutation.SetAttr resize(long inode, long size) {
        return new Mutation.SetAttr(MOUNT, inode, null, null, null, size, null, null, null);
    }

    private static Mutation.Rename rename(long from, String name, long to, String newName) {
        return new Mutation.Rename(MOUNT, from, FileName.of(name), MOUNT, to, FileName.of(newName),
                Mutation.RenameMode.REPLACE);
    }

    @Test
    void changesOfOneDirectory() {
        assertEquals("d:DIS", rowsOf(create(d, "a")));
        assertEquals("d:DIS", rowsOf(rename(d, "a", d, "b")));
        assertEquals("d:DS", rowsOf(resize(f, 11)));
        assertEquals("d:DIS", rowsOf(new Mutation.Unlink(MOUNT, d, FileName.of("b"))));
        assertEquals("d:DIPS", rowsOf(new Mutation.Link(MOUNT, f, d, FileName.of("link"))));
    }

    @Test
    void requestsWithAnId() {
        assertEquals("d:DIRS", rowsOfRequest(create(d, "a")));
        assertEquals("d:DIRS", rowsOfRequest(rename(d, "a", d, "b")));
        assertEquals("d:DRS", rowsOfRequest(resize(f, 11)));
        assertEquals("d:DIRS", rowsOfRequest(new Mutation.Unlink(MOUNT, d, FileName.of("b"))));
    }

    @Test
    void changesBelowAQuota() {
        fs.namespace().setQuota(MOUNT, ROOT, 1_000_000, 1_000);
        fs.namespace().setQuota(MOUNT, d, 100_000, 100);
        fs.file(d, "first");
        assertEquals("d:DIS", rowsOf(create(d, "a")));
        assertEquals("d:DIS", rowsOf(rename(d, "a", d, "b")));
        assertEquals("d:DS", rowsOf(resize(f, 11)));
        assertEquals("d:DIS", rowsOf(new Mutation.Unlink(MOUNT, d, FileName.of("b"))));
    }

    /** A directory's attributes are with its name, its times and counters with its entries. */
    @Test
    void changesOfTwoDirectories() {
        assertEquals("d:DIS e:DS", rowsOf(rename(d, "f", e, "f")));
        assertEquals("e:DS", rowsOf(resize(f, 11)));
        assertEquals("e:IS root:D",
                rowsOf(new Mutation.SetAttr(MOUNT, e, 0700, null, null, null, null, null, null)));
    }
}
