package io.nokv.server.versioning;

import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.Lineage;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Patch;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.api.Stat;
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

/**
 * The publication of a tree as the child of labelled versions. Its patch has the differences from the first parent, and
 * the server restores that parent in the live directory. Used once.
 */
final class VersionPush extends PushLoop {
    /** A step before the first upload. */
    interface Preparation {
        void run(long bytes) throws IOException;
    }

    /**
     * A label with its listing.
     *
     * @param tree becomes the listing of the new version, if this is the first parent
     */
    record Parent(SnapshotInfo label, StoredTree tree) {}

    /** The listing of the new version, once it is published. */
    @Nullable
    StoredTree published;

    private final ComposedTree tree;
    private final List<Parent> labels;
    private final List<StoredTree> parents;
    private final FolderRecord record;
    private final SortedMap<String, Report.Kind> differences;
    private Preparation preparation = _ -> {};
    private @Nullable AttributeMerge attributes;
    private boolean isCommitting;

    /**
     * Prepares a push.
     *
     * @param record has the id of the patch, the identities of local entries, and a listing of the dataset
     * @param differences the changes since the first parent
     */
    VersionPush(Dataset dataset, ComposedTree tree, List<Parent> parents, FolderRecord record,
            SortedMap<String, Report.Kind> differences, Push.Options options, Transfers transfers) {
        super(dataset, options, transfers);
        this.tree = tree;
        this.labels = parents;
        this.parents = parents.stream().map(Parent::tree).toList();
        this.record = record;
        this.differences = differences;
    }

    VersionPush preparing(Preparation step) {
        preparation = step;
        return this;
    }

    /** Also gives the new version the merged attributes. */
    VersionPush merging(AttributeMerge merge) {
        attributes = merge;
        return this;
    }

    /** Publishes the tree. The conflicts of the report are the changes of the live directory that no label holds. */
    Report run() throws IOException {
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
        StoredTree base = parents.isEmpty() ? dataset.listOrEmpty(null, record) : parents.getFirst();
        Publication.keepSkipped(tree, base, dataset);
        SnapshotInfo newest = dataset.whole().versions(directory).stream().findFirst().orElse(null);
        List<StoredTree> sources = sources();
        if (!dataset.isPart()
                && (options.dryRun() || parents.isEmpty() || mayHaveChanged(directory, version, newest))) {
            StoredTree live = listLive(directory, version);
            SortedSet<String> lost = findLost(live);
            if (!lost.isEmpty()) {
                return new Done(new Report(0, differences, lost, 0, 0, 0));
            }
            sources.add(live);
        } else if (newest != null && newest.readVersion() != base.version && !options.verify()) {
            KnownContents.readAdded(dataset, base, newest, tree).forEach(staged::putIfAbsent);
        }
        PushPlan plan = plan(base, sources, staged);
        if (attributes != null) {
            plan.attributes.addAll(attributes.edits(plan));
        }
        return new Planned(plan, new KnownContents(plan, staged, options.verify() ? List.of() : sources), differences,
                label(), new Lineage(parentVersions(), labels.isEmpty() ? 0 : labels.getFirst().label.rootInode(),
                        options.force()),
                newest == null || newest.readVersion() == base.version);
    }

    /** Returns false if the live directory is known to equal its newest label. */
    private boolean mayHaveChanged(long directory, long version, @Nullable SnapshotInfo newest) {
        try {
            return newest == null || newest.rootInode() != directory
                    || (newest.readVersion() < version && dataset.differs(directory, newest.readVersion(), version));
        } catch (NamespaceException e) {
            if (!Dataset.CANNOT_COMPARE.contains(e.reason())) {
                throw e;
            }
            return true;
        }
    }

    private List<Long> parentVersions() {
        return labels.stream().map(parent -> parent.label.readVersion()).toList();
    }

    /** Returns the stored trees whose blobs the push may use. */
    private List<StoredTree> sources() {
        return Stream.concat(parents.stream(), tree.storedSources().stream()).distinct()
                .collect(Collectors.toCollection(ArrayList::new));
    }

    private StoredTree listLive(long directory, long version) throws IOException {
        StoredTree live = StoredTree.list(dataset.contents(), directory, version, record);
        live.skipSpecial();
        return live;
    }

    private SortedSet<String> findLost(StoredTree live) throws IOException {
        LiveChanges changes = new LiveChanges(dataset, live, tree, parents, record, transfers);
        SortedSet<String> lost = options.force() ? new TreeSet<>() : changes.lost();
        if (lost.isEmpty() && options.dryRun() && !options.force()) {
            changes.requireNoAttachments(options.dryRun());
        }
        return lost;
    }

    private PushPlan plan(StoredTree base, List<StoredTree> sources, Map<Digest, Content> staged) throws IOException {
        Publication.hashCandidates(tree, Stream.concat(Stream.of(base), sources.stream()).distinct().toList(), staged,
                transfers);
        tree.compareWith(base, transfers);
        tree.load(base, transfers);
        keepPrivate(base);
        if (options.verify()) {
            Publication.verify(tree, base, verified, transfers);
        }
        return new PushPlan(tree, base, record.base, transfers.listener);
    }

    @Override
    void beforeUpload(StoredTree base, long bytes) throws IOException {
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

    /** Gives an entry that the base lacks no wider permissions than it has in the parents. */
    private void keepPrivate(StoredTree base) throws IOException {
        for (StoredTree parent : parents) {
            parent.forEachLoaded(
                    tree.paths((path, _) -> parent.items.containsKey(path) && !base.items.containsKey(path)),
                    transfers, path -> {
                        int earlier = parent
                                .withStoredAttributes(path, parent.item(path), parent.stat(path, Stat.Part.XATTRS),
                                        transfers.listener)
                                .mode();
                        Item item = tree.item(path);
                        tree.items.put(path, item.withAttributes(item.mode() & (earlier | 0700), item.mtimeNs()));
                    });
        }
    }
}
