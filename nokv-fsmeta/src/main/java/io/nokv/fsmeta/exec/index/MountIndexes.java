package io.nokv.fsmeta.exec.index;

import io.nokv.base.codec.Bytes;
import io.nokv.base.port.Ports;
import io.nokv.fsmeta.api.ColumnIndex;
import io.nokv.fsmeta.api.ColumnIndexes;
import io.nokv.fsmeta.api.Mount;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.XattrIndex;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.exec.change.MountChanges;
import io.nokv.fsmeta.exec.mount.LedMounts;
import io.nokv.fsmeta.exec.mount.MountWorker;
import io.nokv.fsmeta.exec.mount.Mounts;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.request.Transactions;
import io.nokv.fsmeta.exec.support.BackgroundRounds;
import io.nokv.fsmeta.exec.support.Topic;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.settings.MountRecord;
import io.nokv.fsmeta.record.settings.MountRecord.Index;
import io.nokv.fsmeta.record.settings.MountRecord.IndexState;
import io.nokv.fsmeta.record.table.ColumnIndexRows;
import io.nokv.fsmeta.txn.Span;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The life cycle of indexes. The mount's row lists them, so a change needs no read to find them, and cannot commit with an outdated list.
 *
 * <pre>
 * 1. put the mount row (BUILDING)      from this version on, every change maintains the entries
 * 2. add the existing rows, in steps   each step conflicts with changes of its rows, and stores its progress
 * 3. put the mount row (READY)         from this version on, reads use the index
 * </pre>
 *
 * The rows record all pending work, so another executor can continue it. Thread-safe.
 */
public final class MountIndexes {
    private static final int DELETIONS_PER_STEP = 4_096;
    private static final long BUSY_QUEUE_NANOS = 100_000_000L;
    private static final long IDLE_QUEUE_NANOS = 1_000_000_000L;
    /** The safe point advances about this often. */
    private static final long ERASURE_RETRY_NANOS = 60_000_000_000L;

    /** One transaction of some background work. */
    interface Step {
        /**
         * Does the work that follows {@code cursor}, which is empty for the first step.
         *
         * @return the cursor of the next step, or null after the last
         */
        byte @Nullable [] run(MountChanges m, byte[] cursor);
    }

    private final TxnRunner runner;
    private final Ports ports;
    private final Mounts mounts;
    private final Transactions transactions;
    private final MountWorker worker;

    public MountIndexes(TxnRunner runner, Ports ports, Mounts mounts, LedMounts led, Transactions transactions) {
        this.runner = runner;
        this.ports = ports;
        this.mounts = mounts;
        this.transactions = transactions;
        this.worker = led.worker("indexes", this::work, Topic.SETTINGS);
    }

    public XattrIndex create(String mount, String name, XattrName attribute) {
        return describe(mount, add(mount, name, id -> new Index(id, name, attribute, IndexState.BUILDING)));
    }

    /** Drops an index on an extended attribute, and returns its former state. */
    public XattrIndex drop(String mount, String name) {
        return describe(mount, remove(mount, name, false));
    }

    /** Returns the operations on column indexes. {@code change} runs each of them. */
    public ColumnIndexes ofColumns(Consumer<Supplier<Index>> change) {
        return new ColumnIndexes() {
            @Override
            public void create(String mount, String name, String table, List<ColumnIndex.Key> keys) {
                if (keys.isEmpty() || keys.stream().map(ColumnIndex.Key::column).distinct().count() < keys.size()) {
                    throw new NamespaceException(Reason.INVALID_ARGUMENT,
                            "cannot create index " + name + ": list one or more columns, without duplicates");
                }
                change.accept(
                        () -> add(mount, name, id -> new Index(id, name, null, IndexState.BUILDING, table, keys)));
            }

            @Override
            public void drop(String mount, String name) {
                change.accept(() -> remove(mount, name, true));
            }
        };
    }

    private Index add(String mount, String name, LongFunction<Index> withId) {
        int length = name.getBytes(StandardCharsets.UTF_8).length;
        if (length == 0 || length > XattrIndex.MAX_NAME_BYTES) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "an index name must be 1 to " + XattrIndex.MAX_NAME_BYTES + " bytes long, not " + length);
        }
        return transactions.run(changes -> {
            changes.txn.addsData();
            MountChanges m = changes.on(mount);
            List<Index> indexes = new ArrayList<>(m.indexes());
            if (indexes.stream().anyMatch(index -> isCalled(index, name))) {
                throw new NamespaceException(Reason.ALREADY_EXISTS, "mount " + mount + " already has an index " + name);
            }
            if (indexes.size() == XattrIndex.MOST) {
                throw new NamespaceException(Reason.TOO_LARGE, "mount " + mount + " has reached the limit of "
                        + XattrIndex.MOST + " indexes, including those that are being dropped");
            }
            indexes.add(withId.apply(m.nextIndexNumber()));
            m.putIndexes(indexes);
            return indexes.getLast();
        }).value();
    }

    private Index remove(String mount, String name, boolean onColumns) {
        return transactions.run(changes -> {
            MountChanges m = changes.on(mount);
            Index found = m.indexes().stream().filter(index -> isCalled(index, name)).findFirst().orElseThrow(
                    () -> new NamespaceException(Reason.INDEX_NOT_FOUND, "mount " + mount + " has no index " + name));
            if (found.isOnColumns() != onColumns) {
                throw new NamespaceException(Reason.INDEX_NOT_FOUND,
                        "cannot drop index " + name + " of mount " + mount
                                + " with this call, which drops only indexes on "
                                + (onColumns ? "columns" : "extended attributes") + "; use DROP INDEX");
            }
            replace(m, found, found.in(IndexState.DROPPED));
            return found;
        }).value();
    }

    private static boolean isCalled(Index index, String name) {
        return index.state() != IndexState.DROPPED && index.name().equals(name);
    }

    private static XattrIndex describe(String mount, Index index) {
        return new XattrIndex(mount, index.name(), index.attribute(), index.state() == IndexState.READY);
    }

    private static void replace(MountChanges m, Index index, @Nullable Index replacement) {
        List<Index> next = new ArrayList<>(m.indexes());
        next.removeIf(other -> other.id() == index.id());
        if (replacement != null) {
            next.add(replacement);
        }
        m.putIndexes(next);
    }

    /** Returns the indexes on extended attributes, in the order of their creation. */
    public static List<XattrIndex> list(Mounts mounts, NamespaceReads reads) {
        return sorted(mounts, reads).filter(index -> !index.isOnColumns())
                .map(index -> describe(reads.mountName, index)).toList();
    }

    /** Returns the indexes on columns, in the order of their creation. */
    public static List<ColumnIndex> listOnColumns(Mounts mounts, NamespaceReads reads) {
        return sorted(mounts, reads).filter(Index::isOnColumns).map(
                index -> new ColumnIndex(index.name(), index.table(), index.keys(), index.state() == IndexState.READY))
                .toList();
    }

    static Stream<Index> sorted(Mounts mounts, NamespaceReads reads) {
        return mounts.cachedState(reads.view, reads.mount, reads.mountName).record().indexes().stream()
                .filter(index -> index.state() != IndexState.DROPPED).sorted(Comparator.comparingLong(Index::id));
    }

    /** Waits until all indexes are built or deleted. */
    public void await() {
        worker.await();
    }

    private long work(Mounts.Registered mount) {
        MountRecord record = mounts.cachedState(runner.latest(), mount.mount(), mount.name()).record();
        boolean active = record.state() == Mount.State.ACTIVE;
        long due = BackgroundRounds.NEVER;
        for (Index index : record.indexes()) {
            if (index.state() == IndexState.DROPPED) {
                if (active || record.purged()) {
                    due = Math.min(due, delete(mount, record, index));
                }
            } else if (active) {
                if (index.state() == IndexState.BUILDING) {
                    build(mount, index);
                }
                due = Math.min(due, drainQueue(mount, index.in(IndexState.READY)));
            }
        }
        return due;
    }

    /** Deletes a dropped index, or returns the nanoseconds after which to try again. */
    private long delete(Mounts.Registered mount, MountRecord record, Index index) {
        if (!IndexErasure.tryErase(runner, mount.mount(), record, index.id(),
                Span.ofPrefix(prefixOf(mount.mount(), index)), () -> runStep(mount, index, (m, cursor) -> {
                    m.retireIndexNumber(index.id());
                    return cursor;
                }, Bytes.EMPTY) != null)) {
            return ERASURE_RETRY_NANOS;
        }
        repeat(mount, index, (m, cursor) -> clear(m, index, cursor));
        return BackgroundRounds.NEVER;
    }

    private static byte[] prefixOf(long mount, Index index) {
        return index.isOnColumns() ? new ColumnIndexRows(mount, index).prefix() : Keys.index(mount, index.id());
    }

    private void build(Mounts.Registered mount, Index index) {
        Predicate<MountChanges> completes;
        if (index.isOnColumns()) {
            ColumnIndexBuild build = new ColumnIndexBuild(runner, ports, mount,
                    new ColumnIndexRows(mount.mount(), index), host(mount, index));
            build.run(mounts);
            completes = m -> build.isComplete(m.txn);
        } else {
            XattrIndexBuild build = new XattrIndexBuild(index, ports.scheduler());
            completes = m -> !build.step(m);
        }
        repeat(mount, index, (m, cursor) -> {
            m.txn.addsData();
            if (!completes.test(m)) {
                return index.isOnColumns() ? null : cursor;
            }
            m.txn.delete(Keys.indexBuild(m.mount, index.id()));
            replace(m, index, index.in(IndexState.READY));
            return null;
        });
    }

    private ColumnIndexBuild.Host host(Mounts.Registered mount, Index index) {
        return new ColumnIndexBuild.Host() {
            @Override
            public boolean shouldStop() {
                return worker.shouldStop(mount);
            }

            @Override
            public void run(Consumer<MountChanges> step) {
                runStep(mount, index, (m, _) -> {
                    m.txn.addsData();
                    step.accept(m);
                    return null;
                }, Bytes.EMPTY);
            }

            @Override
            public void pauseAfter(long beganNanos) {
                MountIndexes.this.pauseAfter(beganNanos);
            }
        };
    }

    /** Empties the queue of directories, if the index has one. Returns the nanoseconds until it is due again. */
    private long drainQueue(Mounts.Registered mount, Index index) {
        ColumnIndexRows rows = new ColumnIndexRows(mount.mount(), index);
        if (!rows.queuesDirectories()) {
            return BackgroundRounds.NEVER;
        }
        DirectoryQueue queue = new DirectoryQueue(rows);
        byte[] end = queue.end(runner.latest());
        if (end == null) {
            return IDLE_QUEUE_NANOS;
        }
        repeat(mount, index, (m, cursor) -> queue.drain(m, cursor, end));
        return BUSY_QUEUE_NANOS;
    }

    /** Runs steps until the last one, or until the index changes its state. */
    private void repeat(Mounts.Registered mount, Index index, Step step) {
        byte[] next = Bytes.EMPTY;
        while (next != null && !worker.shouldStop(mount)) {
            next = runStep(mount, index, step, next);
        }
    }

    private byte @Nullable [] runStep(Mounts.Registered mount, Index index, Step step, byte[] cursor) {
        long began = ports.clock().monotonicNanos();
        byte[] next = transactions.<byte @Nullable []>run(changes -> {
            MountChanges m = changes.reclaiming().on(mount.name());
            return m.indexes().contains(index) ? step.run(m, cursor) : null;
        }).value();
        // The queue must keep up with the clients.
        if (index.state() != IndexState.READY) {
            pauseAfter(began);
        }
        return next;
    }

    /** Leaves part of the time of a build or a deletion to the clients. */
    private void pauseAfter(long beganNanos) {
        ports.scheduler().pause((ports.clock().monotonicNanos() - beganNanos) / 4);
    }

    private static byte @Nullable [] clear(MountChanges m, Index index, byte[] cursor) {
        byte[] prefix = prefixOf(m.mount, index);
        List<byte[]> keys = new ArrayList<>();
        try (View.Rows rows = m.txn.scan(cursor.length == 0 ? prefix : cursor, Bytes.prefixEnd(prefix), false)) {
            while (keys.size() < DELETIONS_PER_STEP && rows.next()) {
                keys.add(rows.key());
            }
        }
        keys.forEach(m.txn::delete);
        if (keys.size() == DELETIONS_PER_STEP) {
            return keys.getLast();
        }
        if (cursor.length > 0) {
            // The last step starts over: meanwhile, another leader may have reused the number for an equal index.
            return Bytes.EMPTY;
        }
        m.txn.delete(Keys.indexBuild(m.mount, index.id()));
        replace(m, index, null);
        return null;
    }
}
