package io.nokv.server.versioning;

import io.nokv.content.MissingBytesException;
import io.nokv.fsmeta.merge.Digest;
import io.nokv.fsmeta.merge.Item;
import io.nokv.fsmeta.merge.RelativePaths;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiPredicate;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The listing of a tree, whose files are hashed only when needed. After the listing, several threads may read different files. */
public abstract class FileTree {
    final NavigableMap<String, Item> items;
    /** The paths that exist, but are neither transferred nor changed. Each stands for everything below it. */
    final Set<String> skipped = new TreeSet<>();
    /** The directories on which a file system is mounted. */
    final Set<String> mountPoints = new TreeSet<>();
    /** The permissions for a copy of the top directory. */
    int topMode = 0755;
    /** Whether the tree is one tracked file, so that the user does not publish the top directory itself. */
    boolean isOneFile;
    /** Receives the block digests of the large files that are read. */
    BlockDigests blocks = BlockDigests.NONE;
    private final AtomicBoolean hasReportedAcl = new AtomicBoolean();

    FileTree(SortedMap<String, Item> initial) {
        items = new ConcurrentSkipListMap<>(initial);
    }

    abstract InputStream open(String path) throws IOException;

    /** Returns whether an entry, and so its mode, comes from a local file system. */
    boolean isLocal(String path) {
        return false;
    }

    /** Returns whether a file still has the stamp of the listing. */
    abstract boolean hasListedStamp(String path) throws IOException;

    /** Returns the error for a file that does not have the expected bytes. */
    IOException mismatch(String path) {
        return new IOException(
                path + " changed while the command was running; stop its writer, and run the command again");
    }

    final Item item(String path) {
        return Objects.requireNonNull(items.get(path));
    }

    /** Returns the mode for copies of an entry with an ACL. Its own shows the ACL's mask in place of the group's rights, and hides whom the ACL keeps out. */
    final int restrictToOwner(String path, int mode, Transfers.Listener listener) {
        if (!hasReportedAcl.getAndSet(true)) {
            listener.notice(
                    "ACLs are not transferred, so only the owner can access new copies of entries such as ./" + path);
        }
        return mode & 0700;
    }

    /** Returns whether the folder's rules ignore a path, which need not exist here. */
    boolean ignores(String path, boolean isDirectory) {
        return false;
    }

    /** Returns a readable file for each of these items' digests that the tree has. */
    final Map<Digest, String> pathsByDigest(Stream<Item> wanted) {
        Map<Digest, String> found = new HashMap<>();
        Set<Digest> digests = items.isEmpty()
                ? Set.of()
                : wanted.map(Item::digest).filter(Objects::nonNull).collect(Collectors.toSet());
        items.forEach((path, item) -> {
            if (item.digest() != null && item.storage() != Item.Storage.UNAVAILABLE
                    && digests.contains(item.digest())) {
                found.put(item.digest(), path);
            }
        });
        return found;
    }

    /** Leaves a path out of all comparisons. */
    void skip(String path) {
        if (items.containsKey(path)) {
            RelativePaths.removeTree(items, path);
            skipped.add(path);
        }
    }

    /** Returns the directories that must stay, because they contain skipped paths. */
    final Set<String> directoriesOfSkipped() {
        return skipped.stream().map(RelativePaths::parent).distinct()
                .flatMap(path -> RelativePaths.withAncestors(path).stream()).filter(items::containsKey)
                .collect(Collectors.toSet());
    }

    /** Copies a file and records its digest. Fails unless the bytes are those of the listing and of every earlier read. */
    final void copy(String path, OutputStream out, LongConsumer progress) throws IOException {
        copy(path, open(path), out, progress);
    }

    /** Copies a file that the caller has opened, and closes it. */
    final void copy(String path, InputStream opened, OutputStream out, LongConsumer progress) throws IOException {
        Item listed = item(path);
        BlockDigests.Recorder recorder = blocks.recorder(listed, out);
        Digest digest;
        try (opened) {
            digest = Digest.copy(opened, listed.size(), recorder == null ? out : recorder, progress);
        }
        if (digest == null || !hasListedStamp(path) || (!listed.lacksDigest() && !digest.equals(listed.digest()))) {
            throw mismatch(path);
        }
        if (listed.lacksDigest()) {
            items.put(path, listed.withDigest(digest));
        }
        if (recorder != null) {
            recorder.save(digest);
        }
    }

    /** Reads the files whose digests are unknown and {@code needed}. */
    final void hash(BiPredicate<String, Item> needed, Transfers transfers) throws IOException {
        transfers.forEach("comparing", this, paths((path, item) -> item.lacksDigest() && needed.test(path, item)),
                path -> {
                    try {
                        copy(path, OutputStream.nullOutputStream(), transfers.listener::advance);
                    } catch (MissingBytesException e) {
                        transfers.listener.notice(path + " counts as different: " + e.getMessage());
                    }
                });
    }

    /** Hashes the files of two trees that have the same path and size, and returns the paths at which the trees differ. */
    final NavigableSet<String> compareWith(FileTree other, Transfers transfers) throws IOException {
        hash((path, item) -> item.hasSizeOf(other.items.get(path)), transfers);
        other.hash((path, item) -> item.hasSizeOf(items.get(path)), transfers);
        return RelativePaths.differing(items, other.items);
    }

    /** Returns the matching paths in their order. */
    final List<String> paths(BiPredicate<String, Item> test) {
        List<String> found = new ArrayList<>();
        items.forEach((path, item) -> {
            if (test.test(path, item)) {
                found.add(path);
            }
        });
        return found;
    }

    /** Returns a file name that identifies a text. */
    public static String fingerprint(String text) {
        return Digest.ofText(text).firstHalf();
    }
}
