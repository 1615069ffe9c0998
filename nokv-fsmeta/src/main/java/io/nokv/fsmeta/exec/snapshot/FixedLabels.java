package io.nokv.fsmeta.exec.snapshot;

import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.exec.read.DirectoryCache;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.read.PathWalk;
import io.nokv.fsmeta.exec.support.Topic;
import io.nokv.fsmeta.exec.support.TopicCache;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.TxnRunner;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * The rule that keeps the label of a fixed snapshot from moving: it is not shared with a snapshot of the same directory, an ancestor or a descendant.
 * Directories count as related by their paths and by their inodes, so neither replacing nor renaming one frees the label. Thread-safe.
 */
public final class FixedLabels {
    private final TxnRunner runner;
    private final DirectoryCache directories;
    /** The fixed snapshots of each mount by label, so that an ordinary snapshot does not read all the others. */
    private final Map<Long, TopicCache<Map<String, List<SnapshotInfo>>>> caches = new ConcurrentHashMap<>();
    /** The labels of each mount's other snapshots, and of some retired ones. */
    private final Map<Long, TopicCache<Set<String>>> otherLabels = new ConcurrentHashMap<>();

    FixedLabels(TxnRunner runner, DirectoryCache directories) {
        this.directories = directories;
        this.runner = runner;
    }

    /** Returns the fixed snapshots with a label. */
    public List<SnapshotInfo> fixed(NamespaceReads reads, String label) {
        return caches.computeIfAbsent(reads.mount, mount -> new TopicCache<>(runner, Topic.FIXED_SNAPSHOTS.of(mount)))
                .get(reads.view.version(), () -> Snapshots.list(reads.view, reads.mount, reads.mountName).stream()
                        .filter(SnapshotInfo::isFixed).collect(Collectors.groupingBy(SnapshotInfo::label)))
                .getOrDefault(label, List.of());
    }

    /** Returns the fixed snapshots with a label, or none if another kind of snapshot may have it too. */
    List<SnapshotInfo> onlyFixed(NamespaceReads reads, String label) {
        List<SnapshotInfo> fixed = fixed(reads, label);
        return fixed.isEmpty() || otherLabels
                .computeIfAbsent(reads.mount, mount -> new TopicCache<>(runner, Topic.SNAPSHOT_LABELS.of(mount)))
                .get(reads.view.version(), () -> Snapshots.list(reads.view, reads.mount, reads.mountName).stream()
                        .filter(one -> !one.isFixed()).map(SnapshotInfo::label).collect(Collectors.toSet()))
                .contains(label) ? List.of() : fixed;
    }

    /**
     * Checks that a new snapshot may take a label, and makes the transaction conflict with those that would change the result.
     *
     * @throws NamespaceException ALREADY_EXISTS
     */
    void claim(Txn txn, NamespaceReads reads, long root, String label, boolean isFixed) {
        requireFree(reads, root, label, isFixed);
        Topic.SNAPSHOT_LABELS.announce(txn, reads.mount);
        if (isFixed) {
            Topic.FIXED_SNAPSHOTS.announce(txn, reads.mount);
        }
        txn.requireUnchanged((isFixed ? Topic.SNAPSHOT_LABELS : Topic.FIXED_SNAPSHOTS).of(reads.mount), txn.version());
    }

    /** Fails with ALREADY_EXISTS unless a new snapshot may take a label. */
    public void requireFree(NamespaceReads reads, long root, String label, boolean isFixed) {
        List<SnapshotInfo> rivals = isFixed
                ? SnapshotInfo.labelled(Snapshots.list(reads.view, reads.mount, reads.mountName), label)
                : fixed(reads, label);
        for (SnapshotInfo rival : rivals) {
            if (isRelated(reads, root, rival)) {
                throw new NamespaceException(Reason.ALREADY_EXISTS, "the label '" + label + "' belongs to the "
                        + (rival.isFixed() ? "fixed " : "") + "snapshot at version " + rival.readVersion()
                        + ", which is of this directory, an ancestor or a descendant; choose another label");
            }
        }
    }

    private boolean isRelated(NamespaceReads now, long root, SnapshotInfo rival) {
        long other = rival.rootInode();
        if (isAtOrBelow(now, root, other) || isAtOrBelow(now, other, root)) {
            return true;
        }
        NamespaceReads then = new NamespaceReads(runner.viewAt(rival.readVersion()), now.mount, now.mountName);
        if (isAtOrBelow(then, root, other)) {
            return true;
        }
        byte[] path = directoryPath(now, root);
        byte[] otherPath = directoryPath(then, other);
        int shorter = Math.min(path.length, otherPath.length);
        return shorter > 0 && (Arrays.equals(path, 0, shorter, otherPath, 0, shorter)
                || (rival.isFixed() && leadsInto(then, path, other)));
    }

    /** Returns whether a path leads to a directory or below it. A symlink can make it do so, and a later directory can take the symlink's path. */
    private boolean leadsInto(NamespaceReads reads, byte[] path, long top) {
        try {
            return isAtOrBelow(reads, PathWalk.lookup(reads, directories, path, true).inode(), top);
        } catch (NamespaceException e) {
            return switch (e.reason()) {
                case NOT_FOUND, NOT_A_DIRECTORY, PERMISSION_DENIED, TOO_MANY_SYMLINKS, PATH_TOO_LONG, NAME_TOO_LONG ->
                    false;
                default -> throw e;
            };
        }
    }

    private static boolean isAtOrBelow(NamespaceReads reads, long directory, long top) {
        return reads.directory(directory) != null && reads.ancestors().nearestOrRoot(directory, at -> at == top) == top;
    }

    /** Returns the path with a trailing slash, or nothing for a directory that is being deleted. */
    private static byte[] directoryPath(NamespaceReads reads, long directory) {
        long top = reads.rootOf(directory);
        if (top != Namespace.ROOT_INODE && top != Inodes.TRASH) {
            return Bytes.EMPTY;
        }
        byte[] path = reads.pathOf(directory);
        return directory == Namespace.ROOT_INODE ? path : Bytes.concat(path, new byte[]{'/'});
    }
}
