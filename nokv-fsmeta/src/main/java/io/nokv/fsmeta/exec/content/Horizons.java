package io.nokv.fsmeta.exec.content;

import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.read.VersionRows;
import io.nokv.fsmeta.exec.support.Topic;
import io.nokv.fsmeta.exec.support.TopicCache;
import io.nokv.fsmeta.record.ContentKeys;
import io.nokv.fsmeta.record.HorizonRecord;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/**
 * The {@link HorizonRecord}s of the mounts. Readers and the collector decide by this one row which versions still have their blobs. Thread-safe.
 *
 * <p>The store's safe point cannot serve for this: one old snapshot in any mount would keep every blob that was deleted after it.
 */
public final class Horizons {
    private final TxnRunner runner;
    private final Map<Long, TopicCache<Optional<HorizonRecord>>> caches = new ConcurrentHashMap<>();
    private final Map<Long, TopicCache<List<Long>>> pinCaches = new ConcurrentHashMap<>();

    public Horizons(TxnRunner runner) {
        this.runner = runner;
    }

    /** Returns the horizon of a mount with all its pinned versions, or nothing if the mount has never had an upload. */
    Optional<HorizonRecord> find(View view, long mount) {
        return head(view, mount).map(head -> !head.pinned().isEmpty()
                ? head
                : new HorizonRecord(head.horizon(),
                        pinCaches.computeIfAbsent(mount, _ -> new TopicCache<>(runner, Topic.HORIZON_PINS.of(mount)))
                                .get(view.version(), () -> List.copyOf(pinRows(mount).read(view).keySet()))));
    }

    private static VersionRows pinRows(long mount) {
        return new VersionRows(ContentKeys.horizon(mount), RowKind.HORIZON);
    }

    /** Returns the row of a mount. It lists the pinned versions only until the first move in format 4. */
    private Optional<HorizonRecord> head(View view, long mount) {
        return caches.computeIfAbsent(mount, _ -> new TopicCache<>(runner, Topic.HORIZON.of(mount))).get(view.version(),
                () -> read(view, mount));
    }

    private static Optional<HorizonRecord> read(View view, long mount) {
        byte[] key = ContentKeys.horizon(mount);
        return Optional.ofNullable(view.get(key)).map(row -> NamespaceReads.decoded(key, row, HorizonRecord::decode));
    }

    /** Creates the row before a mount's first upload, which starts its collector. */
    void ensure(Txn txn, long mount) {
        if (head(txn, mount).isEmpty()) {
            txn.insert(ContentKeys.horizon(mount), HorizonRecord.FIRST.encode());
            Topic.HORIZON.announce(txn, mount);
            Topic.FIRST_UPLOAD.announce(txn, mount);
        }
    }

    /** Throws VERSION_TOO_OLD if blobs of the version that {@code reads} shows may have been released. */
    public void requireKept(NamespaceReads reads) {
        require(find(runner.latest(), reads.mount), reads.mountName, reads.view.version());
    }

    private static void require(Optional<HorizonRecord> record, String mount, long version) {
        if (record.isPresent() && !record.get().keeps(version)) {
            throw new NamespaceException(Reason.VERSION_TOO_OLD,
                    "cannot read file contents of mount " + mount + " at version " + version
                            + ": their blobs may have been released; use a snapshot of this mount, or version "
                            + record.get().horizon() + " or later");
        }
    }

    /**
     * Orders a transaction that pins a version with the moves of the horizon: a later move sees the pin, and after an earlier one the transaction runs
     * again. A check of the row would not do, because a move that has already read the pins could still commit afterwards.
     *
     * @throws NamespaceException VERSION_TOO_OLD if the horizon has passed the version
     */
    public static void pin(Txn txn, NamespaceReads reads, long version) {
        Optional<HorizonRecord> head = freeze(txn, reads.mount);
        if (head.isPresent() && !head.get().keeps(version) && !pinRows(reads.mount).contains(txn, version)) {
            require(head, reads.mountName, version);
        }
    }

    /** Makes {@code txn} conflict with every move of a mount's horizon, and returns the row. */
    static Optional<HorizonRecord> freeze(Txn txn, long mount) {
        Optional<HorizonRecord> record = read(txn, mount);
        if (record.isPresent()) {
            txn.put(ContentKeys.horizon(mount), record.get().encode());
        } else {
            txn.check(ContentKeys.horizon(mount));
        }
        return record;
    }

    /**
     * Moves the horizon forward to {@code target}, and replaces the pinned versions below it. Returns the new row.
     *
     * @param pins the versions that are pinned at the transaction's version
     */
    HorizonRecord advance(Txn txn, long mount, long target, LongStream pins) {
        HorizonRecord before = find(txn, mount).orElseThrow();
        List<Long> stored = head(txn, mount).orElseThrow().pinned().isEmpty() ? before.pinned() : List.of();
        long horizon = Math.max(before.horizon(), Math.min(target, txn.version()));
        HorizonRecord after = new HorizonRecord(horizon,
                pins.filter(version -> version < horizon && before.keeps(version)).sorted().distinct().boxed()
                        .toList());
        if (!after.equals(before)) {
            boolean hasRows = runner.pendingUpgrade(4) == null;
            txn.put(ContentKeys.horizon(mount), (hasRows ? new HorizonRecord(horizon, List.of()) : after).encode());
            Topic.HORIZON.announce(txn, mount);
            if (hasRows && !stored.equals(after.pinned())) {
                pinRows(mount).write(txn, asRows(stored), asRows(after.pinned()));
                Topic.HORIZON_PINS.announce(txn, mount);
            }
        }
        return after;
    }

    private static Map<Long, Long> asRows(List<Long> versions) {
        return versions.stream().collect(Collectors.toMap(version -> version, _ -> 0L));
    }
}
