package io.nokv.fsmeta.exec;

import io.nokv.base.format.FormatFeature;
import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.ContentSearch;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.PathRestore;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.RestoreResult;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.read.Permissions;
import io.nokv.fsmeta.exec.snapshot.RestoreRequest;
import io.nokv.fsmeta.exec.snapshot.SubtreeRestore;
import io.nokv.fsmeta.exec.snapshot.TreeSide;
import io.nokv.fsmeta.txn.History;
import io.nokv.fsmeta.txn.View;
import java.util.function.Function;
import java.util.function.LongConsumer;

/**
 * The calls that start a {@link SubtreeRestore}.
 *
 * @param atOnce the number of differences that go into one transaction
 */
record TreeRestores(NamespaceParts parts, String mount, int atOnce, LongConsumer progress) {
    /** Implements {@link Namespace#restorePath}. */
    PathRestore.Result byPath(PathRestore path) {
        parts.runner.awaitDurable();
        return restoring(path.source(), path.version(), then -> run(TreeSide.ofEntry(then, path.source()),
                new RestoreRequest(mount, path.source(), path.version(), path.directory(), path.name(), path.missing(),
                        path.origin(), true, CallContext.current().era()),
                path.isAtomic()));
    }

    /** Implements {@link Namespace#restoreSubtree}. A removed directory that had content references returns under its former name. */
    RestoreResult byInode(Namespace namespace, long directory, long version, RestoreResult.Missing missing,
            boolean fromItself) {
        long era = CallContext.current().era();
        return restoring(directory, version, then -> {
            TreeSide tree = new TreeSide(then, directory);
            NamespaceReads now = parts.mounts.reads(parts.runner.latest(), mount);
            // A user with rights on a part of the mount may have none on the parent.
            if (isLive(now, directory) || fromItself || !isLive(then, directory)
                    || !ContentSearch.hasReferences(namespace.contents(), mount, directory, version)) {
                return parts.newSubtreeRestore(tree, new RestoreRequest(mount, directory, version, directory, null,
                        missing, fromItself ? directory : 0, false, era), atOnce, progress).run();
            }
            Entry place = then.entryOf(directory);
            if (now.dentry(place.parent(), place.name()) != null) {
                throw new NamespaceException(Reason.ALREADY_EXISTS, "cannot bring back directory " + directory
                        + " of mount " + mount + ": another entry has its name " + place.name()
                        + "; restore its path instead");
            }
            PathRestore.Result result = run(tree,
                    new RestoreRequest(mount, directory, version, place.parent(), place.name(), missing, 0, false, era),
                    false);
            return new RestoreResult(result.changes(), result.missing());
        });
    }

    private static boolean isLive(NamespaceReads reads, long directory) {
        return reads.directory(directory) != null && reads.rootOf(directory) == Namespace.ROOT_INODE;
    }

    private PathRestore.Result run(TreeSide then, RestoreRequest request, boolean isAtomic) {
        SubtreeRestore restore = parts.newSubtreeRestore(then, request, atOnce, progress);
        // Until an upgrade is finalized, only the job of a restore in place can be recorded.
        if (isAtomic || !(request.isInPlace() || parts.runner.isActive(FormatFeature.PATH_RESTORES))) {
            return parts.merges.keepingBlobs(then.reads, then.top(), restore::runAtomically);
        }
        RestoreResult result = restore.run();
        return restore.describe(parts.runner.latest().version(), result);
    }

    private <T> T restoring(long top, long version, Function<NamespaceReads, T> action) {
        Permissions.notForIdentities("restoring a tree");
        View view = parts.viewAt(version);
        try (History.Retention _ = parts.runner.history().retain(view.version(), "comparison")) {
            NamespaceReads then = parts.mounts.reads(view, mount);
            T result = action.apply(then);
            parts.commitLabels.restored(parts.transactions, then, top);
            return result;
        }
    }
}
