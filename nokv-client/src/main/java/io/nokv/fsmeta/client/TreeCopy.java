package io.nokv.fsmeta.client;

import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.Identifiers;
import io.nokv.fsmeta.api.NamePage;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.WatchEvent;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The names below a directory, kept as they are in a namespace: lists once, then follows the changes, and lists again only what moved in or
 * when the changes since the last look are gone. For one thread.
 */
public final class TreeCopy implements AutoCloseable {
    /** In a row, before it is said that history is kept for too short a time. */
    private static final int MOST_GAPS = 5;

    private static final class Directory {
        private final TreeMap<FileName, Long> entries = new TreeMap<>();

        /** What was committed up to here is in it; 0 for a directory that was seen to be made. */
        private final long listedAt;
        private long parent;

        Directory(long parent, long listedAt) {
            this.parent = parent;
            this.listedAt = listedAt;
        }
    }

    private record Unlisted(long directory, long parent) {}

    private final Namespace namespace;
    private final String mount;
    private final long root;
    private final Map<Long, Directory> directories = new HashMap<>();

    /** Directories that the commit at {@link #version} took from their place, and has not put anywhere yet. */
    private final Set<Long> moving = new HashSet<>();
    private long version;

    /** Null before the first look, and after a failure that may have lost an event. */
    private Namespace.Watch watch;

    /** Looks at nothing yet: see {@link #follow}. */
    public TreeCopy(Namespace namespace, String mount, long directory) {
        this.namespace = namespace;
        this.mount = mount;
        this.root = directory;
    }

    /**
     * Repeats what has happened, waiting up to {@code timeoutMillis} for the first change; false when there was none. Failures are those
     * of the namespace, and the next call goes on.
     */
    public boolean follow(long timeoutMillis) {
        boolean changed = false;
        for (int gaps = 0;; gaps++) {
            boolean whole = false;
            try {
                if (watch == null) {
                    begin();
                    changed = true;
                }
                for (WatchEvent event = watch.next(changed ? 0 : timeoutMillis); event != null; event = watch.next(0)) {
                    repeat(event);
                    changed = true;
                }
                whole = true;
                return changed;
            } catch (NamespaceException e) {
                if (e.reason() != Reason.WATCH_EXPIRED && e.reason() != Reason.VERSION_TOO_OLD || gaps == MOST_GAPS) {
                    throw e;
                }
            } finally {
                if (!whole) {
                    close();
                }
            }
        }
    }

    /** The names in a directory with their inodes; null when it is not below the one that is followed. Changes with {@link #follow}. */
    public SortedMap<FileName, Long> entries(long directory) {
        Directory found = directories.get(directory);
        return found == null ? null : Collections.unmodifiableSortedMap(found.entries);
    }

    private void begin() {
        directories.clear();
        moving.clear();
        version = namespace.readVersion();
        list(new Unlisted(root, 0), version);
        watch = namespace.watchSubtree(mount, root, version);
    }

    private void list(Unlisted top, long at) {
        Deque<Unlisted> left = new ArrayDeque<>();
        left.add(top);
        while (!left.isEmpty()) {
            Unlisted next = left.remove();
            Directory listed = new Directory(next.parent, at);
            FileName after = null;
            do {
                NamePage page = namespace.readDir(mount, next.directory, after, Namespace.MAX_PAGE, at);
                for (NamePage.Item item : page.items()) {
                    listed.entries.put(item.name(), item.inode());
                    if (item.type() == FileType.DIRECTORY) {
                        left.add(new Unlisted(item.inode(), next.directory));
                    }
                }
                after = page.next();
            } while (after != null);
            directories.put(next.directory, listed);
            moving.remove(next.directory); // it has come with what is listed
        }
    }

    private void repeat(WatchEvent event) {
        if (event.version() != version) {
            moving.forEach(this::forget);
            moving.clear();
            version = event.version();
        }
        Directory in = directories.get(event.parent());
        boolean ofDirectory = Identifiers.mayBeDirectory(event.inode());
        if (in == null || event.version() <= in.listedAt) {
            if (in != null && event.kind() == WatchEvent.Kind.RENAMED_TO) {
                moving.remove(event.inode()); // listed with the directory that it came to
            }
            return;
        }
        switch (event.kind()) {
            case CREATED, LINKED -> {
                in.entries.put(event.name(), event.inode());
                if (ofDirectory) {
                    directories.put(event.inode(), new Directory(event.parent(), 0));
                }
            }
            case RENAMED_TO -> {
                in.entries.put(event.name(), event.inode());
                if (ofDirectory && moving.remove(event.inode())) {
                    directories.get(event.inode()).parent = event.parent();
                } else if (ofDirectory) {
                    list(new Unlisted(event.inode(), event.parent()), event.version());
                }
            }
            case RENAMED_FROM -> {
                in.entries.remove(event.name());
                if (ofDirectory) {
                    moving.add(event.inode());
                }
            }
            case REMOVED -> {
                if (event.name() == null) {
                    directories.remove(event.parent());
                } else {
                    in.entries.remove(event.name());
                }
            }
            case CHANGED, LABELED -> {
                // Names have no attributes.
            }
        }
    }

    /** With what is below. What left it unseen, because it was outside by then, is elsewhere by now. */
    private void forget(long directory) {
        for (long inode : directories.remove(directory).entries.values()) {
            Directory below = directories.get(inode);
            if (below != null && below.parent == directory) {
                forget(inode);
            }
        }
    }

    /** Ends the watch. The copy stays as it is. */
    @Override
    public void close() {
        if (watch != null) {
            watch.close();
            watch = null;
        }
    }
}
