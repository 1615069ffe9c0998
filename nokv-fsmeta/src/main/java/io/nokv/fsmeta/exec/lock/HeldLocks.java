package io.nokv.fsmeta.exec.lock;

import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.api.RowLockRequest.Mode;
import io.nokv.fsmeta.exec.lock.LockService.Lock;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.txn.Span;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The row locks that the transactions of this node hold in a cluster. A new leader of a region fills its table from these records. Thread-safe. */
final class HeldLocks {
    /** The locks of one owner in the group of inodes that starts at {@code key}. */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    record Group(byte[] key, long owner, List<Lock> locks) {}

    /** A request in flight. Its grants are void if a new leader has collected one of its keys meanwhile. */
    static final class Pending {
        private final long owner;
        private final List<byte[]> keys;
        private boolean isVoid;

        private Pending(long owner, List<byte[]> keys) {
            this.owner = owner;
            this.keys = keys;
        }
    }

    private static final class Owner {
        /** An empty set stands for a region that may have a lock of this owner nevertheless. */
        final NavigableMap<byte[], Set<Lock>> groups = new TreeMap<>(Bytes.ORDER);
        int count;
        boolean isLost;
    }

    private final Map<Long, Owner> owners = new LinkedHashMap<>();
    private final Set<Pending> pending = new HashSet<>();

    /** Returns the key whose leader has a lock. The claims of a mount's consumers are with the mount's first region. */
    static byte[] keyOf(Lock lock) {
        return LockIds.isClaim(lock.mount())
                ? Keys.groupPrefix(LockIds.mountOfClaim(lock.mount()), Keys.MOUNT_GROUP)
                : Keys.groupPrefix(lock.mount(), Inodes.group(lock.inode()));
    }

    /** Registers a request before it is sent. Call {@link #finish} afterwards. */
    synchronized Pending begin(long owner, List<byte[]> keys) {
        owners.computeIfAbsent(owner, _ -> new Owner());
        Pending request = new Pending(owner, keys);
        pending.add(request);
        return request;
    }

    /** Notes that the table of {@code key} may grant a lock to an owner. */
    synchronized void touch(long id, byte[] key) {
        owners.computeIfAbsent(id, _ -> new Owner()).groups.computeIfAbsent(key, _ -> new LinkedHashSet<>());
    }

    /** Ends a request, and records its grants unless they are void. Returns whether it has recorded them. */
    synchronized boolean finish(Pending request, List<Lock> granted) {
        pending.remove(request);
        if (request.isVoid) {
            return false;
        }
        Owner owner = owners.computeIfAbsent(request.owner, _ -> new Owner());
        for (Lock lock : granted) {
            owner.count += owner.groups.computeIfAbsent(keyOf(lock), _ -> new LinkedHashSet<>()).add(lock) ? 1 : 0;
        }
        return true;
    }

    /** Returns the keys at which an owner may have locks, in order. */
    synchronized List<byte[]> keysOf(long id) {
        Owner owner = owners.get(id);
        return owner == null ? List.of() : List.copyOf(owner.groups.keySet());
    }

    /** Voids the requests of an owner, because a renewal is about to restore its locks. */
    synchronized void voidRequests(long id) {
        pending.forEach(request -> request.isVoid |= request.owner == id);
    }

    /** Forgets the locks that the leader of {@code keys} has released for a request, unless a table may have received them again meanwhile. */
    synchronized void released(Pending request, Span keys) {
        Owner owner = owners.get(request.owner);
        if (owner != null && !request.isVoid) {
            Map<byte[], Set<Lock>> groups = owner.groups.subMap(keys.from(), keys.to());
            groups.values().forEach(locks -> owner.count -= locks.size());
            groups.clear();
        }
    }

    /** Returns those of {@code locks} that an owner does not hold. */
    synchronized List<Lock> notHeld(long id, List<Lock> locks) {
        Owner owner = owners.get(id);
        return locks.stream()
                .filter(lock -> owner == null || !owner.groups.getOrDefault(keyOf(lock), Set.of()).contains(lock))
                .toList();
    }

    synchronized boolean has(long id) {
        return owners.containsKey(id);
    }

    synchronized boolean hasLocks() {
        return owners.values().stream().anyMatch(owner -> owner.count > 0);
    }

    synchronized int count(long id) {
        Owner owner = owners.get(id);
        return owner == null ? 0 : owner.count;
    }

    synchronized void remove(long id, List<Lock> locks) {
        Owner owner = owners.get(id);
        if (owner != null) {
            for (Lock lock : locks) {
                Set<Lock> group = owner.groups.get(keyOf(lock));
                owner.count -= group != null && group.remove(lock) ? 1 : 0;
            }
        }
    }

    /** Forgets an owner, and returns the keys at which it may have locks, in order. Returns null if it is unknown. */
    synchronized @Nullable List<byte[]> removeAll(long id) {
        Owner owner = owners.remove(id);
        return owner == null ? null : List.copyOf(owner.groups.keySet());
    }

    /** Forgets an owner that has no lock, because its transaction may end without a release. */
    synchronized void removeIfEmpty(long id) {
        owners.computeIfPresent(id, (_, owner) -> owner.count == 0 && !owner.isLost ? null : owner);
    }

    synchronized void markLost(long id) {
        Owner owner = owners.get(id);
        if (owner != null) {
            owner.isLost = true;
        }
    }

    synchronized boolean isLost(long id) {
        Owner owner = owners.get(id);
        return owner != null && owner.isLost;
    }

    /** Returns all locks in key order. */
    synchronized List<Group> groups() {
        List<Group> all = new ArrayList<>();
        owners.forEach((id, owner) -> owner.groups.forEach((key, locks) -> {
            if (!locks.isEmpty()) {
                all.add(new Group(key, id, List.copyOf(locks)));
            }
        }));
        all.sort(Comparator.comparing(Group::key, Bytes.ORDER));
        return all;
    }

    /** Returns whether a lock is one that plain writes must respect. */
    static boolean blocksWrites(Lock lock) {
        return lock.mode() != Mode.WRITE && !LockIds.isClaim(lock.mount());
    }

    /** Returns the locks in {@code keys} by owner, for a new leader, and voids the requests in flight for these keys. */
    synchronized Map<Long, List<Lock>> collect(Span keys) {
        for (Pending request : pending) {
            request.isVoid |= request.keys.stream().anyMatch(keys::contains);
        }
        Map<Long, List<Lock>> held = new LinkedHashMap<>();
        owners.forEach((id, owner) -> {
            List<Lock> locks = owner.groups.subMap(keys.from(), keys.to()).values().stream().flatMap(Set::stream)
                    .toList();
            if (!locks.isEmpty()) {
                held.put(id, locks);
            }
        });
        return held;
    }
}
