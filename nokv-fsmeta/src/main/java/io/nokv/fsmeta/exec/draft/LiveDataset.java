package io.nokv.fsmeta.exec.draft;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.snapshot.TreeWork;
import io.nokv.fsmeta.merge.Pair;
import io.nokv.fsmeta.merge.PathComparison;
import io.nokv.fsmeta.merge.TreePath;
import io.nokv.fsmeta.record.inode.ContentRecord;
import io.nokv.fsmeta.txn.History;
import io.nokv.fsmeta.txn.TxnRunner;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The live directory of a tracked dataset, compared with the label that it shows. It retains the versions that it reads until it is closed. Not thread-safe.
 */
final class LiveDataset implements AutoCloseable {
    private static final int CHANGE_BYTES = 640;
    private static final int EXECUTABLE = 0100;

    final TreeNode top;
    /** The fixed snapshots of the dataset, the newest first. */
    final List<SnapshotInfo> labels;
    private final TxnRunner runner;
    private final TreeWork work;
    private final Deque<History.Retention> retained = new ArrayDeque<>();
    private final @Nullable SnapshotInfo shown;
    /** Null until the first comparison. */
    private @Nullable List<Pair<TreeNode>> unlabelled;

    LiveDataset(TxnRunner runner, TreeNode top, List<SnapshotInfo> labels, TreeWork work) {
        this.runner = runner;
        this.top = top;
        this.labels = labels;
        this.work = work;
        this.shown = SnapshotInfo.shown(labels);
    }

    /** Returns a live directory for changes that are not committed, and so cannot lose anything. */
    static LiveDataset forOverlay(TxnRunner runner, TreeNode top, TreeWork work) {
        LiveDataset live = new LiveDataset(runner, top, List.of(), work);
        live.unlabelled = List.of();
        return live;
    }

    /** Returns whether the live directory has this version, apart from its unlabelled changes. */
    boolean isAt(long version) {
        return shown != null && shown.readVersion() == version;
    }

    TreeNode treeOf(SnapshotInfo label) {
        NamespaceReads now = top.reader().reads();
        retained.add(runner.history().retain(label.readVersion(), "push"));
        return new TreeNode.Reader(
                CachingView.around(new NamespaceReads(runner.viewAt(label.readVersion()), now.mount, now.mountName)))
                .inode(label.rootInode());
    }

    /** Returns the changes below the top that no label holds. Each pair has the live entry as {@code after}. */
    List<Pair<TreeNode>> unlabelled() {
        if (unlabelled == null) {
            unlabelled = changesSince(shown == null ? null : treeOf(shown));
        }
        return unlabelled;
    }

    private List<Pair<TreeNode>> changesSince(@Nullable TreeNode label) {
        PathComparison<TreeNode> comparison = new PathComparison<>(new Pair<>(TreePath.TOP, null, label, top),
                label == null ? ChangedEntries.UNKNOWN : ChangedEntries.between(label, top, runner, work),
                () -> work.accept(0));
        List<Pair<TreeNode>> changes = new ArrayList<>();
        for (Pair<TreeNode> pair = comparison.next(); pair != null; pair = comparison.next()) {
            if (pair.name() != null && !areSame(pair.before(), pair.after())) {
                work.accept(CHANGE_BYTES);
                changes.add(pair);
            }
        }
        return changes;
    }

    /** Returns whether both entries are missing, or differ at most in their times. */
    static boolean areSame(@Nullable TreeNode a, @Nullable TreeNode b) {
        if (a == null || b == null || !haveSameFile(a, b)) {
            return a == null && b == null;
        }
        Attributes x = a.attributes();
        Attributes y = b.attributes();
        return x.mode() == y.mode() && x.uid() == y.uid() && x.gid() == y.gid() && a.xattrs().equals(b.xattrs());
    }

    /** Returns whether both entries are missing, or have the same type, bytes, executable bit and target. A push compares the same properties. */
    static boolean haveSameFile(@Nullable TreeNode a, @Nullable TreeNode b) {
        if (a == null || b == null || !a.hasTypeOf(b)) {
            return a == null && b == null;
        }
        Attributes x = a.attributes();
        Attributes y = b.attributes();
        if (x.type() != FileType.FILE) {
            return x.rdev() == y.rdev() && Arrays.equals(x.target(), y.target());
        } else if (x.size() != y.size() || ((x.mode() ^ y.mode()) & EXECUTABLE) != 0) {
            return false;
        }
        ContentRecord first = a.content().record();
        ContentRecord second = b.content().record();
        if (x.size() == 0 || (!first.checksum().isEmpty() && first.checksum().equals(second.checksum()))) {
            return true;
        } else if (first.kind() == Content.Kind.INLINE && second.kind() == Content.Kind.INLINE) {
            return Arrays.equals(first.data(), second.data());
        }
        // Without content references, the mtime is the only sign of a write.
        return a.content().isSameAs(b.content()) && (first.kind() != Content.Kind.NONE || x.mtimeNs() == y.mtimeNs());
    }

    @Override
    public void close() {
        retained.forEach(History.Retention::close);
    }
}
