package io.nokv.fsmeta.exec.journal;

import io.nokv.base.codec.Bytes;
import io.nokv.base.memory.BoundedCache;
import io.nokv.base.tree.Ancestors;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.JournalEntry;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.WatchEvent;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.inode.InodeRecord;
import io.nokv.fsmeta.txn.View;
import io.nokv.fsmeta.watch.FeedEvent;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The paths of directories at the event that is being resolved. It follows the creations and moves of directories event by event, and reads the other
 * directories at the version before the current commit. Not thread-safe.
 */
final class HistoricalPaths {
    private static final long CACHE_BYTES = 4 << 20;

    /** The entry of a directory. */
    record Link(long parent, FileName name) {}

    /**
     * A directory with everything above it.
     *
     * @param path ends with a slash; null if it is too long
     * @param directories from the root down to this one
     * @param isLive whether its entries count as part of the mount: it is neither in the trash, nor in a tree that has just arrived from there
     */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    record Directory(long root, byte @Nullable [] path, List<Long> directories, boolean isLive) {
        JournalEntry.Place placeOf(FileName name) {
            return new JournalEntry.Place(
                    path == null || path.length + name.length() > JournalEntry.Place.MAX_PATH_BYTES
                            ? null
                            : Bytes.concat(path, name.bytes()),
                    directories);
        }

        Directory below(long inode, FileName name, boolean hasArrived) {
            byte[] own = placeOf(name).path();
            return new Directory(root, own == null ? null : Bytes.concat(own, new byte[]{'/'}),
                    directories.size() < JournalEntry.Place.MAX_DIRECTORIES
                            ? Stream.concat(directories.stream(), Stream.of(inode)).toList()
                            : directories,
                    isLive && !hasArrived);
        }
    }

    private final String mountName;
    private final BoundedCache<Long, Link> links = new BoundedCache<>(CACHE_BYTES,
            (_, link) -> 4L * BoundedCache.LONG_BYTES + link.name().length());
    private final BoundedCache<Long, Directory> paths = new BoundedCache<>(CACHE_BYTES,
            (_, at) -> 6L * BoundedCache.LONG_BYTES + (at.path() == null ? 0 : at.path().length)
                    + (long) Long.BYTES * at.directories().size());
    /** The directories that the current commit has moved so far. No version shows these entries, so they cannot be evicted. */
    private final Map<Long, Link> moved = new HashMap<>();
    /** The trees that the current commit has taken from the trash, with the cause. */
    final Map<Long, JournalEntry.Cause> arrived = new LinkedHashMap<>();
    /** The entries in which the current commit has created directories that it also moves or removes. Null until they are needed. */
    private @Nullable Map<Long, Link> firstLinks;

    HistoricalPaths(String mountName) {
        this.mountName = mountName;
    }

    /** Caches the directories of some events and their ancestors, if they have not changed between {@code start} and the version of {@code end}. */
    void prefetch(List<FeedEvent> events, NamespaceReads end, long start) {
        Set<Long> level = new LinkedHashSet<>();
        events.forEach(event -> level.add(event.directory()));
        while (true) {
            List<Long> missing = level.stream().filter(at -> !Inodes.isRoot(at) && links.get(at) == null).toList();
            if (missing.isEmpty()) {
                return;
            }
            level.clear();
            List<View.Versioned> rows = end.view
                    .multiGetVersioned(missing.stream().map(at -> Keys.inode(end.mount, at)).toList());
            for (int i = 0; i < missing.size(); i++) {
                if (rows.get(i) != null && rows.get(i).version() <= start
                        && InodeRecord.decode(rows.get(i).value()) instanceof InodeRecord.Located at) {
                    links.put(missing.get(i), new Link(at.parent(), at.name()));
                    level.add(at.parent());
                }
            }
        }
    }

    void created(long directory, long parent, FileName name) {
        links.put(directory, new Link(parent, name));
    }

    /** Notes the move of a directory. Call it after a change of {@link #arrived}. */
    void moved(long directory, long parent, FileName name) {
        moved.put(directory, new Link(parent, name));
        paths.clear();
    }

    void endCommit() {
        if (!moved.isEmpty()) {
            moved.forEach(links::put);
            moved.clear();
            arrived.clear();
            paths.clear();
        }
        firstLinks = null;
    }

    Directory of(long directory, LoggedCommit commit) {
        Directory at = paths.get(directory);
        if (at != null) {
            return at;
        }
        Deque<Map.Entry<Long, FileName>> below = new ArrayDeque<>();
        long top = Ancestors.of(mountName, child -> {
            if (Inodes.isRoot(child) || paths.get(child) != null) {
                return Ancestors.NONE;
            }
            Link link = linkOf(child, commit);
            below.push(Map.entry(child, link.name()));
            return link.parent();
        }).rootOf(directory);
        at = paths.get(top, HistoricalPaths::root);
        for (Map.Entry<Long, FileName> next : below) {
            at = at.below(next.getKey(), next.getValue(), arrived.containsKey(next.getKey()));
            paths.put(next.getKey(), at);
        }
        return at;
    }

    private static Directory root(long inode) {
        byte[] path = inode == Namespace.ROOT_INODE
                ? new byte[]{'/'}
                : inode == Inodes.TRASH
                        ? ("/" + NamespaceReads.TRASH_NAME + "/").getBytes(StandardCharsets.UTF_8)
                        : null;
        return new Directory(inode, path, List.of(inode), inode == Namespace.ROOT_INODE);
    }

    /** Returns the entry of a directory other than a root. */
    Link linkOf(long directory, LoggedCommit commit) {
        Link link = moved.get(directory);
        return link != null ? link : links.get(directory, _ -> load(directory, commit));
    }

    private Link load(long directory, LoggedCommit commit) {
        Link link = read(commit.before(), directory);
        link = link != null ? link : firstLinks(commit).get(directory);
        link = link != null ? link : read(commit.after(), directory);
        if (link == null) {
            throw commit.after().damaged("directory " + directory + " of the commit " + commit.version + " is missing");
        }
        return link;
    }

    private static @Nullable Link read(NamespaceReads reads, long directory) {
        NamespaceReads.FoundInode found = reads.inode(directory);
        return found != null && found.record() instanceof InodeRecord.Located at
                ? new Link(at.parent(), at.name())
                : null;
    }

    private Map<Long, Link> firstLinks(LoggedCommit commit) {
        if (firstLinks == null) {
            Map<Long, Link> found = new HashMap<>();
            commit.forEachPage(events -> {
                for (FeedEvent e : events) {
                    if ((e.kind() == WatchEvent.Kind.RENAMED_FROM || e.kind() == WatchEvent.Kind.REMOVED)
                            && e.name() != null && Inodes.mayBeDirectory(e.inode())) {
                        found.putIfAbsent(e.inode(), new Link(e.directory(), e.name()));
                    }
                }
            });
            firstLinks = found;
        }
        return firstLinks;
    }
}
