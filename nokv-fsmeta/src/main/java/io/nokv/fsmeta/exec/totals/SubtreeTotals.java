package io.nokv.fsmeta.exec.totals;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.Ports;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.exec.mount.LedMounts;
import io.nokv.fsmeta.exec.mount.MountWorker;
import io.nokv.fsmeta.exec.mount.Mounts;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.support.Attempts;
import io.nokv.fsmeta.exec.support.BackgroundRounds;
import io.nokv.fsmeta.exec.support.Topic;
import io.nokv.fsmeta.exec.support.TotalsOptions;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.usage.DirectoryTotals;
import io.nokv.fsmeta.record.usage.TotalsHeader;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.LongFunction;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** The subtree totals of all mounts, as one node reads and maintains them. Thread-safe. */
public final class SubtreeTotals {
    /** A node checks the size of a mount without totals each time that it has added this fraction of the minimum size. */
    private static final int SIZE_CHECKS = 8;
    /** The pause after a build, as a multiple of its duration. It bounds the cost of totals that keep breaking. */
    private static final int BUILD_REST = 4;

    private final TxnRunner runner;
    private final long walkedEntries;
    private final Ports ports;
    private final TotalsOptions options;
    private final Attempts attempts;
    private final ToLongFunction<NamespaceReads> inodes;
    private final Map<Long, MountTotals> mounts = new ConcurrentSkipListMap<>();
    private final MountWorker builds;
    private final TotalsFollower follower;
    private final BackgroundRounds rounds;

    /**
     * @param walkedEntries a subtree with fewer entries is walked, because that costs less than reading the change log
     * @param inodes returns the number of inodes in a mount
     */
    public SubtreeTotals(TxnRunner runner, Ports ports, TotalsOptions options, long walkedEntries, Attempts attempts,
            LedMounts led,
            ToLongFunction<NamespaceReads> inodes) {
        this.runner = runner;
        this.walkedEntries = walkedEntries;
        this.ports = ports;
        this.options = options;
        this.attempts = attempts;
        this.inodes = inodes;
        this.builds = led.worker("totals-build", this::buildIfDue, Topic.TOTALS);
        this.rounds = new BackgroundRounds(ports.scheduler(), "totals", this::round);
        this.follower = new TotalsFollower(runner, ports, options, led, state -> builds.wake(state.mount),
                rounds::wake);
    }

    private MountTotals state(long mount, String name) {
        MountTotals state = mounts.get(mount);
        return state != null
                ? state
                : mounts.computeIfAbsent(mount, _ -> new MountTotals(runner, new Mounts.Registered(name, mount),
                        ports.clock().monotonicNanos()));
    }

    /**
     * Returns the totals of all directories at the version of {@code reads}, or null if the caller must walk the subtree of {@code directory}. That is
     * the case if the subtree is small, if the totals are being built, and if the log for that version cannot be read.
     *
     * @param own the changes of the reader's transaction; null if they are unknown, or if the view is no transaction
     * @param tick runs periodically, and may throw to cancel
     */
    public @Nullable LongFunction<DirectoryTotals> read(NamespaceReads reads, long directory,
            @Nullable PendingDeltas own, Runnable tick) {
        if (!Inodes.mayBeDirectory(directory) || runner.hasOverlay(reads.view.version())
                || (own == null && reads.view instanceof Txn txn && !txn.isReadOnly())) {
            return null;
        }
        TotalsView totals = committed(state(reads.mount, reads.mountName), reads.view, directory, tick);
        if (totals != null && own != null) {
            totals = own.applyTo(totals);
        }
        // The walk reports a directory that does not exist.
        return totals == null
                || (directory != Namespace.ROOT_INODE && totals.find(directory).equals(DirectoryTotals.NONE))
                        ? null
                        : totals::find;
    }

    private @Nullable TotalsView committed(MountTotals state, View view, long directory, Runnable tick) {
        try {
            StoredHeader header = StoredHeader.read(view, state.number());
            if (header == null || !header.value().isBuilt()) {
                return null;
            }
            TotalsView start = state.reader.closest(view, header.value(), view.version());
            DirectoryTotals earlier = start.find(directory);
            if (earlier.parent() != 0 && earlier.entries() < walkedEntries) {
                return null;
            }
            state.read = true;
            if (!state.active) {
                rounds.wake();
            }
            return state.reader.advance(start, view.version(), options.maxCachedDirectories(), tick);
        } catch (NokvException e) {
            if (e.code() == FailureCode.VERSION_TOO_OLD) {
                return ofSnapshot(state, view);
            }
            if (e.code() == FailureCode.OVERLOADED || e.code() == FailureCode.TIMEOUT) {
                // The walk needs only the regions of the subtree.
                return null;
            }
            throw e;
        }
    }

    private static @Nullable TotalsView ofSnapshot(MountTotals state, View view) {
        try {
            return state.reader.ofSnapshot(view);
        } catch (NokvException e) {
            if (e.code() != FailureCode.VERSION_TOO_OLD) {
                throw e;
            }
            // The safe point has passed a later version. The walk needs only that of the view.
            return null;
        }
    }

    /** Notes that a commit of this node has added inodes to a mount, which may now be large enough to need totals. */
    public void grew(long mount, String name, PendingDeltas deltas) {
        MountTotals state = state(mount, name);
        if (!state.exists) {
            long added = Math.max(0, deltas.addedInodes(mount));
            long growth = state.growth.addAndGet(added);
            if (isSizeCheckDue(growth) && !isSizeCheckDue(growth - added)) {
                rounds.wake();
            }
        }
    }

    private boolean isSizeCheckDue(long growth) {
        return growth > options.minInodes() / SIZE_CHECKS;
    }

    /** Discards the totals of a mount, if it has any. The leader of the mount builds them again from the counters of the directories. */
    public void rebuild(long mount) {
        attempts.run(txn -> {
            if (txn.get(Keys.totalsHeader(mount)) != null) {
                requestBuild(txn, mount);
            }
            return null;
        });
    }

    private static void requestBuild(Txn txn, long mount) {
        txn.put(Keys.totalsHeader(mount), TotalsHeader.UNBUILT.encode());
        Topic.TOTALS.announce(txn, mount);
    }

    private long round() {
        try {
            long pause = BackgroundRounds.NEVER;
            for (MountTotals state : mounts.values()) {
                if (!state.exists && isSizeCheckDue(state.growth.get()) && !checkSize(state)) {
                    pause = BackgroundRounds.RETRY_NANOS;
                }
            }
            return Math.min(pause, follower.round(mounts.values()));
        } catch (NokvException | NamespaceException _) {
            return BackgroundRounds.RETRY_NANOS;
        }
    }

    /** Requests totals if the mount is large enough. Returns false if the check must be repeated. */
    private boolean checkSize(MountTotals state) {
        long growth = state.growth.getAndSet(0);
        try {
            state.exists = attempts.run(txn -> {
                if (txn.get(Keys.totalsHeader(state.number())) != null) {
                    return true;
                }
                boolean large = isLarge(txn, state.mount);
                if (large) {
                    requestBuild(txn, state.number());
                }
                return large;
            }).value();
            return true;
        } catch (NokvException | NamespaceException _) {
            state.growth.addAndGet(growth);
            return false;
        }
    }

    private boolean isLarge(View view, Mounts.Registered mount) {
        return inodes.applyAsLong(new NamespaceReads(view, mount.mount(), mount.name())) >= options.minInodes();
    }

    /** Runs on the leader of a mount: when it gains the leadership, when a build is requested, and when the follower cannot advance the totals. */
    private long buildIfDue(Mounts.Registered mount) {
        View view = runner.latest();
        View.Versioned row = view.getVersioned(Keys.totalsHeader(mount.mount()));
        if (row == null && !isLarge(view, mount)) {
            return BackgroundRounds.NEVER;
        }
        MountTotals state = state(mount.mount(), mount.name());
        if (row == null || row.version() == state.brokenHeader
                || Arrays.equals(row.value(), TotalsHeader.UNBUILT.encode())) {
            long start = ports.clock().monotonicNanos();
            if (state.nextBuildAt - start > 0) {
                return state.nextBuildAt - start;
            }
            try {
                new TotalsBuilder(runner, ports, options, mount, row == null ? 0 : row.version())
                        .run(() -> builds.shouldStop(mount));
            } finally {
                long end = ports.clock().monotonicNanos();
                state.nextBuildAt = end + BUILD_REST * (end - start);
                state.written(end, options);
            }
        }
        state.exists = true;
        state.maintained = true;
        rounds.wake();
        return BackgroundRounds.NEVER;
    }

    /** Runs the background work that is due on this node, and waits for it. */
    public void await() {
        // After a start, a mount is followed only once its totals have been looked for.
        builds.await();
        rounds.wake();
        rounds.await();
        builds.await();
        rounds.await();
    }

    /** Waits for the current round. {@link LedMounts} stops the builds. */
    public void close() {
        rounds.close();
    }
}
