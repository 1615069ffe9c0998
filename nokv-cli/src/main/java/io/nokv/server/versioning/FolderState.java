package io.nokv.server.versioning;

import io.nokv.fsmeta.api.HistoryMark;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.PatchBatch;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.merge.Item;
import io.nokv.fsmeta.merge.RelativePaths;
import io.nokv.server.project.Environment;
import io.nokv.server.versioning.FolderRecord.Provenance;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A folder's base for one dataset. Not thread-safe.
 *
 * <p>A command deletes or overwrites an entry only if it equals the base. So every entry of the base must have been both in this copy of the folder and in
 * this history of the database. Entries without that proof are dropped. A command stores the base that it intends before it changes either side, so that the
 * next command can find out how far it got.
 */
public final class FolderState implements AutoCloseable {
    /** The start of the names of the state's files. Release 0.6.0 skips such names too. */
    public static final String PREFIX = ".nokv-push-state";

    /** The search for a label that has every entry of a base. */
    private interface BaseProof {
        /** The base of an untracked folder stands for the live directory, which no label proves. */
        BaseProof NONE = _ -> null;

        @Nullable
        SnapshotInfo find(FolderRecord record) throws IOException;
    }

    final FolderRecord record;
    private final Path file;
    /** Null without a server. */
    private final @Nullable Dataset dataset;
    private final Transfers.Listener listener;
    private final @Nullable FolderLock lock;
    /** The last commands of this folder with other datasets. */
    private final CommandOrder others;
    /** The block digests of the base's large files. Only a tracked path has them. */
    BlockDigests blocks = BlockDigests.NONE;
    /** Whether the base of a tracked path was recorded for another directory, or is missing. */
    boolean isForeign;
    private boolean isTracked;
    /** The files in the folder that this state replaces. */
    private final List<Path> converted = new ArrayList<>();
    /** The only version that can be listed without a server. */
    private @Nullable FolderRecord cachedListing;
    private boolean isOutsideFolder;
    private boolean isSaved;
    private boolean canMark = true;

    private FolderState(Path file, FolderRecord record, @Nullable Dataset dataset, Transfers.Listener listener,
            @Nullable FolderLock lock) throws IOException {
        this.others = StateFile.readOrderOfOthers(file);
        this.file = file;
        this.record = record;
        this.dataset = dataset;
        this.listener = listener;
        this.lock = lock;
        this.isSaved = Files.exists(file) && record.provenance == Provenance.OWN;
    }

    /** Locks and reads the state in a folder. For a dry run, it neither locks nor changes anything. */
    public static FolderState inFolder(Path folder, Dataset dataset, boolean isDryRun, Transfers.Listener listener)
            throws IOException {
        FolderState state = open(folder, folder.resolve(LegacyState.DIRECTORY), dataset, isDryRun, listener,
                BaseProof.NONE);
        state.record.hasGaps |= Files.notExists(state.file) && Files.exists(folder.resolve(FolderTarget.FILE));
        return state;
    }

    /** Opens the state of a folder with a target. After the checkout of a commit from before its conversion, that is its tracked state. */
    public static FolderState ofFolder(Path folder, Environment environment, Dataset dataset, boolean isDryRun,
            Transfers.Listener listener) throws IOException {
        TrackedPath path = folder.getParent() == null ? null : TrackedPath.of(folder, environment);
        String name = PREFIX + "-" + FileTree.fingerprint(dataset.identity());
        return path != null && Files.exists(path.stateDirectory().resolve(name))
                && Files.notExists(folder.resolve(name))
                        ? inDirectory(path.stateDirectory(), dataset, isDryRun, listener)
                        : inFolder(folder, dataset, isDryRun, listener);
    }

    /** Works like {@link #inFolder} for a directory outside the folder, which it creates if necessary. */
    public static FolderState inDirectory(Path directory, Dataset dataset, boolean isDryRun,
            Transfers.Listener listener) throws IOException {
        return inDirectory(directory, dataset, isDryRun, listener, BaseProof.NONE);
    }

    private static FolderState inDirectory(Path directory, Dataset dataset, boolean isDryRun,
            Transfers.Listener listener, BaseProof proof) throws IOException {
        if (!isDryRun) {
            FolderWriter.createPrivate(directory);
        }
        FolderState state = open(directory, directory, dataset, isDryRun, listener, proof);
        state.isOutsideFolder = true;
        return state;
    }

    /** Locks and reads the state of a tracked path. It takes over the base that a folder has from before its conversion. */
    static FolderState ofTracked(TrackedPath path, Dataset dataset, boolean isDryRun, Transfers transfers)
            throws IOException {
        Transfers.Listener listener = transfers.listener;
        BaseProof proof = record -> SurvivingBase.find(dataset, record, transfers);
        String name = PREFIX + "-" + FileTree.fingerprint(dataset.identity());
        Path directory = MovedState.follow(path, name, isDryRun);
        Path inFolder = path.data().resolve(name);
        if (!isDryRun) {
            TrackedPath.createUnversioned(path.localDirectory());
        }
        FolderState state = inDirectory(directory, dataset, isDryRun, listener, proof);
        if (Files.notExists(state.file) && Files.isRegularFile(inFolder)) {
            try {
                FolderRecord record = StateFile.read(inFolder);
                if (StateFile.readOrderOfOthers(inFolder).deleted() > record.order.completed()
                        && record.provenance == Provenance.OWN) {
                    record.provenance = Provenance.COPIED;
                }
                record.folder = FolderIdentity.of(path.data());
                // The next listing reads the large files again, and so records their blocks.
                record.base.replaceAll((_, item) -> item.size() < BlockDigests.MIN_FILE_BYTES
                        ? item
                        : item.withStamp(item.identity(), 0, false));
                state = new FolderState(state.file, record, dataset, listener, state.lock);
                state.requireHistory(proof);
                state.converted.add(inFolder);
            } catch (IOException | RuntimeException e) {
                state.close();
                throw e;
            }
        }
        state.isOutsideFolder = true;
        state.isTracked = true;
        state.blocks = isDryRun ? BlockDigests.NONE : new BlockDigests(directory.resolve("blocks"));
        return state;
    }

    /** Locks and reads the state of a tracked path for a pull without the server. Fails unless a version's listing is cached. */
    static FolderState offline(TrackedPath path, Pointer pointer, boolean isDryRun, Transfers.Listener listener)
            throws IOException {
        CachedListings.Found found = new CachedListings(path.stateDirectory()).find(pointer.name());
        if (found == null) {
            throw new IOException("the version " + pointer.label() + " is not cached");
        }
        FolderRecord listing = found.record();
        Path file = CachedListings.stateOf(found.link());
        FolderLock lock = isDryRun ? null : FolderLock.acquire(file.resolveSibling(PREFIX + ".lock"));
        try {
            FolderState state = new FolderState(file, StateFile.read(file), null, listener, lock);
            state.cachedListing = listing;
            state.canMark = false;
            state.isOutsideFolder = true;
            state.isTracked = true;
            return state;
        } catch (IOException | RuntimeException e) {
            if (lock != null) {
                lock.close();
            }
            throw e;
        }
    }

    /** Reads the state of a tracked path's last push or pull, without the server and without a lock. Returns null if there is none. */
    static @Nullable FolderState last(TrackedPath path, Transfers.Listener listener) throws IOException {
        Path file = StateFile.findLast(path.stateDirectory());
        return file == null ? null : new FolderState(file, StateFile.read(file), null, listener, null);
    }

    /** Returns the version that a pull without the server brings. */
    long cachedVersion() {
        return Objects.requireNonNull(cachedListing).listedVersion;
    }

    private Dataset dataset() {
        return Objects.requireNonNull(dataset);
    }

    /** Returns whether this state was stored after a file was last written. */
    boolean isNewerThan(Path other) throws IOException {
        return Files.exists(file) && LocalTree.Status.of(file).ctimeNs() > LocalTree.Status.of(other).ctimeNs();
    }

    /** Deletes a file of the folder when this state is stored. */
    void replace(Path other) {
        converted.add(other);
    }

    /** Returns whether the folder has last pushed or pulled this version. */
    public boolean isBasedOn(long version) {
        return record.baseVersion == version;
    }

    boolean isTracked() {
        return isTracked;
    }

    private static FolderState open(Path directory, Path legacy, Dataset dataset, boolean isDryRun,
            Transfers.Listener listener, BaseProof proof) throws IOException {
        String key = FileTree.fingerprint(dataset.identity());
        Path file = directory.resolve(PREFIX + "-" + key);
        FolderLock lock = isDryRun ? null : FolderLock.acquire(directory.resolve(PREFIX + ".lock"));
        boolean isOpen = false;
        try {
            if (lock != null) {
                GitRepository.exclude(file, listener);
                LegacyState.convert(legacy, directory);
            }
            Path old = legacy.resolve(LegacyState.PREFIX + key);
            Path source = lock == null && Files.exists(old) ? old : file;
            FolderState state = new FolderState(file,
                    Files.notExists(source) ? new FolderRecord() : StateFile.read(source), dataset, listener, lock);
            state.requireHistory(proof);
            isOpen = true;
            return state;
        } finally {
            if (!isOpen && lock != null) {
                lock.close();
            }
        }
    }

    /** Discards a base that the database has lost. A pull would otherwise delete the newer files, of which this folder may have the last copy. */
    private void requireHistory(BaseProof proof) throws IOException {
        HistoryMark mark = record.mark;
        long database = dataset().databaseId();
        if ((database != 0 && record.databaseId != 0 && database != record.databaseId)
                || (mark != null && !dataset().hasHistory(mark))) {
            SnapshotInfo label = proof.find(record);
            if (label == null) {
                listener.notice(
                        "ignoring the base of this folder, because the database has been restored from a backup or is another copy");
                record.discardBase();
            } else {
                record.baseVersion = record.baseVersion == 0 ? 0 : label.readVersion();
                record.discardListing();
            }
        }
        record.databaseId = database == 0 ? record.databaseId : database;
    }

    /** Returns whether the user of this copy has named or confirmed the dataset as the target of pushes. */
    public boolean isConfirmed() {
        return record.isConfirmed;
    }

    public void confirm() {
        record.isConfirmed = true;
    }

    /** Returns a mark that follows the last pushed or pulled version, or null if the server could not store one. */
    public @Nullable HistoryMark mark() {
        return canMark ? record.mark : null;
    }

    /** Returns whether a later command would find the id of this folder's patch. */
    boolean isSaved() {
        return isSaved;
    }

    /** Lists a version of the dataset without the paths that the folder skips. */
    StoredTree list(long directory, long version, FileTree folder) throws IOException {
        if (cachedListing != null) {
            StoredTree cached = StoredTree.cached(cachedListing);
            cached.skipAs(folder);
            return cached;
        }
        listener.phase("listing " + dataset().path(), 0);
        StoredTree stored = StoredTree.list(dataset().contents(), directory, version, record);
        stored.blocks = blocks;
        stored.skipAs(folder);
        return stored;
    }

    /** Adds to the base what an interrupted command has completed, and drops the entries that prove nothing about this folder. */
    void reconcile(FileTree folder, Transfers transfers) throws IOException {
        if (record.provenance != Provenance.OWN) {
            // Another user may have written the listing.
            record.listedDirectory = 0;
        }
        FolderRecord.Intention intention = record.intention;
        boolean isRecovered = intention != null && recover(intention, folder, transfers);
        // A bucket is not copied with its state.
        if (record.provenance != Provenance.OWN && folder instanceof LocalTree) {
            boolean mustBeEqual = record.provenance == Provenance.FROM_GIT;
            folder.hash((path, item) -> mustBeEqual && item.hasSizeOf(record.base.get(path)), transfers);
            record.hasGaps |= record.base.entrySet().removeIf(entry -> mustBeEqual
                    ? !Item.areSame(entry.getValue(), folder.items.get(entry.getKey()))
                            || GitRepository.isInternal(entry.getKey())
                    : !folder.items.containsKey(entry.getKey()));
            record.base.replaceAll((_, item) -> item.withStamp(0, 0, false));
            record.intention = null;
            record.mountPoints.clear();
            record.patchId = new FolderRecord().patchId;
        }
        record.provenance = Provenance.OWN;
        if (folder instanceof LocalTree local) {
            bindTo(local, transfers);
        }
        if (isRecovered && lock != null) {
            write();
        }
    }

    /** Drops the missing entries of the base, unless the user has deleted them from this directory. */
    private void bindTo(LocalTree folder, Transfers transfers) throws IOException {
        FolderIdentity identity = FolderIdentity.of(folder.top);
        if (isOutsideFolder && !identity.owns(record, folder)) {
            if (isTracked) {
                dropDifferent(folder, transfers);
            }
            dropMissing(folder, "the folder was deleted or replaced since its last push or pull");
            record.base.replaceAll((path, item) -> GitRepository.isInternal(path) ? item : item.withStamp(0, 0, false));
        } else if (others.deleted() > record.order.completed()) {
            dropMissing(folder, "a pull of another dataset has deleted files here");
        }
        record.folder = identity;
    }

    /** Drops the entries that a replaced folder has with other contents. A cache may have restored them from any version. */
    private void dropDifferent(LocalTree folder, Transfers transfers) throws IOException {
        isForeign = true;
        folder.hash((path, item) -> item.hasSizeOf(record.base.get(path)), transfers);
        if (record.base.entrySet().removeIf(entry -> folder.items.containsKey(entry.getKey())
                && !Item.areSame(entry.getValue(), folder.item(entry.getKey())))) {
            record.hasGaps = true;
            record.listedDirectory = 0;
            record.intention = null;
        }
    }

    /** Keeps the entries of unmounted file systems, for which {@link #requireMounted} fails. */
    private void dropMissing(LocalTree folder, String reason) {
        List<String> unmounted = record.mountPoints.stream().filter(path -> isUnmounted(path, folder)).toList();
        if (record.base.entrySet().removeIf(
                entry -> folder.items.getOrDefault(entry.getKey(), Item.SPECIAL).type() != entry.getValue().type()
                        && unmounted.stream()
                                .noneMatch(top -> entry.getKey().startsWith(RelativePaths.child(top, ""))))) {
            // Nobody expects a missing or empty folder to delete the dataset's files.
            if (folder.items.keySet().stream().anyMatch(path -> !path.isEmpty())) {
                listener.notice("missing files do not count as deleted, because " + reason);
            }
            record.hasGaps = true;
            // Both are stored as differences from the base.
            record.listedDirectory = 0;
            record.intention = null;
        }
    }

    /** Returns whether the folder has pushed or pulled another dataset since this one. */
    boolean isSuperseded() {
        return Math.max(others.started(), others.completed()) > record.order.completed();
    }

    /** Stores the base that a pull is about to reach, and its effect on the folder's other bases. */
    void intendPull(SortedMap<String, Item> next, boolean isWhole, boolean deletes) throws IOException {
        long number = record.order.max(others).next();
        record.order = record.order.max(new CommandOrder(isWhole ? number : 0, deletes ? number : 0, 0));
        intend(next, "", 0);
    }

    /** Makes this base the newest of its folder, from the next {@link #save}. */
    void complete() {
        record.order = record.order.max(new CommandOrder(0, 0, record.order.max(others).next()));
    }

    /** Returns whether the base has changed. */
    private boolean recover(FolderRecord.Intention intention, FileTree folder, Transfers transfers) throws IOException {
        NavigableMap<String, Item> next = new TreeMap<>(record.base);
        intention.base().applyTo(next);
        if (intention.label().isEmpty()) {
            folder.hash((path, item) -> item.hasSizeOf(next.get(path)), transfers);
            for (String path : RelativePaths.differing(record.base, next)) {
                Item found = folder.items.get(path);
                // A pull deletes an entry before it creates one of another type.
                if (Item.areSame(found, next.get(path))
                        || (found == null
                                && Item.isDirectory(record.base.get(path)) != Item.isDirectory(next.get(path)))) {
                    record.base.compute(path, (_, _) -> found);
                }
            }
            record.baseVersion = 0;
        } else {
            long version = publishedVersion(intention, next, folder, transfers);
            if (version == 0) {
                return false;
            }
            record.base = next;
            record.baseVersion = version;
        }
        record.intention = null;
        record.listedDirectory = 0;
        return true;
    }

    /** Returns the version that an interrupted push has published, or 0. Its patch shows that for a week, and its label until it is retired. */
    private long publishedVersion(FolderRecord.Intention push, NavigableMap<String, Item> next, FileTree folder,
            Transfers transfers) throws IOException {
        PatchBatch patch = push.attempt() == 0
                ? PatchBatch.NONE
                : dataset().readPatch(dataset().find(0), record.patchId, 0);
        if (patch.commitVersion() != 0 && patch.attempt() == push.attempt()) {
            return patch.commitVersion();
        }
        SnapshotInfo snapshot = dataset().labelled(push.label());
        if (snapshot == null) {
            return 0;
        }
        StoredTree published = list(dataset().find(snapshot.readVersion()), snapshot.readVersion(), folder);
        published.hash((path, item) -> item.hasSizeOf(next.get(path)), transfers);
        return RelativePaths.differing(published.items, next).isEmpty() ? snapshot.readVersion() : 0;
    }

    /** Returns the base without the paths that either side skips. */
    NavigableMap<String, Item> base(FileTree folder, StoredTree stored) {
        List<String> skipped = Stream.concat(folder.skipped.stream(), stored.skipped.stream())
                .filter(record.base::containsKey).toList();
        NavigableMap<String, Item> base = skipped.isEmpty() ? record.base : new TreeMap<>(record.base);
        skipped.forEach(path -> RelativePaths.removeTree(base, path));
        return base;
    }

    /** Fails if entries of the base are missing from a directory that has lost its file system. */
    void requireMounted(FileTree folder) throws IOException {
        for (String path : record.mountPoints) {
            if (isUnmounted(path, folder)) {
                throw new IOException("the file system at ./" + path
                        + " is no longer mounted; mount it, or pass --force if it is gone for good");
            }
        }
    }

    private boolean isUnmounted(String path, FileTree folder) {
        return !folder.mountPoints.contains(path)
                && RelativePaths.withAncestors(path).stream().noneMatch(folder.skipped::contains)
                && !folder.items.keySet().containsAll(RelativePaths.below(record.base, path).keySet());
    }

    /** Stores the base that a command is about to reach. A pull passes no label. */
    void intend(SortedMap<String, Item> next, String label, long attempt) throws IOException {
        TreeDelta delta = TreeDelta.between(record.base, next, Item::areSame);
        record.intention = new FolderRecord.Intention(delta, label, attempt);
        write();
        // Only the file needs it, and it can be as large as the folder.
        record.intention = null;
    }

    /** Replaces the base. Its items take the stamps and identities of the equal local entries. */
    void setBase(SortedMap<String, Item> next, long version, FileTree folder) {
        NavigableMap<String, Item> old = record.base;
        record.intention = null;
        record.hashed = new TreeDelta();
        record.listed = new TreeDelta();
        record.listedDirectory = 0;
        record.base = new TreeMap<>(next);
        record.baseVersion = version;
        RelativePaths.join(next, folder.items, (path, item, local) -> {
            if (item != null && !item.equals(local)) {
                Item before = old.get(path);
                record.base.put(path, local != null && Item.areSame(item, local)
                        ? local
                        : before != null && Item.areSame(item, before)
                                ? before
                                : item.withStorage(Item.Storage.PUSHED));
            }
        });
    }

    /** Stores the state with the digests of a folder, and with a listing that is that of {@code version}. */
    void save(FileTree folder, StoredTree stored, long directory, long version) throws IOException {
        record.mountPoints.removeIf(path -> !isUnmounted(path, folder));
        record.mountPoints.addAll(folder.mountPoints);
        record.hashed = new TreeDelta();
        RelativePaths.join(record.base, folder.items, (path, was, is) -> {
            if (is != null && is.digest() != null && is.isSettled() && !is.equals(was)) {
                record.hashed.changed().put(path, is);
            }
        });
        record.listed = TreeDelta.between(record.base, stored.items,
                (was, is) -> is.storage() == Item.Storage.PUSHED && Item.areSame(was, is));
        record.listed.changed().putAll(stored.skippedItems);
        record.listed.changed().replaceAll(
                (_, item) -> item.storage() == Item.Storage.PUSHED || item.isSettled() ? item : item.withDigest(null));
        record.listedDirectory = directory;
        record.listedVersion = version;
        write();
        if (isTracked && record.listedDirectory != 0) {
            new CachedListings(file.resolveSibling(".")).keep(file, version, listener);
        }
        if (isTracked) {
            blocks.retain(Stream.concat(record.base.values().stream(), record.hashed.changed().values().stream()));
        }
    }

    private void write() throws IOException {
        try {
            record.mark = canMark ? dataset().namespace().drafts().markHistory(dataset().mount()) : record.mark;
        } catch (NamespaceException e) {
            switch (e.reason()) {
                case UNSUPPORTED, READ_ONLY, MOUNT_RETIRED, NO_SPACE -> listener.notice(
                        "this folder will not notice if the database is replaced by an older copy: " + e.getMessage());
                default -> throw e;
            }
            canMark = false;
        }
        record.listedDirectory = canMark ? record.listedDirectory : 0;
        StateFile.write(file, record);
        isSaved = true;
        while (!converted.isEmpty()) {
            Files.deleteIfExists(converted.removeLast());
        }
    }

    @Override
    public void close() throws IOException {
        if (lock != null) {
            lock.close();
        }
    }
}
