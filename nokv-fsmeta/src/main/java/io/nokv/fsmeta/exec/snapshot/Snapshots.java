package io.nokv.fsmeta.exec.snapshot;

import io.nokv.base.format.FormatFeature;
import io.nokv.fsmeta.api.Actor;
import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.LabelResolver;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Principals;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.exec.content.Horizons;
import io.nokv.fsmeta.exec.mount.JournaledMounts;
import io.nokv.fsmeta.exec.mount.LedMounts;
import io.nokv.fsmeta.exec.mount.Mounts;
import io.nokv.fsmeta.exec.read.DirectoryCache;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.read.SettingsRows;
import io.nokv.fsmeta.exec.support.Attempts;
import io.nokv.fsmeta.exec.support.BackgroundRounds;
import io.nokv.fsmeta.exec.support.ExpiryClock;
import io.nokv.fsmeta.exec.support.Limits;
import io.nokv.fsmeta.exec.support.Topic;
import io.nokv.fsmeta.exec.totals.SnapshotTotals;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.MarkerRecord;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.blob.HorizonRecord;
import io.nokv.fsmeta.record.history.SnapshotRecord;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import io.nokv.fsmeta.watch.FeedEvent;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The snapshots of directories. A snapshot is a row that names a version, which garbage collection keeps for as long as the row exists. A snapshot
 * that {@linkplain SnapshotRecord#keepsHistory keeps history} holds the safe point instead. Until the row is committed, its own transaction holds the
 * version. Thread-safe.
 */
public final class Snapshots {
    /** The longest wait for an expiry. It bounds the delay after a jump of the wall clock. */
    private static final long MAX_WAIT_MILLIS = 60_000;

    private final TxnRunner runner;
    private final ExpiryClock expiry;
    private final Attempts attempts;
    private final Mounts mounts;
    private final JournaledMounts journaled;
    private final Horizons horizons;
    public final FixedLabels labels;

    public Snapshots(TxnRunner runner, ExpiryClock expiry, Attempts attempts, Mounts mounts, LedMounts led,
            DirectoryCache directories, JournaledMounts journaled, Horizons horizons) {
        this.horizons = horizons;
        this.journaled = journaled;
        this.runner = runner;
        this.expiry = expiry;
        this.attempts = attempts;
        this.mounts = mounts;
        this.labels = new FixedLabels(runner, directories);
        led.worker("snapshot-expiry", this::retireExpired, Topic.EXPIRING_SNAPSHOTS);
    }

    public SnapshotInfo publish(String name, long root, String label, long ttlMillis) {
        return publish(name, root, label, ttlMillis, CallContext.current().actorId(), _ -> null);
    }

    /** Returns the directory's newest snapshot with this label, or publishes one. */
    public SnapshotInfo ensure(String name, long root, String label, long ttlMillis) {
        if (label == null || label.isEmpty()) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT, "keeping an existing snapshot requires a label");
        }
        return publish(name, root, label, ttlMillis, CallContext.current().actorId(), txn -> {
            long mount = mounts.number(txn, name);
            SnapshotInfo existing = ofDirectory(txn, mount, name, root).reversed().stream()
                    .filter(one -> one.label().equals(label)).findFirst().orElse(null);
            if (existing == null) {
                txn.requireUnchanged(Topic.SNAPSHOT_LABELS.of(mount), txn.version());
            }
            return existing;
        });
    }

    /** Returns the snapshots of one directory, oldest first. The mount's rows must have been converted. */
    static List<SnapshotInfo> ofDirectory(View view, long mount, String name, long root) {
        List<SnapshotInfo> found = new ArrayList<>();
        try (View.Rows rows = view.scan(Keys.snapshot(mount, root, 0), Keys.snapshot(mount, root, Long.MAX_VALUE),
                false)) {
            while (rows.next()) {
                found.add(info(name, root, SettingsRows.snapshotOf(view, rows.key()).version(),
                        NamespaceReads.decoded(rows.key(), rows.value(), SnapshotRecord::decode)));
            }
        }
        found.removeIf(SnapshotInfo::isTrial);
        found.sort(Comparator.comparingLong(SnapshotInfo::readVersion));
        return found;
    }

    /** @param prepare runs in the transaction, whose version is that of the snapshot. It may return a snapshot to use instead of a new one */
    SnapshotInfo publish(String name, long root, String label, long ttlMillis, long owner,
            Function<Txn, @Nullable SnapshotInfo> prepare) {
        if (ttlMillis < 0 || ttlMillis > SnapshotInfo.MAX_TTL_MILLIS) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "the TTL of a snapshot must be between 0 and 100 years, not " + ttlMillis + " ms");
        }
        requireText("label", label, Limits.MAX_LABEL_BYTES);
        // A snapshot includes every acknowledged change, also an asynchronous commit.
        runner.awaitDurable();
        return attempts.run(txn -> {
            NamespaceReads reads = mounts.reads(txn, name);
            mounts.admit(txn, reads.mount, name);
            reads.requireDirectory(root);
            SnapshotInfo existing = prepare.apply(txn);
            if (existing != null) {
                return existing;
            }
            if (!label.isEmpty()) {
                labels.claim(txn, reads, root, label, false);
            }
            txn.addsData();
            long version = txn.version();
            long now = expiry.startMillis(txn);
            SnapshotRecord record = new SnapshotRecord(label, now, owner, ttlMillis == 0 ? 0 : now + ttlMillis)
                    .withHistory(SettingsRows.snapshotsKeepHistory(txn));
            // A snapshot of the root includes the trash, and needs no search for symlinks.
            if (record.keepsHistory() || root == Namespace.ROOT_INODE
                    || !runner.isActive(FormatFeature.SNAPSHOTS_OF_TREES)) {
                Horizons.pin(txn, reads, version);
            } else {
                record = record.withOnlyItsTree();
                horizons.pinTreeAndTargets(txn, reads, root);
            }
            SnapshotInfo published = info(name, root, version, record);
            if (ttlMillis != 0) {
                Topic.EXPIRING_SNAPSHOTS.announce(txn, reads.mount);
            }
            txn.insert(Keys.snapshot(reads.mount, root, version), record.encode());
            return published;
        }).value();
    }

    private static void requireText(String what, @Nullable String text, int maxBytes) {
        if (text == null) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT, "a snapshot " + what + " must not be null");
        }
        int bytes = text.getBytes(StandardCharsets.UTF_8).length;
        if (bytes > maxBytes) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "a snapshot " + what + " can have at most " + maxBytes + " bytes, not " + bytes);
        }
    }

    /** See {@link io.nokv.fsmeta.api.Namespace#createFixedSnapshot}. It reads the mount's snapshots and the directory's ancestors, but not its tree. */
    public SnapshotInfo publishFixed(String name, long root, String label, String message,
            String author, boolean keepExisting) {
        requireFixedTexts(label, message, author);
        runner.awaitDurable();
        return attempts.runContended(txn -> {
            NamespaceReads reads = mounts.reads(txn, name);
            mounts.admit(txn, reads.mount, name);
            reads.requireDirectory(root);
            for (SnapshotInfo existing : keepExisting ? labels.fixed(reads, label) : List.<SnapshotInfo>of()) {
                if (existing.rootInode() == root) {
                    return existing;
                }
            }
            SnapshotRecord record = claimFixed(txn, reads, root, label, message, author);
            long version = txn.version();
            horizons.pinTree(txn, reads, version, root);
            txn.insert(Keys.snapshot(reads.mount, root, version), record.encode());
            return info(name, root, version, record);
        }, txn -> {
            if (!txn.isReadOnly()) {
                journaled.markSettings(txn, List.of(FeedEvent.ofLabel(mounts.number(txn, name), name, root, label)));
            }
            return txn.commit();
        }).value();
    }

    public static void requireFixedTexts(String label, String message, String author) {
        requireText("label", label, Limits.MAX_LABEL_BYTES);
        requireText("message", message, SnapshotInfo.Fixed.MAX_MESSAGE_BYTES);
        requireText("author", author, SnapshotInfo.Fixed.MAX_AUTHOR_BYTES);
        if (label.isEmpty() || LabelResolver.literalVersion(label) != 0) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "a fixed snapshot needs a label that is not empty and not a version number, such as v1");
        } else if ((label + message + author).indexOf('\0') >= 0) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "the label, message and author of a fixed snapshot must not contain NUL");
        }
    }

    /** Claims the label of a new fixed snapshot, and returns the row to store. In a tracked dataset, its parent is the shown version. */
    public SnapshotRecord claimFixed(Txn txn, NamespaceReads reads, long root, String label, String message,
            String author) {
        if (reads.rootOf(root) != Namespace.ROOT_INODE) {
            throw new NamespaceException(Reason.NOT_FOUND, "cannot create a fixed snapshot of directory " + root
                    + " of mount " + reads.mountName + ": it has been removed; restore it from the trash first");
        }
        labels.claim(txn, reads, root, label, true);
        txn.addsData();
        Actor actor = CallContext.current().actor();
        String user = actor == null ? "" : Principals.name(actor.principal());
        SnapshotRecord record = new SnapshotRecord(label, expiry.startMillis(txn), CallContext.current().actorId(), 0,
                false, false,
                new SnapshotInfo.Fixed(EntryPath.of(reads.pathOf(root)), message, user.isEmpty() ? author : user));
        List<SnapshotInfo> others = ofDataset(reads, root, false);
        return !SnapshotInfo.areTracked(others)
                ? record
                : record.withParents(
                        Stream.ofNullable(SnapshotInfo.shown(others)).map(SnapshotInfo::readVersion).toList());
    }

    /** Returns the row of a {@linkplain SnapshotRecord#isTrial trial}. The key identifies its merge. */
    public SnapshotRecord newTrial(Txn txn, NamespaceReads reads, long root, String key, long ttlMillis) {
        long now = expiry.startMillis(txn);
        txn.addsData();
        Topic.EXPIRING_SNAPSHOTS.announce(txn, reads.mount);
        return new SnapshotRecord(key, now, CallContext.current().actorId(), now + ttlMillis, false, false,
                new SnapshotInfo.Fixed(EntryPath.of(reads.pathOf(root)), "", ""));
    }

    /** Returns the fixed snapshots of a dataset, the newest first. They include those of earlier directories at its path. */
    public static List<SnapshotInfo> ofDataset(NamespaceReads reads, long directory, boolean withTrials) {
        byte[] path = reads.pathOf(directory);
        return listWithTrials(reads.view, reads.mount, reads.mountName).stream()
                .filter(one -> one.fixed() != null && (withTrials || !one.isTrial())
                        && (one.rootInode() == directory || Arrays.equals(one.fixed().path().bytes(), path)))
                .sorted(Comparator.comparingLong(SnapshotInfo::readVersion).reversed()).toList();
    }

    /** Retires a snapshot, also of a retired mount. A fixed one needs {@code force}. */
    public SnapshotInfo retire(String name, long root, long version, boolean force) {
        return retire(name, root, version, force, _ -> {});
    }

    /** @param prepare runs in the transaction */
    SnapshotInfo retire(String name, long root, long version, boolean force, Consumer<Txn> prepare) {
        return attempts.run(txn -> {
            prepare.accept(txn);
            txn.releasesHistory();
            NamespaceReads reads = mounts.reads(txn, name);
            SnapshotRecord record = require(reads, root, version);
            if (record.fixed() != null && !record.isTrial()) {
                if (!force) {
                    throw new NamespaceException(Reason.NOT_PERMITTED, "snapshot '" + record.label()
                            + "' is fixed, and jobs may rely on its label; to retire it anyway, use the option force");
                }
                Topic.FIXED_SNAPSHOTS.announce(txn, reads.mount);
                if (runner.isActive(FormatFeature.BRANCH_VERSIONS)) {
                    RetiredLabels.add(txn, reads.mount, record.fixed().path(), record.label());
                    // A trial may have the files of the label.
                    listWithTrials(txn, reads.mount, name).stream()
                            .filter(one -> one.isTrial() && Objects.requireNonNull(one.fixed()).path()
                                    .equals(Objects.requireNonNull(record.fixed()).path()))
                            .forEach(trial -> delete(txn, reads, trial));
                }
            }
            delete(txn, reads, info(name, root, version, record));
            return info(name, root, version, record);
        }).value();
    }

    /** Deletes the rows of a snapshot. */
    public void delete(Txn txn, NamespaceReads reads, SnapshotInfo snapshot) {
        txn.delete(keyOf(reads, snapshot.rootInode(), snapshot.readVersion()));
        if (!snapshot.keepsHistory()) {
            SnapshotTotals.delete(txn, new RowKey.Snapshot(reads.mount, snapshot.rootInode(), snapshot.readVersion()));
        }
        if (runner.hasOverlay(snapshot.readVersion())) {
            Topic.OVERLAYS.announce(txn, reads.mount);
        }
    }

    /** Returns the key of a snapshot's row, which {@code CommitLabels} may not have moved yet. */
    private static byte[] keyOf(NamespaceReads reads, long root, long version) {
        byte[] provisional = Keys.snapshot(reads.mount, root, SnapshotRecord.OWN_COMMIT);
        return reads.view.versionOf(provisional) == version ? provisional : Keys.snapshot(reads.mount, root, version);
    }

    private static SnapshotRecord require(NamespaceReads reads, long root, long version) {
        byte[] key = keyOf(reads, root, version);
        byte[] row = version == SnapshotRecord.OWN_COMMIT ? null : reads.view.get(key);
        if (row == null) {
            throw new NamespaceException(Reason.SNAPSHOT_NOT_FOUND, "mount " + reads.mountName
                    + " has no snapshot of directory inode " + root + " at version " + version);
        }
        return NamespaceReads.decoded(key, row, SnapshotRecord::decode);
    }

    /** Makes a snapshot keep only its own version, also in a retired mount. */
    public SnapshotInfo narrow(String name, long root, long version) {
        return attempts.run(txn -> {
            txn.releasesHistory();
            NamespaceReads reads = mounts.reads(txn, name);
            SnapshotRecord record = require(reads, root, version);
            if (record.keepsHistory()) {
                txn.put(Keys.snapshot(reads.mount, root, version), record.withHistory(false).encode());
            }
            return info(name, root, version, record.withHistory(false));
        }).value();
    }

    /** Sets whether new snapshots keep all later versions, and returns {@code keeps}. */
    public boolean setKeepsHistory(boolean keeps) {
        return attempts.run(txn -> {
            if (keeps) {
                txn.delete(Keys.exactSnapshots());
            } else {
                txn.put(Keys.exactSnapshots(), MarkerRecord.encode(RowKind.EXACT_SNAPSHOTS));
            }
            return keeps;
        }).value();
    }

    /** Retires the expired snapshots of a mount, and returns the nanoseconds until the next check. */
    private long retireExpired(Mounts.Registered mount) {
        long wait = BackgroundRounds.NEVER;
        View view = runner.latest();
        for (SnapshotInfo snapshot : listWithTrials(view, mount.mount(), mount.name())) {
            if (snapshot.expiresAtMillis() == 0) {
                continue;
            }
            long lifetime = snapshot.expiresAtMillis() - snapshot.createdAtMillis();
            // A step of the clock is ignored for at most the lifetime.
            long left = Math.max(expiry.graceLeftMillis(view, snapshot.createdAtMillis()),
                    Math.min(lifetime, snapshot.expiresAtMillis() - expiry.nowMillis(view, lifetime)));
            if (left > 0) {
                wait = Math.min(wait, TimeUnit.MILLISECONDS.toNanos(Math.min(left, MAX_WAIT_MILLIS)));
            } else {
                retire(mount.name(), snapshot.rootInode(), snapshot.readVersion(), false);
            }
        }
        return wait;
    }

    private static SnapshotInfo info(String mount, long root, long version, SnapshotRecord record) {
        return new SnapshotInfo(mount, root, version, record.label(), record.createdAtMillis(), record.owner(),
                record.expiresAtMillis(), record.keepsHistory(),
                record.fixed() == null ? null : record.fixed().withoutLineOfParents());
    }

    /** By root and version. */
    public List<SnapshotInfo> list(NamespaceReads reads) {
        return list(reads.view, reads.mount, reads.mountName);
    }

    /** Implements {@link io.nokv.fsmeta.api.NamespaceView#snapshotsNamed}. */
    public List<SnapshotInfo> named(NamespaceReads reads, String name) {
        List<SnapshotInfo> fixed = labels.onlyFixed(reads, name);
        List<SnapshotInfo> current = new ArrayList<>();
        // The cache does not follow the owners.
        for (SnapshotInfo cached : fixed) {
            byte[] key = keyOf(reads, cached.rootInode(), cached.readVersion());
            byte[] row = reads.view.get(key);
            if (row != null) {
                current.add(info(reads.mountName, cached.rootInode(), cached.readVersion(),
                        NamespaceReads.decoded(key, row, SnapshotRecord::decode)));
            }
        }
        return current.isEmpty() ? list(reads) : current;
    }

    static List<SnapshotInfo> list(View view, long mount, String name) {
        List<SnapshotInfo> snapshots = listWithTrials(view, mount, name);
        snapshots.removeIf(SnapshotInfo::isTrial);
        return snapshots;
    }

    public static List<SnapshotInfo> listWithTrials(View view, long mount, String name) {
        List<SnapshotInfo> snapshots = new ArrayList<>();
        SettingsRows.snapshots(view, mount)
                .forEach((at, record) -> snapshots.add(info(name, at.root(), at.version(), record)));
        return snapshots;
    }

    /** Returns the pins with which the snapshots of a mount hold their blobs. */
    public static LongStream versions(View view, long mount) {
        return SettingsRows.snapshots(view, mount).entrySet().stream()
                .mapToLong(one -> one.getValue().holdsOnlyItsTree()
                        ? HorizonRecord.treePin(one.getKey().version())
                        : one.getKey().version());
    }
}
