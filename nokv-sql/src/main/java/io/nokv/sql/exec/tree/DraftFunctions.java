package io.nokv.sql.exec.tree;

import io.nokv.fsmeta.api.CommitLabel;
import io.nokv.fsmeta.api.Difference;
import io.nokv.fsmeta.api.DraftInfo;
import io.nokv.fsmeta.api.HeldSpace;
import io.nokv.fsmeta.api.MergeConflict;
import io.nokv.fsmeta.api.MergeOptions;
import io.nokv.fsmeta.api.MergeResult;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceTxn;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.PathRollback;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.RollbackResult;
import io.nokv.fsmeta.api.Rows;
import io.nokv.fsmeta.api.TreeRef;
import io.nokv.sql.catalog.DraftColumns.DraftRow;
import io.nokv.sql.catalog.DraftColumns.ListedDraft;
import io.nokv.sql.catalog.DraftColumns.PathDiffRow;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.NamespacePath;
import io.nokv.sql.exec.SnapshotPaths;
import io.nokv.sql.exec.scan.Source;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The table functions on drafts, and those that compare and roll back by path. */
final class DraftFunctions {
    private static final int CONFLICTS_IN_MESSAGE = 5;
    private static final int CONFLICT_BYTES = 100;

    private DraftFunctions() {}

    private static NamespacePath path(Execution x, Object argument) {
        return NamespacePath.parse(FunctionScans.path(argument), x.mount());
    }

    /** Returns the draft at a path, which is resolved at the statement's version. */
    private static DraftInfo draft(Execution x, Object argument) {
        NamespacePath path = path(x, argument);
        long inode = path.directory(x.views().current()).inode();
        return x.namespace().drafts().list(path.mount()).stream().filter(draft -> draft.inode() == inode).findFirst()
                .orElseThrow(() -> new NamespaceException(Reason.NOT_FOUND,
                        "directory " + path + " is not a draft; DRAFTS() lists the drafts. " + DraftInfo.ATTACH_HINT));
    }

    /** @param a path, to_path, from_version, to_version, by_checksum */
    static Source treeDiff(Execution x, Object[] a) {
        return diff(x, tree(x, path(x, a[0]), x.views().ofSnapshot(a[2])),
                tree(x, path(x, a[1]), x.views().ofSnapshot(a[3])), Boolean.TRUE.equals(a[4]));
    }

    private static TreeRef tree(Execution x, NamespacePath path, NamespaceView view) {
        return new TreeRef(path.mount(), SnapshotPaths.of(x).directory(path, view).inode(), view.version());
    }

    /** @param a path, version, by_checksum */
    static Source draftDiff(Execution x, Object[] a) {
        DraftInfo draft = draft(x, a[0]);
        return diff(x, draft.base(), draft.at(version(x, a, draft)), Boolean.TRUE.equals(a[2]));
    }

    /** Returns the version of a draft that the arguments path and version select. */
    private static long version(Execution x, Object[] a, DraftInfo draft) {
        long version = x.views().ofSnapshot(a[1]).version();
        if (a[1] != null) {
            SnapshotPaths.of(x).checkSameDirectory(path(x, a[0]), version, draft.inode());
        }
        return version;
    }

    private static Source diff(Execution x, TreeRef before, TreeRef after, boolean byChecksum) {
        DiffScan.warnOfUncommittedChanges(x, Math.max(before.version(), after.version()));
        Rows<Difference> rows = x.namespace().diffTrees(before, after, DiffScan.charging(x));
        return new Source() {
            @Override
            public @Nullable PathDiffRow next() {
                Difference next = rows.next();
                while (next != null && byChecksum
                        && next.isRewriteOfSameBytes(x.namespace().contents(), before, after)) {
                    next = rows.next();
                }
                return next == null ? null : new PathDiffRow(next, after.version());
            }

            @Override
            public void close() {
                rows.close();
            }
        };
    }

    /** @param a path, version */
    static RollbackResult rollback(Execution x, Object[] a) {
        NamespacePath path = path(x, a[0]);
        long version = FunctionScans.number(a[1], "version");
        NamespacePath former = SnapshotPaths.of(x).recorded(path, version);
        byte[] bytes = NameEscapes.unescape(path.path());
        RollbackResult result = PathRollback.run(x.namespace(), path.mount(), bytes,
                former == null ? null : NameEscapes.unescape(former.path()), version, _ -> x.tickOfEffect());
        result.warning().ifPresent(x.terms().session()::warn);
        return result;
    }

    /** @param a path, to_path, version */
    static DraftRow create(Execution x, Object[] a) {
        NamespacePath origin = path(x, a[0]);
        NamespacePath to = draftPath(x, origin, a[1]);
        TreeRef from = tree(x, origin, x.views().ofSnapshot(a[2]));
        return row(x, x.namespace().drafts().create(from.mount(), from.directory(), from.version(),
                to.parent().directory(x.views().current()).inode(), to.name(), _ -> x.tickOfEffect()));
    }

    private static NamespacePath draftPath(Execution x, NamespacePath origin, Object argument) {
        NamespacePath to = path(x, argument);
        if (!origin.mount().equals(to.mount())) {
            throw new NamespaceException(Reason.CROSS_MOUNT,
                    "cannot create a draft of " + origin + " at " + to + ": they are in different mounts");
        }
        return to;
    }

    /** @param a path, to_path */
    static DraftInfo attach(Execution x, Object[] a) {
        NamespacePath origin = path(x, a[0]);
        NamespaceView view = x.views().current();
        return x.namespace().drafts().attach(origin.mount(), origin.directory(view).inode(),
                draftPath(x, origin, a[1]).directory(view).inode());
    }

    /** Returns the changes that merging a newly attached draft would make. */
    static Source preview(Execution x, DraftInfo attached) {
        return diff(x, attached.base(), attached.at(attached.baseVersion()), false);
    }

    static List<ListedDraft> list(Execution x) {
        return x.namespace().mounts().stream().flatMap(mount -> {
            HeldSpace rows = new HeldSpace(x.namespace(), mount.name());
            HeldSpace blobs = HeldSpace.ofBlobs(x.namespace(), mount.name());
            return x.namespace().drafts().list(mount.name()).stream()
                    .map(draft -> new ListedDraft(row(x, draft), rows, blobs));
        }).toList();
    }

    private static DraftRow row(Execution x, DraftInfo draft) {
        try (NamespaceView latest = x.namespace().view(0)) {
            return new DraftRow(draft, pathOf(latest, draft.mount(), draft.inode()),
                    pathOf(latest, draft.mount(), draft.origin()));
        }
    }

    private static @Nullable String pathOf(NamespaceView view, String mount, long directory) {
        try {
            return NameEscapes.escape(view.pathOf(mount, directory));
        } catch (NamespaceException e) {
            if (e.reason() != Reason.NOT_FOUND) {
                throw e;
            }
            return null;
        }
    }

    /** @param a path, version */
    static List<MergeConflict> conflicts(Execution x, Object[] a) {
        DiffScan.warnOfUncommittedChanges(x, x.views().current().version());
        List<MergeConflict> conflicts = run(x, a, MergeOptions.DEFAULT.asDryRun(), null).conflicts();
        conflicts.forEach(
                one -> x.budget().charge((long) CONFLICT_BYTES + one.path().length + one.changedPath().length));
        return conflicts;
    }

    /** @param a path, label, message */
    static String labelCommit(Execution x, Object[] a, @Nullable NamespaceTxn txn) {
        if (txn == null) {
            throw SqlState.NO_ACTIVE_TRANSACTION.failure(
                    "LABEL_COMMIT can only be used in transaction blocks; run BEGIN first, or use SNAPSHOT_SUBTREE");
        } else if (a[1] == null) {
            throw SqlState.NULL_NOT_ALLOWED.failure("the label argument of LABEL_COMMIT must not be NULL");
        }
        NamespacePath path = path(x, a[0]);
        txn.labelCommit(path.mount(), path.directory(txn).inode(),
                new CommitLabel((String) a[1], a[2] == null ? "" : (String) a[2], x.user()));
        return (String) a[1];
    }

    /** @param a path, version, winner, if_unchanged */
    static MergeResult merge(Execution x, Object[] a, @Nullable NamespaceTxn txn) {
        MergeOptions.Winner winner = switch (a[2] == null ? "" : ((String) a[2]).toUpperCase(Locale.ROOT)) {
            case "" -> MergeOptions.Winner.NONE;
            case "DRAFT" -> MergeOptions.Winner.DRAFT;
            case "ORIGIN" -> MergeOptions.Winner.ORIGIN;
            default ->
                throw SqlState.INVALID_PARAMETER.failure("the argument winner must be DRAFT or ORIGIN, not " + a[2]);
        };
        MergeResult result = run(x, a,
                MergeOptions.DEFAULT.withWinner(winner).requiringUnchangedOrigin(Boolean.TRUE.equals(a[3])), txn);
        if (!result.merged()) {
            int count = result.conflicts().size();
            throw SqlState.CONDITION_FAILED.failure("cannot merge " + a[0] + " because of " + count
                    + (count == 1 ? " conflict: " : " conflicts: ")
                    + result.conflicts().stream().limit(CONFLICTS_IN_MESSAGE).map(MergeConflict::toString)
                            .collect(Collectors.joining(", "))
                    + "; DRAFT_CONFLICTS lists all, and winner => 'DRAFT' or 'ORIGIN' decides them"
                    + result.attachAdvice());
        }
        result.undoneWarning().ifPresent(x.terms().session()::warn);
        long duplicates = result.conflicts().stream().filter(MergeConflict::isDuplicated).count();
        if (duplicates > 0) {
            x.terms().session().warn("the merge has left " + duplicates + (duplicates == 1 ? " entry" : " entries")
                    + " in two places of the origin: "
                    + result.conflicts().stream().flatMap(one -> one.duplicateWarning().stream())
                            .limit(CONFLICTS_IN_MESSAGE).collect(Collectors.joining(", "))
                    + "; remove the copies that you do not want");
        }
        return result;
    }

    private static MergeResult run(Execution x, Object[] a, MergeOptions options, @Nullable NamespaceTxn txn) {
        DraftInfo draft = draft(x, a[0]);
        MergeOptions reviewed = options.withVersion(version(x, a, draft));
        return txn == null
                ? x.namespace().drafts().merge(draft.mount(), draft.inode(), reviewed, _ -> x.tickOfEffect())
                : txn.mergeDraft(draft.mount(), draft.inode(), reviewed, _ -> x.tickOfEffect());
    }

    /** @param a path, keep_files */
    static DraftRow drop(Execution x, Object[] a) {
        DraftRow row = row(x, draft(x, a[0]));
        x.namespace().drafts().drop(row.draft().mount(), row.draft().inode(), Boolean.TRUE.equals(a[1]));
        row.draft().snapshotWarning(x.namespace()).ifPresent(x.terms().session()::warn);
        return row;
    }
}
