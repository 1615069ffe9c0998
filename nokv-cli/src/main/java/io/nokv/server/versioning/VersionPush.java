package io.nokv.server.versioning;

import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.Lineage;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Patch;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.merge.Digest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The publication of a tree as the child of a version. Its patch has the differences from that parent. Used once. */
final class VersionPush extends PushLoop {
    /** A step before the first upload. */
    interface Preparation {
        void run(long bytes) throws IOException;
    }

    /** The listing of the new version, once it is published. */
    @Nullable
    StoredTree published;

    private final ComposedTree tree;
    private final @Nullable SnapshotInfo parent;
    /** The listing of the parent, which becomes that of the new version. */
    private final StoredTree base;
    private final FolderRecord record;
    private final SortedMap<String, Report.Kind> differences;
    private Preparation preparation = _ -> {};

    private @Nullable StoredTree similar;
    private boolean isCommitting;

    /**
     * Prepares a push.
     *
     * @param record has the id of the patch, the identities of local entries, and a listing of the dataset
     * @param differences the changes since the parent
     */
    VersionPush(Dataset dataset, ComposedTree tree, @Nullable SnapshotInfo parent, StoredTree base, FolderRecord record,
            SortedMap<String, Report.Kind> differences, Push.Options options, Transfers transfers) {
        super(dataset, options, transfers);
        this.tree = tree;
        this.parent = parent;
        this.base = base;
        this.record = record;
        this.differences = differences;
    }

    VersionPush preparing(Preparation step) {
        preparation = step;
        return this;
    }

    /** Also uses the bytes of another version. */
    VersionPush reusing(StoredTree version) {
        similar = version;
        return this;
    }

    /** Publishes the tree. The conflicts of the report are the changes of the live directory that no label holds. */
    Report run() throws IOException {
        if (options.isBranch()) {
            dataset.requireBranches("keep a branch of " + dataset.top() + " apart",
                    ", or pass --advance to replace the files of that path");
        }
        return runAttempts();
    }

    @Override
    boolean needsNewAttempt(NamespaceException e) {
        // The server repeats its own attempts, so a failed condition of its commit is final.
        return super.needsNewAttempt(e) && !(isCommitting && e.reason() == Reason.CONDITION_FAILED);
    }

    @Override
    long patchId() {
        return record.patchId;
    }

    @Override
    Comparison compare(long directory, long version, Map<Digest, Content> staged) throws IOException {
        isCommitting = false;
        transfers.listener.phase("listing " + dataset.path(), 0);
        Publication.keepSkipped(tree, base, dataset);
        List<SnapshotInfo> versions = dataset.whole().versions(directory);
        SnapshotInfo shown = SnapshotInfo.shown(versions);
        List<StoredTree> sources = Stream.concat(Stream.of(base), Stream.ofNullable(similar)).distinct()
                .collect(Collectors.toCollection(ArrayList::new));
        if (!options.isBranch() && !dataset.isPart()
                && (options.dryRun() || parent == null || mayHaveChanged(directory, version, shown))) {
            StoredTree live = listLive(directory, version);
            SortedSet<String> lost = findLost(live, shown);
            if (!lost.isEmpty()) {
                return new Done(new Report(0, differences, lost, 0, 0, 0));
            }
            sources.add(live);
        }
        // The user may have copied files from the path, or from the branch that was pushed last.
        for (SnapshotInfo other : Stream.concat(Stream.ofNullable(shown), versions.stream().limit(1)).distinct()
                .toList()) {
            if (other.readVersion() != base.version && !options.verify()) {
                KnownContents.readAdded(dataset, base, other, tree).forEach(staged::putIfAbsent);
            }
        }
        PushPlan plan = plan(sources, staged);
        return new Planned(plan, new KnownContents(plan, staged, options.verify() ? List.of() : sources), differences,
                label(),
                new Lineage(parent == null ? List.of() : List.of(parent.readVersion()),
                        parent == null ? 0 : parent.rootInode(), options.force(), options.isBranch()),
                shown == null || shown.readVersion() == base.version);
    }

    /** Returns false if the live directory is known to equal the label that it shows. */
    private boolean mayHaveChanged(long directory, long version, @Nullable SnapshotInfo shown) {
        try {
            return shown == null || shown.rootInode() != directory
                    || (shown.readVersion() < version && dataset.differs(directory, shown.readVersion(), version));
        } catch (NamespaceException e) {
            if (!Dataset.CANNOT_COMPARE.contains(e.reason())) {
                throw e;
            }
            return true;
        }
    }

    private StoredTree listLive(long directory, long version) throws IOException {
        StoredTree live = StoredTree.list(dataset.contents(), directory, version, record);
        live.skipSpecial();
        return live;
    }

    private SortedSet<String> findLost(StoredTree live, @Nullable SnapshotInfo shown) throws IOException {
        LiveChanges changes = new LiveChanges(dataset, live, shown, tree, base, record, transfers);
        SortedSet<String> lost = options.force() ? new TreeSet<>() : changes.lost();
        if (lost.isEmpty() && options.dryRun() && !options.force()) {
            changes.requireNoAttachments();
        }
        return lost;
    }

    private PushPlan plan(List<StoredTree> sources, Map<Digest, Content> staged) throws IOException {
        Publication.hashCandidates(tree, sources, staged,
                transfers);
        tree.compareWith(base, transfers);
        tree.load(base, transfers);

        if (options.verify()) {
            Publication.verify(tree, base, verified, transfers);
        }
        return new PushPlan(tree, base, record.base, transfers.listener);
    }

    @Override
    void beforeUpload(StoredTree listing, long bytes) throws IOException {
        preparation.run(bytes);
    }

    @Override
    void beforeCommit(Patch patch) {
        isCommitting = true;
    }

    @Override
    void afterCommit(StoredTree listing, Patch patch, long version) {
        published = listing;
    }
}
