package io.nokv.server.versioning;

import io.nokv.fsmeta.api.CommitLabel;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Patch;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.merge.Digest;
import io.nokv.fsmeta.merge.Item;
import io.nokv.fsmeta.merge.RelativePaths;
import java.io.IOException;
import java.nio.file.Files;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One push. It stages the folder's differences as a patch of the dataset, and publishes that with a label on condition that the dataset is unchanged. So the
 * label has exactly the folder's files, and the stored entries that the folder skips.
 */
public final class Push extends PushLoop {
    /** A push that uploads more saves its digests first, so that an interruption does not lose them. */
    static final long LONG_UPLOAD_BYTES = 64 << 20;

    /**
     * The options of a push.
     *
     * @param label null only for a dry run
     * @param force whether to undo the changes that the folder has not pulled
     * @param verify whether to read the stored bytes, and upload the damaged files again
     * @param isBranch whether the push of a tracked path leaves the live directory alone
     */
    public record Options(@Nullable CommitLabel label, boolean force, boolean verify, boolean dryRun,
            boolean isBranch) {
        public Options(@Nullable CommitLabel label, boolean force, boolean verify, boolean dryRun) {
            this(label, force, verify, dryRun, false);
        }
    }

    private final FileTree folder;
    private final FolderState state;
    /** The stored files that were hashed. Reading can outlast the listed version, so the next attempt must not repeat it. */
    private final Map<String, Item> compared = new HashMap<>();

    public Push(FileTree folder, Dataset dataset, FolderState state, Options options, Transfers transfers) {
        super(dataset, options, transfers);
        this.folder = folder;
        this.state = state;
    }

    public Report run() throws IOException {
        state.reconcile(folder, transfers);
        if (!options.force) {
            state.requireMounted(folder);
        }
        if (folder instanceof LocalTree local) {
            local.warnOfContents(transfers.listener);
        }
        return runAttempts();
    }

    /** Succeeds without a change if the label already has the folder's files. */
    private Report repeat(SnapshotInfo existing) throws IOException {
        StoredTree stored = list(dataset.find(existing.readVersion()), existing.readVersion(), Map.of());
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
    private StoredTree list(long directory, long version, Map<Digest, Content> staged) throws IOException {
        StoredTree stored = state.list(directory, version, folder);
        Map<String, Item> base = state.record.base;
        if (state.record.isPartial) {
            stored.paths((path, _) -> !base.containsKey(path) && !folder.items.containsKey(path)).forEach(stored::skip);
        }
        stored.reportSkipped(transfers.listener);
        Publication.keepSkipped(folder, stored, dataset);
        compared.forEach((path, was) -> stored.items.computeIfPresent(path,
                (_, is) -> is.equals(was.withDigest(null)) ? was : is));
        List<String> unhashed = stored.paths((path, item) -> item.lacksDigest()
                && (item.hasSizeOf(folder.items.get(path)) || item.hasSizeOf(base.get(path))));
        stored.preload(options.verify ? stored.paths((_, item) -> item.isFile()) : unhashed, transfers);
        Publication.hashCandidates(folder, List.of(stored), staged, transfers);
        stored.hash((path, item) -> item.hasSizeOf(folder.items.get(path)) || item.hasSizeOf(base.get(path)),
                transfers);
        unhashed.forEach(path -> compared.put(path, stored.item(path)));
        return stored;
    }

    /** Verifies the stored bytes that the new version would use, if the user has asked for that. */
    private boolean isIntact(StoredTree stored) throws IOException {
        return !options.verify || Publication.verify(folder, stored, verified, transfers);
    }

    @Override
    long patchId() {
        return state.record.patchId;
    }

    @Override
    Comparison compare(long directory, long version, Map<Digest, Content> staged) throws IOException {
        SnapshotInfo existing = options.label == null ? null : dataset.labelled(options.label.name());
        if (existing != null) {
            return new Done(repeat(existing));
        }
        StoredTree stored = list(directory, version, staged);
        SortedMap<String, Report.Kind> differences = Report.between(stored.items, folder.items);
        SortedSet<String> conflicts = differences.keySet().stream()
                .filter(path -> !options.force && !Item.areSame(stored.items.get(path), state.record.base.get(path)))
                .collect(Collectors.toCollection(TreeSet::new));
        if (!conflicts.isEmpty()) {
            return new Done(new Report(0, differences, conflicts, 0, 0, 0));
        }
        isIntact(stored);
        PushPlan plan = new PushPlan(folder, stored, state.record.base, transfers.listener);
        return new Planned(plan, new KnownContents(plan, staged, List.of()), differences, label(), null, true);
    }

    @Override
    void beforeUpload(StoredTree base, long bytes) throws IOException {
        if (!state.isSaved() || bytes >= LONG_UPLOAD_BYTES) {
            state.save(folder, base, base.directory, base.version);
        }
    }

    @Override
    void beforeCommit(Patch patch) throws IOException {
        state.intend(folder.items, patch.label().name(), patch.attempt());
    }

    @Override
    void afterCommit(StoredTree listing, Patch patch, long version) throws IOException {
        state.setBase(folder.items, version, folder);
        state.record.hasGaps &= state.record.isPartial;
        finish(listing, patch.directory(), version);
    }

    private void finish(StoredTree stored, long directory, long version) throws IOException {
        state.complete();
        state.save(folder, stored, directory, version);
        if (folder instanceof LocalTree local && Files.isWritable(local.top)) {
            DownloadDirectory.deleteAll(local);
        }
    }
}
