package io.nokv.fsmeta.exec.totals;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.Ports;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.exec.mount.LedMounts;
import io.nokv.fsmeta.exec.read.SettingsRows;
import io.nokv.fsmeta.exec.support.BackgroundRounds;
import io.nokv.fsmeta.exec.support.TotalsOptions;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.record.history.SnapshotRecord;
import io.nokv.fsmeta.record.usage.TotalsHeader;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The background task that applies the change log to this node's cached totals, so that readers find only a short tail. It follows the mounts that
 * this node leads or has read recently. It reads one log once for all of them, and a cluster's sums for each. For the mounts that this node leads, it also writes checkpoints.
 */
final class TotalsFollower {
    private static final System.Logger LOG = System.getLogger(TotalsFollower.class.getName());
    private static final long NANOS_PER_MILLI = 1_000_000;

    /** The pause between rounds while there are commits and readers. */
    private static final long BUSY_NANOS = 20 * NANOS_PER_MILLI;
    /** The pause while there are either commits or readers. Larger batches cost less per commit. */
    private static final long CALM_NANOS = 250 * NANOS_PER_MILLI;
    private static final long IDLE_NANOS = 1_000 * NANOS_PER_MILLI;
    /** Without readers, the pause grows by this much for each changed directory, because a larger batch shares more ancestors. */
    private static final long NANOS_PER_DIRECTORY = 2 * NANOS_PER_MILLI;
    /** How long a mount counts as recently read. */
    private static final long ACTIVE_NANOS = 120_000 * NANOS_PER_MILLI;
    /** An unchanged mount gets a checkpoint after this many other commits, which a node without a cache would have to read. */
    private static final long MAX_FOREIGN_COMMITS = 10_000;
    /** An unchanged mount also gets this many checkpoints per retention period, so that the log after its checkpoint never expires. */
    private static final int CHECKPOINTS_PER_RETENTION = 8;

    private record Followed(MountTotals state, StoredHeader header, LogTail tail) {}

    private final TxnRunner runner;
    private final Ports ports;
    private final TotalsOptions options;
    private final LedMounts led;
    private final Consumer<MountTotals> requestBuild;
    private final Runnable requestRound;
    /** The pause that the current round has asked for so far. */
    private long pause;

    TotalsFollower(TxnRunner runner, Ports ports, TotalsOptions options, LedMounts led,
            Consumer<MountTotals> requestBuild, Runnable requestRound) {
        this.requestRound = requestRound;
        this.runner = runner;
        this.ports = ports;
        this.options = options;
        this.led = led;
        this.requestBuild = requestBuild;
    }

    /** Returns the nanoseconds until the next round. Rounds must not overlap. */
    long round(Collection<MountTotals> mounts) {
        List<MountTotals> wanted = mounts.stream().filter(this::refreshRole).toList();
        if (wanted.isEmpty()) {
            return BackgroundRounds.NEVER;
        }
        pause = Math.max(IDLE_NANOS, options.checkpointMillis() * NANOS_PER_MILLI);
        View view = runner.latest();
        List<Followed> followed = new ArrayList<>();
        for (MountTotals state : wanted) {
            isolate(view, state, () -> start(view, state, followed));
        }
        if (runner.commitLog().isFiltered()) {
            followed.forEach(mount -> isolate(view, mount.state, () -> follow(view, new ArrayList<>(List.of(mount)))));
        } else {
            follow(view, followed);
        }
        return pause;
    }

    private void follow(View view, List<Followed> followed) {
        readLog(followed, view.version());
        for (Followed mount : followed) {
            isolate(view, mount.state, () -> apply(view, mount));
        }
    }

    /** Returns whether this node still has a reason to follow the mount. */
    private boolean refreshRole(MountTotals state) {
        long now = ports.clock().monotonicNanos();
        if (state.read) {
            state.read = false;
            state.readAt = now;
            state.active = true;
        } else if (state.active && now - state.readAt > ACTIVE_NANOS) {
            state.active = false;
        }
        boolean follows = state.active || leads(state);
        if (!follows) {
            state.reader.cache.clear();
        }
        return follows;
    }

    private boolean leads(MountTotals state) {
        return state.maintained && led.leads(state.number());
    }

    /** Runs a step for one mount, so that its failure does not stop the others. The next round tries again. */
    private void isolate(View view, MountTotals state, Runnable step) {
        try {
            step.run();
        } catch (NokvException e) {
            if (e.code() == FailureCode.CORRUPTION) {
                broken(state, view.versionOf(Keys.totalsHeader(state.number())), System.Logger.Level.WARNING,
                        String.valueOf(e.getMessage()));
            } else {
                pauseAtMost(IDLE_NANOS);
            }
        } catch (NamespaceException _) {
            // Another node has written the header.
        }
    }

    private void broken(MountTotals state, long headerVersion, System.Logger.Level level, String reason) {
        if (state.brokenHeader != headerVersion && leads(state)) {
            LOG.log(level, "rebuilding the subtree totals of mount " + state.mount.name() + ": " + reason);
        }
        state.brokenHeader = headerVersion;
        requestBuild.accept(state);
    }

    private void start(View view, MountTotals state, List<Followed> followed) {
        StoredHeader header = StoredHeader.read(view, state.number());
        if (header == null || !header.value().isBuilt() || header.version() == state.brokenHeader) {
            state.reader.cache.clear();
        } else if (header.value().pagesAt() != 0 && leads(state)) {
            writeOrRebuild(state, "cannot undo an interrupted checkpoint",
                    () -> writer(state, header).undo(header.value()));
        } else {
            TotalsView start = state.reader.closest(view, header.value(), view.version());
            if (leads(state) || start.layer().size() < options.maxCachedDirectories()) {
                followed.add(new Followed(state, header, new LogTail(start)));
            }
        }
    }

    private TotalsWriter writer(MountTotals state, StoredHeader header) {
        return new TotalsWriter(runner, ports.scheduler(), state.number(), options.pagesPerCommit(), header.version());
    }

    /** Runs a change of the pages that needs history. If that has expired, it requests a build. */
    private void writeOrRebuild(MountTotals state, String failure, Runnable change) {
        try {
            change.run();
            requestRound.run();
        } catch (NokvException e) {
            if (e.code() != FailureCode.VERSION_TOO_OLD && e.code() != FailureCode.CORRUPTION) {
                throw e;
            }
            // The change may have written the header.
            broken(state, runner.latest().versionOf(Keys.totalsHeader(state.number())), System.Logger.Level.INFO,
                    failure + ": " + e.getMessage());
        }
    }

    /** Fills the tails, and removes the mounts whose part of the log has expired or is damaged. */
    private void readLog(List<Followed> followed, long last) {
        followed.sort(Comparator.comparingLong(mount -> mount.tail.start().version()));
        while (!followed.isEmpty()) {
            try {
                LogTail.read(runner, followed.stream().map(Followed::tail).toList(), last, options.batchDirectories(),
                        ports.scheduler()::makeWay);
                return;
            } catch (NokvException e) {
                if (e.code() != FailureCode.VERSION_TOO_OLD && e.code() != FailureCode.CORRUPTION) {
                    throw e;
                }
                Followed oldest = followed.removeFirst();
                broken(oldest.state, oldest.header.version(), System.Logger.Level.INFO,
                        "cannot read the change log after the last checkpoint: " + e.getMessage());
                followed.replaceAll(mount -> new Followed(mount.state, mount.header, new LogTail(mount.tail.start())));
            }
        }
    }

    private void apply(View view, Followed mount) {
        MountTotals state = mount.state;
        TotalsView totals = mount.tail.apply();
        TotalsLayer layer = totals.layer();
        state.reader.cache.add(layer);
        boolean busy = layer.commits != state.commits;
        state.commits = layer.commits;
        if (!busy && !state.active) {
            state.reader.cache.trim();
        }
        if (layer.version == mount.tail.largeCommit() - 1) {
            passLargeCommit(view, mount, totals);
            return;
        }
        if (layer.version < view.version()) {
            pauseAtMost(0);
        } else if (state.active) {
            pauseAtMost(busy ? BUSY_NANOS : CALM_NANOS);
        } else {
            pauseAtMost(busy ? Math.max(CALM_NANOS, mount.tail.directories() * NANOS_PER_DIRECTORY) : IDLE_NANOS);
        }
        if (leads(state) && isCheckpointDue(state, layer)) {
            checkpoint(view, mount, totals);
        }
    }

    /** Writes a checkpoint just before a large commit, and in the next round one at that commit. Other nodes wait for these. */
    private void passLargeCommit(View view, Followed mount, TotalsView before) {
        MountTotals state = mount.state;
        long checkpoint = mount.header.value().checkpoint();
        if (!leads(state)) {
            pauseAtMost(IDLE_NANOS);
        } else if (checkpoint < before.version()) {
            checkpoint(view, mount, before);
            requestRound.run();
        } else {
            writeOrRebuild(state, "cannot apply a large transaction",
                    new LargeCommitTotals(runner, state.mount, writer(state, mount.header), mount.tail.largeCommit(),
                            new TotalsHeader(checkpoint, view.version()))::run);
        }
    }

    private void pauseAtMost(long nanos) {
        pause = Math.min(pause, nanos);
    }

    private boolean isCheckpointDue(MountTotals state, TotalsLayer layer) {
        if (layer.version == layer.checkpoint) {
            return false;
        }
        if (layer.size() >= options.batchDirectories()) {
            return true;
        }
        if (state.nextCheckpointAt - ports.clock().monotonicNanos() > 0) {
            return false;
        }
        long now = Math.max(ports.clock().wallMillis(), millis(layer.version));
        return layer.changedAt > layer.checkpoint || layer.commits >= MAX_FOREIGN_COMMITS
                || now - millis(layer.checkpoint) > (now - millis(runner.history().retainedFrom()))
                        / CHECKPOINTS_PER_RETENTION;
    }

    private static long millis(long version) {
        return version >>> TxnRunner.LOGICAL_BITS;
    }

    /** Writes the totals to the pages. If a snapshot that keeps all later versions was taken since the last checkpoint, it writes the totals at that version first. */
    private void checkpoint(View view, Followed mount, TotalsView latest) {
        MountTotals state = mount.state;
        TotalsHeader before = mount.header.value();
        long retainedFrom = runner.history().retainedFrom();
        long version = latest.version();
        List<RowKey.Snapshot> exact = new ArrayList<>();
        for (Map.Entry<RowKey.Snapshot, SnapshotRecord> snapshot : SettingsRows.snapshots(view, state.number())
                .entrySet()) {
            long taken = snapshot.getKey().version();
            if (snapshot.getValue().keepsHistory() && taken > before.checkpoint()) {
                version = Math.min(version, taken);
            } else if (!snapshot.getValue().keepsHistory() && taken >= Math.min(retainedFrom, before.checkpoint())) {
                exact.add(snapshot.getKey());
            }
        }
        List<byte[]> stored = view.multiGet(exact.stream().map(SnapshotTotals::firstKey).toList());
        for (int i = 0; i < exact.size(); i++) {
            if (stored.get(i) == null) {
                store(state, exact.get(i));
            }
        }
        TotalsView totals = version == latest.version()
                ? latest
                : state.reader.advance(state.reader.closest(view, before, version), version, Long.MAX_VALUE,
                        ports.scheduler()::makeWay);
        if (totals == null) {
            return;
        }
        writer(state, mount.header).write(totals.layer().flatten(),
                new TotalsHeader(before.checkpoint(), view.version()),
                new TotalsHeader(version, 0));
        state.commits = 0;
        if (version == latest.version()) {
            state.written(ports.clock().monotonicNanos(), options);
        }
        // Cached layers belong to the previous checkpoint, so the next round starts again from this one.
        if (state.active || version != latest.version()) {
            pauseAtMost(0);
        }
    }

    /** Stores the totals of a snapshot while the log still has them. A snapshot without them is walked. */
    private void store(MountTotals state, RowKey.Snapshot snapshot) {
        try {
            View then = runner.viewAt(snapshot.version());
            StoredHeader header = StoredHeader.read(then, state.number());
            // During a checkpoint, the pages at the snapshot's version are those of no single version.
            TotalsView totals = header == null || !header.value().isBuilt() || header.value().pagesAt() != 0
                    ? null
                    : state.reader.advance(state.reader.closest(then, header.value(), then.version()), then.version(),
                            options.maxCachedDirectories(), ports.scheduler()::makeWay);
            if (totals != null) {
                SnapshotTotals.store(runner, snapshot, totals.layer());
            }
        } catch (NokvException e) {
            if (e.code() != FailureCode.VERSION_TOO_OLD) {
                throw e;
            }
        }
    }
}
