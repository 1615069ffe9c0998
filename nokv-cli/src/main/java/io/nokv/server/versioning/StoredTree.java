package io.nokv.server.versioning;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.content.ContentReader;
import io.nokv.content.MissingBytesException;
import io.nokv.content.MountContents;
import io.nokv.fsmeta.acl.PosixAcl;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentDirPage;
import io.nokv.fsmeta.api.ContentPage;
import io.nokv.fsmeta.api.Difference;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.Extent;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.Identifiers;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.Rows;
import io.nokv.fsmeta.api.Stat;
import io.nokv.fsmeta.api.TreeRef;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.fsmeta.merge.Digest;
import io.nokv.fsmeta.merge.Item;
import io.nokv.fsmeta.merge.RelativePaths;
import io.nokv.fsmeta.merge.TreeDigest;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A directory of a mount at one version. Its items are exact only in their versioned state, because they may come from a folder's cache. {@link #stat}
 * reads the rest.
 */
final class StoredTree extends FileTree {
    private static final int PAGE = 2_000;
    /** Reading one changed entry costs about as much as listing this many. */
    private static final int ENTRIES_PER_LOOKUP = 8;
    private static final int MIN_LOOKUPS = 256;
    private static final int MAX_LOADED = 10_000;

    /** The inode of the directory, or 0 if it does not exist. */
    final long directory;
    final long version;
    /** The entries at and below the skipped paths. */
    final NavigableMap<String, Item> skippedItems = new TreeMap<>();
    /** Null for a cached listing, of which nothing else can be read. */
    private final @Nullable MountContents contents;
    private final Map<String, Stat> preloaded = new ConcurrentHashMap<>();
    private @Nullable StatBatches batches;

    private StoredTree(@Nullable MountContents contents, long directory, long version,
            SortedMap<String, Item> initial) {
        super(initial);
        this.contents = contents;
        this.directory = directory;
        this.version = version;
        this.batches = contents == null
                ? null
                : new StatBatches(contents.namespace(), contents.mount(), directory, version);
    }

    /** Returns the listing in a folder's state, for a pull without the server. */
    static StoredTree cached(FolderRecord known) {
        StoredTree tree = new StoredTree(null, known.listedDirectory, known.listedVersion, known.base);
        known.listed.applyTo(tree.items);
        return tree;
    }

    boolean isCached() {
        return contents == null;
    }

    private MountContents contents() {
        return Objects.requireNonNull(contents);
    }

    TreeRef ref() {
        return new TreeRef(contents().mount(), directory, version);
    }

    /** Lists a directory. If the listing in a folder's state is of a readable version, it reads only the differences from that. */
    static StoredTree list(MountContents contents, long directory, long version, FolderRecord known)
            throws IOException {
        if (directory != 0 && directory == known.listedDirectory && (known.mark != null || known.isTransient)) {
            StoredTree tree = new StoredTree(contents, directory, version, known.base);
            known.listed.applyTo(tree.items);
            if (tree.readChanges(known)) {
                return tree;
            }
        }
        StoredTree tree = new StoredTree(contents, directory, version, new TreeMap<>());
        tree.readAll(known);
        return tree;
    }

    /** Returns false if the server cannot compare the versions for this user, or if a listing is cheaper. */
    private boolean readChanges(FolderRecord known) throws IOException {
        List<Difference> changes = new ArrayList<>();
        int limit = MIN_LOOKUPS + items.size() / ENTRIES_PER_LOOKUP;
        try (Rows<Difference> rows = contents().namespace().diffTrees(
                new TreeRef(contents().mount(), directory, known.listedVersion),
                new TreeRef(contents().mount(), directory, version), _ -> {})) {
            for (Difference change = rows.next(); change != null; change = rows.next()) {
                if (changes.size() == limit) {
                    return false;
                }
                changes.add(change);
            }
        } catch (NamespaceException e) {
            // Only a listing shows whether this version has the denied directory, and at which path.
            if (!Dataset.CANNOT_COMPARE.contains(e.reason())) {
                throw e;
            }
            return false;
        }
        for (Difference change : changes) {
            String path = text(change.after() == null ? change.pathBefore() : change.pathAfter(), "");
            if (change.after() == null) {
                items.remove(path);
            } else if (!path.isEmpty()
                    && (!path.contains("/") || Item.isDirectory(items.get(RelativePaths.parent(path))))) {
                visit(path, change.after(), null, known);
            }
        }
        return true;
    }

    private void readAll(FolderRecord known) throws IOException {
        Deque<Map.Entry<String, Long>> directories = new ArrayDeque<>(
                directory == 0 ? List.of() : List.of(Map.entry("", directory)));
        while (!directories.isEmpty()) {
            Map.Entry<String, Long> parent = directories.pop();
            FileName after = null;
            do {
                ContentDirPage page = readPage(parent.getKey(), parent.getValue(), after);
                for (int i = 0; i < page.contents().size(); i++) {
                    Entry entry = page.page().entries().get(i);
                    String path = RelativePaths.child(parent.getKey(), text(entry.name().bytes(), parent.getKey()));
                    Objects.requireNonNull(batches).addListed(path, entry, page.contents().get(i));
                    if (Item.isDirectory(visit(path, entry.attributes(), page.contents().get(i), known))) {
                        directories.push(Map.entry(path, entry.inode()));
                    }
                }
                after = page.page().next();
            } while (after != null);
        }
    }

    private ContentDirPage readPage(String path, long inode, @Nullable FileName after) {
        return naming(path,
                () -> contents().namespace().contents().readDirPlus(contents().mount(), inode, after, PAGE, version));
    }

    /** Runs a read of one entry. If it is denied, the error gets the path, because the server names only an inode. */
    private static <T> T naming(String path, Supplier<T> read) {
        try {
            return read.get();
        } catch (NamespaceException e) {
            throw e.reason() != Reason.PERMISSION_DENIED
                    ? e
                    : new NamespaceException(e.reason(),
                            "cannot read ./" + path + " in the dataset: " + e.getMessage(), e);
        }
    }

    private Item visit(String path, Attributes a, @Nullable ContentPage first, FolderRecord known) throws IOException {
        Item item = RelativePaths.isReserved(RelativePaths.name(path)) ? Item.SPECIAL : switch (a.type()) {
            case FILE -> file(a, whole(path, a.inode(), first));
            case DIRECTORY -> Item.DIRECTORY;
            case SYMLINK -> Item.ofSymlink(text(a.target(), path), a.mode());
            default -> Item.SPECIAL;
        };
        Map.Entry<String, Item> earlier = known.listed.find(known.base, path);
        if (earlier != null && earlier.getValue().storage() == item.storage()
                && item.storage() == Item.Storage.PUSHED && Item.areSame(item, earlier.getValue())) {
            item = earlier.getValue();
        } else if (earlier != null && item.lacksDigest() && item.isCachedBy(earlier.getValue())) {
            item = item.withDigest(earlier.getValue().digest());
        }
        items.put(earlier == null ? path : earlier.getKey(), item);
        return item;
    }

    private static Item file(Attributes a, Content content) {
        Digest recorded = Digest.ofChecksum(content.checksum());
        Item.Storage storage = content.kind() != Content.Kind.EXTENTS && content.kind() != Content.Kind.INLINE
                ? Item.Storage.UNAVAILABLE
                : recorded != null
                        ? Item.Storage.PUSHED
                        : content.checksum().isEmpty() ? Item.Storage.NO_CHECKSUM : Item.Storage.OTHER_CHECKSUM;
        // The bytes at an unpinned location can change at any time.
        boolean isSettled = recorded != null || content.kind() != Content.Kind.LOCATION || content.isPinned();
        return new Item(FileType.FILE, a.size(), recorded, "", a.mode(), a.mtimeNs(), 0,
                recorded == null ? Digest.ofText(content.toString()).a() : 0, isSettled, storage);
    }

    private Content whole(String path, long inode, @Nullable ContentPage first) {
        return naming(path, () -> whole(inode, first, version));
    }

    /** Returns a content with all its extents, of which {@code first} may have only some. */
    Content whole(long inode, @Nullable ContentPage first, long at) {
        if (first != null && first.next() == 0) {
            return first.content();
        }
        List<Extent> extents = new ArrayList<>();
        for (long from = 0;;) {
            ContentPage page = contents().namespace().contents().read(contents().mount(), inode, from, 0,
                    Content.MAX_EXTENTS, at);
            extents.addAll(page.content().extents());
            from = page.next();
            if (from == 0) {
                return page.content().withExtents(extents);
            }
        }
    }

    private static String text(byte[] bytes, String place) throws IOException {
        String text = new String(bytes, UTF_8);
        if (!Arrays.equals(text.getBytes(UTF_8), bytes)) {
            throw new IOException("the stored name " + NameEscapes.escape(bytes) + " at ./" + place
                    + " is not valid UTF-8; rename it");
        }
        return text;
    }

    /** Returns a listing of the same version without the paths that a folder skips. */
    StoredTree seenFrom(FileTree folder) {
        StoredTree part = new StoredTree(contents, directory, version, items);
        part.batches = batches;
        part.skipAs(folder);
        return part;
    }

    /** Skips the entries that no command transfers. */
    void skipSpecial() {
        paths((_, item) -> item.type() == Item.SPECIAL.type()).forEach(this::skip);
    }

    /** Skips the special entries, and those that a folder skips or ignores. */
    void skipAs(FileTree folder) {
        folder.skipped.forEach(this::skip);
        paths((path, item) -> item.type() == Item.SPECIAL.type() || folder.ignores(path, Item.isDirectory(item)))
                .forEach(this::skip);
    }

    void reportSkipped(Transfers.Listener listener) {
        if (!skipped.isEmpty()) {
            listener.notice("skipping stored entries, which stay in the dataset: " + Report.sample(skipped));
        }
    }

    @Override
    void skip(String path) {
        if (items.containsKey(path)) {
            skippedItems.put(path, item(path));
            skippedItems.putAll(RelativePaths.below(items, path));
        }
        super.skip(path);
    }

    /** Returns whether a fixed snapshot keeps the version readable after the retention period. */
    boolean isHeld() {
        return isCached() || contents().namespace().snapshots(contents().mount()).stream()
                .anyMatch(snapshot -> snapshot.isFixed() && snapshot.readVersion() == version);
    }

    /** Caches the metadata of entries, so that they can be read after the version has expired. */
    void preload(Collection<String> paths, Transfers transfers) throws IOException {
        transfers.forEachBatch(paths.stream().filter(path -> !isCached() && !preloaded.containsKey(path)).toList(),
                StatBatches.BATCH,
                batch -> {
                    Iterator<String> next = batch.iterator();
                    for (Stat stat : Objects.requireNonNull(batches).read(batch)) {
                        String path = next.next();
                        preloaded.put(path, stat.entry().attributes().type() != FileType.FILE
                                ? stat
                                : new Stat(stat.entry(), stat.xattrs(),
                                        new ContentPage(whole(path, stat.entry().inode(), stat.content()), 0, version),
                                        version));
                    }
                });
    }

    /** Runs a task for each path in parallel. It reads their metadata in batches before, and caches only a limited number at a time. */
    void forEachLoaded(List<String> paths, Transfers transfers, Transfers.Task task) throws IOException {
        for (int from = 0; from < paths.size(); from += MAX_LOADED) {
            List<String> some = paths.subList(from, Math.min(paths.size(), from + MAX_LOADED));
            List<String> added = some.stream().filter(path -> !preloaded.containsKey(path)).toList();
            preload(added, transfers);
            transfers.forEach(some, task);
            added.forEach(preloaded::remove);
        }
    }

    Stat stat(String path, Stat.Part... parts) {
        Stat cached = preloaded.get(path);
        return cached != null
                ? cached
                : naming(path, () -> contents().namespace().stat(contents().mount(), at(path), Set.of(parts), version));
    }

    private EntryPath at(String path) {
        return EntryPath.below(directory, path).with(EntryPath.Symlinks.NONE);
    }

    /** Returns whether another directory was at a path in another version. If that version is gone, the time of creation decides. */
    boolean isReplacedSince(String path, long other) {
        Attributes now = stat(path).entry().attributes();
        try {
            return contents().namespace().stat(contents().mount(), at(path), Set.of(), other).entry().inode() != now
                    .inode();
        } catch (NamespaceException e) {
            return switch (e.reason()) {
                case VERSION_TOO_OLD ->
                    TimeUnit.NANOSECONDS.toMillis(now.createdNs()) > other >>> Identifiers.VERSION_LOGICAL_BITS;
                case NOT_FOUND, NOT_A_DIRECTORY, TOO_MANY_SYMLINKS -> false;
                default -> throw e;
            };
        }
    }

    static boolean hasAcl(List<Xattr> xattrs) {
        return xattrs.stream().anyMatch(xattr -> xattr.name().equals(PosixAcl.ACCESS));
    }

    Content content(String path) {
        Stat file = stat(path, Stat.Part.CONTENT);
        return whole(path, file.entry().inode(), file.content());
    }

    /** Returns the content that a path had in another version, or null if that has no such file or cannot be read. */
    @Nullable
    Content contentAt(String path, long other) {
        try {
            Stat file = contents().namespace().stat(contents().mount(), at(path), Set.of(Stat.Part.CONTENT), other);
            return file.entry().attributes().type() == FileType.FILE
                    ? whole(file.entry().inode(), file.content(), other)
                    : null;
        } catch (NamespaceException e) {
            return switch (e.reason()) {
                case VERSION_TOO_OLD, NOT_FOUND, NOT_A_DIRECTORY, TOO_MANY_SYMLINKS, PERMISSION_DENIED -> null;
                default -> throw e;
            };
        }
    }

    /** Returns an item with the mode and the mtime of its stored entry. With an ACL, only the owner has rights. */
    Item withStoredAttributes(String path, Item item, Stat stat, Transfers.Listener listener) {
        Attributes found = stat.entry().attributes();
        return item.withAttributes((found.mode() & 0077) != 0 && hasAcl(stat.xattrs())
                ? restrictToOwner(path, found.mode(), listener)
                : found.mode(), found.mtimeNs());
    }

    /**
     * Reads the files that have one of these digests, and marks the damaged ones. Returns their paths.
     *
     * @param results whether each content that was already read is intact, by the digest of its description. It receives the new results
     */
    Set<String> verify(Set<Digest> digests, Map<Digest, Boolean> results, Transfers transfers) throws IOException {
        Set<String> damaged = new ConcurrentSkipListSet<>();
        transfers.forEach("verifying", this,
                paths((_, item) -> item.storage() != Item.Storage.UNAVAILABLE && digests.contains(item.digest())),
                path -> {
                    Digest key = Digest.ofText(path + " " + content(path));
                    Boolean earlier = results.get(key);
                    boolean isIntact = earlier == null ? isIntact(path, transfers) : earlier;
                    results.put(key, isIntact);
                    if (!isIntact) {
                        damaged.add(path);
                    }
                });
        damaged.forEach(
                path -> items.put(path, item(path).withStamp(0, 0, true).withStorage(Item.Storage.UNAVAILABLE)));
        return damaged;
    }

    private boolean isIntact(String path, Transfers transfers) throws IOException {
        try (InputStream in = open(path)) {
            return Objects.equals(item(path).digest(),
                    Digest.copy(in, item(path).size(), OutputStream.nullOutputStream(), transfers.listener::advance));
        } catch (MissingBytesException _) {
            return false;
        }
    }

    @Override
    InputStream open(String path) throws IOException {
        if (isCached()) {
            throw new IOException("the cache lacks " + path);
        }
        return open(stat(path, Stat.Part.CONTENT));
    }

    ContentReader open(Stat file) throws IOException {
        return contents().read(file);
    }

    @Override
    boolean hasListedStamp(String path) {
        return true;
    }

    @Override
    IOException mismatch(String path) {
        return damage("the stored bytes of " + path + " do not match their SHA-256", null);
    }

    static IOException damage(String problem, @Nullable Exception cause) {
        return new IOException(problem + "; check the blob store with nokv blobs check, or publish the file again with"
                + " nokv push --verify from a folder that has it", cause);
    }

    /** Returns the {@link TreeDigest} of the version, or the empty text if the digest of a file is unknown. */
    String digest() {
        return TreeDigest.of(versioned());
    }

    /** Returns the entries of the version with the skipped ones, but without those that no command transfers. */
    NavigableMap<String, Item> versioned() {
        skipSpecial();
        if (skippedItems.isEmpty()) {
            return items;
        }
        NavigableMap<String, Item> all = new TreeMap<>(items);
        all.putAll(skippedItems);
        skippedItems.forEach((path, item) -> {
            if (item.type() == Item.SPECIAL.type()) {
                RelativePaths.removeTree(all, path);
            }
        });
        return all;
    }
}
