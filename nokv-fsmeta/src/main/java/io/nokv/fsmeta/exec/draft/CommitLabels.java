package io.nokv.fsmeta.exec.draft;

import io.nokv.base.error.NokvException;
import io.nokv.base.format.FormatFeature;
import io.nokv.base.port.Ports;
import io.nokv.fsmeta.api.CommitLabel;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.exec.change.ChangeSet;
import io.nokv.fsmeta.exec.change.MountChanges;
import io.nokv.fsmeta.exec.content.Horizons;
import io.nokv.fsmeta.exec.mount.LedMounts;
import io.nokv.fsmeta.exec.mount.MountWorker;
import io.nokv.fsmeta.exec.mount.Mounts;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.read.PrefixScan;
import io.nokv.fsmeta.exec.request.Transactions;
import io.nokv.fsmeta.exec.snapshot.Snapshots;
import io.nokv.fsmeta.exec.support.Attempts;
import io.nokv.fsmeta.exec.support.BackgroundRounds;
import io.nokv.fsmeta.exec.support.Topic;
import io.nokv.fsmeta.merge.VersionHistory;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.history.SnapshotRecord;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

/**
 * The fixed snapshots that transactions create of their own commits. The key of a snapshot contains its version, which a transaction does not know. It
 * therefore writes a provisional row under {@link SnapshotRecord#OWN_COMMIT}, which readers and garbage collection already treat as a snapshot at the
 * row's version. A second transaction moves the row to its final key, and narrows its hold from all blobs of the mount to those of its tree. Thread-safe.
 */
public final class CommitLabels {
    private static final System.Logger LOG = System.getLogger(CommitLabels.class.getName());
    /** The time that the committing call has to move the row itself, so that the journal names its user. */
    private static final long GRACE_MILLIS = 10_000;

    private final TxnRunner runner;
    private final Ports ports;
    private final Attempts attempts;
    private final Snapshots snapshots;
    private final Horizons horizons;
    private final MountWorker sweeper;

    public CommitLabels(TxnRunner runner, Ports ports, Attempts attempts, Snapshots snapshots, Horizons horizons,
            LedMounts led) {
        this.runner = runner;
        this.ports = ports;
        this.attempts = attempts;
        this.snapshots = snapshots;
        this.horizons = horizons;
        this.sweeper = led.worker("commit-labels", this::sweep, Topic.COMMIT_LABELS);
    }

    /** Waits until the rows that are due have their final keys. */
    public void await() {
        sweeper.await();
    }

    /** Fails unless a directory could take the label at the version of {@code reads}. */
    void check(NamespaceReads reads, long root, CommitLabel label) {
        Snapshots.requireFixedTexts(label.name(), label.message(), label.author());
        snapshots.labels.requireFree(reads, root, label.name(), true);
    }

    /** Returns whether a directory has a fixed snapshot with this label and version. */
    boolean exists(NamespaceReads reads, long root, CommitLabel label, long version) {
        return snapshots.labels.fixed(reads, label.name()).stream()
                .anyMatch(one -> one.rootInode() == root && one.readVersion() == version);
    }

    /** Returns the fixed snapshots of a dataset, the newest first. They include those of earlier directories at its path. */
    List<SnapshotInfo> ofDataset(NamespaceReads reads, long directory) {
        return Snapshots.ofDataset(reads, directory, false);
    }

    /** Adds a {@linkplain #check checked} label to a transaction. The caller makes the commit depend on the path of {@code root}. */
    void add(MountChanges m, long root, CommitLabel label) {
        add(m, root, label, UnaryOperator.identity());
    }

    /** Works like {@link #add} for a version of a tracked dataset. */
    void addVersion(ChangeSet changes, String mount, long root, CommitLabel label, List<Long> parents) {
        Snapshots.requireFixedTexts(label.name(), label.message(), label.author());
        archive(changes, mount, root, parents);
        add(changes.on(mount), root, label, record -> record.withParents(parents));
    }

    /** Adds the parents of a new version to the archive in its tree. */
    void archive(ChangeSet changes, String mount, long root, List<Long> parents) {
        MountChanges m = changes.on(mount);
        NamespaceReads committed = new NamespaceReads(runner.viewAt(m.txn.version()), m.mount, mount);
        history(m.reads, root, ofDataset(committed, root)).archive(parents).forEach(changes::apply);
    }

    VersionHistory history(NamespaceReads reads, long root, List<SnapshotInfo> versions) {
        return new VersionHistory((directory, version) -> (version == 0
                ? reads
                : new NamespaceReads(runner.viewAt(version), reads.mount, reads.mountName)).xattrs(directory),
                reads.mountName, root, versions);
    }

    /** Makes a label the shown one of its dataset. The transaction gives the directory that tree. */
    void show(MountChanges m, SnapshotInfo label) {
        runner.require(FormatFeature.BRANCH_VERSIONS);
        byte[] key = Keys.snapshot(m.mount, label.rootInode(), label.readVersion());
        byte[] row = m.txn.get(key);
        if (row == null) {
            // The row has its provisional key. Moving it makes this transaction conflict.
            m.txn.check(key);
            move(new Mounts.Registered(m.reads.mountName, m.mount), label.rootInode());
        } else {
            m.txn.put(key,
                    NamespaceReads.decoded(key, row, SnapshotRecord::decode).withShownAt(m.txn.version() + 1).encode());
        }
        Topic.FIXED_SNAPSHOTS.announce(m.txn, m.mount);
        Topic.SNAPSHOT_LABELS.announce(m.txn, m.mount);
        m.txn.requireUnchanged(Topic.SNAPSHOT_LABELS.of(m.mount), m.txn.version());
    }

    /** Records which labels the datasets in a tree show after that tree was restored from the version of {@code then}. */
    public void restored(Transactions transactions, NamespaceReads then, long top) {
        NamespaceReads now = new NamespaceReads(runner.latest(), then.mount, then.mountName);
        List<SnapshotInfo> all = snapshots.list(now).stream().filter(SnapshotInfo::isFixed).toList();
        List<SnapshotInfo> earlier = snapshots.list(then).stream().filter(SnapshotInfo::isFixed).toList();
        for (long root : all.stream().map(SnapshotInfo::rootInode).distinct().toList()) {
            List<SnapshotInfo> own = all.stream().filter(one -> one.rootInode() == root).toList();
            SnapshotInfo restored = own.stream().filter(one -> one.readVersion() == then.view.version()).findFirst()
                    .orElseGet(
                            () -> SnapshotInfo.shown(earlier.stream().filter(one -> one.rootInode() == root).toList()));
            if (restored != null && SnapshotInfo.areTracked(own) && then.directory(root) != null
                    && TreeMerges.isAtOrBelow(then, root, top) && runner.isActive(FormatFeature.BRANCH_VERSIONS)) {
                transactions.run(changes -> {
                    MountChanges m = changes.on(then.mountName);
                    snapshots.list(m.reads).stream()
                            .filter(one -> one.rootInode() == root && one.readVersion() == restored.readVersion())
                            .forEach(label -> show(m, label));
                    return true;
                });
            }
        }
    }

    private void add(MountChanges m, long root, CommitLabel label, UnaryOperator<SnapshotRecord> complete) {
        byte[] key = Keys.snapshot(m.mount, root, SnapshotRecord.OWN_COMMIT);
        if (m.txn.get(key) != null) {
            // Moving the row of an earlier commit makes this transaction conflict, so it cannot overwrite that row.
            move(new Mounts.Registered(m.reads.mountName, m.mount), root);
        }
        m.txn.put(key, complete.apply(claim(m, root, label)).encode());
        Topic.COMMIT_LABELS.announce(m.txn, m.mount);
    }

    /** Claims and announces a {@linkplain #check checked} label, and returns the row to store. */
    SnapshotRecord claim(MountChanges m, long root, CommitLabel label) {
        SnapshotRecord record = snapshots.claimFixed(m.txn, m.reads, root, label.name(), label.message(),
                label.author());
        m.labeled(root, label.name());
        return record;
    }

    /** Moves the row after the commit. It does not fail, because the snapshot exists already. */
    void committed(Mounts.Registered mount, long root) {
        try {
            move(mount, root);
        } catch (NamespaceException | NokvException e) {
            LOG.log(System.Logger.Level.DEBUG, "cannot move the row of a new snapshot; the leader of the mount will",
                    e);
        }
    }

    private void move(Mounts.Registered mount, long root) {
        byte[] key = Keys.snapshot(mount.mount(), root, SnapshotRecord.OWN_COMMIT);
        attempts.runContended(txn -> {
            View.Versioned row = txn.getVersioned(key);
            if (row != null) {
                horizons.pinTree(txn, new NamespaceReads(txn, mount.mount(), mount.name()), row.version(), root);
                txn.delete(key);
                txn.insert(Keys.snapshot(mount.mount(), root, row.version()), row.value());
            }
            return true;
        });
    }

    /** Moves the rows that crashes have left, and returns the nanoseconds until the next check. */
    private long sweep(Mounts.Registered mount) {
        Map<Long, Long> createdAtMillis = new TreeMap<>();
        PrefixScan.forEach(runner.latest(), Keys.settings(mount.mount(), RowKind.SNAPSHOT), (key, value) -> {
            if (RowKey.parse(key) instanceof RowKey.Snapshot at && at.version() == SnapshotRecord.OWN_COMMIT) {
                createdAtMillis.put(at.root(),
                        NamespaceReads.decoded(key, value, SnapshotRecord::decode).createdAtMillis());
            }
        });
        createdAtMillis.forEach((root, millis) -> {
            if (Math.abs(ports.clock().wallNanos() / 1_000_000 - millis) >= GRACE_MILLIS) {
                move(mount, root);
            }
        });
        return createdAtMillis.isEmpty() ? BackgroundRounds.NEVER : TimeUnit.MILLISECONDS.toNanos(GRACE_MILLIS);
    }
}
