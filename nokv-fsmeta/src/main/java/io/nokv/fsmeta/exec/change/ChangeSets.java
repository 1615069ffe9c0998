package io.nokv.fsmeta.exec.change;

import io.nokv.base.port.Ports;
import io.nokv.fsmeta.exec.column.ColumnCache;
import io.nokv.fsmeta.exec.content.BlobFence;
import io.nokv.fsmeta.exec.content.BlobReferences;
import io.nokv.fsmeta.exec.content.Horizons;
import io.nokv.fsmeta.exec.mount.Anchors;
import io.nokv.fsmeta.exec.mount.Attachments;
import io.nokv.fsmeta.exec.mount.InodeNumbers;
import io.nokv.fsmeta.exec.mount.JournaledMounts;
import io.nokv.fsmeta.exec.mount.LedMounts;
import io.nokv.fsmeta.exec.mount.MountSettings;
import io.nokv.fsmeta.exec.mount.Mounts;
import io.nokv.fsmeta.exec.mount.OverlayAllocation;
import io.nokv.fsmeta.exec.quota.Quotas;
import io.nokv.fsmeta.exec.quota.UsageCommits;
import io.nokv.fsmeta.exec.read.AncestorCache;
import io.nokv.fsmeta.exec.read.DirectoryCache;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.support.ClockSkew;
import io.nokv.fsmeta.exec.support.ExecutorCounters;
import io.nokv.fsmeta.exec.support.ExecutorOptions;
import io.nokv.fsmeta.exec.support.ExpiryClock;
import io.nokv.fsmeta.exec.totals.SubtreeTotals;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.TxnRunner;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The factory of {@link ChangeSet}s. It holds the state that all changes of a namespace share. Thread-safe. */
public final class ChangeSets {
    final TxnRunner runner;
    public final Ports ports;
    public final ExecutorOptions options;
    public final ExecutorCounters counters;
    final MountSettings settings;
    final JournaledMounts journaled;
    public final Mounts mounts;
    final InodeNumbers numbers;
    final UsageCommits usage;
    final Quotas quotas;
    final SubtreeTotals totals;
    final TrashKnowledge trash;
    final AncestorCache ancestors;
    final DirectoryCache directories;
    final ClockSkew skew;
    final LockWaits lockWaits;
    final LedMounts led;
    final @Nullable ColumnCache columns;
    final Predicate<NamespaceReads> isRestoring;
    public final LiveSessions liveSessions;
    public final Anchors anchors;
    public final Horizons horizons;
    public final BlobReferences blobs;
    public final BlobFence blobFence;
    final Attachments attachments;
    final FirstNames firstNames = new FirstNames();

    /** @param isRestoring tests whether a large restore is running in a mount */
    public ChangeSets(TxnRunner runner, Ports ports, ExpiryClock expiry, ExecutorOptions options,
            ExecutorCounters counters,
            MountSettings settings, JournaledMounts journaled,
            Mounts mounts, InodeNumbers numbers, UsageCommits usage, Quotas quotas, TrashKnowledge trash,
            AncestorCache ancestors, DirectoryCache directories, LockWaits lockWaits, LedMounts led,
            SubtreeTotals totals, @Nullable ColumnCache columns, Horizons horizons,
            Predicate<NamespaceReads> isRestoring) {
        this.runner = runner;
        this.ports = ports;
        this.options = options;
        this.counters = counters;
        this.settings = settings;
        this.journaled = journaled;
        this.mounts = mounts;
        this.numbers = numbers;
        this.usage = usage;
        this.quotas = quotas;
        this.trash = trash;
        this.ancestors = ancestors;
        this.directories = directories;
        this.skew = expiry.skew();
        this.lockWaits = lockWaits;
        this.led = led;
        this.totals = totals;
        this.columns = columns;
        this.liveSessions = new LiveSessions(runner);
        this.anchors = new Anchors(runner);
        this.attachments = new Attachments(runner);
        this.horizons = horizons;
        this.blobFence = new BlobFence(mounts);
        this.blobs = new BlobReferences(ports, expiry, blobFence);
        this.isRestoring = isRestoring;
    }

    public ChangeSet begin(Txn txn) {
        return new ChangeSet(this, txn, numbers.begin());
    }

    /** Begins changes that become an overlay instead of being committed. */
    public ChangeSet beginOverlay(Txn txn) {
        return new ChangeSet(this, txn, new OverlayAllocation(numbers.begin()));
    }

    public Attachments attachments() {
        return attachments;
    }
}
