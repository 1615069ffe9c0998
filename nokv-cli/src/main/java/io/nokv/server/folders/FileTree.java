package io.nokv.server.folders;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.content.MissingBytesException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BiPredicate;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;

/** The listing of a tree, whose files are hashed only when needed. After the listing, several threads may read different files. */
public abstract class FileTree {
    private static final int BUFFER_BYTES = 256 << 10;
    /** Creating a digest takes longer than hashing a short text. */
    private static final ThreadLocal<MessageDigest> FINGERPRINTS = ThreadLocal.withInitial(FileTree::sha256);

    /**
     * The unversioned properties of an entry.
     *
     * @param stamp identifies the bytes of a file without reading them
     * @param isSettled false if the file could still change without getting another stamp
     */
    record Details(int mode, long mtimeNs, String stamp, boolean isSettled) {}

    final NavigableMap<String, Item> items = new ConcurrentSkipListMap<>();
    /** The paths that exist, but are neither transferred nor changed. */
    final Set<String> skipped = new TreeSet<>();
    /** The directories on which a file system is mounted. */
    final Set<String> mountPoints = new TreeSet<>();
    /** The permissions for a copy of the top directory. */
    int topMode = 0755;
    private boolean hasReportedAcl;
    private final Map<String, Details> details = new ConcurrentHashMap<>();

    FileTree() {}

    abstract InputStream open(String path) throws IOException;

    /** Returns whether a file still has the stamp of the listing. */
    abstract boolean hasListedStamp(String path) throws IOException;

    /** Returns the error for a file that does not have the expected bytes. */
    IOException mismatch(String path) {
        return new IOException(
                path + " changed while the command was running; stop its writer, and run the command again");
    }

    final void add(String path, Item item, Details of) {
        items.put(path, item);
        details.put(path, of);
    }

    final Item item(String path) {
        return Objects.requireNonNull(items.get(path));
    }

    final Details details(String path) {
        return Objects.requireNonNull(details.get(path));
    }

    /** Makes copies of an entry with an ACL private. Its mode shows the ACL's mask in place of the group's rights, and hides whom the ACL keeps out. */
    final void restrictToOwner(String path, Transfers.Listener listener) {
        if (path.isEmpty()) {
            topMode &= 0700;
        } else {
            Details old = details(path);
            details.put(path, new Details(old.mode & 0700, old.mtimeNs, old.stamp, old.isSettled));
        }
        if (!hasReportedAcl) {
            hasReportedAcl = true;
            listener.notice(
                    "ACLs are not transferred, so only the owner can access new copies of entries such as ./" + path);
        }
    }

    /** Leaves out the paths that the other side of a comparison has skipped. */
    final void exclude(Set<String> paths) {
        for (String path : paths) {
            if (items.remove(path) != null) {
                RelativePaths.below(items, path).clear();
                skipped.add(path);
            }
        }
    }

    /** Returns the directories that must stay, because they contain skipped paths. */
    final Set<String> directoriesOfSkipped() {
        return skipped.stream().flatMap(path -> RelativePaths.ancestors(path).stream()).filter(items::containsKey)
                .collect(Collectors.toSet());
    }

    /** Copies a file and records its digest. Fails unless the bytes are those of the listing and of every earlier read. */
    final void copy(String path, OutputStream out, LongConsumer progress) throws IOException {
        Item listed = item(path);
        String digest;
        try (InputStream in = open(path)) {
            digest = digest(in, listed.size(), out, progress);
        }
        if (digest.isEmpty() || !hasListedStamp(path) || (!listed.lacksDigest() && !digest.equals(listed.digest()))) {
            throw mismatch(path);
        }
        items.put(path, listed.withDigest(digest));
    }

    /** Finds the digests of files: from the cache, or else by reading those that are {@code needed}. */
    final void hash(Map<String, String> cache, BiPredicate<String, Item> needed, Transfers transfers)
            throws IOException {
        List<String> paths = new ArrayList<>();
        items.forEach((path, item) -> {
            String cached = item.lacksDigest() ? cache.get(details(path).stamp) : null;
            if (cached != null) {
                items.put(path, item.withDigest(cached));
            } else if (item.lacksDigest() && needed.test(path, item)) {
                paths.add(path);
            }
        });
        transfers.forEach("comparing", this, paths, path -> {
            try {
                copy(path, OutputStream.nullOutputStream(), transfers.listener::advance);
            } catch (MissingBytesException e) {
                transfers.listener.notice(path + " counts as different: " + e.getMessage());
            }
        });
    }

    /** Adds the digests that a later command can reuse to a map by stamp. */
    final void cacheDigests(Map<String, String> cache) {
        items.forEach((path, item) -> {
            if (item.isFile() && !item.lacksDigest() && details(path).isSettled) {
                cache.put(details(path).stamp, item.digest());
            }
        });
    }

    /** Copies a stream and returns its SHA-256, or the empty string if it does not have {@code size} bytes. */
    static String digest(InputStream in, long size, OutputStream out, LongConsumer progress) throws IOException {
        MessageDigest sha = sha256();
        byte[] buffer = new byte[Math.clamp(size, 1, BUFFER_BYTES)];
        long total = 0;
        for (int count = in.read(buffer); count >= 0 && total <= size; count = in.read(buffer)) {
            sha.update(buffer, 0, count);
            out.write(buffer, 0, count);
            total += count;
            progress.accept(count);
        }
        return total == size ? HexFormat.of().formatHex(sha.digest()) : "";
    }

    /** Returns a file name that identifies a text. */
    public static String fingerprint(String text) {
        return HexFormat.of().formatHex(FINGERPRINTS.get().digest(text.getBytes(UTF_8)), 0, 16);
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError("every JVM has SHA-256", e);
        }
    }
}
