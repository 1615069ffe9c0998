package io.nokv.fsmeta.exec.content;

import io.nokv.base.codec.Bytes;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.Ports;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.exec.mount.Anchors;
import io.nokv.fsmeta.exec.mount.LedMounts;
import io.nokv.fsmeta.exec.mount.MountWorker;
import io.nokv.fsmeta.exec.mount.Mounts;
import io.nokv.fsmeta.exec.read.PrefixScan;
import io.nokv.fsmeta.exec.support.Attempts;
import io.nokv.fsmeta.exec.support.BackgroundRounds;
import io.nokv.fsmeta.exec.support.Topic;
import io.nokv.fsmeta.exec.support.TopicCache;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.blob.HorizonRecord;
import io.nokv.fsmeta.txn.RegionCalls;
import io.nokv.fsmeta.txn.Span;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The background work that releases the blobs of each mount that has had an upload. It polls, so that a writer has to notify nobody. The mount's leader
 * revisits the pinned blobs. In a cluster, each node handles the drops and uploads of the regions that it leads, and visits only those that were
 * written or still have such rows; otherwise the mount's leader handles all. All durable state is in the rows. Thread-safe.
 */
public final class BlobCollector {
    private static final System.Logger LOG = System.getLogger(BlobCollector.class.getName());
    private static final long POLL_NANOS = 2_000_000_000L;
    /** A leader that polls the anchors of many regions does so less often. */
    private static final long POLL_NANOS_PER_ANCHOR = 200_000_000L;
    /** Each pass reads the snapshots of the mount, so a mount with many is polled less often too. */
    private static final long POLL_NANOS_PER_PIN = 5_000_000L;
    /** The nodes of a cluster move a horizon by at least this many versions, so that they share one commit. */
    private static final long MIN_HORIZON_STEP = 1_000L << TxnRunner.LOGICAL_BITS;

    /** A source of the versions that snapshots, restores and clones need. Each transaction that adds one calls {@link Horizons#pin} or {@link Horizons#pinTree}. */
    public interface Pins {
        LongStream at(View view, Mounts.Registered mount);
    }

    /** The state of one mount on a node of a cluster. Only the task of {@link #regionWorker} uses it. */
    private static final class Visits {
        /** The anchors by the first key of their drops. */
        final TopicCache<NavigableMap<byte[], Long>> anchors;
        /** The anchors that may have drops or uploads, each with a key of the region in which they were written. */
        final Map<Long, byte[]> pending = new TreeMap<>();
        /** The regions that were written up to this version have been visited. */
        long version;

        Visits(TxnRunner runner, long mount) {
            anchors = new TopicCache<>(runner, Topic.NEW_ANCHORS.of(mount));
        }
    }

    private final TxnRunner runner;
    private final Ports ports;
    private final Attempts attempts;
    private final Horizons horizons;
    private final UploadLeases uploads;
    private final BackupHolds holds;
    private final SymlinkTargets symlinks;
    private final MountWorker worker;
    /** Null unless this is a node of a cluster. */
    private final @Nullable MountWorker regionWorker;
    private final Map<Long, Visits> visits = new ConcurrentHashMap<>();

    public BlobCollector(TxnRunner runner, Ports ports, Attempts attempts, LedMounts led, Horizons horizons,
            UploadLeases uploads, BackupHolds holds, SymlinkTargets symlinks) {
        this.runner = runner;
        this.ports = ports;
        this.attempts = attempts;
        this.horizons = horizons;
        this.uploads = uploads;
        this.holds = holds;
        this.symlinks = symlinks;
        this.worker = led.worker("blob-collector", this::pass, Topic.FIRST_UPLOAD);
        RegionCalls regions = runner.regionCalls();
        this.regionWorker = regions == null
                ? null
                : led.workerOnEveryNode("blob-collector", mount -> passOwnRegions(regions, mount), Topic.FIRST_UPLOAD);
    }

    /** Runs a pass over those of the mounts, or of their regions, that this node leads, and waits for it. */
    public void collect(List<Mounts.Registered> mounts) {
        if (regionWorker != null) {
            mounts.forEach(regionWorker::wake);
            regionWorker.await();
        }
        mounts.forEach(worker::wake);
        worker.await();
    }

    private long pass(Mounts.Registered registered) {
        long mount = registered.mount();
        View view = runner.latest();
        HorizonRecord before = horizons.find(view, mount).orElse(null);
        if (before == null) {
            return BackgroundRounds.NEVER;
        }
        List<Long> anchors = regionWorker != null ? List.of() : Anchors.all(view, mount);
        long retained = Math.max(before.horizon(), runner.history().retainedFrom());
        List<Long> due = anchors.stream().filter(anchor -> DropBatch.hasDue(view, mount, anchor, retained)).toList();
        if (!due.isEmpty() || !before.pinned().isEmpty() || !before.trees().isEmpty()) {
            attempts.run(txn -> horizons.advance(txn, mount, due.isEmpty() ? 0 : retained,
                    holds.pinnedVersions(txn, registered)));
        }
        BooleanSupplier shouldStop = () -> worker.shouldStop(registered);
        for (long anchor : anchors) {
            repeat(shouldStop, txn -> uploads.expire(txn, mount, anchor));
        }
        if (!due.isEmpty()) {
            findTargets(shouldStop, registered);
        }
        for (long anchor : due) {
            repeat(shouldStop, txn -> batch(txn, registered).subtract(anchor));
        }
        repeat(shouldStop, txn -> batch(txn, registered).unpin());
        return Math.max(POLL_NANOS,
                anchors.size() * POLL_NANOS_PER_ANCHOR
                        + (before.pinned().size() + before.trees().size()) * POLL_NANOS_PER_PIN);
    }

    /** Sends no message while the regions of this node are not written, and have neither drops nor uploads. */
    private long passOwnRegions(RegionCalls regions, Mounts.Registered registered) {
        long mount = registered.mount();
        Visits known = visits.get(mount);
        if (known != null && known.pending.isEmpty() && written(regions, mount, known.version).isEmpty()) {
            return POLL_NANOS;
        }
        View view = runner.latest();
        HorizonRecord horizon = horizons.find(view, mount).orElse(null);
        if (horizon == null) {
            return BackgroundRounds.NEVER;
        }
        Visits own = visits.computeIfAbsent(mount, _ -> new Visits(runner, mount));
        // The view is taken first, so a region that is missed here has no new commit up to its version.
        for (Span keys : written(regions, mount, own.version)) {
            NavigableMap<byte[], Long> anchors = own.anchors.get(view.version(), () -> byKey(view, mount));
            anchors.subMap(keys.from(), keys.to()).forEach((key, anchor) -> own.pending.put(anchor, key));
            Map.Entry<byte[], Long> before = anchors.lowerEntry(keys.from());
            if (before != null && Bytes.ORDER.compare(keys.from(),
                    Keys.kindEnd(mount, before.getValue(), RowKind.UPLOAD)) < 0) {
                // The region begins among the rows of this anchor.
                own.pending.put(before.getValue(), keys.from());
            }
        }
        own.version = view.version();
        own.pending.values().removeIf(key -> !runner.leadership().leads(key));
        for (long anchor : List.copyOf(own.pending.keySet())) {
            try {
                if (!visit(registered, anchor, view)) {
                    own.pending.remove(anchor);
                }
            } catch (NokvException | NamespaceException e) {
                // A blob may be in an unavailable region. That must not delay the other anchors.
                LOG.log(System.Logger.Level.DEBUG, "cannot release the blobs of a region; trying again later", e);
            }
        }
        return POLL_NANOS;
    }

    private static List<Span> written(RegionCalls regions, long mount, long since) {
        Span all = Span.ofPrefix(Keys.mountPrefix(mount));
        return regions.writtenSince(since).stream().filter(keys -> Bytes.ORDER.compare(keys.from(), all.to()) < 0
                && Bytes.ORDER.compare(all.from(), keys.to()) < 0).toList();
    }

    private static NavigableMap<byte[], Long> byKey(View view, long mount) {
        NavigableMap<byte[], Long> anchors = new TreeMap<>(Bytes.ORDER);
        Anchors.all(view, mount).forEach(anchor -> anchors.put(Keys.kindPrefix(mount, anchor, RowKind.DROP), anchor));
        return anchors;
    }

    /** Does what is due at an anchor. Returns false if it had no drop and no upload in {@code view}. */
    private boolean visit(Mounts.Registered registered, long anchor, View view) {
        long mount = registered.mount();
        if (Stream.of(RowKind.DROP, RowKind.UPLOAD)
                .allMatch(kind -> PrefixScan.firstKey(view, Keys.kindPrefix(mount, anchor, kind)) == null)) {
            return false;
        }
        if (uploads.hasDue(view, mount, anchor)) {
            repeat(worker::isClosed, txn -> uploads.expire(txn, mount, anchor));
        }
        long retained = runner.history().retainedFrom();
        if (DropBatch.hasDue(view, mount, anchor,
                Math.max(retained, horizons.find(view, mount).orElseThrow().horizon()))) {
            attempts.run(txn -> {
                HorizonRecord current = horizons.find(txn, mount).orElseThrow();
                return retained - current.horizon() < MIN_HORIZON_STEP
                        ? current
                        : horizons.advance(txn, mount, retained, holds.pinnedVersions(txn, registered));
            });
            findTargets(worker::isClosed, registered);
            repeat(worker::isClosed, txn -> batch(txn, registered).subtract(anchor));
        }
        return true;
    }

    /** Walks the new trees that the horizon has passed, so that no transaction has to wait for that. */
    private void findTargets(BooleanSupplier shouldStop, Mounts.Registered registered) {
        HorizonRecord kept = horizons.find(runner.latest(), registered.mount()).orElseThrow();
        for (long version : kept.linked().headSet(kept.horizon())) {
            if (!shouldStop.getAsBoolean() && symlinks.heldBy(registered, kept, version) == null) {
                repeat(shouldStop, txn -> {
                    Horizons.forgetSymlinks(txn, registered.mount(), version);
                    return false;
                });
                ports.scheduler().makeWay();
            }
        }
    }

    private DropBatch batch(Txn txn, Mounts.Registered registered) {
        long mount = registered.mount();
        HorizonRecord kept = horizons.find(txn, mount).orElseThrow();
        return new DropBatch(txn, mount, kept, holds.ranges(txn),
                new BlobHolders(runner, txn, registered, kept, symlinks));
    }

    /** Commits {@code step} until it returns false. */
    private void repeat(BooleanSupplier shouldStop, Function<Txn, Boolean> step) {
        while (!shouldStop.getAsBoolean() && attempts.run(step).value()) {
            ports.scheduler().makeWay();
        }
    }
}
