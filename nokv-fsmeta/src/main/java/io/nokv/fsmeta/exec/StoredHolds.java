package io.nokv.fsmeta.exec;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.exec.journal.JournalWorker;
import io.nokv.fsmeta.exec.mount.Mounts;
import io.nokv.fsmeta.exec.read.SettingsRows;
import io.nokv.fsmeta.exec.snapshot.DraftTable;
import io.nokv.fsmeta.exec.snapshot.RestoreJobs;
import io.nokv.fsmeta.exec.snapshot.VersionLeaseTable;
import io.nokv.fsmeta.txn.NeededVersions;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;

/**
 * The reader of the holds that are stored as rows: those of snapshots, drafts, leases, journals and restore jobs. Garbage collection pulls them from here on every kind
 * of store, so a feature that promises old versions adds them here and nowhere else. It reads the rows of earlier releases too, and keeps working after
 * the namespace is closed. Thread-safe.
 */
final class StoredHolds {
    private static final System.Logger LOG = System.getLogger(StoredHolds.class.getName());

    private final TxnRunner runner;
    private final Mounts mounts;
    private final JournalWorker journals;
    private final RestoreJobs restores;
    private final AtomicBoolean hasLoggedFailure = new AtomicBoolean();

    StoredHolds(TxnRunner runner, Mounts mounts, JournalWorker journals, RestoreJobs restores) {
        this.runner = runner;
        this.mounts = mounts;
        this.journals = journals;
        this.restores = restores;
    }

    /** Lets the store collect garbage. */
    void register() {
        runner.history().protect(this::versions, this::changesNeededAfter);
    }

    /** Returns the versions that the latest rows need. */
    NeededVersions versions() {
        return read(view -> {
            long safePoint = runner.history().safePoint();
            long allFrom = journals.oldestVersion(view);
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
                restores.versions(view, mount).forEach(exact::add);
                DraftTable.versions(view, mount).forEach(exact::add);
            }
            VersionLeaseTable.all(view).forEach(lease -> exact.add(lease.version()));
            return new NeededVersions(allFrom, exact);
        });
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
