package io.nokv.server.versioning;

import io.nokv.fsmeta.api.CommitLabel;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.merge.Item;
import io.nokv.fsmeta.merge.Moves;
import io.nokv.fsmeta.merge.RelativePaths;
import io.nokv.fsmeta.merge.TreeDigest;
import io.nokv.server.project.Environment;
import io.nokv.server.project.PrivateFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A tracked folder or file with its base, which it locks. Not thread-safe.
 *
 * <p>Three trees take part: the version that the pointer names, the base that the folder last pushed or pulled, and the
 * folder. A checkout changes the first, and a pull then moves the user's changes to it. A push adds those changes to
 * the pointer's version. It writes the pointer before the base, so a crash leaves at most an unused label.
 */
public final class WorkingCopy implements AutoCloseable {
    /**
     * The surroundings of a command.
     *
     * @param dryRun whether to change nothing, and to take no lock
     */
    public record Setting(Environment environment, LocalTree.Exclusions exclusions, Transfers transfers,
            boolean dryRun) {}

    /** The user's consent to an unusual step. */
    public interface Confirmation {
        /** Fails unless the user agrees. */
        void require(String fact);
    }

    /**
     * The result of a push.
     *
     * @param version the one that has the folder's files; null after a conflict, or in a dry run that would publish
     */
    public record Pushed(Report report, @Nullable SnapshotInfo version) {}

    private final TrackedPath path;
    /** The type that the pointer names. */
    private final boolean isFile;
    /** The type that the path had when the command started. A missing path or a symlink has that of the pointer. */
    private final boolean isLocalFile;
    private final Dataset dataset;
    private final Setting setting;
    private final Transfers transfers;
    private final FolderState state;
    private final FolderRecord record;

    public WorkingCopy(TrackedPath path, boolean isFile, Dataset dataset, Setting setting) throws IOException {
        this.path = path;
        this.isFile = isFile;
        this.isLocalFile = isFile
                ? !Files.isDirectory(path.data(), LinkOption.NOFOLLOW_LINKS)
                : Files.isRegularFile(path.data(), LinkOption.NOFOLLOW_LINKS);
        this.dataset = dataset;
        this.setting = setting;
        this.transfers = setting.transfers;
        if (!setting.dryRun) {
            GitSetup.defineDriver(path, setting.environment, transfers.listener);
            GitSetup.installHooks(path, setting.environment, transfers.listener);
            GitSetup.exclude(path, transfers.listener);
        }
        this.state = FolderState.ofTracked(path, dataset, setting.dryRun, transfers);
        this.record = state.record;
    }

    /** Returns a search for versions that lists them by their differences from this copy's listing. */
    public VersionFinder finder() {
        return new VersionFinder(dataset,
                record.provenance == FolderRecord.Provenance.OWN ? record : new FolderRecord(), transfers);
    }

    /** Asks once before commands follow a symlink in place of the folder. A commit of another user may have created it. */
    public void confirmSymlink(Confirmation confirmation) throws IOException {
        if (!isFile && Files.isSymbolicLink(path.data())) {
            Path accepted = path.stateDirectory().resolve("symlink");
            Path target = Files.readSymbolicLink(path.data());
            // Git cannot create a file with this mode.
            if (!Files.isRegularFile(accepted, LinkOption.NOFOLLOW_LINKS) || !PrivateFiles.isPrivate(accepted)
                    || !Files.readString(accepted).equals(target.toString())) {
                confirmation.require(path.relative() + " is a symlink to " + target);
                if (!setting.dryRun) {
                    PrivateFiles.write(accepted, target.toString());
                }
            }
        }
    }

    /** Returns whether a push publishes a file. The user may have replaced a file by a folder, or the reverse. */
    public boolean isLocalFile() {
        return isLocalFile;
    }

    private boolean hasOtherType() {
        return isLocalFile != isFile;
    }

    private String describeTypes() {
        return path.relative() + (isLocalFile
                ? " is a file, but its pointer names a folder"
                : " is a folder, but its pointer names a file");
    }

    private LocalTree list() throws IOException {
        return list(isLocalFile);
    }

    private LocalTree list(boolean asFile) throws IOException {
        LocalTree folder = list(path, asFile, state, setting);
        adoptDownload(folder);
        return folder;
    }

    /** Lists a tracked path, and reconciles its state with it. */
    static LocalTree list(TrackedPath path, boolean asFile, FolderState state, Setting setting) throws IOException {
        LocalTree folder = scan(path, asFile, state, setting);
        state.reconcile(folder, setting.transfers);
        return folder;
    }

    static LocalTree scan(TrackedPath path, boolean asFile, FolderState state, Setting setting) throws IOException {
        Transfers transfers = setting.transfers;
        LocalTree folder = asFile
                ? LocalTree.list(path.directory(), path.name(), new IgnoreRules(), setting.exclusions, state,
                        transfers.listener)
                : LocalTree.list(path.data(), null, IgnoreRules.above(path.data(), path.root()), setting.exclusions,
                        state,
                        transfers.listener);
        folder.hasExecutableBits = GitSetup.hasExecutableBits(path);
        folder.takeExecutableBits(state.record.base::get);
        return folder;
    }

    /** Takes the version that the Python package has written to the folder or file as the base, unless a command has run since. */
    private void adoptDownload(LocalTree folder) throws IOException {
        Path file = PythonDownload.fileOf(folder);
        if (Files.notExists(file, LinkOption.NOFOLLOW_LINKS)) {
            return;
        }
        long number = PythonDownload.version(file, state);
        state.replace(file);
        SnapshotInfo version = dataset.versions().stream().filter(one -> one.readVersion() == number).findFirst()
                .orElse(null);
        if (version != null) {
            StoredTree tree = dataset.list(version, record);
            folder.compareWith(tree, transfers);
            NavigableMap<String, Item> base = new TreeMap<>(tree.items);
            PythonDownload.skipped(file).stream().filter(skipped -> !folder.items.containsKey(skipped))
                    .forEach(base::remove);
            state.setBase(base, number, folder);
            state.isForeign = false;
            state.complete();
            record.hasGaps = false;
            record.isPartial = false;
        } else if (number != 0) {
            // The former base is outdated, and the new one cannot be listed.
            record.discardBase();
            state.isForeign = true;
        }
    }

    /**
     * Gives a folder without a base of its own that of the label which has all its files. A cache or a copy may have
     * brought them from any version. Git may also have brought the ignore rules, which stay as local changes.
     */
    private void recognize(LocalTree folder, SnapshotInfo wanted) throws IOException {
        if (!state.isForeign || folder.items.isEmpty()) {
            return;
        }
        StoredTree version = dataset.list(wanted, record);
        folder.takeExecutableBits(file -> record.base.getOrDefault(file, version.items.get(file)));
        Predicate<String> isData = file -> folder.items.containsKey(file)
                && !RelativePaths.hasName(file, IgnoreRules.FILE);
        List<String> others = folder.compareWith(version, transfers).stream().filter(isData).toList();
        StoredTree found = others.isEmpty()
                ? version
                : new LabelSearch(dataset, record, transfers).find(folder, others,
                        differing -> differing.stream().noneMatch(isData));
        if (found != null) {
            found.hash((file, _) -> folder.items.containsKey(file), transfers);
            NavigableMap<String, Item> base = new TreeMap<>(found.items);
            base.keySet().retainAll(folder.items.keySet());
            state.setBase(base, found.version, folder);
            record.hasGaps = false;
        }
    }

    /** Returns the user's changes as {@code local}, and those that a pull would bring as {@code remote}. */
    public FolderStatus status(SnapshotInfo recorded) throws IOException {
        LocalTree folder = list();
        recognize(folder, recorded);
        if (hasOtherType()) {
            SortedMap<String, Report.Kind> whole = new TreeMap<>(
                    Map.of(isFile ? path.name() : "", Report.Kind.CHANGED));
            boolean isChanged = !unsavedPaths(folder).isEmpty();
            // A base that was recorded for this copy shows that the pointer has changed its type.
            return new FolderStatus(isChanged ? whole : new TreeMap<>(),
                    isChanged && state.isForeign ? new TreeMap<>() : whole, List.of());
        }
        return FolderStatus.of(folder, state.list(dataset.directoryIn(recorded), recorded.readVersion(), folder),
                List.of(),
                state,
                transfers);
    }

    /** Returns the changes from a version to the folder. A null version is an empty tree. */
    public SortedMap<String, Report.Kind> changesSince(@Nullable SnapshotInfo version) throws IOException {
        LocalTree folder = list();
        return Report.between(visiblePart(dataset.listOrEmpty(version, record), folder).items, folder.items);
    }

    /** Returns the {@link TreeDigest} of a version that the folder has just pulled. */
    public String digestOf(SnapshotInfo version) throws IOException {
        return dataset.list(version, record).digest();
    }

    /** Moves the folder to a version. It keeps the user's changes, including deletions, unless the folder has no entries. */
    public Report pull(SnapshotInfo version, Pull.Options options) throws IOException {
        dataset.requireIn(version);
        if (isFile) {
            requireFile(version);
        }
        if (hasOtherType()) {
            removeOtherType(version, options);
        }
        if (!isFile && !setting.dryRun) {
            Pull.createFolder(path.data(), dataset, dataset.directoryIn(version), version.readVersion());
        }
        LocalTree folder = hasOtherType() && setting.dryRun ? emptyListing() : list(isFile);
        if (options.policy() != Pull.Policy.MIRROR) {
            recognize(folder, version);
        }
        return new Pull(folder, state, options, transfers).run(dataset.directoryIn(version), version.readVersion());
    }

    private LocalTree emptyListing() throws IOException {
        return isFile
                ? LocalTree.empty(path.directory(), path.name(), new IgnoreRules(), setting.exclusions)
                : LocalTree.empty(path.data(), null, IgnoreRules.above(path.data(), path.root()), setting.exclusions);
    }

    /** Returns the local entries that differ from the base. */
    private List<String> unsavedPaths(LocalTree folder) throws IOException {
        folder.hash((file, item) -> item.hasSizeOf(record.base.get(file)), transfers);
        return folder.paths((file, item) -> !Item.areSame(item, record.base.get(file)));
    }

    /**
     * Deletes the file that is in the place of the pointer's folder, or the reverse, and empties the base. The files move
     * to the cache. After an interruption, the remaining ones still equal the stored base, so the next pull continues.
     */
    private void removeOtherType(SnapshotInfo version, Pull.Options options) throws IOException {
        LocalTree old = list();
        Set<String> kept = new TreeSet<>(old.skipped);
        kept.addAll(old.paths((file, _) -> RelativePaths.hasName(file, IgnoreRules.GIT)));
        if (!isLocalFile) {
            old.mountPoints.forEach(directory -> kept.add("./" + directory));
        }
        if (!kept.isEmpty()) {
            throw new IOException(describeTypes() + ", and a pull never deletes " + Report.sample(kept)
                    + "; move that away, and pull again");
        } else if (!options.only().isEmpty()) {
            throw new IOException(describeTypes() + "; move it away, or pull without --only");
        }
        recognize(old, version);
        Set<String> unsaved = new TreeSet<>(unsavedPaths(old));
        if (!unsaved.isEmpty() && options.policy() != Pull.Policy.MIRROR) {
            throw new IOException(describeTypes() + ", and it has local changes of " + Report.sample(unsaved)
                    + "; move it away, publish it with nokv push --replace, or discard it with nokv pull --force");
        }
        transfers.listener.notice(describeTypes() + ", so the pull replaces it");
        if (!setting.dryRun) {
            for (Map.Entry<String, Item> entry : old.items.descendingMap().entrySet()) {
                Path file = old.top.resolve(entry.getKey());
                old.requireAsListed(entry.getKey());
                if (entry.getValue().isFile() && !unsaved.contains(entry.getKey())) {
                    options.cache().keepReplaced(file, entry.getValue());
                }
                Files.delete(file);
            }
            if (!isLocalFile) {
                Files.delete(old.top);
            }
        }
        state.setBase(new TreeMap<>(), 0, old);
        record.isPartial = false;
    }

    /** Fails if a version has only other entries than the tracked file, as after a rename of the pointer. */
    private void requireFile(SnapshotInfo version) throws IOException {
        Set<String> stored = dataset.list(version, record).items.keySet();
        if (!stored.isEmpty() && !stored.contains(path.name())) {
            throw new IOException(dataset.path() + "@" + version.label() + " has no file " + path.name() + ", only "
                    + Report.sample(stored) + "; give the pointer its former name, or publish the file with nokv push "
                    + path.relative() + " --replace from a copy that has it");
        }
    }

    /** Moves the base of a converted folder out of it, and deletes its target. */
    public void convert(SnapshotInfo version) throws IOException {
        if (!isFile && Files.exists(path.data().resolve(FolderTarget.FILE), LinkOption.NOFOLLOW_LINKS)) {
            LocalTree folder = list();
            folder.hash((file, item) -> item.hasSizeOf(record.base.get(file)), transfers);
            state.complete();
            state.save(folder, state.list(dataset.directoryIn(version), version.readVersion(), folder),
                    dataset.directoryIn(version),
                    version.readVersion());
            Files.delete(path.data().resolve(FolderTarget.FILE));
        }
    }

    /** The writer of the pointer to a new version. */
    public interface PointerUpdate {
        /**
         * Makes the pointer name a version.
         *
         * @param digest the version's {@link TreeDigest}, or empty if it is unknown
         */
        void write(SnapshotInfo version, String digest) throws IOException;
    }

    /** The step of a push whose files a version already has. */
    public interface Reuse {
        /** Returns the published version that the folder then has. */
        SnapshotInfo apply(SnapshotInfo equal) throws IOException;
    }

    /**
     * Publishes the user's changes as a child of a version. Without changes and without {@code isLabelled}, it publishes nothing.
     *
     * @param parent null for the first version
     * @param isLabelled whether the user has chosen the label
     * @param replacement confirms a push whose differences are not known to be the user's changes
     */
    public Pushed push(@Nullable SnapshotInfo parent, Push.Options options, boolean isLabelled,
            Confirmation replacement, Reuse reuse, PointerUpdate pointer) throws IOException {
        LocalTree folder = list();
        if (!options.force()) {
            state.requireMounted(folder);
        }
        if (hasOtherType()) {
            replacement.require(describeTypes());
            record.isPartial = false;
        }
        folder.warnOfContents(transfers.listener);
        StoredTree whole = dataset.listOrEmpty(parent, record);
        StoredTree visible = visiblePart(whole, folder);
        SortedMap<String, Report.Kind> differences = Report.between(visible.items, folder.items);
        ComposedTree tree = new ComposedTree(folder);
        visible.skippedItems.forEach((file, item) -> tree.take(file, item, whole));
        CommitLabel label = Objects.requireNonNull(options.label());
        SnapshotInfo equal = isLabelled ? existing(label.name(), tree, options) : differences.isEmpty() ? parent : null;
        if (equal != null && (isLabelled || !options.verify()
                || Publication.verify(tree, whole, new ConcurrentHashMap<>(), transfers))) {
            if (!setting.dryRun) {
                equal = reuse.apply(equal);
                finish(folder, tree, equal, dataset.list(equal, record), pointer);
            }
            return new Pushed(new Report(equal.readVersion(), differences, new TreeSet<>(), 0, 0, 0), equal);
        }
        if (parent != null && !differences.isEmpty() && !hasOtherType()) {
            requireOwnChanges(folder, visible, differences.keySet(), replacement);
        }
        return publish(folder, tree, whole, parent, differences, options, pointer);
    }

    /** Returns the folder with the digests of all its files. */
    LocalTree hashed() throws IOException {
        LocalTree folder = list();
        folder.hash((_, _) -> true, transfers);
        return folder;
    }

    /** @param whole the listing of {@code parent} */
    private Pushed publish(LocalTree folder, ComposedTree tree, StoredTree whole, @Nullable SnapshotInfo parent,
            SortedMap<String, Report.Kind> differences, Push.Options options, PointerUpdate pointer)
            throws IOException {
        VersionPush push = new VersionPush(dataset, tree,
                parent, whole, record, differences,
                options,
                transfers);
        Report report = push.preparing(bytes -> {
            // An interrupted push must find its patch again, and should not hash its files again.
            if (!state.isSaved() || bytes >= Push.LONG_UPLOAD_BYTES) {
                tree.returnDigests();
                state.save(folder, whole, whole.directory, whole.version);
            }
        }).run();
        if (push.published == null) {
            return new Pushed(report, null);
        }
        SnapshotInfo version = dataset.version(push.label().name());
        finish(folder, tree, version, push.published, pointer);
        return new Pushed(report, version);
    }

    /** Returns the entries of the parent that the folder stands for. The new version keeps the others. */
    private StoredTree visiblePart(StoredTree whole, LocalTree folder) throws IOException {
        folder.takeExecutableBits(file -> record.base.getOrDefault(file, whole.items.get(file)));
        folder.compareWith(whole, transfers);
        whole.hash((file, item) -> item.hasSizeOf(record.base.get(file)), transfers);
        if (hasOtherType()) {
            // A version of another type keeps nothing of its parent.
            return whole.seenFrom(LocalTree.empty(path.data(), null, new IgnoreRules(),
                    new LocalTree.Exclusions(List.of(), false)));
        }
        StoredTree visible = whole.seenFrom(folder);
        if (record.isPartial) {
            visible.paths((file, _) -> !record.base.containsKey(file) && !folder.items.containsKey(file))
                    .forEach(visible::skip);
        }
        visible.reportSkipped(transfers.listener);
        Publication.keepSkipped(folder, visible, dataset);
        return visible;
    }

    /** Returns the version that already has a label and exactly this tree, or null if the label is free. */
    private @Nullable SnapshotInfo existing(String label, ComposedTree tree, Push.Options options) throws IOException {
        SnapshotInfo found = dataset.versions().stream().filter(one -> one.label().equals(label)).findFirst()
                .orElse(null);
        StoredTree stored = found == null ? null : dataset.list(found, record);
        if (stored != null && (!stored.compareWith(tree, transfers).isEmpty()
                || (options.verify() && !Publication.verify(tree, stored, new ConcurrentHashMap<>(), transfers)))) {
            throw new IOException("the label '" + label + "' already names another version of " + dataset.path()
                    + "; choose another label");
        }
        return found;
    }

    /** Requires a confirmation unless the base proves that the user has made each difference from the parent. */
    private void requireOwnChanges(LocalTree folder, StoredTree parent, Set<String> differing,
            Confirmation replacement) {
        List<String> unpulled = differing.stream()
                .filter(file -> !Item.areSame(parent.items.get(file), record.base.get(file))).toList();
        if (Files.notExists(path.data())) {
            replacement.require(path.relative() + " is missing");
        } else if (state.isForeign || state.isSuperseded()) {
            replacement
                    .require(path.relative() + " is not the copy that was last pushed or pulled here, and differs from"
                            + " its version at " + Report.sample(differing));
        } else if (!unpulled.isEmpty()) {
            replacement.require(path.relative() + " has not pulled the version that its pointer names, which changes "
                    + Report.sample(unpulled));
        } else if (isEmptied(folder)) {
            replacement.require(path.relative() + " has none of the files of its version any more");
        }
    }

    /** Returns whether the base has files, and the folder has none of them at its path or under a new name. */
    private boolean isEmptied(LocalTree folder) {
        Supplier<Stream<Map.Entry<String, Item>>> files = () -> record.base.entrySet().stream()
                .filter(entry -> !Item.isDirectory(entry.getValue())
                        && !RelativePaths.name(entry.getKey()).startsWith("."));
        if (files.get().findAny().isEmpty()
                || files.get().anyMatch(entry -> folder.items.containsKey(entry.getKey()))) {
            return false;
        }
        Set<Long> identities = folder.items.values().stream().map(Item::identity).collect(Collectors.toSet());
        return files.get().noneMatch(entry -> identities.contains(entry.getValue().identity()));
    }

    private void finish(LocalTree folder, ComposedTree tree, SnapshotInfo version, StoredTree listing,
            PointerUpdate pointer)
            throws IOException {
        pointer.write(version, listing.digest());
        tree.returnDigests();
        state.setBase(folder.items, version.readVersion(), folder);
        record.hasGaps &= record.isPartial;
        state.complete();
        state.save(folder, listing, dataset.directoryIn(version), version.readVersion());
    }

    /** Returns the message for the paths at which a live directory has changes that no label holds. It can be used after the dataset is closed. */
    public static UnaryOperator<String> explainUnlabelled(Dataset dataset) {
        // The shown version may have changes that the user's version lacks, and that the merge must not bring along.
        String base = Optional.ofNullable(dataset.shown()).map(shown -> " --base " + shown.label()).orElse("");
        String path = dataset.top().toString();
        return paths -> path + " has changes that no label holds: " + paths + "; keep them with nokv snapshot create "
                + path + " --fixed --label LABEL, which nokv merge LABEL" + base
                + " can add to your version, or discard them with --force";
    }

    @Override
    public void close() throws IOException {
        state.close();
    }
}
