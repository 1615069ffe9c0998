package io.nokv.server.versioning;

import io.nokv.base.error.WarningCode;
import io.nokv.fsmeta.api.Change;
import io.nokv.fsmeta.api.CommitLabel;
import io.nokv.fsmeta.api.Condition;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Patch;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.client.RetryPolicy;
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

/** The steps that all pushes share: the checks of a {@link PushPlan}, its upload as a patch, and the commit with a label. Used once. */
final class Publication {
    private static final int MAX_ATTEMPTS = 3;

    final PushPlan plan;
    private final Dataset dataset;
    private final Namespace namespace;
    private final Transfers transfers;
    private final KnownContents known;
    private final List<String> uploads;
    private final SortedMap<String, Report.Kind> differences;
    /** The estimate before the upload, and the result after it. */
    private Report report;

    /**
     * Checks the limits of a plan.
     *
     * @param differences the changes to report
     */
    Publication(Dataset dataset, PushPlan plan, KnownContents known, SortedMap<String, Report.Kind> differences,
            Transfers transfers) {
        this.dataset = dataset;
        this.namespace = dataset.namespace();
        this.plan = plan;
        this.known = known;
        this.differences = differences;
        this.transfers = transfers;
        this.uploads = plan.writes.stream().filter(path -> !known.has(path)).toList();
        this.report = new Report(0, differences, new TreeSet<>(), uploads.size(),
                uploads.stream().mapToLong(path -> plan.folder.item(path).size()).sum(), 0);
        PushLimits.check(dataset, plan);
        warnOfWiderModes();
    }

    Report report() {
        return report;
    }

    /** Returns whether the dataset has changed during the upload, the upload has outlasted the listed version, or a staged blob has expired. */
    static boolean needsNewAttempt(NamespaceException e) {
        if (e.reason() == Reason.UNSUPPORTED) {
            throw new NamespaceException(e.reason(),
                    e.getMessage() + "; until all servers run release 0.7.0, push with the command of their release",
                    e);
        }
        return Set.of(Reason.CONDITION_FAILED, Reason.VERSION_TOO_OLD, Reason.BLOB_NOT_FOUND).contains(e.reason());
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

    /** Uploads the files, and stages the edits. */
    Patch stage(long patchId, CommitLabel label) throws IOException {
        transfers.listener.phase("preparing", 0);
        Patch patch = newPatch(patchId, label);
        try (PatchUpload upload = new PatchUpload(dataset, patch, plan, transfers, uploads.size())) {
            upload.run(known, uploads);
            report = new Report(0, differences, report.conflicts(), upload.sentFiles.sum(), upload.sentBytes.sum(), 0);
        }
        return patch;
    }

    /** Publishes a patch, and repeats the call after a failover. The server applies a patch once. */
    long publish(Patch patch) {
        transfers.listener.phase("publishing", 0);
        for (int attempt = 1;; attempt++) {
            try {
                long version = namespace.drafts().publishPatch(dataset.mount(), patch, _ -> {});
                plan.applyToListing();
                return version;
            } catch (NamespaceException e) {
                if (attempt == MAX_ATTEMPTS || !RetryPolicy.isTemporary(e.reason())) {
                    throw e;
                }
                // Unlike a stream, this call waits until a server is available.
                namespace.readVersion();
            }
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

    /** Returns a patch of the listed version, or of a new directory. */
    private Patch newPatch(long id, CommitLabel label) {
        StoredTree stored = plan.stored;
        long attempt = new SecureRandom().nextLong();
        if (stored.directory != 0) {
            return new Patch(stored.directory, id, attempt, stored.version, label);
        }
        // A mark needs the same format as a patch, so a server that cannot publish fails before the dataset exists.
        namespace.drafts().markHistory(dataset.mount());
        MutationResult created = namespace
                .apply(Change
                        .create(dataset.mount(), dataset.path(),
                                NewInode.directory(plan.folder.topMode).omittingOwner())
                        .creatingParents(NewInode.directory(0755).omittingAll()).when(Condition.absent()), null);
        return new Patch(created.entry().inode(), id, attempt, created.version(), label);
    }
}
