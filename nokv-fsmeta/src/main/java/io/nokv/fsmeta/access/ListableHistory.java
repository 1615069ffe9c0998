package io.nokv.fsmeta.access;

import io.nokv.base.memory.BoundedCache;
import io.nokv.fsmeta.acl.PosixAcl;
import io.nokv.fsmeta.api.Identity;
import io.nokv.fsmeta.api.JournalEntry;
import io.nokv.fsmeta.api.JournalInfo;
import io.nokv.fsmeta.api.JournalQuery;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.Principals;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.Rows;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.fsmeta.exec.read.Permissions;
import io.nokv.fsmeta.record.Inodes;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The times at which one identity could list the directories of a mount, according to its journal. It stands in for the permissions of removed directories.
 *
 * <p>Invariant: a recorded directory was listable before and after every commit from its recorded version on. For example, another user's directory with mode
 * 0700 gets mode 0755 at version 5, and is deleted at 9. Its version is 6, so a file that was deleted from it at 4 stays hidden. Thread-safe.
 */
final class ListableHistory {
    /** The version of a directory whose last state is not listable. */
    static final long NEVER = Long.MAX_VALUE;

    private static final long MAX_BYTES = 64 << 20;
    private static final long DIRECTORY_BYTES = 72;

    /**
     * @param who null if modes do not count
     * @param login the login that private directories exclude; {@link Principals#NO_ID} if they exclude nobody
     * @param recordsAll whether to record every changed directory, instead of only those that were deleted or became listable
     */
    record Key(String mount, @Nullable Identity who, long login, boolean recordsAll) {}

    /** The histories of a server. Each call reads only the changes since the last one. Thread-safe. */
    static final class Cache {
        private final BoundedCache<Key, ListableHistory> histories = new BoundedCache<>(MAX_BYTES * 3 / 2,
                (_, history) -> history.bytes());

        ListableHistory latest(LocalNamespace all, Key key, Runnable tick) {
            try (NamespaceView view = CallGuard.latest(all)) {
                JournalInfo info = view.journals().info(key.mount);
                ListableHistory history = histories.get(key);
                // A restarted or fully replaced journal may lack changes that the history has not read.
                if (history == null || info == null || info.completeAfter() > history.startVersion) {
                    history = new ListableHistory(key, view.version());
                }
                try (Rows<JournalEntry> rows = view.journals().scan(key.mount,
                        JournalQuery.ALL.withAfterId(history.lastId), tick)) {
                    for (JournalEntry change = rows.next(); change != null; change = rows.next()) {
                        history.add(change);
                    }
                } finally {
                    histories.put(key, history);
                }
                return history;
            }
        }
    }

    private final Key key;
    private final long startVersion;
    private final Map<Long, Long> versions = new ConcurrentHashMap<>();
    /** The last recorded ancestors of each directory that has moved. */
    private final Map<Long, List<Long>> movedBelow = new ConcurrentHashMap<>();
    private long movedBytes;
    private volatile long lastId;
    private volatile long gapVersion;

    private ListableHistory(Key key, long startVersion) {
        this.key = key;
        this.startVersion = startVersion;
    }

    private synchronized long bytes() {
        return movedBytes + DIRECTORY_BYTES * (4 + versions.size());
    }

    private synchronized void add(JournalEntry change) {
        if (change.id() <= lastId) {
            return;
        }
        if (bytes() > MAX_BYTES) {
            throw new NamespaceException(Reason.TOO_LARGE,
                    "cannot check the permissions of a removed directory: the journal of mount " + key.mount
                            + " has too many directories; shorten its retention, or read it as a user without a uid");
        }
        if (change.kind() == JournalEntry.Kind.GAP) {
            gapVersion = change.version();
        } else if (change.kind().isOfFiles() && Inodes.mayBeDirectory(change.inode())) {
            addDirectory(change);
        }
        lastId = change.id();
    }

    private void addDirectory(JournalEntry change) {
        JournalEntry.Place place = change.place();
        JournalEntry.Place oldPlace = change.oldPlace();
        boolean moves = place != null && (oldPlace != null
                ? !oldPlace.directories().equals(place.directories())
                : change.kind() == JournalEntry.Kind.CREATE && change.before() != null);
        if (place != null && (moves || movedBelow.containsKey(change.inode()))
                && movedBelow.put(change.inode(), place.directories()) == null) {
            movedBytes += DIRECTORY_BYTES + (long) BoundedCache.LONG_BYTES * place.directories().size();
        }
        JournalEntry.State before = change.before();
        JournalEntry.State last = change.after() != null ? change.after() : before;
        Long known = versions.get(change.inode());
        boolean isListable = last != null && isListable(last);
        if (isListable && ((before != null && !isListable(before)) || (known != null && known == NEVER))) {
            versions.put(change.inode(), change.version() + 1);
        } else if (known != null || key.recordsAll || change.kind() == JournalEntry.Kind.DELETE) {
            versions.put(change.inode(), isListable ? Objects.requireNonNullElse(known, 0L) : NEVER);
        }
    }

    private boolean isListable(JournalEntry.State state) {
        Identity who = key.who;
        return (key.login == Principals.NO_ID || !state.attributes().excludes(key.login))
                && (who == null || permits(who, state, Permissions.READ | Permissions.SEARCH));
    }

    /** Returns whether a state grants permissions. One whose extended attributes were not recorded grants none, because it may have an ACL. */
    static boolean permits(Identity who, JournalEntry.State state, int wanted) {
        List<Xattr> xattrs = state.xattrs();
        return xattrs != null && Permissions.permits(who, state.attributes(), wanted,
                _ -> xattrs.stream().filter(xattr -> xattr.name().equals(PosixAcl.ACCESS)).map(Xattr::value).findFirst()
                        .orElse(null));
    }

    /** Returns the last recorded ancestors of a directory from the root down, or null if it has never moved. */
    @Nullable
    List<Long> movedBelow(long directory) {
        return movedBelow.get(directory);
    }

    boolean contains(long directory) {
        return versions.containsKey(directory);
    }

    /** Returns the version from which a directory has been listable. The caller must check the last permissions of one that is not recorded. */
    long listableSince(long directory) {
        return Math.max(gapVersion + 1, versions.getOrDefault(directory, 0L));
    }
}
