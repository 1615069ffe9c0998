package io.nokv.server.folders;

import io.nokv.fsmeta.api.Change;
import io.nokv.fsmeta.api.CommitLabel;
import io.nokv.fsmeta.api.Condition;
import io.nokv.fsmeta.api.DraftInfo;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.MergeOptions;
import io.nokv.fsmeta.api.MergeResult;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.SnapshotInfo;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One push. It writes the folder's differences into a draft of the dataset, and merges it with a label on condition that the dataset is unchanged. So the
 * label has exactly the folder's files.
 */
public final class Push {
    private static final int MAX_ATTEMPTS = 3;

    /**
     * The options of a push.
     *
     * @param label null only for a dry run
     * @param staging the directory that holds the draft
     * @param force whether to undo the changes that the folder has not pulled
     */
    public record Options(@Nullable CommitLabel label, EntryPath staging, boolean force, boolean dryRun) {}

    private final FileTree folder;
    private final Dataset dataset;
    private final FolderState state;
    private final Options options;
    private final Transfers transfers;
    private final Namespace namespace;
    private final Staging staging;

    public Push(FileTree folder, Dataset dataset, FolderState state, Options options, Transfers transfers) {
        this.folder = folder;
        this.dataset = dataset;
        this.state = state;
        this.options = options;
        this.transfers = transfers;
        this.namespace = dataset.namespace();
        this.staging = new Staging(dataset, options.staging, state.id);
    }

    public Report run() throws IOException {
        staging.requireOutsideDataset();
        state.recover(dataset, folder, transfers);
        if (!options.force) {
            state.requireMounted(folder);
        }
        for (int attempt = 1;; attempt++) {
            try {
                SnapshotInfo existing = options.label == null ? null : dataset.labelled(options.label.name());
                return existing == null ? attempt() : repeat(existing);
            } catch (NamespaceException e) {
                // The dataset has changed during the upload, or hashing has outlasted the listed version. The next attempt repeats neither.
                if (attempt == MAX_ATTEMPTS
                        || (e.reason() != Reason.CONDITION_FAILED && e.reason() != Reason.VERSION_TOO_OLD)) {
                    throw e;
                }
            }
        }
    }

    /** Succeeds without a change if the label already has the folder's files. */
    private Report repeat(SnapshotInfo existing) throws IOException {
        StoredTree stored = compare(existing.readVersion(), List.of());
        if (!existing.isFixed() || !RelativePaths.differing(stored.items, folder.items).isEmpty()) {
            throw new NamespaceException(Reason.ALREADY_EXISTS, "the label '" + existing.label()
                    + "' already names another version of " + dataset.path() + "; choose another label");
        }
        if (!options.dryRun) {
            if (state.base.isEmpty()) {
                state.setBase(folder.items);
            }
            state.save(folder, stored);
            staging.list().forEach(staging::drop);
        }
        transfers.listener.notice("the label " + existing.label() + " already has these files");
        return new Report(existing.readVersion(), new TreeMap<>(), new TreeSet<>(), 0, 0, 0);
    }

    /** Lists the dataset, and hashes the files that can equal others. The remaining files are hashed while they are uploaded. */
    private StoredTree compare(long version, List<StoredTree> leftovers) throws IOException {
        transfers.listener.phase("listing " + dataset.path(), 0);
        StoredTree stored = dataset.list(version);
        stored.exclude(folder.skipped);
        for (String path : stored.skipped) {
            if (folder.items.containsKey(path)) {
                throw new IOException(path + " is a special file in " + dataset.path() + "; remove it there first");
            }
        }
        for (String path : stored.directoriesOfSkipped()) {
            if (!Item.isDirectory(folder.items.getOrDefault(path, Item.DIRECTORY))) {
                throw new IOException(
                        "the stored directory " + path + " has special files or NoKV's own data; remove it first");
            }
            folder.add(path, Item.DIRECTORY, stored.details(path));
        }
        Set<Long> sizes = Stream.concat(Stream.of(stored), leftovers.stream())
                .flatMap(tree -> tree.items.values().stream()).map(Item::size).collect(Collectors.toSet());
        // The times of a file that was just written may not show the next write. Reading it twice does.
        folder.hash(state.digests, (path, item) -> sizes.contains(item.size()) || !folder.details(path).isSettled(),
                transfers);
        stored.hash(state.digests,
                (path, item) -> item.hasSizeOf(folder.items.get(path)) || item.hasSizeOf(state.base.get(path)),
                transfers);
        return stored;
    }

    private Report attempt() throws IOException {
        List<Long> earlier = staging.list();
        long version = namespace.readVersion();
        List<StoredTree> leftovers = new ArrayList<>();
        for (long draft : earlier) {
            leftovers.add(StoredTree.list(dataset.contents(), draft, version));
        }
        StoredTree stored = compare(version, leftovers);
        SortedMap<String, Report.Kind> differences = Report.between(stored.items, folder.items);
        SortedSet<String> conflicts = new TreeSet<>(differences.keySet());
        conflicts.removeIf(path -> options.force || Item.areSame(stored.items.get(path), state.base.get(path)));
        PushPlan plan = new PushPlan(folder, stored, leftovers);
        Report report = new Report(0, differences, conflicts, plan.uploads.size(),
                plan.uploads.stream().mapToLong(path -> folder.item(path).size()).sum(), 0);
        if (!conflicts.isEmpty()) {
            return report;
        }
        PushLimits.check(staging, plan, leftovers);
        warnOfWiderModes(plan);
        if (options.dryRun) {
            return report;
        }
        state.save(folder, stored);
        try {
            return report.withVersion(publish(plan, earlier));
        } catch (NamespaceException e) {
            if (e.reason() == Reason.QUOTA_EXCEEDED) {
                // The drafts count towards the quota, and would keep every later push from fitting.
                staging.list().forEach(staging::drop);
            }
            throw e;
        }
    }

    /** A stored file keeps its mode, which can let others read bytes that are private in the folder. */
    private void warnOfWiderModes(PushPlan plan) {
        Stream.concat(plan.uploads.stream(), plan.reused.keySet().stream()).filter(path -> {
            String old = plan.predecessor(path);
            return old != null && (plan.stored.details(old).mode() & ~folder.details(path).mode() & 0044) != 0;
        }).findFirst().ifPresent(path -> transfers.listener.notice("warning: files such as " + path
                + " keep their stored mode, which lets more users read them than the local one; change it with nokv chmod"));
    }

    /** Returns the version of the label. */
    private long publish(PushPlan plan, List<Long> earlier) throws IOException {
        CommitLabel label = Objects.requireNonNull(options.label);
        transfers.listener.phase("preparing", 0);
        DraftInfo created = createDraft(plan);
        long draft = created.inode();
        MergeOptions merge = MergeOptions.DEFAULT.withLabel(label);
        try {
            namespace.drafts().merge(dataset.mount(), draft, merge.asDryRun(), _ -> {});
        } catch (NamespaceException e) {
            staging.drop(draft);
            throw e;
        }
        try (DraftWriter writer = new DraftWriter(dataset, created, plan, transfers)) {
            writer.rearrange();
            earlier.forEach(staging::drop);
            writer.upload();
        }
        state.intendPush(folder.items, label.name(), created.base());
        state.save(folder, plan.stored);
        transfers.listener.phase("publishing", 0);
        MergeResult result = namespace.drafts().merge(dataset.mount(), draft, merge.requiringUnchangedOrigin(true),
                _ -> {});
        if (!result.merged()) {
            throw new NamespaceException(Reason.CONDITION_FAILED,
                    dataset.path() + " has changed during the push; run it again");
        }
        state.setBase(folder.items);
        state.save(folder, plan.stored);
        try {
            staging.drop(draft);
        } catch (NamespaceException e) {
            transfers.listener
                    .notice("the push is published, but its draft stays until the next push: " + e.getMessage());
        }
        return result.commitVersion();
    }

    /** Creates a draft of the listed version, or of a new directory. */
    private DraftInfo createDraft(PushPlan plan) {
        long version = plan.stored.version;
        long origin = dataset.find(version);
        if (origin != 0) {
            return staging.create(origin, version, plan.neededPaths());
        }
        MutationResult created = namespace
                .apply(Change.create(dataset.mount(), dataset.path(), NewInode.directory(folder.topMode))
                        .creatingParents(NewInode.directory(0755)).when(Condition.absent()), null);
        return staging.create(created.entry().inode(), created.version(), null);
    }
}
