package io.nokv.fsmeta.exec.index;

import io.nokv.base.codec.Bytes;
import io.nokv.base.port.Ports;
import io.nokv.fsmeta.api.Mount;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.XattrIndex;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.exec.change.MountChanges;
import io.nokv.fsmeta.exec.mount.LedMounts;
import io.nokv.fsmeta.exec.mount.MountWorker;
import io.nokv.fsmeta.exec.mount.Mounts;
import io.nokv.fsmeta.exec.read.MountScan;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.request.Transactions;
import io.nokv.fsmeta.exec.support.BackgroundRounds;
import io.nokv.fsmeta.exec.support.Topic;
import io.nokv.fsmeta.record.IndexRecord;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.MountRecord;
import io.nokv.fsmeta.record.MountRecord.Index;
import io.nokv.fsmeta.record.MountRecord.IndexState;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.XattrRecord;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;

/**
 * The indexes over extended attributes. The row of the mount lists them, so every change knows them without reading anything, and none
 * commits that did not know of one.
 *
 * <pre>
 * 1. put the mount row (BUILDING)          from this version on every change keeps its entries
 * 2. add what was there before, in steps   each checks the attributes that it has read, and notes how far it got
 * 3. put the mount row (READY)             from this version on readers go by the index
 * </pre>
 *
 * The rows record all pending work, so another executor can continue it. Thread-safe.
 */
public final class XattrIndexes {
    /** Entries that one transaction writes. */
    private static final int STEPS = 1_000;
    /** Attributes that are looked at for one transaction; more than an inode can have. */
    private static final int MOST_LOOKED_AT = 20_000;
    /** Pauses are as long as the work. */
    private static final int REST = 1;

    private final TxnRunner runner;
    private final Ports ports;
    private final Mounts mounts;
    private final Transactions transactions;
    private final MountWorker worker;

    public XattrIndexes(TxnRunner runner, Ports ports, Mounts mounts, LedMounts led,
            Transactions transactions) {
        this.runner = runner;
        this.ports = ports;

        this.mounts = mounts;
        this.transactions = transactions;
        this.worker = led.worker("indexes", this::work, Topic.SETTINGS);
    }

    public XattrIndex create(String mount, String name, XattrName attribute) {
        int length = name.getBytes(StandardCharsets.UTF_8).length;
        if (length == 0 || length > XattrIndex.MAX_NAME_BYTES) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "an index name must be 1 to " + XattrIndex.MAX_NAME_BYTES + " bytes long, not " + length);
        }
        Index made = transactions.run(changes -> {
            MountChanges m = changes.on(mount);
            List<Index> indexes = new ArrayList<>(m.indexes());
            if (indexes.stream().anyMatch(index -> isCalled(index, name))) {
                throw new NamespaceException(Reason.ALREADY_EXISTS, "mount " + mount + " already has an index " + name);
            }
            if (indexes.size() == XattrIndex.MOST) {
                throw new NamespaceException(Reason.TOO_LARGE, "mount " + mount + " has reached the limit of "
                        + XattrIndex.MOST + " indexes, including those that are being dropped");
            }
            long id = indexes.stream().mapToLong(Index::id).max().orElse(0) + 1;
            indexes.add(new Index(id, name, attribute, IndexState.BUILDING));
            m.putIndexes(indexes);
            return indexes.getLast();
        }).value();
        return describe(mount, made);
    }

    private static boolean isCalled(Index index, String name) {
        return index.state() != IndexState.DROPPED && index.name().equals(name);
    }

    private static XattrIndex describe(String mount, Index index) {
        return new XattrIndex(mount, index.name(), index.attribute(), index.state() == IndexState.READY);
    }

    /** Answers what it was. INDEX_NOT_FOUND. */
    public XattrIndex drop(String mount, String name) {
        Index dropped = transactions.run(changes -> {
            MountChanges m = changes.on(mount);
            Index found = m.indexes().stream().filter(index -> isCalled(index, name)).findFirst().orElseThrow(
                    () -> new NamespaceException(Reason.INDEX_NOT_FOUND,
                            "mount " + mount + " has no index " + name));
            m.putIndexes(replaced(m.indexes(), found, found.in(IndexState.DROPPED)));
            return found;
        }).value();
        return describe(mount, dropped);
    }

    /** @param by null: it goes */
    private static List<Index> replaced(List<Index> indexes, Index index, Index by) {
        List<Index> next = new ArrayList<>(indexes);
        next.removeIf(other -> other.id() == index.id());
        if (by != null) {
            next.add(by);
        }
        return next;
    }

    /** In the order in which they were made. */
    public static List<XattrIndex> list(Mounts mounts, NamespaceReads reads) {
        return mounts.cachedState(reads.view, reads.mount, reads.mountName).record().indexes().stream()
                .filter(index -> index.state() != IndexState.DROPPED)
                .sorted(Comparator.comparingLong(Index::id)).map(index -> describe(reads.mountName, index))
                .toList();
    }

    // ---- in the background ------------------------------------------------------------------------------------

    /** Waits until all indexes are built or gone. */
    public void await() {
        worker.await();
    }

    private long work(Mounts.Registered mount) {
        MountRecord record = mounts.cachedState(runner.latest(), mount.mount(), mount.name()).record();
        for (Index index : record.state() == Mount.State.ACTIVE ? record.indexes() : List.<Index>of()) {
            switch (index.state()) {
                case BUILDING -> repeat(mount, () -> build(mount, index));
                case DROPPED -> repeat(mount, () -> clear(mount, index));
                case READY -> {
                }
            }
        }
        return BackgroundRounds.NEVER;
    }

    private interface Step {
        /** False when it was the last one. */
        boolean run();
    }

    private void repeat(Mounts.Registered mount, Step step) {
        boolean more = true;
        while (more && !worker.shouldStop(mount)) {
            long began = ports.clock().monotonicNanos();
            more = step.run();
            ports.scheduler().pause(REST * (ports.clock().monotonicNanos() - began));
        }
    }

    /** @param next the first inode that was not looked at; 0 when there is none */
    private record Found(List<Long> inodes, long next) {}

    private boolean build(Mounts.Registered mount, Index index) {
        byte[] place = Keys.indexBuild(mount.mount(), index.id());
        View view = runner.latest();
        byte[] row = view.get(place);
        long from = row == null
                ? Namespace.ROOT_INODE
                : NamespaceReads.decoded(place, row, IndexRecord::decode).next();
        Found found = find(view, mount.mount(), index.attribute(), from);
        return change(mount, index, m -> {
            if (mounts.cachedState(m.txn, m.mount, mount.name()).version() > view.version()) {
                // Another leader may have finished this index, and a new one may have the same id and name.
                return true;
            }
            for (long inode : found.inodes) {
                ports.scheduler().makeWay();
                byte[] key = Keys.xattr(m.mount, inode, index.attribute());
                byte[] value = m.txn.get(key);
                if (value != null) {
                    m.txn.put(Keys.indexEntry(m.mount, index.id(),
                            NamespaceReads.decoded(key, value, XattrRecord::decode).value(), inode),
                            IndexRecord.entry());
                    m.txn.check(key);
                }
            }
            if (found.next == 0) {
                m.txn.delete(place);
                m.putIndexes(replaced(m.indexes(), index, index.in(IndexState.READY)));
            } else {
                m.txn.put(place, new IndexRecord(found.next).encode());
            }
            return found.next != 0;
        });
    }

    /** Runs {@code step} while the index is as it was. */
    private boolean change(Mounts.Registered mount, Index index, Predicate<MountChanges> step) {
        return transactions.run(changes -> {
            MountChanges m = changes.on(mount.name());
            return m.indexes().contains(index) && step.test(m);
        }).value();
    }

    /** Also what is in the trash, which may come back. */
    private Found find(View view, long mount, XattrName attribute, long from) {
        List<Long> inodes = new ArrayList<>();
        try (MountScan scan = new MountScan(view, mount, RowKind.XATTR, Keys.xattrs(mount, from), null)) {
            for (int seen = 0; scan.next(); seen++) {
                ports.scheduler().makeWay();
                RowKey.Xattr at = (RowKey.Xattr) RowKey.parse(scan.key());
                if (inodes.size() == STEPS || seen == MOST_LOOKED_AT) {
                    return new Found(inodes, at.inode());
                }
                if (at.name().equals(attribute)) {
                    inodes.add(at.inode());
                }
            }
        }
        return new Found(inodes, 0);
    }

    private boolean clear(Mounts.Registered mount, Index index) {
        byte[] prefix = Keys.index(mount.mount(), index.id());
        return change(mount, index, m -> {
            List<byte[]> entries = new ArrayList<>(STEPS);
            try (View.Rows rows = m.txn.scan(prefix, Bytes.prefixEnd(prefix), false)) {
                while (entries.size() < STEPS && rows.next()) {
                    entries.add(rows.key());
                }
            }
            entries.forEach(m.txn::delete);
            boolean more = entries.size() == STEPS;
            if (!more) {
                m.txn.delete(Keys.indexBuild(m.mount, index.id()));
                m.putIndexes(replaced(m.indexes(), index, null));
            }
            return more;
        });
    }
}
