package io.nokv.fsmeta.exec;

import io.nokv.fsmeta.api.ContentSearch;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.RestoreResult;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.snapshot.RestoreRequest;
import io.nokv.fsmeta.exec.snapshot.SubtreeRestore;
import io.nokv.fsmeta.exec.snapshot.TreeSide;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.txn.History;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.LongConsumer;

/**
 * A restore that also brings back its own directory, if that has been removed as a whole and had files with content references. The directory gets its
 * former name. It comes out of the trash, or is copied from the restored version if it has been deleted. Used once.
 */
final class RemovedTreeRestore {
    private final Namespace namespace;
    private final NamespaceParts parts;
    private final SubtreeRestore.Trees trees;
    private final RestoreRequest request;
    private final LongConsumer progress;
    private final String mount;

    RemovedTreeRestore(Namespace namespace, NamespaceParts parts, SubtreeRestore.Trees trees, RestoreRequest request,
            LongConsumer progress) {
        this.namespace = namespace;
        this.parts = parts;
        this.trees = trees;
        this.request = request;
        this.progress = progress;
        this.mount = request.mount();
    }

    RestoreResult run(int atOnce) {
        SubtreeRestore restore = parts.newSubtreeRestore(trees, request, atOnce, progress);
        long root = rootOf(parts.mounts.reads(parts.runner.latest(), mount));
        // A user with rights on a part of the mount may have none on the parent.
        if (root == Namespace.ROOT_INODE || request.fromItself()) {
            return restore.run();
        }
        Deque<History.Retention> held = new ArrayDeque<>();
        try {
            TreeSide then = trees.at(request.version(), held);
            NamespaceReads reads = parts.mounts.reads(parts.viewAt(request.version()), mount);
            if (rootOf(reads) != Namespace.ROOT_INODE
                    || !ContentSearch.hasReferences(namespace.contents(), mount, request.directory(),
                            request.version())) {
                return restore.run();
            }
            parts.horizons.requireKept(reads, request.directory());
            Entry place = reads.entryOf(request.directory());
            return root == Inodes.TRASH
                    ? fromTrash(place, restore)
                    : parts.newSubtreeClone(then, mount, place.parent(), place.name(), progress)
                            .restore(request.missing());
        } finally {
            held.forEach(History.Retention::close);
        }
    }

    /** Returns the root above the directory, or 0 if it does not exist. */
    private long rootOf(NamespaceReads reads) {
        return reads.directory(request.directory()) == null ? 0 : reads.rootOf(request.directory());
    }

    private RestoreResult fromTrash(Entry place, SubtreeRestore restore) {
        parts.transactions.run(changes -> {
            NamespaceReads reads = changes.on(mount).reads;
            Entry now = reads.entryOf(request.directory());
            changes.applyOfClient(
                    new Mutation.Rename(mount, now.parent(), now.name(), mount, place.parent(), place.name(),
                            Mutation.RenameMode.NO_REPLACE),
                    true);
            if (reads.parentOf(now.parent()) == Inodes.TRASH
                    && reads.requireDirectory(now.parent()).state().entries() == 0) {
                changes.apply(new Mutation.RemoveDir(mount, Inodes.TRASH, reads.entryOf(now.parent()).name()));
            }
            return now;
        });
        try {
            RestoreResult result = restore.run();
            return new RestoreResult(result.changes() + 1, result.missing());
        } catch (NamespaceException e) {
            throw new NamespaceException(e.reason(),
                    e.getMessage() + "; directory " + place.name()
                            + " is back from the trash, but has not been reverted to the requested version",
                    e);
        }
    }
}
