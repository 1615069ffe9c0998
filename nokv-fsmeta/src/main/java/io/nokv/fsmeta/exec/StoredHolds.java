package io.nokv.fsmeta.exec;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.VersionLease;
import io.nokv.fsmeta.exec.draft.DraftTable;
import io.nokv.fsmeta.exec.journal.JournalWorker;
import io.nokv.fsmeta.exec.mount.Mounts;
import io.nokv.fsmeta.exec.read.SettingsRows;
import io.nokv.fsmeta.exec.snapshot.RestoreJobs;
import io.nokv.fsmeta.exec.snapshot.Snapshots;
import io.nokv.fsmeta.exec.snapshot.VersionLeaseTable;
import io.nokv.fsmeta.exec.trash.Reclaimer;
import io.nokv.fsmeta.txn.NeededVersions;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.LongStream;

/**
 * The list of the features that hold old versions. Garbage collection on every kind of store pulls their rows from here, and backups their blobs, so a feature
 * that promises old versions adds itself here and nowhere else. It reads the rows of earlier releases too, and keeps working after
 * the namespace is closed. Thread-safe.
 */
final class StoredHolds {
    private static final System.Logger LOG = System.getLogger(StoredHolds.class.getName());

    private final TxnRunner runner;
    private final Mounts mounts;
    private final JournalWorker journals;
    private final List<Holder> holders;
    private final AtomicBoolean hasLoggedFailure = new AtomicBoolean();

    /** A query of the versions that a feature holds in one mount. */
    private interface MountVersions {
        MountVersions NONE = (_, _) -> LongStream.empty();

        LongStream of(View view, Mounts.Registered mount);
    }

    /**
     * A feature that holds old versions.
     *
     * @param rows the versions whose rows it needs
     * @param blobs its pins, as {@link io.nokv.fsmeta.record.blob.HorizonRecord} encodes them
     */
    private record Holder(Function<View, NeededVersions> rows, MountVersions blobs) {}

    StoredHolds(TxnRunner runner, Mounts mounts, JournalWorker journals, RestoreJobs restores, Reclaimer reclaimer) {
        this.runner = runner;
        this.mounts = mounts;
        this.journals = journals;
        holders = List.of(
                new Holder(this::ofSnapshots, (view, mount) -> Snapshots.versions(view, mount.mount())),
                new Holder(inEachMount(DraftTable::versions), DraftTable::pins),
                new Holder(inEachMount(restores::versions), restores::versions),
                // A running copy holds its rows in memory, as any reader does.
                new Holder(inEachMount(MountVersions.NONE), reclaimer::copiedVersions),
                new Holder(view -> exactly(versionsOf(VersionLeaseTable.all(view))),
                        (view, mount) -> versionsOf(VersionLeaseTable.list(view, mount.name()))),
                new Holder(view -> new NeededVersions(journals.oldestVersion(view), List.of()), MountVersions.NONE));
    }

    /** Lets the store collect garbage. */
    void register() {
        runner.history().protect(this::versions, this::changesNeededAfter);
    }

    /** Returns the versions that the latest rows need. */
    NeededVersions versions() {
        return read(view -> {
            List<NeededVersions> all = holders.stream().map(holder -> holder.rows.apply(view)).toList();
            return new NeededVersions(all.stream().mapToLong(NeededVersions::allFrom).min().orElseThrow(),
                    all.stream().flatMap(needed -> needed.exact().stream()).toList());
        });
    }

    /** Returns the pins of all holders of a mount's blobs. */
    LongStream blobPins(View view, Mounts.Registered mount) {
        return holders.stream().flatMapToLong(holder -> holder.blobs.of(view, mount));
    }

    private NeededVersions ofSnapshots(View view) {
        long safePoint = runner.history().safePoint();
        long allFrom = Long.MAX_VALUE;
        List<Long> exact = new ArrayList<>();
        for (Mounts.Registered mount : mounts.own(view)) {
            for (var snapshot : SettingsRows.snapshots(view, mount.mount()).entrySet()) {
                long version = snapshot.getKey().version();
                // A copy that was cut at an earlier version can list a snapshot whose history is gone. It must not stop the safe point.
                if (snapshot.getValue().keepsHistory() && version >= safePoint) {
                    allFrom = Math.min(allFrom, version);
                } else {
                    exact.add(version);
                }
            }
        }
        return new NeededVersions(allFrom, exact);
    }

    private Function<View, NeededVersions> inEachMount(MountVersions versions) {
        return view -> exactly(mounts.own(view).stream().flatMapToLong(mount -> versions.of(view, mount)));
    }

    private static NeededVersions exactly(LongStream versions) {
        return new NeededVersions(Long.MAX_VALUE, versions.boxed().toList());
    }

    private static LongStream versionsOf(List<VersionLease> leases) {
        return leases.stream().mapToLong(VersionLease::version);
    }

    /** Returns the version above which the journals need the change log, or {@link Long#MAX_VALUE} without a journal. */
    long changesNeededAfter() {
        return read(journals::oldestVersion);
    }

    /** Fails only with {@link NokvException}, which is what the store expects. */
    private <T> T read(Function<View, T> reader) {
        try {
            return reader.apply(runner.latest());
        } catch (NokvException e) {
            logIfDamaged(NamespaceException.of(e));
            throw e;
        } catch (NamespaceException e) {
            logIfDamaged(e);
            throw new NokvException(FailureCode.OVERLOADED,
                    "cannot determine the versions that garbage collection must keep: " + e.getMessage(), e);
        }
    }

    private void logIfDamaged(NamespaceException failure) {
        if (failure.reason() == Reason.CORRUPTION && !hasLoggedFailure.getAndSet(true)) {
            LOG.log(System.Logger.Level.ERROR, "garbage collection has stopped, because it cannot read which versions"
                    + " snapshots, journals and restores need: " + failure.getMessage());
        }
    }
}
