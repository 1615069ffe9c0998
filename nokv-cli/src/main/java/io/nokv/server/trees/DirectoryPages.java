package io.nokv.server.trees;

import io.nokv.fsmeta.api.DirPage;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.Xattr;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Lists the directories of a depth-first walk. With each directory it reads the upcoming ones, and the extended attributes of all their entries, so
 * that a cluster serves many directories with one call per region. Not thread-safe.
 */
public final class DirectoryPages {
    private static final int PAGE = 1_000;
    private static final int MIN_DIRECTORIES = 4;
    private static final int MAX_CACHED_ENTRIES = 50_000;
    private static final long MAX_XATTR_BYTES = 16 << 20;
    /** At the latest version, a page that was read ahead is used for so long. */
    private static final long MAX_AGE_NANOS = 10_000_000_000L;

    private record Fetched(DirPage page, long atNanos) {}

    private final Namespace namespace;
    private final String mount;
    private final long version;
    private final LinkedHashSet<Long> upcoming = new LinkedHashSet<>();
    private final LinkedHashMap<Long, Fetched> fetched = new LinkedHashMap<>();
    /** The inodes whose extended attributes may be requested next, with the versions of their pages; null if none will be. */
    private final @Nullable LinkedHashMap<Long, Long> unread;
    private final LinkedHashMap<Long, List<Xattr>> xattrs = new LinkedHashMap<>();
    private Consumer<List<Entry>> listener = _ -> {};
    private int cachedEntries;
    private long xattrBytes;
    private int directoriesPerCall = 64;

    /** @param version 0 for the latest one, for a caller that changes the directories that it has listed */
    public DirectoryPages(Namespace namespace, String mount, long version, boolean withXattrs) {
        this.namespace = namespace;
        this.mount = mount;
        this.version = version;
        this.unread = withXattrs ? new LinkedHashMap<>() : null;
    }

    /** Sets a listener for the entries of each page that is read, also ahead of time. */
    public void whenListed(Consumer<List<Entry>> newListener) {
        listener = newListener;
    }

    /** Returns the first page of a directory. Fails as {@link Namespace#readDirPlus} does. */
    public DirPage first(long directory) {
        upcoming.remove(directory);
        if (!fetched.containsKey(directory)) {
            readAhead(directory);
        } else if (isStale(Objects.requireNonNull(fetched.get(directory)))) {
            take(directory);
            readAhead(directory);
        }
        DirPage page = take(directory);
        return page != null ? page : noted(namespace.readDirPlus(mount, directory, null, PAGE, version));
    }

    /** Returns the page that follows {@code previous}, at the same version. */
    public DirPage next(long directory, DirPage previous) {
        return noted(namespace.readDirPlus(mount, directory, previous.next(), PAGE,
                version != 0 ? version : previous.version()));
    }

    /** The caller may have changed a hard-linked file through another of its names. */
    private boolean isStale(Fetched one) {
        return version == 0 && (System.nanoTime() - one.atNanos > MAX_AGE_NANOS
                || one.page.entries().stream().anyMatch(DirectoryPages::isLinked));
    }

    private static boolean isLinked(Entry entry) {
        return !entry.attributes().isDirectory() && entry.attributes().linkCount() > 1;
    }

    private @Nullable DirPage take(long directory) {
        Fetched one = fetched.remove(directory);
        cachedEntries -= one == null ? 0 : one.page.entries().size() + 1;
        return one == null ? null : one.page;
    }

    private void readAhead(long directory) {
        List<Long> wanted = Stream.concat(Stream.of(directory), upcoming.stream().limit(directoriesPerCall)).toList();
        List<DirPage> pages = namespace.batchReadDir(mount, wanted, PAGE, version);
        directoriesPerCall = pages.size() == wanted.size()
                ? Math.clamp(2L * pages.size(), directoriesPerCall, PAGE)
                : Math.max(MIN_DIRECTORIES, 2 * pages.size());
        wanted.subList(0, pages.size()).forEach(upcoming::remove);
        while (cachedEntries > MAX_CACHED_ENTRIES) {
            long oldest = fetched.firstEntry().getKey();
            take(oldest);
            upcoming.add(oldest);
        }
        for (int i = pages.size() - 1; i >= 0; i--) {
            DirPage page = pages.get(i);
            if (page != null) {
                fetched.put(wanted.get(i), new Fetched(noted(page), System.nanoTime()));
                cachedEntries += page.entries().size() + 1;
            }
        }
    }

    /** Puts the subdirectories and inodes of a page before all others that are expected, and returns the page. */
    private DirPage noted(DirPage page) {
        listener.accept(page.entries());
        for (Entry entry : page.entries().reversed()) {
            if (entry.attributes().isDirectory() && !fetched.containsKey(entry.inode())) {
                upcoming.addFirst(entry.inode());
            }
            if (unread != null && (version != 0 || !isLinked(entry))) {
                unread.putFirst(entry.inode(), version != 0 ? version : page.version());
            }
        }
        while (upcoming.size() > MAX_CACHED_ENTRIES) {
            upcoming.removeLast();
        }
        while (unread != null && unread.size() > MAX_CACHED_ENTRIES) {
            unread.pollLastEntry();
        }
        return page;
    }

    /** Returns the extended attributes of an inode. Those of listed entries are read together. */
    public List<Xattr> xattrs(long inode) {
        Long listedAt = unread == null || xattrs.containsKey(inode) ? null : unread.remove(inode);
        if (unread != null && listedAt != null) {
            List<Long> wanted = Stream.concat(Stream.of(inode),
                    unread.entrySet().stream().limit(PAGE).filter(other -> other.getValue().equals(listedAt))
                            .map(Map.Entry::getKey))
                    .toList();
            while (xattrBytes > MAX_XATTR_BYTES) {
                xattrBytes -= bytes(xattrs.pollFirstEntry().getValue());
            }
            List<List<Xattr>> found = namespace.batchListXattrs(mount, wanted, listedAt);
            for (int i = 0; i < found.size(); i++) {
                unread.remove(wanted.get(i));
                xattrBytes += bytes(found.get(i)) - bytes(xattrs.put(wanted.get(i), found.get(i)));
            }
        }
        List<Xattr> known = xattrs.remove(inode);
        xattrBytes -= bytes(known);
        return known != null ? known : namespace.listXattrs(mount, inode, version);
    }

    private static long bytes(@Nullable List<Xattr> some) {
        return some == null
                ? 0
                : 64 + some.stream().mapToLong(xattr -> 64L + xattr.name().length() + xattr.value().length).sum();
    }
}
