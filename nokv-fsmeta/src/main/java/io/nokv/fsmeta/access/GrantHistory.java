package io.nokv.fsmeta.access;

import io.nokv.base.memory.BoundedCache;
import io.nokv.fsmeta.api.JournalEntry;
import io.nokv.fsmeta.api.JournalQuery;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.Rows;
import io.nokv.fsmeta.api.User;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The grants and revocations in one mount's journal. A grant was held at a version if its next change is a revocation, or if it has no later change and is held
 * now. For example, after a revocation at 5 and a grant at 8, it was held at 4 and 9, but not at 6. Thread-safe.
 */
final class GrantHistory {
    /** The histories of all mounts. Each call reads only the changes since the last one. Thread-safe. */
    static final class Cache {
        private static final long MAX_BYTES = 16 << 20;
        private static final long CHANGE_BYTES = 192;

        private final BoundedCache<String, GrantHistory> byMount = new BoundedCache<>(MAX_BYTES,
                (_, history) -> CHANGE_BYTES * (1 + history.size()));

        GrantHistory latest(LocalNamespace all, String mount) {
            GrantHistory history = Objects.requireNonNullElseGet(byMount.get(mount), GrantHistory::new);
            try (NamespaceView view = CallGuard.latest(all);
                    Rows<JournalEntry> rows = view.journals().scan(mount, JournalQuery.ALL.withAfterId(history.lastId),
                            () -> {})) {
                for (JournalEntry change = rows.next(); change != null; change = rows.next()) {
                    history.add(change);
                }
            }
            byMount.put(mount, history);
            return history;
        }
    }

    /** The changes of one user or role, by version: whether the grant was held before that commit. */
    private static final class Grantee {
        private final Map<Long, NavigableMap<Long, Boolean>> directories = new HashMap<>();
        private final Map<String, NavigableMap<Long, Boolean>> roles = new HashMap<>();
    }

    private static final Grantee UNCHANGED = new Grantee();

    private final Map<String, Grantee> grantees = new HashMap<>();
    private volatile long lastId;
    private long size;

    private synchronized long size() {
        return size;
    }

    private synchronized void add(JournalEntry change) {
        if (change.id() <= lastId) {
            return;
        }
        String name = change.details().get("grantee");
        if (change.kind() == JournalEntry.Kind.CREATE_USER) {
            grantees.remove(change.details().getOrDefault("user", ""));
        } else if (name != null && !change.details().containsKey("view")) {
            Grantee grantee = grantees.computeIfAbsent(name, _ -> new Grantee());
            String role = change.details().get("role");
            NavigableMap<Long, Boolean> changes = role == null
                    ? grantee.directories.computeIfAbsent(change.inode(), _ -> new TreeMap<>())
                    : grantee.roles.computeIfAbsent(role, _ -> new TreeMap<>());
            // A change of the privilege is a revocation and a grant in one commit.
            changes.merge(change.version(), change.kind() == JournalEntry.Kind.REVOKE, Boolean::logicalOr);
            size++;
        }
        lastId = change.id();
    }

    /**
     * Returns whether a user had a grant on a directory at a version, directly or through the roles of that time.
     *
     * @param current the users and roles by name, which must not be newer than this history
     */
    synchronized boolean wasGranted(Map<String, User> current, String user, String mount, long directory,
            long version) {
        Set<String> reached = new HashSet<>(Set.of(user));
        Queue<String> pending = new ArrayDeque<>(reached);
        for (String name = pending.poll(); name != null; name = pending.poll()) {
            User now = current.get(name);
            Grantee past = grantees.getOrDefault(name, UNCHANGED);
            boolean isGranted = now != null && now.grants().stream()
                    .anyMatch(grant -> grant.mount().equals(mount) && grant.directory() == directory);
            if (wasHeld(past.directories.get(directory), isGranted, version)) {
                return true;
            }
            List<String> roles = now == null ? List.of() : now.memberOf();
            for (String role : Stream.concat(roles.stream(), past.roles.keySet().stream()).toList()) {
                if (wasHeld(past.roles.get(role), roles.contains(role), version) && reached.add(role)) {
                    pending.add(role);
                }
            }
        }
        return false;
    }

    private static boolean wasHeld(@Nullable NavigableMap<Long, Boolean> changes, boolean isHeld, long version) {
        Map.Entry<Long, Boolean> next = changes == null ? null : changes.higherEntry(version);
        return next == null ? isHeld : next.getValue();
    }
}
