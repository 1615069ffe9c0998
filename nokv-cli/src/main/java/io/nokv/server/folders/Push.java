package io.nokv.server.folders;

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
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.client.RetryPolicy;
import java.io.IOException;
import java.nio.file.Files;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * One push. It stages the folder's differences as a patch of the dataset, and publishes that with a label on condition that the dataset is unchanged. So the
 * label has exactly the folder's files, and the stored entries that the folder skips.
 */
public final class Push {
    private static final int MAX_ATTEMPTS = 3;
    /** A push that uploads more saves its digests first, so that an interruption does not lose them. */
    private static final long LONG_UPLOAD_BYTES = 64 << 20;

    /**
     * The options of a push.
     *
     * @param label null only for a dry run
     * @param force whether to undo the changes that the folder has not pulled
     * @param verify whether to read the stored bytes, and upload the damaged files again
     */
    public record Options(@Nullable CommitLabel label, boolean force, boolean verify, boolean dryRun) {}

    private final FileTree folder;
    private final Dataset dataset;
    private final FolderState state;
    private final Options options;
    private final Transfers transfers;
    private final Namespace namespace;
    /** The results of reading stored bytes. Reading can outlast the listed version, so the next attempt must not repeat it. */
    private final Map<String, Item> compared = new HashMap<>();
    private final Map<Digest, Boolean> verified = new ConcurrentHashMap<>();
    /** Whether to reuse the staged files. A verifying push trusts only its own. */
    private boolean resumes;

    public Push(FileTree folder, Dataset dataset, FolderState state, Options options, Transfers transfers) {
        this.folder = folder;
        this.dataset = dataset;
        this.state = state;
        this.options = options;
        this.transfers = transfers;
        this.namespace = dataset.namespace();
    }

    public Report run() throws IOException {
        state.reconcile(folder, transfers);
        if (!options.force) {
            state.requireMounted(folder);
        }
        if (folder instanceof LocalTree local) {
            local.warnOfContents(transfers.listener);
        }
        resumes = !options.verify;
        for (int attempt = 1;; attempt++) {
            try {
                SnapshotInfo existing = options.label == null ? null : dataset.labelled(options.label.name());
                return existing == null ? attempt() : repeat(existing);
            } catch (NamespaceException e) {
                if (e.reason() == Reason.UNSUPPORTED) {
                    throw new NamespaceException(e.reason(), e.getMessage()
                            + "; until all servers run release 0.7.0, push with the command of their release", e);
                }
                // The dataset has changed during the upload, the upload has outlasted the listed version, or a staged blob has expired.
                resumes &= e.reason() != Reason.BLOB_NOT_FOUND;
                if (attempt == MAX_ATTEMPTS
                        || !Set.of(Reason.CONDITION_FAILED, Reason.VERSION_TOO_OLD, Reason.BLOB_NOT_FOUND)
                                .contains(e.reason())) {
                    throw e;
                }
            }
        }
    }

    /** Succeeds without a change if the label already has the folder's files. */
    private Report repeat(SnapshotInfo existing) throws IOException {
        StoredTree stored = compare(dataset.find(existing.readVersion()), existing.readVersion(), Map.of());
        if (!existing.isFixed() || !RelativePaths.differing(stored.items, folder.items).isEmpty()
                || !isIntact(stored)) {
            throw new NamespaceException(Reason.ALREADY_EXISTS, "the label '" + existing.label()
                    + "' already names another version of " + dataset.path() + "; choose another label");
        }
        if (!options.dryRun) {
            // Files that equal an earlier label than the base are a local change, which a new label can publish.
            if (state.record.base.isEmpty() || stored.version > state.record.baseVersion) {
                state.setBase(folder.items, stored.version, folder);
            }
            finish(stored, stored.directory, stored.version);
        }
        transfers.listener.notice("the label " + existing.label() + " already has these files");
        return new Report(existing.readVersion(), new TreeMap<>(), new TreeSet<>(), 0, 0, 0);
    }

    /** Lists the dataset, and hashes the files that can equal others. The remaining files are hashed while they are uploaded. */
    private StoredTree compare(long directory, long version, Map<Digest, Content> staged) throws IOException {
        StoredTree stored = state.list(directory, version, folder);
        Map<String, Item> base = state.record.base;
        if (state.record.isPartial) {
            stored.paths((path, _) -> !base.containsKey(path) && !folder.items.containsKey(path)).forEach(stored::skip);
        }
        stored.reportSkipped(transfers.listener);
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
        compared.forEach((path, was) -> stored.items.computeIfPresent(path,
                (_, is) -> is.equals(was.withDigest(null)) ? was : is));
        List<String> unhashed = stored.paths((path, item) -> item.lacksDigest()
                && (item.hasSizeOf(folder.items.get(path)) || item.hasSizeOf(base.get(path))));
        stored.preload(options.verify ? stored.paths((_, item) -> item.isFile()) : unhashed, transfers);
        long[] sizes = LongStream.concat(stored.items.values().stream().mapToLong(Item::size),
                staged.values().stream().mapToLong(Content::size)).sorted().toArray();
        // The times of a file that was just written may not show the next write. Reading it twice does.
        folder.hash((_, item) -> Arrays.binarySearch(sizes, item.size()) >= 0 || !item.isSettled(), transfers);
        stored.hash((path, item) -> item.hasSizeOf(folder.items.get(path)) || item.hasSizeOf(base.get(path)),
                transfers);
        unhashed.forEach(path -> compared.put(path, stored.item(path)));
        return stored;
    }

    /** Verifies the stored bytes that the new version would use, if the user has asked for that. */
    private boolean isIntact(StoredTree stored) throws IOException {
        Set<String> damaged = options.verify
                ? stored.verify(folder.items.values().stream().map(Item::digest).filter(Objects::nonNull)
                        .collect(Collectors.toCollection(HashSet::new)), verified, transfers)
                : Set.of();
        if (!damaged.isEmpty()) {
            transfers.listener.notice("warning: the stored bytes of " + Report.sample(damaged)
                    + " are missing or damaged; a new label gets them from this folder, but earlier ones stay damaged");
        }
        return damaged.isEmpty();
    }

    private Report attempt() throws IOException {
        long version = namespace.readVersion();
        long directory = dataset.find(version);
        Map<Digest, Content> staged = resumes
                ? KnownContents.readStaged(dataset, directory, state.record.patchId)
                : new HashMap<>();
        StoredTree stored = compare(directory, version, staged);
        SortedMap<String, Report.Kind> differences = Report.between(stored.items, folder.items);
        SortedSet<String> conflicts = differences.keySet().stream()
                .filter(path -> !options.force && !Item.areSame(stored.items.get(path), state.record.base.get(path)))
                .collect(Collectors.toCollection(TreeSet::new));
        if (!conflicts.isEmpty()) {
            return new Report(0, differences, conflicts, 0, 0, 0);
        }
        isIntact(stored);
        PushPlan plan = new PushPlan(folder, stored, state.record.base, transfers.listener);
        KnownContents known = new KnownContents(plan, staged);
        List<String> uploads = plan.writes.stream().filter(path -> !known.has(path)).toList();
        Report report = new Report(0, differences, conflicts, uploads.size(),
                uploads.stream().mapToLong(path -> folder.item(path).size()).sum(), 0);
        PushLimits.check(dataset, plan);
        warnOfWiderModes(plan);
        if (options.dryRun) {
            return report;
        }
        if (!state.isSaved() || report.bytes() >= LONG_UPLOAD_BYTES) {
            state.save(folder, stored, directory, version);
        }
        transfers.listener.phase("preparing", 0);
        Patch patch = newPatch(stored);
        try (PatchUpload upload = new PatchUpload(dataset, patch, plan, transfers, uploads.size())) {
            upload.run(known, uploads);
        }
        resumes = true;
        state.intend(folder.items, patch.label().name(), patch.attempt());
        transfers.listener.phase("publishing", 0);
        long published = publish(patch);
        plan.applyToListing();
        state.setBase(folder.items, published, folder);
        state.record.hasGaps &= state.record.isPartial;
        finish(stored, patch.directory(), published);
        return report.withVersion(published);
    }

    /** Publishes a patch, and repeats the call after a failover. The server applies a patch once. */
    private long publish(Patch patch) {
        for (int attempt = 1;; attempt++) {
            try {
                return namespace.drafts().publishPatch(dataset.mount(), patch, _ -> {});
            } catch (NamespaceException e) {
                if (attempt == MAX_ATTEMPTS || !RetryPolicy.isTemporary(e.reason())) {
                    throw e;
                }
                // Unlike a stream, this call waits until a server is available.
                namespace.readVersion();
            }
        }
    }

    private void finish(StoredTree stored, long directory, long version) throws IOException {
        state.complete();
        state.save(folder, stored, directory, version);
        if (folder instanceof LocalTree local && Files.isWritable(local.top)) {
            FolderWriter.deleteOwnDirectories(local.top);
        }
    }

    /** A stored file keeps its mode, which can let others read bytes that are private in the folder. */
    private void warnOfWiderModes(PushPlan plan) {
        plan.writes.stream().filter(path -> {
            int denied = ~folder.item(path).mode() & 0044;
            String old = denied == 0 ? null : plan.predecessor(path);
            return old != null && (plan.stored.stat(old).entry().attributes().mode() & denied) != 0;
        }).findFirst().ifPresent(path -> transfers.listener.notice("warning: files such as " + path
                + " keep their stored mode, which lets more users read them than the local one; change it with nokv chmod"));
    }

    /** Returns a patch of the listed version, or of a new directory. */
    private Patch newPatch(StoredTree stored) {
        CommitLabel label = Objects.requireNonNull(options.label);
        long attempt = new SecureRandom().nextLong();
        if (stored.directory != 0) {
            return new Patch(stored.directory, state.record.patchId, attempt, stored.version, label);
        }
        // A mark needs the same format as a patch, so a server that cannot publish fails before the dataset exists.
        namespace.drafts().markHistory(dataset.mount());
        MutationResult created = namespace
                .apply(Change
                        .create(dataset.mount(), dataset.path(), NewInode.directory(folder.topMode).omittingOwner())
                        .creatingParents(NewInode.directory(0755).omittingAll()).when(Condition.absent()), null);
        return new Patch(created.entry().inode(), state.record.patchId, attempt, created.version(), label);
    }
}
