package io.nokv.sim.cluster;

import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.NamePage;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.Namespace.Watch;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.WatchEvent;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.sim.namespace.Clients;
import io.nokv.sim.world.SimEntropy;
import io.nokv.sim.world.World;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Keeps a copy of the tree by watching every directory, with whoever serves, and goes on from its cursors with the next. It lists a directory
 * only when it is told that its changes are gone, which must be true. It outlives all machines.
 */
final class ClusterWatcher {
    private static final int WINDOW = 1_000;
    private static final long PATIENCE_NANOS = 1_000_000_000;

    /** The end of a leadership, and what ends a watch that is to be opened again. */
    private static final Set<Reason> PASSING = Set.of(Reason.OVERLOADED, Reason.CLOSED, Reason.UNKNOWN_OUTCOME,
            Reason.WATCH_OVERFLOW, Reason.READ_ONLY, Reason.IO_ERROR);

    /** A cursor so old that its changes are gone: the directory is to be listed. */
    private static final long UNKNOWN = 1;

    /** No directory: the key of the watch of everything. */
    private static final long WHOLE = 0;

    /** One directory as the events tell it. */
    private static final class Copy {
        private final TreeMap<FileName, Long> entries = new TreeMap<>();
        private long cursor;

        Copy(long cursor) {
            this.cursor = cursor;
        }
    }

    private final SimulatedCluster cluster;
    private final World world;
    private final SimEntropy random;
    private final TreeMap<Long, Copy> copies = new TreeMap<>();

    /** All events that the watches of directories told, less those that the watch of the whole tree told, by cursor. */
    private final TreeMap<Long, WatchEvent> toldOnce = new TreeMap<>();
    private long treeCursor;
    private long treeBegan;

    /** Only the last one may change the copies: who served before may still believe that he does. */
    private int session;
    private long heardAt;
    private boolean stopped;
    private String violation;
    private int resumed;
    private int listed;

    ClusterWatcher(SimulatedCluster cluster) {
        this.cluster = cluster;
        this.world = cluster.world();
        this.random = world.entropy("watcher");
    }

    /** How often it went on from a cursor, and how often it had to list. */
    int resumed() {
        return resumed;
    }

    int listed() {
        return listed;
    }

    void start() {
        world.driver().scheduler().start("watcher", () -> {
            while (!stopped) {
                List<ClusterProcess> all = cluster.serving();
                if (!all.isEmpty()) {
                    ClusterProcess serving = all.get(random.nextInt(all.size()));
                    int mine = ++session;
                    heardAt = world.nowNanos();
                    serving.node().scheduler().execute("watch", () -> follow(serving.namespace(), mine, false));
                    while (mine == session && world.nowNanos() - heardAt < PATIENCE_NANOS) {
                        pause(20_000_000);
                    }
                }
                pause(random.around(20_000_000));
            }
        });
    }

    private void pause(long nanos) {
        world.driver().scheduler().pause(nanos);
    }

    /** Until somebody else does, or somebody changes his mind; or until there is nothing more to hear. */
    private void follow(LocalNamespace namespace, int mine, boolean once) {
        TreeMap<Long, Watch> open = new TreeMap<>();
        try {
            if (copies.isEmpty()) {
                list(namespace, Namespace.ROOT_INODE, mine);
            }
            open.put(WHOLE, tree(namespace, mine));
            long present = once ? namespace.readVersion() : 0;
            int before;
            do {
                before = copies.size();
                for (long directory : List.copyOf(copies.keySet())) {
                    hear(namespace, directory, open, mine);
                }
                try {
                    hearTree(namespace, open.get(WHOLE), mine);
                } catch (NamespaceException e) {
                    if (e.reason() != Reason.WATCH_EXPIRED) {
                        throw e;
                    }
                    requireOld(namespace, open.get(WHOLE).cursor(), e);
                    treeCursor = mine == session ? 0 : treeCursor;
                    open.put(WHOLE, tree(namespace, mine)).close();
                }
                heardAt = mine == session ? world.nowNanos() : heardAt;
                pause(random.around(10_000_000));
            } while (mine == session && (once ? copies.size() > before || isBehind(present) : random.chance(0.97)));
        } catch (NamespaceException e) {
            if (once || !PASSING.contains(e.reason())) {
                throw e;
            }
        } catch (NokvException e) {
            if (once || !PASSING.contains(Reason.of(e.code()))) {
                throw e;
            }
        } finally {
            open.values().forEach(Watch::close);
            if (mine == session && !once) {
                session++;
            }
        }
    }

    /** A node reads the regions' logs in the background, so its watches may be behind an acknowledged change. */
    private boolean isBehind(long version) {
        return treeCursor < version || copies.values().stream().anyMatch(copy -> copy.cursor < version);
    }

    private Watch tree(LocalNamespace namespace, int mine) {
        try {
            if (treeCursor != 0) {
                return namespace.watchSubtree(Clients.MOUNT, Namespace.ROOT_INODE, treeCursor);
            }
        } catch (NamespaceException e) {
            if (e.reason() != Reason.WATCH_EXPIRED) {
                throw e;
            }
        }
        Watch watch = namespace.watchSubtree(Clients.MOUNT, Namespace.ROOT_INODE, 0);
        if (mine == session) {
            treeCursor = watch.cursor();
            treeBegan = treeCursor;
        }
        return watch;
    }

    /** After all directories were heard, so what those told and this does not is missing. */
    private void hearTree(LocalNamespace namespace, Watch watch, int mine) {
        for (WatchEvent event = watch.next(0); event != null && mine == session; event = watch.next(0)) {
            broken(event.cursor() > treeCursor, "events of the tree come once, in order",
                    event + " after " + treeCursor);
            treeCursor = event.cursor();
            toldOnce.remove(treeCursor);
        }
        if (mine == session) {
            treeCursor = watch.cursor();
            toldOnce.headMap(treeBegan, true).clear();
            toldOnce.headMap(treeCursor, true).values().removeIf(event -> isInTrash(namespace, event));
            broken(toldOnce.headMap(treeCursor, true).isEmpty(), "the watch of the tree tells everything",
                    toldOnce + " up to " + treeCursor);
        }
    }

    /** Whether the event was of a removed tree, where only numbers lead; or may have been, when nobody can say any more. */
    private static boolean isInTrash(LocalNamespace namespace, WatchEvent event) {
        // What went with the event was somewhere before.
        return isInTrash(namespace, event.parent(), event.version(),
                isInTrash(namespace, event.parent(), event.cursor() - 1, true));
    }

    /** @param gone the answer for what does not exist at {@code version} */
    private static boolean isInTrash(LocalNamespace namespace, long directory, long version, boolean gone) {
        try (NamespaceView view = namespace.view(version)) {
            if (view.batchGetAttr(Clients.MOUNT, List.of(directory)).getFirst() == null) {
                return gone;
            }
            return new String(view.pathOf(Clients.MOUNT, directory), StandardCharsets.UTF_8).startsWith("/.trash");
        } catch (NamespaceException e) {
            // No path leads to what is being reclaimed.
            if (e.reason() != Reason.NOT_FOUND && e.reason() != Reason.VERSION_TOO_OLD) {
                throw e;
            }
            return true;
        }
    }

    private void hear(LocalNamespace namespace, long directory, Map<Long, Watch> open, int mine) {
        Copy copy = copies.get(directory);
        if (copy == null) {
            // A later session has dropped it.
            return;
        }
        // While this session is paused, a later one can advance the copy's cursor.
        long resumedFrom = copy.cursor;
        try {
            Watch watch = open.get(directory);
            if (watch == null) {
                watch = namespace.watch(Clients.MOUNT, directory, resumedFrom, WINDOW);
                open.put(directory, watch);
                resumed++;
            }
            for (WatchEvent event = watch.next(0); event != null && mine == session; event = watch.next(0)) {
                apply(directory, copy, event);
            }
            if (mine == session) {
                copy.cursor = watch.cursor();
            }
        } catch (NamespaceException e) {
            if (e.reason() == Reason.WATCH_EXPIRED) {
                Watch expired = open.get(directory);
                requireOld(namespace, expired == null ? resumedFrom : expired.cursor(), e);
                list(namespace, directory, mine);
                open.remove(directory);
                if (expired != null) {
                    expired.close();
                }
            } else if (e.reason() != Reason.NOT_A_DIRECTORY && e.reason() != Reason.NOT_FOUND) {
                throw e;
            } else if (mine == session) {
                copies.remove(directory);
            }
        }
    }

    private void requireOld(LocalNamespace namespace, long cursor, NamespaceException expiry) {
        long age = (namespace.readVersion() >>> TxnRunner.LOGICAL_BITS) - (cursor >>> TxnRunner.LOGICAL_BITS);
        broken(age >= cluster.settings().kv().retentionMillis(), "changes are kept for the retention",
                "those of " + age + " ms are gone: " + expiry.getMessage());
    }

    /** The way back after a gap: the version of the listing is where to watch from. */
    private void list(LocalNamespace namespace, long directory, int mine) {
        long version = namespace.readVersion();
        Copy fresh = new Copy(version);
        List<Long> below = new ArrayList<>();
        try {
            FileName after = null;
            do {
                NamePage page = namespace.readDir(Clients.MOUNT, directory, after, 100, version);
                for (NamePage.Item item : page.items()) {
                    fresh.entries.put(item.name(), item.inode());
                    if (item.type() == FileType.DIRECTORY) {
                        below.add(item.inode());
                    }
                }
                after = page.next();
            } while (after != null);
        } catch (NamespaceException e) {
            if (e.reason() != Reason.NOT_FOUND && e.reason() != Reason.VERSION_TOO_OLD) {
                throw e;
            }
            if (mine == session && e.reason() == Reason.NOT_FOUND) {
                copies.remove(directory);
            }
            return;
        }
        if (mine == session) {
            listed++;
            copies.put(directory, fresh);
            // Whoever has no copy yet is listed for want of a cursor.
            below.forEach(inode -> copies.putIfAbsent(inode, new Copy(UNKNOWN)));
        }
    }

    private void apply(long directory, Copy copy, WatchEvent event) {
        broken(event.cursor() > copy.cursor && event.parent() == directory, "events come once, in order",
                event + " after " + copy.cursor);
        copy.cursor = event.cursor();
        if (event.cursor() > treeCursor) {
            toldOnce.put(event.cursor(), event);
        }
        if (event.name() == null) {
            return;
        }
        Long before = copy.entries.get(event.name());
        boolean fits = switch (event.kind()) {
            case CREATED, LINKED, RENAMED_TO -> before == null;
            case LABELED -> false;
            case REMOVED, RENAMED_FROM, CHANGED -> before != null && before == event.inode();
        };
        broken(fits, "events fit the copy", event + " while the name is " + before);
        switch (event.kind()) {
            case CREATED, LINKED, RENAMED_TO -> {
                copy.entries.put(event.name(), event.inode());
                // What is no directory is refused when it is to be watched. What moved may have changed before this is heard.
                copies.putIfAbsent(event.inode(),
                        new Copy(event.kind() == WatchEvent.Kind.CREATED ? event.cursor() : UNKNOWN));
            }
            case REMOVED, RENAMED_FROM -> copy.entries.remove(event.name());
            case CHANGED, LABELED -> {
                // The copy has no attributes.
            }
        }
    }

    private void broken(boolean holds, String rule, String what) {
        if (!holds && violation == null) {
            violation = rule + " is broken: " + what;
        }
    }

    /** Hears the rest and compares; nobody changes anything any more. On a flow of the machine that serves. */
    void check(ClusterProcess process) {
        LocalNamespace namespace = process.namespace();
        stopped = true;
        int mine = ++session;
        follow(namespace, mine, true);
        if (violation == null) {
            compare(namespace, Namespace.ROOT_INODE, "");
        }
        if (violation != null) {
            throw new AssertionError(violation);
        }
    }

    private void compare(LocalNamespace namespace, long directory, String path) {
        TreeMap<FileName, Long> entries = new TreeMap<>();
        for (NamePage.Item item : namespace.readDir(Clients.MOUNT, directory, null, Namespace.MAX_PAGE, 0).items()) {
            entries.put(item.name(), item.inode());
            if (item.type() == FileType.DIRECTORY) {
                compare(namespace, item.inode(), path + "/" + item.name());
            }
        }
        Copy copy = copies.get(directory);
        broken(copy != null && copy.entries.equals(entries), "the copy is the tree", "directory " + path + " has "
                + entries + " and its copy " + (copy == null ? null : copy.entries));
    }
}
