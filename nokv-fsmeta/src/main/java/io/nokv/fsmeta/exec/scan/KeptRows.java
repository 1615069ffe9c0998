package io.nokv.fsmeta.exec.scan;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.acl.PosixAcl;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.KeptAttributes;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.ScanStep;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.exec.mount.OwnedInventory;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.read.RowPrefetch;
import io.nokv.fsmeta.exec.support.Topic;
import io.nokv.fsmeta.record.KeptRecord;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.View;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Gatherers;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The changes of the kept attributes of the scans into the directory {@code top}. The values always come from the entries, never from the client. */
record KeptRows(NamespaceReads reads, long top) {
    private static final int MAX_BATCH_BYTES = 1 << 20;
    private static final int ROW_BYTES = 1_000;

    /** Passes the rows for those departures that have custom attributes to {@code store}, in batches. */
    void plan(ScanStep.Keep keep, long nowMillis, Consumer<List<KeptAttributes>> store) {
        List<KeptAttributes> batch = new ArrayList<>();
        long bytes = 0;
        for (List<ScanStep.Departure> some : keep.departures().stream()
                .gather(Gatherers.windowFixed(RowPrefetch.batchSize(reads))).toList()) {
            RowPrefetch prefetch = new RowPrefetch(reads);
            some.forEach(each -> prefetch.inode(each.inode()));
            prefetch.run();
            for (ScanStep.Departure departure : some) {
                KeptAttributes row = rowOf(departure, keep.imported(), nowMillis);
                if (row != null) {
                    batch.add(row);
                    bytes += ROW_BYTES + 2L * row.path().length() + row.xattrs().stream()
                            .mapToLong(xattr -> xattr.name().length() + xattr.value().length).sum();
                }
                if (bytes >= MAX_BATCH_BYTES) {
                    store.accept(List.copyOf(batch));
                    batch.clear();
                    bytes = 0;
                }
            }
        }
        if (!batch.isEmpty()) {
            store.accept(batch);
        }
    }

    private @Nullable KeptAttributes rowOf(ScanStep.Departure departure, List<XattrName> imported, long nowMillis) {
        if (departure.inode() <= 0 || reads.inode(departure.inode()) == null) {
            return null;
        }
        List<Xattr> stored = reads.xattrs(departure.inode());
        List<Xattr> kept = new ArrayList<>(KeptAttributes.custom(stored));
        kept.removeIf(xattr -> PosixAcl.isAcl(xattr.name()) || imported.contains(xattr.name())
                || !(departure.names().isEmpty() || departure.names().contains(xattr.name())));
        Entry entry = kept.isEmpty() ? null : entryOf(departure);
        if (entry == null) {
            return null;
        }
        // The ACL only decides who may read the row.
        stored.stream().filter(xattr -> xattr.name().equals(PosixAcl.ACCESS)).forEach(kept::add);
        String parent = new String(reads.pathOf(entry.parent()), ISO_8859_1);
        String path = (parent.length() == 1 ? "" : parent) + "/" + new String(entry.name().bytes(), ISO_8859_1);
        String relative = path.substring(top == Namespace.ROOT_INODE ? 1 : reads.pathOf(top).length + 1);
        KeptAttributes.Id id = KeptAttributes.Id.of(relative, entry.attributes());
        if (departure.fate() == KeptAttributes.Fate.DISCARDED) {
            // One entry can lose some attributes any number of times. A removal that is announced twice gets one row.
            id = new KeptAttributes.Id(id.match(),
                    departure.names().isEmpty() ? entry.attributes().version() : reads.view.version(), id.inode());
        }
        return new KeptAttributes(id, departure.fate(), NameEscapes.escape(path.getBytes(ISO_8859_1)), relative,
                entry.attributes(), departure.heir(), departure.notBeforeMillis(), nowMillis, kept,
                LongStream.of(reads.ancestors().path(entry.parent())).boxed().toList());
    }

    /** Returns the name of a departing inode: the given one, or else any other below the top. */
    private @Nullable Entry entryOf(ScanStep.Departure departure) {
        NamespaceReads.Found found = null;
        long directory = top;
        for (String name : departure.path().isEmpty() ? new String[0] : departure.path().split("/", -1)) {
            found = directory == 0 ? null : reads.dentry(directory, FileName.of(name.getBytes(ISO_8859_1)));
            directory = found != null && found.isDirectory() ? found.inode() : 0;
        }
        if (found != null && found.inode() == departure.inode()) {
            return reads.entry(found);
        }
        Entry first = reads.entryOf(departure.inode());
        return Stream.concat(Stream.of(first), reads.linkNames(departure.inode(), Namespace.MAX_PAGE).stream()
                .map(name -> new Entry(name.parent(), name.name(), first.attributes())))
                .filter(entry -> entry.name() != null && OwnedInventory.isAtOrBelow(reads, entry.parent(), top))
                .findFirst().orElse(null);
    }

    /**
     * Returns the directories whose removed entries belong to a scan of {@code top}, in the order of their keys: that directory, and the subdirectories
     * that were refreshed alone. A file may have moved out of one of those.
     */
    static List<Long> topsOf(NamespaceReads reads, long top) {
        Set<Long> tops = new TreeSet<>(Long::compareUnsigned);
        byte[] end = Bytes.prefixEnd(KeptRecord.prefix(reads.mount));
        for (byte[] from = KeptRecord.prefix(reads.mount); Arrays.compareUnsigned(from, end) < 0;) {
            try (View.Rows rows = reads.view.scan(from, end, false)) {
                if (!rows.next()) {
                    break;
                }
                long found = KeptRecord.topOf(reads.mount, rows.key());
                if (found != top && reads.inode(found) != null && OwnedInventory.isAtOrBelow(reads, found, top)) {
                    tops.add(found);
                }
                from = Bytes.prefixEnd(KeptRecord.prefix(reads.mount, found));
            }
        }
        if (!tops.isEmpty()) {
            ImportRows.directories(reads).forEach(tops::remove);
        }
        tops.add(top);
        return List.copyOf(tops);
    }

    private byte[] key(KeptRecord.Group group, KeptAttributes.Id id) {
        return KeptRecord.key(reads.mount, top, group, id);
    }

    void put(Txn txn, List<KeptAttributes> rows) {
        rows.forEach(row -> txn.put(key(KeptRecord.Group.of(row.fate()), row.id()), KeptRecord.encode(row)));
        // The topic wakes the reclaimer, which deletes the rows when they expire.
        Topic.TRASH.announce(txn, reads.mount);
    }

    void release(Txn txn, ScanStep.Release release) {
        Stream.concat(
                topsOf(reads, top).stream()
                        .flatMap(each -> release.settled().stream()
                                .map(id -> KeptRecord.key(reads.mount, each, KeptRecord.Group.REMOVED, id))),
                Stream.concat(release.settled().stream(), release.decided().stream())
                        .map(id -> key(KeptRecord.Group.PENDING, id)))
                .filter(key -> txn.get(key) != null).forEach(txn::delete);
    }
}
