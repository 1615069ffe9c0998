package io.nokv.fsmeta.exec;

import io.nokv.fsmeta.api.Difference;
import io.nokv.fsmeta.api.DraftInfo;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.Rows;
import io.nokv.fsmeta.api.TreeRef;
import io.nokv.fsmeta.exec.draft.PathDifferences;
import io.nokv.fsmeta.exec.read.Permissions;
import io.nokv.fsmeta.exec.snapshot.PathSelection;
import io.nokv.fsmeta.exec.snapshot.TouchedInodes;
import io.nokv.fsmeta.exec.snapshot.TreeComparison;
import io.nokv.fsmeta.exec.snapshot.TreeDifferences;
import io.nokv.fsmeta.exec.snapshot.TreeSide;
import io.nokv.fsmeta.txn.History;
import io.nokv.fsmeta.txn.View;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.LongConsumer;

/** The operations on the versions of a tree. Each holds the versions that it reads until it ends. Thread-safe. */
final class TreeVersions {
    private final NamespaceParts parts;

    TreeVersions(NamespaceParts parts) {
        this.parts = parts;
    }

    /** Returns the differences between two versions, which stay held until the result is closed. */
    Rows<Difference> diff(String mount, long directory, long from, long to, LongConsumer progress) {
        Deque<History.Retention> held = new ArrayDeque<>();
        Runnable end = () -> held.forEach(History.Retention::close);
        try {
            TreeSide before = side(mount, directory, from, held);
            TreeSide after = side(mount, directory, to, held);
            return new TreeDifferences(new TreeComparison(before, after,
                    TouchedInodes.between(before, after, parts.runner, TouchedInodes.SMALL_TREE, progress)), end);
        } catch (RuntimeException | Error e) {
            end.run();
            throw e;
        }
    }

    /** Returns the differences between two trees by path. Their versions stay held until the result is closed. */
    Rows<Difference> diffTrees(TreeRef before, TreeRef after, LongConsumer progress) {
        Deque<History.Retention> held = new ArrayDeque<>();
        Runnable end = () -> held.forEach(History.Retention::close);
        try {
            TreeSide later = side(after.mount(), after.directory(), after.version(), held);
            long version = before.version() == 0 && after.version() == 0 ? later.version() : before.version();
            return new PathDifferences(side(before.mount(), before.directory(), version, held), later, parts.runner,
                    progress, end);
        } catch (RuntimeException | Error e) {
            end.run();
            throw e;
        }
    }

    DraftInfo createDraft(String mount, long origin, long version, long toParent, FileName toName,
            PathSelection selection, LongConsumer progress) {
        Deque<History.Retention> held = new ArrayDeque<>();
        try {
            TreeSide from = side(mount, origin, version, held);
            return parts.merges.createDraft(from, parts.newSubtreeClone(from, mount, toParent, toName, progress),
                    toParent, selection);
        } finally {
            held.forEach(History.Retention::close);
        }
    }

    /** Clones a tree, and returns the result of {@link Namespace#cloneSubtree}. */
    long copy(String mount, long directory, long version, long toParent, FileName toName, LongConsumer progress) {
        Deque<History.Retention> held = new ArrayDeque<>();
        try {
            return parts.newSubtreeClone(side(mount, directory, version, held), mount, toParent, toName, progress)
                    .run();
        } finally {
            held.forEach(History.Retention::close);
        }
    }

    /** Returns the tree at {@code version}, and adds the hold on that version to {@code held}. */
    private TreeSide side(String mount, long directory, long version, Deque<History.Retention> held) {
        Permissions.notForIdentities("comparing or cloning a tree");
        View view = parts.viewAt(version);
        held.add(parts.runner.history().retain(view.version(), "comparison"));
        return new TreeSide(parts.mounts.reads(view, mount), directory);
    }
}
