package io.nokv.server.versioning;

import io.nokv.base.error.WarningCode;
import io.nokv.fsmeta.api.Change;
import io.nokv.fsmeta.api.Condition;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.Creator;
import io.nokv.fsmeta.api.MountOption;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Patch;
import io.nokv.fsmeta.client.PatchCommits;
import io.nokv.fsmeta.merge.Digest;
import io.nokv.fsmeta.merge.Item;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** The steps that all pushes share: the checks of a {@link PushPlan}, its upload as a patch, and the commit with a label. Used once. */
final class Publication {
    private final PushLoop.Planned planned;
    private final PushPlan plan;
    private final Dataset dataset;
    private final Namespace namespace;
    private final Transfers transfers;
    private final KnownContents known;
    private final List<String> uploads;
    private final SortedMap<String, Report.Kind> differences;
    /** The estimate before the upload, and the result after it. */
    private Report report;

    /** Checks the limits of a plan, and that it exposes no private entry. */
    Publication(Dataset dataset, PushLoop.Planned planned, Transfers transfers, boolean isDryRun) throws IOException {
        this.dataset = dataset;
        this.namespace = dataset.namespace();
        this.planned = planned;
        this.plan = planned.plan();
        this.known = planned.known();
        this.differences = planned.differences();
        this.transfers = transfers;
        this.uploads = plan.writes.stream().filter(path -> !known.has(path)).toList();
        this.report = new Report(0, differences, new TreeSet<>(), uploads.size(),
                uploads.stream().mapToLong(path -> plan.folder.item(path).size()).sum(), 0);
        PushLimits.checkPaths(dataset, plan);
        if (planned.isBaseLive()) {
            PushLimits.checkQuotas(dataset, plan);
        }
        checkPrivateEntries(isDryRun);
        warnOfWiderModes();
    }

    Report report() {
        return report;
    }

    /** Adds to a folder the directories of the stored entries that it skips, and fails if it has other entries at those paths. */
    static void keepSkipped(FileTree folder, StoredTree stored, Dataset dataset) throws IOException {
        for (String path : stored.skipped) {
            if (folder.items.containsKey(path)) {
                throw new IOException(
                        path + " is a special or ignored entry in " + dataset.path() + "; remove it there first");
            }
        }
        for (String path : stored.directoriesOfSkipped()) {
            if (!Item.isDirectory(folder.items.computeIfAbsent(path, _ -> Item.DIRECTORY))) {
                throw new IOException(
                        "the stored directory " + path + " has entries that this folder skips; remove it first");
            }
        }
    }

    /** Hashes the files whose size a stored or staged one has. The others are hashed while they are uploaded. */
    static void hashCandidates(FileTree folder, List<StoredTree> trees, Map<Digest, Content> staged,
            Transfers transfers)
            throws IOException {
        long[] sizes = LongStream
                .concat(trees.stream().flatMap(tree -> tree.items.values().stream()).mapToLong(Item::size),
                        staged.values().stream().mapToLong(Content::size))
                .sorted().toArray();
        // The times of a file that was just written may not show the next write. Reading it twice does.
        folder.hash((_, item) -> Arrays.binarySearch(sizes, item.size()) >= 0 || !item.isSettled(), transfers);
    }

    /** Reads the stored bytes that a folder has too, and marks the damaged files. Returns whether all are intact. */
    static boolean verify(FileTree folder, StoredTree stored, Map<Digest, Boolean> results, Transfers transfers)
            throws IOException {
        Set<String> damaged = stored.verify(folder.items.values().stream().map(Item::digest).filter(Objects::nonNull)
                .collect(Collectors.toCollection(HashSet::new)), results, transfers);
        if (!damaged.isEmpty()) {
            transfers.listener.warn(WarningCode.MISSING_BLOBS, "the stored bytes of " + Report.sample(damaged)
                    + " are missing or damaged; a new label gets them from this folder, but earlier ones stay damaged");
        }
        return damaged.isEmpty();
    }

    /** Uploads the files, and stages the edits for the live directory, which is 0 if it is missing. */
    Patch stage(long directory, long patchId) throws IOException {
        transfers.listener.phase("preparing", 0);
        Patch patch = newPatch(directory, patchId);
        try (PatchUpload upload = new PatchUpload(dataset, patch, plan, transfers, uploads.size())) {
            upload.run(known, uploads);
            report = new Report(0, differences, report.conflicts(), upload.sentFiles.sum(), upload.sentBytes.sum(), 0);
        }
        return patch;
    }

    /** Publishes a patch, and repeats the call after a failover. The server applies a patch once. */
    long publish(Patch patch) {
        transfers.listener.phase("publishing", 0);
        long version = PatchCommits.publish(namespace, dataset.mount(), patch);
        plan.applyToListing();
        return version;
    }

    /** A published entry is shared whatever its mode. A private mode among shared files marks a secret; on all files, it is only the user's umask. */
    private void checkPrivateEntries(boolean isDryRun) throws IOException {
        FileTree folder = plan.folder;
        Stream<String> newDirectories = plan.affected.stream()
                .filter(path -> Item.isDirectory(folder.items.get(path)) && plan.predecessor(path) == null);
        Stream<String> newBytes = plan.writes.stream()
                .filter(path -> !Item.areSame(folder.item(path), plan.stored.items.get(path)));
        Set<String> entries = Stream.concat(newBytes, newDirectories)
                .filter(path -> folder.isLocal(path) && Creator.isPrivateMode(folder.item(path).mode()))
                .collect(Collectors.toCollection(TreeSet::new));
        boolean isAmongShared = !entries.isEmpty() && folder.items.entrySet().stream()
                .anyMatch(entry -> entry.getValue().isFile() && folder.isLocal(entry.getKey())
                        && !Creator.isPrivateMode(entry.getValue().mode()));
        if (!isAmongShared && plan.isFirst && !folder.isOneFile && Creator.isPrivateMode(folder.topMode)) {
            entries.add(".");
        }
        if (entries.isEmpty() || !(isAmongShared || plan.isFirst)
                || !namespace.mount(dataset.mount()).has(MountOption.PRIVATE_FILES)) {
            return;
        }
        String fact = "everybody who may read the dataset could read these entries, despite their private mode: "
                + Report.sample(entries);
        String remedy = "; list them in .nokvignore, or share them: run chmod go+rX, and remove any ACL";
        if (isDryRun) {
            transfers.listener.warn(WarningCode.EXPOSED_DATA,
                    fact + (isAmongShared ? remedy : ", so the push needs --accept"));
        } else if (isAmongShared) {
            throw new IOException(fact + remedy);
        } else {
            transfers.listener.confirmSharing(fact);
        }
    }

    /** A stored file keeps its mode, which can let others read bytes that are private in the folder. */
    private void warnOfWiderModes() {
        plan.writes.stream().filter(path -> {
            int denied = ~plan.folder.item(path).mode() & 0044;
            String old = denied == 0 ? null : plan.predecessor(path);
            return old != null && (plan.stored.stat(old).entry().attributes().mode() & denied) != 0;
        }).findFirst().ifPresent(path -> transfers.listener.warn(WarningCode.EXPOSED_DATA, "files such as " + path
                + " keep their stored mode, which lets more users read them than the local one; change it with nokv chmod"));
    }

    /** Returns the patch of an attempt, after creating a missing dataset. */
    private Patch newPatch(long live, long id) {
        long directory = live;
        long version = plan.stored.version;
        if (directory == 0) {
            // A mark needs the same format as a patch, so a server that cannot publish fails before the dataset exists.
            namespace.drafts().markHistory(dataset.mount());
            MutationResult created = namespace.apply(Change
                    .create(dataset.mount(), dataset.top(),
                            NewInode.directory(plan.folder.topMode).omittingOwner()
                                    .withCreator(Creator.CALLER.shared()))
                    .creatingParents(NewInode.directory(0755).omittingAll()).when(Condition.absent()), null);
            directory = created.entry().inode();
            version = created.version();
        }
        return new Patch(directory, id, new SecureRandom().nextLong(), planned.lineage() == null ? version : 0,
                planned.label(), planned.lineage());
    }
}
