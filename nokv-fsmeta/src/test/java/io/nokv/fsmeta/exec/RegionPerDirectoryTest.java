package io.nokv.fsmeta.exec;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.Identity;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.QuotaScope;
import io.nokv.fsmeta.api.RequestId;
import io.nokv.fsmeta.fsck.Fsck;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.RowKey;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * A change of a file reads and writes only the region of its directory, with an identity, a session, a request id and quotas of every kind. Each
 * directory has a region, and so have the mount's own rows and the settings. "d:DIS" means a dentry, an inode and a state row in the region of d.
 */
class RegionPerDirectoryTest {
    private static final Identity USER = new Identity(7, 8, Set.of(), 022);

    private final NamespaceUnderTest fs = NamespaceUnderTest.spread(
            ports -> new TouchedRows(TestStore.KV.open(ports)), 2);
    private final NamespaceExecutor node = fs.node(1);
    private final Map<byte[], String> regions = new TreeMap<>(Bytes.ORDER);
    private final long top = mkdir(ROOT, "top");
    private final long d = mkdir(top, "d");
    private final long e = mkdir(top, "e");
    private final long session = node.createSession(MOUNT, "client", 3_600_000).id();
    private long requests;

    RegionPerDirectoryTest() {
        regions.put(Bytes.EMPTY, "settings");
        Map.of("mount", 0L, "root", ROOT, "top", top, "d", d, "e", e).forEach((name, directory) -> {
            byte[] start = Keys.groupPrefix(1, Inodes.group(directory));
            fs.spread.split(start, 0);
            regions.put(start, name);
        });
        for (long scope : List.of(ROOT, top, d, QuotaScope.ofUser(USER.uid()), QuotaScope.ofGroup(USER.gid()))) {
            node.setQuota(MOUNT, scope, 1_000_000, 10_000);
        }
        // The first changes fill the caches, and create the counters and their allowances.
        for (long directory : List.of(d, e)) {
            for (String name : List.of("first", "f")) {
                long file = apply(create(directory, name)).entry().inode();
                apply(new Mutation.Open(MOUNT, file, session));
                apply(new Mutation.Close(MOUNT, file, session));
            }
        }
    }

    @AfterEach
    void close() {
        assertEquals(List.of(), Fsck.findings(fs.runner.latest(), 10));
        fs.close();
    }

    private long mkdir(long parent, String name) {
        return node.apply(new Mutation.Create(MOUNT, parent, FileName.of(name), NewInode.directory(0777)), null).entry()
                .inode();
    }

    private MutationResult apply(Mutation change) {
        return CallContext.of(USER).call(() -> node.apply(change, new RequestId(5, ++requests)));
    }

    private TouchedRows.Touched record(Mutation change) {
        return ((TouchedRows) fs.runner).record(() -> apply(change));
    }

    private SortedMap<String, String> byRegion(List<byte[]> keys) {
        SortedMap<String, Set<String>> letters = new TreeMap<>();
        for (byte[] key : keys) {
            int kind = Keys.groupPrefix(key[5] == 0 ? 0 : 1, RowKey.group(key)).length;
            letters.computeIfAbsent(regions.get(fs.spread.regionStart(key)), _ -> new TreeSet<>())
                    .add(Character.toString(key[kind]));
        }
        SortedMap<String, String> rows = new TreeMap<>();
        letters.forEach((region, kinds) -> rows.put(region, region + ":" + String.join("", kinds)));
        return rows;
    }

    /** Returns the rows that a change writes, after checking that it takes one version, commits once and reads no other region. */
    private String rowsOf(Mutation change) {
        TouchedRows.Touched touched = record(change);
        SortedMap<String, String> written = byRegion(touched.written());
        SortedMap<String, String> read = byRegion(touched.read());
        assertTrue(written.keySet().containsAll(read.keySet()), () -> "reads " + read.values());
        assertEquals(List.of(1, 1), List.of(touched.versions(), touched.commits()));
        return String.join(" ", written.values());
    }

    private static Mutation.Create create(long parent, String name) {
        return new Mutation.Create(MOUNT, parent, FileName.of(name),
                new NewInode(FileType.FILE, 0644, USER.uid(), USER.gid(), 10, 0, null, null));
    }

    private static Mutation.Rename rename(long from, String name, long to, String newName) {
        return new Mutation.Rename(MOUNT, from, FileName.of(name), MOUNT, to, FileName.of(newName),
                Mutation.RenameMode.REPLACE);
    }

    @Test
    void theLifeOfAFileTouchesOneRegion() {
        assertEquals("d:DIRSW", rowsOf(create(d, "a")));
        long a = node.lookup(MOUNT, d, FileName.of("a"), 0).inode();
        assertEquals("d:EHIOR", rowsOf(new Mutation.Open(MOUNT, a, session)));
        assertEquals("d:DRSW", rowsOf(new Mutation.SetAttr(MOUNT, a, null, null, null, 11L, null, null, null)));
        assertEquals("d:DR", rowsOf(new Mutation.SetAttr(MOUNT, a, 0600, null, null, null, null, null, null)));
        assertEquals("d:EHIKOR", rowsOf(new Mutation.Close(MOUNT, a, session)));
        assertEquals("d:DIRS", rowsOf(rename(d, "a", d, "b")));
        assertEquals("d:DEIRSW", rowsOf(new Mutation.Unlink(MOUNT, d, FileName.of("b"))));
    }

    @Test
    void aChangeOfOwnerTouchesOneRegion() {
        long f = node.lookup(MOUNT, d, FileName.of("f"), 0).inode();
        TouchedRows.Touched touched = ((TouchedRows) fs.runner)
                .record(() -> node.apply(new Mutation.SetAttr(MOUNT, f, null, 9, 9, null, null, null, null), null));
        assertEquals(List.of("d:DW"), List.copyOf(byRegion(touched.written()).values()));
        assertEquals(Set.of("d"), byRegion(touched.read()).keySet());
    }

    @Test
    void aMoveAddsToTheCountersOfTheDirectoryThatGainsTheName() {
        assertEquals("d:DISW e:DIRS", rowsOf(rename(e, "f", d, "moved")));
    }

    @Test
    void refillsAreRare() {
        int commits = 0;
        for (int i = 0; i < 1_000; i++) {
            commits += record(create(d, "f" + i)).commits();
        }
        assertTrue(commits <= 1_010, commits + " commits");
    }
}
