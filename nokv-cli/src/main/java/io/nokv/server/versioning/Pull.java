package io.nokv.server.versioning;

import io.nokv.base.error.WarningCode;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.MergeOptions.Winner;
import io.nokv.fsmeta.api.Stat;
import io.nokv.fsmeta.merge.Digest;
import io.nokv.fsmeta.merge.Item;
import io.nokv.fsmeta.merge.ListingMerge;
import io.nokv.fsmeta.merge.ListingSides;
import io.nokv.fsmeta.merge.MergePlan;
import io.nokv.fsmeta.merge.Moves;
import io.nokv.fsmeta.merge.RelativePaths;
import io.nokv.load.posix.SharedSyncs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** One pull. It merges a version of the dataset into the folder, by the rules of {@link MergePlan}. */
public final class Pull {
    /** The treatment of local changes. */
    public enum Policy {
        /** A conflict prevents the pull. */
        FAIL,
        /** A conflicting path keeps its local state. */
        LOCAL_WINS,
        /** A conflicting path gets its stored state. */
        STORED_WINS,
        /** Every path gets its stored state. */
        MIRROR
    }

    /**
     * The options of a pull.
     *
     * @param only the paths to fetch or restore; empty for the whole dataset
     * @param isNamed whether the user has named the dataset. Otherwise a Git checkout may have selected it
     * @param isRecorded whether the version is the one that the folder's pointer names
     * @param resolved the paths that keep their local state, whatever the base is
     */
    public record Options(Policy policy, List<String> only, boolean isNamed, boolean isRecorded, boolean dryRun,
            FileCache cache, Set<String> resolved) {
        public Options(Policy policy, List<String> only, boolean isNamed, boolean isRecorded, boolean dryRun,
                FileCache cache) {
            this(policy, only, isNamed, isRecorded, dryRun, cache, Set.of());
        }
    }

    private final LocalTree folder;
    private final FolderState state;
    private final Options options;
    private final Set<String> selection;
    private final Transfers transfers;
    private final SortedSet<String> conflicts = new TreeSet<>();

    public Pull(LocalTree folder, FolderState state, Options options, Transfers transfers) {
        this.folder = folder;
        this.state = state;
        this.options = options;
        this.selection = Set.copyOf(options.only);
        this.transfers = transfers;
    }

    /** Creates a missing folder, with no wider permissions than its stored directory has. */
    public static void createFolder(Path folder, Dataset dataset, long directory, long version) throws IOException {
        if (Files.notExists(folder)) {
            Stat top = dataset.namespace().stat(dataset.mount(), EntryPath.ofInode(directory), Set.of(Stat.Part.XATTRS),
                    version);
            Files.createDirectories(folder.toAbsolutePath().getParent());
            Files.createDirectories(folder, FolderWriter
                    .permissions(StoredTree.hasAcl(top.xattrs()) ? 0700 : top.entry().attributes().mode() | 0700));
        }
    }

    /** Pulls a version, at which the dataset has the inode {@code directory}. */
    public Report run(long directory, long version) throws IOException {
        state.reconcile(folder, transfers);
        if (options.policy != Policy.MIRROR) {
            state.requireMounted(folder);
        }
        StoredTree stored = state.list(directory, version, folder);
        folder.takeExecutableBits(path -> state.record.base.getOrDefault(path, stored.items.get(path)));
        skipLocalRepositories(stored);
        stored.reportSkipped(transfers.listener);
        for (String path : options.only) {
            requireSelectable(path, stored);
        }
        NavigableMap<String, Item> base = state.base(folder, stored);
        preload(base, stored);
        hash(base, stored);
        NavigableMap<String, Report.Kind> differences = Report.between(selected(folder.items), selected(stored.items));
        long differing = differences.size();
        Set<String> kept = state.isTracked() ? new TreeSet<>(differences.keySet()) : new TreeSet<>();
        if (options.policy != Policy.MIRROR) {
            merge(selected(base), stored, differences.navigableKeySet());
        }
        for (String path : options.resolved) {
            RelativePaths.atOrBelow(differences.navigableKeySet(), path).forEach(differences::remove);
            if (folder.items.containsKey(path)) {
                RelativePaths.ancestors(path).forEach(differences::remove);
            }
        }
        if (!options.isNamed && state.isSuperseded() && differences.size() < differing) {
            throw new IOException(
                    "this folder last pushed or pulled another dataset, and the pull would mix their files;"
                            + " replace all files with --force, or merge them with nokv pull PATH DIR");
        }
        protect(differences, stored);

        List<String> files = stored.paths((path, item) -> item.isFile() && differences.containsKey(path));
        files.stream().filter(LocalTree::selectsDatabase)
                .forEach(path -> transfers.listener.warn(WarningCode.UNEXPECTED_FILES, "the dataset has " + path
                        + ", which selects the database of commands in its directory; read it before you run one there"));
        List<String> inRepositories = differences.keySet().stream().filter(GitRepository::isInternal).toList();
        if (!inRepositories.isEmpty()) {
            transfers.listener.warn(WarningCode.UNEXPECTED_FILES, "the pull includes " + Report.sample(inRepositories)
                    + "; check the hooks and the configuration before you run Git there");
        }
        Map<Digest, String> localByDigest = folder.pathsByDigest(files.stream().map(stored::item));
        Collection<Long> downloads = options.dryRun || !conflicts.isEmpty()
                ? files.stream().map(stored::item)
                        .filter(item -> !localByDigest.containsKey(item.digest()) && options.cache.find(item) == null)
                        .map(Item::size).toList()
                : write(stored, differences.navigableKeySet(), files, localByDigest);
        kept.removeAll(differences.keySet());
        if (conflicts.isEmpty()) {
            reportKept(kept);
        }
        Report report = new Report(version, differences, conflicts, downloads.size(),
                downloads.stream().mapToLong(Long::longValue).sum(), differing - differences.size());
        boolean hasNewRules = !options.dryRun && conflicts.isEmpty()
                && differences.keySet().stream().anyMatch(path -> RelativePaths.hasName(path, IgnoreRules.FILE));
        return hasNewRules ? pullUncovered(stored, report) : report;
    }

    /** Lists the local changes that the pull has kept, with the commands that undo them. */
    private void reportKept(Set<String> kept) {
        Map<Boolean, List<String>> byPresence = kept.stream()
                .collect(Collectors.partitioningBy(folder.items::containsKey));
        List<String> changed = Objects.requireNonNull(byPresence.get(true));
        List<String> deleted = Objects.requireNonNull(byPresence.get(false));
        if (!changed.isEmpty()) {
            transfers.listener.notice("keeping local changes of " + Report.sample(changed)
                    + "; nokv status lists them, and nokv pull --force discards them");
        }
        if (!deleted.isEmpty()) {
            transfers.listener.notice("keeping local deletions of " + Report.sample(deleted)
                    + "; nokv status lists them, and nokv pull --only PATH restores a file or a directory");
        }
    }

    /** Pulls the stored paths that only the replaced rules have ignored, and returns the report of the whole pull. */
    private Report pullUncovered(StoredTree stored, Report first) throws IOException {
        folder.rereadRules(transfers.listener);
        List<String> uncovered = stored.skipped.stream().filter(path -> {
            Item item = stored.skippedItems.getOrDefault(path, Item.SPECIAL);
            return item.type() != Item.SPECIAL.type() && isSelected(path) && !folder.skipped.contains(path)
                    && !folder.ignores(path, Item.isDirectory(item));
        }).toList();
        if (uncovered.isEmpty()) {
            return first;
        }
        transfers.listener.notice("also pulling " + Report.sample(uncovered) + ", which this version does not ignore");
        Report second = run(stored.directory, stored.version);
        if (!second.conflicts().isEmpty()) {
            throw new IOException(
                    "the pull is incomplete, because paths that are no longer ignored conflict with local changes of "
                            + Report.sample(second.conflicts()) + "; pull again with --winner");
        }
        NavigableMap<String, Report.Kind> differences = new TreeMap<>(first.differences());
        differences.putAll(second.differences());
        return new Report(first.version(), differences, conflicts, first.files() + second.files(),
                first.bytes() + second.bytes(), second.keptChanges());
    }

    /** Skips each {@code .git} that is not the dataset's own. Git runs the programs that its hooks and its configuration name. */
    private void skipLocalRepositories(StoredTree stored) {
        for (String path : folder.paths((path, _) -> RelativePaths.hasName(path, IgnoreRules.GIT))) {
            Item local = folder.items.get(path);
            Item remote = stored.items.get(path);
            if (local != null && (remote == null || remote.type() != local.type() || !isInBase(path))) {
                if (remote != null) {
                    transfers.listener.notice("keeping the local repository " + path
                            + "; move it away to pull the dataset's, or add .git to " + IgnoreRules.FILE);
                }
                folder.skip(path);
                stored.skip(path);
            }
        }
    }

    /** Returns whether the folder has pushed or pulled a tree, and has not replaced it since. A copied or converted base has no identities. */
    private boolean isInBase(String top) {
        NavigableMap<String, Item> base = state.record.base;
        Item was = base.get(top);
        return was != null && (was.identity() == 0
                || RelativePaths.atOrBelow(folder.items.navigableKeySet(), top).stream()
                        .anyMatch(path -> base.getOrDefault(path, Item.SPECIAL).identity() == folder.item(path)
                                .identity()));
    }

    /** Reads the metadata that the pull may need, before hashing and downloading can outlast the version. */
    private void preload(NavigableMap<String, Item> base, StoredTree stored) throws IOException {
        if (!stored.isHeld()) {
            NavigableMap<String, Item> version = selected(stored.items);
            stored.preload(Stream.of(base, folder.items)
                    .flatMap(tree -> RelativePaths.differing(selected(tree), version).stream())
                    .flatMap(path -> RelativePaths.withAncestors(path).stream()).filter(version::containsKey)
                    .distinct().toList(), transfers);
        }
    }

    private void requireSelectable(String path, StoredTree stored) throws IOException {
        if (!stored.items.containsKey(path)) {
            throw new IOException("this version has no entry " + path
                    + ", or the folder ignores it; name a path relative to the dataset");
        }
        for (String above : RelativePaths.ancestors(path)) {
            if (!Item.isDirectory(folder.items.getOrDefault(above, Item.DIRECTORY))) {
                throw new IOException(
                        "cannot fetch " + path + ", because " + above + " is no directory here; move it away");
            }
        }
    }

    private boolean isSelected(String path) {
        return options.only.isEmpty() || RelativePaths.withAncestors(path).stream().anyMatch(selection::contains);
    }

    /** Returns the selected paths of a tree, with the directories above them. */
    private NavigableMap<String, Item> selected(NavigableMap<String, Item> tree) {
        NavigableMap<String, Item> part = options.only.isEmpty() ? tree : new TreeMap<>();
        for (String path : options.only) {
            RelativePaths.withAncestors(path).forEach(at -> part.compute(at, (_, _) -> tree.get(at)));
            part.putAll(RelativePaths.below(tree, path));
        }
        return part;
    }

    /** Hashes the files that can equal another at the same path, or one that has left its path. */
    private void hash(NavigableMap<String, Item> base, StoredTree stored) throws IOException {
        folder.hash((path, item) -> isSelected(path)
                && (item.hasSizeOf(stored.items.get(path)) || item.hasSizeOf(base.get(path))), transfers);
        stored.hash((path, item) -> isSelected(path)
                && (item.hasSizeOf(folder.items.get(path)) || item.hasSizeOf(base.get(path))), transfers);
        Set<Long> sizes = new HashSet<>();
        RelativePaths.join(base, folder.items, (_, was, is) -> {
            Item moved = was == null && state.record.hasGaps ? is : was;
            if (moved != null && !Item.areSame(was, is)) {
                sizes.add(moved.size());
            }
        });
        if (options.policy != Policy.MIRROR && !sizes.isEmpty()) {
            folder.hash((path, item) -> sizes.contains(item.size()) && isSelected(path), transfers);
            stored.hash((path, item) -> sizes.contains(item.size()) && isSelected(path), transfers);
        }
    }

    /**
     * Returns whether a missing file is fetched again. Otherwise its deletion is a local change. The base of a replaced
     * folder has already lost its missing entries.
     */
    private boolean restoresMissingFiles() {
        return !options.only.isEmpty() || (state.isTracked() && folder.items.isEmpty());
    }

    /** Finds the conflicts, and removes the paths that keep their local state from {@code differing}. */
    private void merge(NavigableMap<String, Item> recorded, StoredTree stored, NavigableSet<String> differing) {
        NavigableMap<String, Item> known = recorded;
        NavigableMap<String, Item> local = selected(folder.items);
        NavigableMap<String, Item> version = selected(stored.items);
        if (restoresMissingFiles()) {
            known = new TreeMap<>(recorded);
            known.keySet().retainAll(local.keySet());
        }
        if (RelativePaths.differing(known, local).isEmpty()) {
            return;
        }
        NavigableMap<String, Item> base = state.record.hasGaps ? withLostEntries(known, local, version) : known;
        // A directory of a tracked dataset gets a new inode when the path shows it for the first time, so inodes prove nothing.
        long baseVersion = state.isTracked() ? 0 : state.record.baseVersion;
        Winner winner = options.policy == Policy.STORED_WINS
                ? Winner.DRAFT
                : options.policy == Policy.LOCAL_WINS ? Winner.ORIGIN : Winner.NONE;
        ListingSides sides = new ListingSides(base, version, local,
                path -> baseVersion != 0 && stored.isReplacedSince(path, baseVersion));
        ListingMerge merge = new ListingMerge(sides, winner, differing);
        merge.notices.forEach(transfers.listener::notice);
        merge.warnings.forEach(warning -> transfers.listener.warn(WarningCode.MERGE_RESULT, warning));
        conflicts.addAll(merge.conflicts);
        if (options.policy == Policy.STORED_WINS) {
            keepNewFiles(merge.taken, base, version, sides.contestedMoves());
        }
        differing.retainAll(merge.taken);
    }

    /** Keeps the new local files of directories that have lost a conflict, unless a stored file replaces the directory. No version has a copy of them. */
    private void keepNewFiles(Set<String> taken, Map<String, Item> base, Map<String, Item> version, Set<String> moved) {
        List<String> files = folder.paths((path, item) -> taken.contains(path) && !Item.isDirectory(item)
                && !base.containsKey(path) && !version.containsKey(path) && !moved.contains(path)
                && RelativePaths.ancestors(path).stream()
                        .allMatch(above -> Item.isDirectory(version.getOrDefault(above, Item.DIRECTORY))));
        files.forEach(path -> RelativePaths.withAncestors(path).forEach(taken::remove));
        if (!files.isEmpty()) {
            transfers.listener
                    .notice("keeping new local files in removed or replaced directories: " + Report.sample(files));
        }
    }

    /** Adds an entry to the base for each file that both sides have at different paths. One of them may have moved it. */
    private static NavigableMap<String, Item> withLostEntries(NavigableMap<String, Item> known,
            NavigableMap<String, Item> local, NavigableMap<String, Item> version) {
        Map<String, Item> onlyLocal = new TreeMap<>();
        Map<String, Item> onlyStored = new TreeMap<>();
        RelativePaths.join(local, version, (path, here, there) -> {
            if (!Item.areSame(here, there)) {
                onlyLocal.compute(path, (_,
                        _) -> here == null || here.size() == 0 || Item.areSame(here, known.get(path)) ? null : here);
                onlyStored.compute(path,
                        (_, _) -> there == null || there.size() == 0 || Item.areSame(there, known.get(path))
                                ? null
                                : there);
            }
        });
        NavigableMap<String, Item> base = new TreeMap<>(known);
        new Moves(onlyLocal, onlyStored).byEvidence().found.keySet()
                .forEach(path -> base.put(ListingMerge.UNKNOWN_PATH + base.size(), local.get(path)));
        return base;
    }

    /** Keeps the entries of Git's directories, the rules that hide local files, and the directories of everything that stays. */
    private void protect(NavigableMap<String, Report.Kind> differences, StoredTree stored) throws IOException {
        Set<String> kept = folder.directoriesOfSkipped();
        differences.forEach((path, kind) -> {
            if (kind == Report.Kind.REMOVED
                    && (GitRepository.isInternal(path) || folder.usedRules.contains(path))) {
                kept.addAll(RelativePaths.withAncestors(path));
            }
        });
        for (String path : kept) {
            if (differences.remove(path) != null && stored.items.containsKey(path)) {
                throw new IOException("cannot replace the directory " + path
                        + ", which has ignored files, special files or NoKV's own data; move it away");
            }
        }
    }

    /** Returns the number of bytes of each download. */
    private Collection<Long> write(StoredTree stored, NavigableSet<String> taken, List<String> files,
            Map<Digest, String> localByDigest) throws IOException {
        List<Long> downloaded;
        try (SharedSyncs syncs = transfers.syncs.apply(files.size());
                DownloadDirectory downloads = new DownloadDirectory(folder)) {
            FolderWriter writer = new FolderWriter(folder, stored, state, options.cache, downloads.path, transfers,
                    syncs);
            NameCollisions.check(taken, folder, stored, NameCollisions.in(downloads.path));
            downloaded = writer.fetchAll(files, localByDigest);
            // The base also needs the digests of the stored files that have lost a conflict.
            stored.hash((path, _) -> isSelected(path), transfers);
            NavigableMap<String, Item> next = nextBase(stored);
            boolean isWhole = options.only.isEmpty();
            state.record.isPartial |= !isWhole && state.record.base.isEmpty();
            if (!taken.isEmpty()) {
                state.intendPull(next, isWhole, taken.stream().anyMatch(path -> folder.items.containsKey(path)
                        && folder.item(path).type() != stored.items.getOrDefault(path, Item.SPECIAL).type()));
            }
            writer.apply(taken);
            state.setBase(next, isWhole ? stored.version : state.record.baseVersion, folder);
            state.record.isPartial &= !isWhole;
            state.record.hasGaps &= !isWhole;
            if (isWhole) {
                state.complete();
            }
            state.save(folder, stored, stored.directory, stored.version);
        } finally {
            options.cache.trim(transfers.listener);
        }
        return downloaded;
    }

    private NavigableMap<String, Item> nextBase(StoredTree stored) {
        if (options.only.isEmpty()) {
            return stored.items;
        }
        NavigableMap<String, Item> next = new TreeMap<>(state.record.base);
        if (!options.isRecorded && (state.isTracked() || stored.version < state.record.baseVersion)) {
            // A path that the user restores from another version is a local change, which the next push publishes.
            return next;
        }
        // An entry that both sides lack stays, so that a whole pull can trace where they have moved it.
        next.keySet().removeIf(path -> isSelected(path) && folder.items.containsKey(path));
        next.putAll(selected(stored.items));
        return next;
    }
}
