package io.nokv.fsmeta.exec.draft;

import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.CommitLabel;
import io.nokv.fsmeta.api.DraftInfo;
import io.nokv.fsmeta.api.MergeOptions;
import io.nokv.fsmeta.api.MergeResult;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceTxn;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.exec.change.ChangeSet;
import io.nokv.fsmeta.exec.change.MountChanges;
import io.nokv.fsmeta.exec.mount.Mounts;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.read.Permissions;
import io.nokv.fsmeta.txn.TxnRunner;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The merges and the label of a client's transaction. Not thread-safe. */
public final class Publication {
    private sealed interface Step {}

    /**
     * A merge, with the mark of the transaction's events after it.
     *
     * @param version null unless a label of the origin makes the merge a version of a tracked dataset
     */
    private record Merge(DraftInfo draft, long events, @Nullable UnlabelledVersion version) implements Step {}

    private record Label(Mounts.Registered mount, long root, CommitLabel label, CallContext context) implements Step {}

    private final TreeMerges merges;
    private final CommitLabels labels;
    private final TxnRunner runner;
    private final Mounts mounts;
    private final ChangeSet changes;
    private final List<Step> steps = new ArrayList<>();
    private final Deque<Runnable> atEnd = new ArrayDeque<>();

    Publication(TreeMerges merges, CommitLabels labels, TxnRunner runner, Mounts mounts, ChangeSet changes) {
        this.merges = merges;
        this.labels = labels;
        this.runner = runner;
        this.mounts = mounts;
        this.changes = changes;
    }

    /** Implements {@link NamespaceTxn#mergeDraft}. A merge compares committed versions, so it would miss the transaction's own changes of its trees. */
    public MergeResult merge(String mount, long inode, MergeOptions options, LongConsumer progress) {
        Permissions.notForIdentities("merging a draft");
        if (options.dryRun() || options.label() != null) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "a merge inside a transaction takes neither a label nor a dry run; use labelCommit, or roll back");
        }
        NamespaceReads committed = committed(mount);
        DraftInfo draft = DraftTable.require(committed, inode).info();
        List<Merge> earlier = all(Merge.class);
        if (changes.mark().events() != (earlier.isEmpty() ? 0 : earlier.getLast().events)
                || earlier.stream().anyMatch(other -> overlap(committed, other.draft, draft))) {
            throw new NamespaceException(Reason.UNSUPPORTED, "cannot merge draft " + inode
                    + " after the transaction has changed files or merged into the same tree; merge first, and make the other changes afterwards");
        }
        Deque<UnlabelledVersion> version = new ArrayDeque<>();
        MergeResult result = merges.mergeInto(changes, mount, inode, options, progress, atEnd::push, version::push);
        if (result.merged()) {
            steps.add(new Merge(draft, changes.mark().events(), version.peek()));
        }
        return result;
    }

    private static boolean overlap(NamespaceReads reads, DraftInfo merged, DraftInfo next) {
        return merged.mount().equals(next.mount())
                && LongStream.of(next.inode(), next.origin()).filter(tree -> reads.directory(tree) != null)
                        .anyMatch(tree -> TreeMerges.isAtOrBelow(reads, tree, merged.origin())
                                || TreeMerges.isAtOrBelow(reads, merged.origin(), tree));
    }

    /** Implements {@link NamespaceTxn#labelCommit}. */
    public void label(String mount, long root, CommitLabel label) {
        if (!all(Label.class).isEmpty()) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "the transaction already has a label; label a directory that contains all its datasets");
        }
        changes.on(mount).reads.requireDirectory(root);
        NamespaceReads committed = committed(mount);
        if (committed.directory(root) == null) {
            // The commit can replace a new directory by one that another transaction has created.
            throw new NamespaceException(Reason.NOT_FOUND,
                    "cannot label directory " + root + ", which this transaction has created; create it beforehand");
        }
        labels.check(committed, root, label);
        versionOf(mount, root).ifPresent(UnlabelledVersion::check);
        TreeMerges.checkPath(changes, committed, root);
        steps.add(new Label(new Mounts.Registered(mount, committed.mount), root, label, CallContext.current()));
    }

    private Optional<UnlabelledVersion> versionOf(String mount, long dataset) {
        return all(Merge.class).stream()
                .filter(merge -> merge.draft.mount().equals(mount) && merge.draft.origin() == dataset)
                .flatMap(merge -> Stream.ofNullable(merge.version)).findFirst();
    }

    private NamespaceReads committed(String mount) {
        return mounts.reads(runner.viewAt(changes.txn.version()), mount);
    }

    private <T> List<T> all(Class<T> type) {
        return steps.stream().filter(type::isInstance).map(type::cast).toList();
    }

    public int mark() {
        return steps.size();
    }

    public void rollbackTo(int mark) {
        steps.subList(mark, steps.size()).clear();
    }

    /** Writes the label. This waits for the commit, because the transaction can still move or remove the directory. */
    public void prepare() {
        for (Merge merge : all(Merge.class)) {
            if (merge.version != null && merge.version.needsLabel() && all(Label.class).stream().noneMatch(
                    label -> label.mount.name().equals(merge.draft.mount()) && label.root == merge.draft.origin())) {
                throw new NamespaceException(Reason.CONDITION_FAILED, "draft " + merge.draft.inode()
                        + " was created at a label of a tracked dataset, which has another version now; label the dataset in"
                        + " this transaction to publish a child of that label, or merge outside a transaction block to"
                        + " change the live directory");
            }
        }
        for (Label step : all(Label.class)) {
            MountChanges m = changes.on(step.mount.name());
            m.reads.requireDirectory(step.root);
            step.context.call(() -> {
                versionOf(step.mount.name(), step.root).ifPresentOrElse(
                        version -> version.label(labels, changes, step.label),
                        () -> labels.add(m, step.root, step.label));
                return true;
            });
        }
    }

    /** Releases the merged versions after the transaction has ended. */
    public void end(boolean isCommitted) {
        atEnd.forEach(Runnable::run);
        if (isCommitted) {
            all(Label.class).forEach(step -> labels.committed(step.mount, step.root));
        }
    }
}
