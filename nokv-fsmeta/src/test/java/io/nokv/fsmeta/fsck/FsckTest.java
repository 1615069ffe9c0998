package io.nokv.fsmeta.fsck;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.codec.CounterRecord;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentChange;
import io.nokv.fsmeta.api.Extent;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.RequestId;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.exec.NamespaceExecutor;
import io.nokv.fsmeta.exec.NamespaceUnderTest;
import io.nokv.fsmeta.fsck.Finding.Kind;
import io.nokv.fsmeta.record.ContentKeys;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.Usage;
import io.nokv.fsmeta.record.blob.BlobRecord;
import io.nokv.fsmeta.record.inode.DentryRecord;
import io.nokv.fsmeta.record.inode.DirectoryState;
import io.nokv.fsmeta.record.inode.InodeRecord;
import io.nokv.fsmeta.record.inode.XattrRecord;
import io.nokv.fsmeta.record.session.RequestRecord;
import io.nokv.fsmeta.record.settings.FenceRecord;
import io.nokv.fsmeta.record.table.IndexRecord;
import io.nokv.fsmeta.record.usage.CounterListRecord;
import io.nokv.fsmeta.record.usage.GrantRecord;
import io.nokv.fsmeta.record.usage.QuotaRecord;
import io.nokv.fsmeta.record.usage.UsageCounter;
import io.nokv.fsmeta.txn.Txn;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A small namespace with everything in it; each test breaks one row. */
class FsckTest {
    private static final long M = 1;

    private final NamespaceUnderTest fs = NamespaceUnderTest.open();
    private long d;
    private long e;
    private long f;
    private long h;

    @BeforeEach
    void build() {
        d = fs.mkdir(ROOT, "d");
        e = fs.mkdir(d, "e");
        f = fs.file(d, "f", 10);
        h = fs.file(ROOT, "h", 5);
        fs.link(h, e, "h2");
        fs.namespace().setQuota(NamespaceUnderTest.MOUNT, d, 1_000, 0);
        fs.namespace().snapshotSubtree(NamespaceUnderTest.MOUNT, d, "s");
        fs.symlink(e, "s", "target");
        fs.namespace().close();
    }

    @AfterEach
    void close() {
        fs.close();
    }

    private Set<Kind> kinds() {
        Set<Kind> kinds = new TreeSet<>();
        Fsck.findings(fs.runner.latest(), 100).forEach(finding -> kinds.add(finding.kind()));
        // Spans of one row cut every group everywhere.
        Set<Kind> inSpans = new TreeSet<>();
        Fsck.check(fs.runner, fs.runner.latest(), 1, finding -> inSpans.add(finding.kind()), _ -> {});
        assertEquals(kinds, inSpans);
        return kinds;
    }

    private void broken(Consumer<Txn> damage, Kind... expected) {
        try (Txn txn = fs.runner.begin()) {
            damage.accept(txn);
            txn.commit();
        }
        assertEquals(new TreeSet<>(List.of(expected)), kinds());
    }

    private static FileName name(String name) {
        return FileName.of(name);
    }

    @Test
    void aWholeNamespaceHasNoFindingsAndIsCounted() {
        FsckReport report = Fsck.check(fs.runner.latest(), finding -> {
            throw new AssertionError(finding);
        });
        assertTrue(report.clean());
        assertEquals(List.of(1L, 3L, 5L, 6L, 21L),
                List.of(report.mounts(), report.directories(), report.inodes(), report.entries(), report.bytes()));
    }

    @Test
    void anEntryOfNothing() {
        broken(t -> t.delete(Keys.inode(M, f)), Kind.DENTRY_WITHOUT_INODE);
    }

    @Test
    void anInodeWithoutItsEntry() {
        broken(t -> t.delete(Keys.dentry(M, d, name("f"))), Kind.INODE_WITHOUT_DENTRY, Kind.ENTRY_COUNT, Kind.CHARGE,
                Kind.USAGE);
    }

    @Test
    void twoEntriesOfOneFile() {
        broken(t -> {
            t.put(Keys.dentry(M, d, name("f2")), t.get(Keys.dentry(M, d, name("f"))));
            t.add(Keys.directory(M, d), List.of(CounterRecord.Delta.add(DirectoryState.ENTRIES, 1),
                    CounterRecord.Delta.add(DirectoryState.BYTES, 10),
                    CounterRecord.Delta.add(DirectoryState.INODES, 1)));
            for (long scope : List.of(ROOT, d)) {
                t.add(Keys.usageCounter(M, 0, scope),
                        List.of(CounterRecord.Delta.add(Usage.BYTES, 10), CounterRecord.Delta.add(Usage.INODES, 1),
                                CounterRecord.Delta.add(UsageCounter.ALLOWANCE + Usage.BYTES, -10)));
            }
        }, Kind.DENTRY_DISAGREES);
    }

    @Test
    void aCycle() {
        broken(t -> {
            t.put(Keys.inode(M, d), new InodeRecord.Located(e, name("d")).encode());
            t.put(Keys.dentry(M, e, name("d")), t.get(Keys.dentry(M, ROOT, name("d"))));
            t.delete(Keys.dentry(M, ROOT, name("d")));
        }, Kind.UNREACHABLE, Kind.ENTRY_COUNT, Kind.SUBDIRECTORY_COUNT, Kind.CHARGE, Kind.USAGE);
    }

    @Test
    void aDirectoryWithoutCounters() {
        broken(t -> t.delete(Keys.directory(M, e)), Kind.DIRECTORY_WITHOUT_STATE, Kind.UNREACHABLE, Kind.USAGE);
    }

    @Test
    void countersThatAreOff() {
        broken(t -> t.add(Keys.directory(M, d), List.of(CounterRecord.Delta.add(DirectoryState.ENTRIES, 1))),
                Kind.ENTRY_COUNT);
        broken(t -> t.add(Keys.directory(M, d), List.of(CounterRecord.Delta.add(DirectoryState.ENTRIES, -1),
                CounterRecord.Delta.add(DirectoryState.SUBDIRECTORIES, 1))), Kind.SUBDIRECTORY_COUNT);
        broken(t -> t.add(Keys.directory(M, d), List.of(CounterRecord.Delta.add(DirectoryState.SUBDIRECTORIES, -1),
                CounterRecord.Delta.add(DirectoryState.BYTES, 1))), Kind.CHARGE);
        broken(t -> t.add(Keys.directory(M, d), List.of(CounterRecord.Delta.add(DirectoryState.BYTES, -1))));
    }

    @Test
    void usageThatIsOff() {
        broken(t -> t.add(Keys.usageCounter(M, 0, ROOT), List.of(CounterRecord.Delta.add(Usage.INODES, 1))),
                Kind.USAGE);
        broken(t -> t.add(Keys.usageCounter(M, 0, ROOT), List.of(CounterRecord.Delta.add(Usage.INODES, -1))));
        broken(t -> t.add(Keys.usageCounter(M, 0, d), List.of(CounterRecord.Delta.add(Usage.BYTES, 1))), Kind.USAGE);
    }

    @Test
    void countersOfSeveralRegionsMustBeListedAndSumToTheUsage() {
        long group = Inodes.group(e);
        broken(t -> t.put(Keys.usageCounter(M, group, d), UsageCounter.revoked(Usage.NONE).encode()), Kind.USAGE);
        broken(t -> t.put(Keys.counterList(M, d), new CounterListRecord(List.of(0L, group)).encode()));
        broken(t -> t.add(Keys.usageCounter(M, group, d), List.of(CounterRecord.Delta.add(Usage.BYTES, -3))),
                Kind.USAGE);
        broken(t -> t.add(Keys.usageCounter(M, 0, d), List.of(CounterRecord.Delta.add(Usage.BYTES, 3))));
        broken(t -> t.delete(Keys.usageCounter(M, group, d)), Kind.USAGE);
    }

    @Test
    void anAllowanceBeyondTheLimit() {
        broken(t -> t.add(Keys.usageCounter(M, 0, d),
                List.of(CounterRecord.Delta.add(UsageCounter.ALLOWANCE + Usage.BYTES, 1))), Kind.USAGE);
    }

    @Test
    void aQuotaWithoutCounters() {
        broken(t -> {
            t.delete(Keys.counterList(M, d));
            t.delete(Keys.usageCounter(M, 0, d));
        }, Kind.QUOTA);
    }

    @Test
    void aGrantBelowWhatIsUsedOrWithoutAQuota() {
        broken(t -> t.put(Keys.grant(M, d), new GrantRecord(new Usage(Long.MAX_VALUE, 4)).encode(d)));
        broken(t -> t.put(Keys.grant(M, d), new GrantRecord(new Usage(Long.MAX_VALUE, 3)).encode(d)), Kind.USAGE);
        broken(t -> {
            t.delete(Keys.grant(M, d));
            t.put(Keys.grant(M, e), new GrantRecord(new Usage(100, 100)).encode());
        }, Kind.QUOTA);
    }

    @Test
    void aLinkCountThatIsOff() {
        InodeRecord.Whole whole = (InodeRecord.Whole) InodeRecord.decode(fs.runner.latest().get(Keys.inode(M, h)));
        broken(t -> t.put(Keys.inode(M, h), new InodeRecord.Whole(whole.body(), 3, ROOT).encode()), Kind.LINK_COUNT);
    }

    @Test
    void aNameThatIsNoEntryAndAHomeWithoutName() {
        broken(t -> {
            t.delete(Keys.dentry(M, ROOT, name("h")));
            t.delete(Keys.linkName(M, h, ROOT, name("h")));
            t.add(Keys.directory(M, ROOT), List.of(CounterRecord.Delta.add(DirectoryState.ENTRIES, -1)));
        }, Kind.LINK_COUNT, Kind.HOME_WITHOUT_NAME);
        broken(t -> t.insert(Keys.linkName(M, h, ROOT, name("h")), t.get(Keys.linkName(M, h, e, name("h2")))),
                Kind.INODE_WITHOUT_DENTRY);
    }

    @Test
    void aRemoteEntryOfAFileThatIsElsewhere() {
        broken(t -> {
            t.put(Keys.dentry(M, e, name("s")), new DentryRecord.Remote(f, FileType.FILE).encode(e));
            t.delete(Keys.inode(M, e + 1));
        }, Kind.DENTRY_DISAGREES, Kind.CHARGE, Kind.USAGE);
    }

    @Test
    void quotasWithoutTheirRows() {
        broken(t -> t.delete(Keys.quota(M, d)), Kind.QUOTA);
        broken(t -> t.put(Keys.quota(M, 99L << 24), new QuotaRecord(1, 1, false).encode()), Kind.QUOTA);
        broken(t -> {
            t.delete(Keys.quota(M, 99L << 24));
            t.put(Keys.usage(M, e), Usage.NONE.encode());
        }, Kind.QUOTA);
    }

    /** A region keeps its counter in its first group, and a client's request id can name any group. */
    @Test
    void countersAndAnswersNeedNoAllocatedGroup() {
        long unallocated = 1_000_000;
        broken(t -> {
            t.put(Keys.usageCounter(M, unallocated, d), UsageCounter.revoked(Usage.NONE).encode());
            t.put(Keys.counterList(M, d), new CounterListRecord(List.of(0L, unallocated)).encode());
            t.put(Keys.request(M, unallocated + 1, new RequestId(1, 2)),
                    new RequestRecord(new byte[RequestRecord.DIGEST_BYTES], new byte[1]).encode());
        });
    }

    @Test
    void numbersThatCouldBeGivenOutAgain() {
        broken(t -> t.put(Keys.groupFence(M), new FenceRecord(2).encode()), Kind.NUMBER_ABOVE_FENCE);
        broken(t -> t.put(Keys.groupFence(M), new FenceRecord(5_000).encode()));
        broken(t -> t.put(Keys.mountFence(), new FenceRecord(1).encode()), Kind.NUMBER_ABOVE_FENCE);
        broken(t -> t.put(Keys.mountFence(), new FenceRecord(2).encode()));
        broken(t -> t.add(Keys.directory(M, d), List.of(CounterRecord.Delta.set(DirectoryState.NEXT_INODE, f))),
                Kind.NUMBER_ABOVE_FENCE);
    }

    @Test
    void attributesOfAnInodeThatKnowsOfNone() {
        broken(t -> t.put(Keys.xattr(M, f, XattrName.of("user.a")), new XattrRecord(new byte[]{1}).encode()),
                Kind.XATTR);
        broken(t -> t.put(Keys.xattr(M, f + 100, XattrName.of("user.a")), new XattrRecord(new byte[]{1}).encode()),
                Kind.XATTR);
    }

    @Test
    void anIndexThatIsNotWhatTheAttributesAre() {
        XattrName label = XattrName.of("user.label");
        NamespaceExecutor namespace = (NamespaceExecutor) fs.reopen();
        namespace.createIndex(NamespaceUnderTest.MOUNT, "labels", label);
        fs.apply(new Mutation.SetXattr(NamespaceUnderTest.MOUNT, f, label, new byte[]{1}, Mutation.XattrMode.ANY));
        fs.apply(new Mutation.SetXattr(NamespaceUnderTest.MOUNT, h, label, new byte[300], Mutation.XattrMode.ANY));
        namespace.awaitIndexes();
        fs.namespace().close();
        broken(t -> t.put(Keys.indexEntry(M, 2, new byte[]{1}, f), IndexRecord.entry()), Kind.STRAY_ROW);
        broken(t -> {
            t.delete(Keys.indexEntry(M, 2, new byte[]{1}, f));
            t.delete(Keys.indexEntry(M, 1, new byte[300], h));
        }, Kind.INDEX);
        broken(t -> t.put(Keys.indexEntry(M, 1, new byte[299], h), IndexRecord.entry()));
        broken(t -> t.put(Keys.indexEntry(M, 1, new byte[]{2}, f), IndexRecord.entry()), Kind.INDEX);
    }

    @Test
    void damagedAndStrayRows() {
        broken(t -> t.put(Keys.dentry(M, d, name("f")), new byte[]{1, 2, 3}), Kind.DAMAGED_ROW, Kind.ENTRY_COUNT,
                Kind.CHARGE, Kind.USAGE);
        broken(t -> {
            t.put(Keys.dentry(7, ROOT, name("lost")), new byte[]{1});
            t.put(Keys.kindPrefix(M, 5_000, RowKind.SESSION), new byte[]{1});
        }, Kind.DAMAGED_ROW, Kind.ENTRY_COUNT, Kind.CHARGE, Kind.USAGE, Kind.STRAY_ROW, Kind.NUMBER_ABOVE_FENCE);
    }

    private void brokenContent(BiConsumer<Txn, BlobId> damage) {
        LocalNamespace namespace = fs.reopen();
        BlobId blob = namespace.contents().beginUploads(NamespaceUnderTest.MOUNT, d, 1, 0).blobs().getFirst();
        fs.apply(new Mutation.WriteContent(NamespaceUnderTest.MOUNT, f,
                new ContentChange.Replace(Content.ofExtents(40,
                        LongStream.range(0, 40).mapToObj(i -> new Extent(i, 1, blob, 0)).toList()))));
        namespace.close();
        assertEquals(Set.of(), kinds());
        broken(t -> damage.accept(t, blob), Kind.CONTENT);
    }

    @Test
    void aReferenceToAReleasedBlob() {
        brokenContent((t, blob) -> t.delete(ContentKeys.blob(M, blob)));
    }

    @Test
    void aReferenceCountThatIsTooHigh() {
        brokenContent((t, blob) -> t.add(ContentKeys.blob(M, blob),
                List.of(CounterRecord.Delta.add(BlobRecord.REFERENCES, 1))));
    }

    @Test
    void extentsWithoutTheirContentRow() {
        brokenContent((t, _) -> t.delete(ContentKeys.content(M, f)));
    }
}
