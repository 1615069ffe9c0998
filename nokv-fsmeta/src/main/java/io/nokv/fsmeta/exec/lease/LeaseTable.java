package io.nokv.fsmeta.exec.lease;

import io.nokv.base.port.Clock;
import io.nokv.base.port.Promise;
import io.nokv.base.port.Scheduler;
import io.nokv.fsmeta.api.DirectoryLease;
import io.nokv.fsmeta.exec.lease.Holder.Lease;
import io.nokv.fsmeta.exec.lease.Holder.Recall;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The holders, their leases, and the commits in flight. The invariant is that a commit either finds a lease and recalls it, or is found by the request for
 * the lease, which is then denied. No method waits. Thread-safe.
 */
final class LeaseTable {
    static final long TERM_NANOS = TimeUnit.MILLISECONDS.toNanos(DirectoryLease.TERM_MILLIS);
    /** The result of {@link #grant} for a lease that is granted. */
    static final int GRANTED = 0;
    /** The result of {@link #grant} if the obstacle is a commit in flight, or a lack of room. */
    static final int RETRY_SOON_MILLIS = 20;
    /** The result of {@link #moveStamp} while a directory is being moved. */
    private static final long MOVING = -1;
    /** An idle holder keeps its leases for this long, so that one renewal makes its copies valid again. They delay no commit. */
    private static final long IDLE_NANOS = TimeUnit.MINUTES.toNanos(10);
    /** The list of all recalled leases of a holder must fit into one response. */
    private static final int MAX_HOLDER_WEIGHT = 100_000;

    /** The holder that a call names, and the user who makes it. */
    record Caller(long holder, long owner) {}

    private final Clock clock;
    private final Scheduler scheduler;
    /** The limit on the number of holders, leases and their ancestors together. */
    private int maxWeight;
    private final Map<Long, Holder> holders = new LinkedHashMap<>();
    private final Map<Directory, List<Lease>> leases = new HashMap<>();
    private final RecentChanges recent = new RecentChanges(TERM_NANOS);
    /** The number of commits in flight for each directory, and for all. */
    private final Map<Directory, Integer> changing = new HashMap<>();
    private int changingAll;
    private int movesInFlight;
    private long finishedMoves;
    /** The commits in flight that began while there was no holder. Their footprints are unknown. */
    private final AtomicLong untracked = new AtomicLong();
    private volatile boolean hasHolders;
    private int weight;
    private long sweptNanos;

    LeaseTable(Clock clock, Scheduler scheduler) {
        this.clock = clock;
        this.scheduler = scheduler;
        this.sweptNanos = clock.monotonicNanos();
    }

    synchronized void limit(int max) {
        maxWeight = max;
    }

    // ---- commits ------------------------------------------------------------------------------------------------

    /** Begins a commit without a footprint, unless there are holders. {@link #leaveUntracked} must follow if it returns true. */
    boolean enterUntracked() {
        if (hasHolders) {
            return false;
        }
        untracked.incrementAndGet();
        // In this order: a holder that registers after this check finds the count.
        if (hasHolders) {
            leaveUntracked();
            return false;
        }
        return true;
    }

    void leaveUntracked() {
        untracked.decrementAndGet();
    }

    /** Begins a commit, and returns the recalls for which it must wait. {@link #leave} must follow. */
    synchronized List<Recall> enter(Footprint commit, Caller caller) {
        sweep();
        Holder own = find(caller);
        List<Lease> concerned = new ArrayList<>(0);
        changingAll += commit.concernsAll() ? 1 : 0;
        for (Directory directory : commit.directories) {
            changing.merge(directory, 1, Integer::sum);
            for (Lease lease : leases.getOrDefault(directory, List.of())) {
                if (!lease.holder.equals(own)) {
                    concerned.add(lease);
                }
            }
        }
        if (mayMove(commit)) {
            movesInFlight++;
            for (Holder holder : holders.values()) {
                if (commit.concernsAll() || mayHide(commit, holder, holder.equals(own))) {
                    holder.pathEpoch++;
                    concerned.addAll(holder.leases.values());
                }
            }
        }
        return concerned.stream().map(this::recall).toList();
    }

    private static boolean mayMove(Footprint commit) {
        return commit.concernsAll() || !commit.moves.isEmpty();
    }

    /** Returns whether a move may take leased directories out of a user's grants. The user's own move does not, but its target must be watched. */
    private static boolean mayHide(Footprint commit, Holder holder, boolean isOwn) {
        return !holder.paths.isEmpty() && commit.moves.entrySet().stream()
                .anyMatch(move -> move.getKey().mount() == holder.mount
                        && holder.paths.containsKey(move.getKey().inode())
                        && !(isOwn && holder.paths.getOrDefault(move.getValue(), -1) == holder.pathEpoch));
    }

    synchronized void leave(Footprint commit, Caller caller) {
        long now = clock.monotonicNanos();
        long holder = find(caller) == null ? 0 : caller.holder;
        changingAll -= commit.concernsAll() ? 1 : 0;
        for (Directory directory : commit.directories) {
            changing.computeIfPresent(directory, (_, count) -> count == 1 ? null : count - 1);
            recent.add(directory, holder, now);
        }
        if (mayMove(commit)) {
            movesInFlight--;
            finishedMoves++;
        }
    }

    private Recall recall(Lease lease) {
        Recall recall = lease.recall;
        if (recall == null) {
            recall = new Recall(lease.holder.expiryNanos, scheduler.promise());
            lease.recall = recall;
            lease.holder.recalled.add(lease);
            lease.holder.hasNewRecall = true;
            lease.holder.wake();
        }
        return recall;
    }

    // ---- leases -------------------------------------------------------------------------------------------------

    /** Returns a value that is the same later only if no directory has moved in between. */
    synchronized long moveStamp() {
        return movesInFlight > 0 ? MOVING : finishedMoves;
    }

    /**
     * Records a lease. The caller then reads the directory at a version that includes all finished commits.
     *
     * @param path the directory and those above it, if their moves can hide it; otherwise empty
     * @param pathStamp the {@link #moveStamp} before the path was read
     * @return {@link #GRANTED}, or the milliseconds before which another request is pointless
     */
    synchronized int grant(long mount, Caller caller, DirectoryLease wanted, List<Long> path, long pathStamp) {
        Holder holder = find(caller);
        if (holder == null || holder.mount != mount || holder.isRetired || untracked.get() > 0 || changingAll > 0
                || (!path.isEmpty() && (pathStamp == MOVING || pathStamp != moveStamp()))) {
            return RETRY_SOON_MILLIS;
        }
        Directory directory = new Directory(mount, wanted.directory());
        Lease held = holder.leases.get(wanted.directory());
        if (held != null && held.name.id() < wanted.id()) {
            release(held); // A holder drops its copy before it requests another lease.
            held = null;
        }
        if (held != null && (held.recall != null || held.name.id() > wanted.id())) {
            return RETRY_SOON_MILLIS;
        }
        int needed = (held == null ? 1 : 0) + (int) path.stream().filter(up -> !holder.paths.containsKey(up)).count();
        if (needed > 0 && !makeRoom(holder, needed)) {
            return RETRY_SOON_MILLIS;
        }
        weight -= holder.paths.size();
        path.forEach(up -> holder.paths.put(up, holder.pathEpoch));
        weight += holder.paths.size();
        if (recent.hasChangeByOthers(directory, holder.id, clock.monotonicNanos())) {
            return (int) DirectoryLease.TERM_MILLIS;
        } else if (changing.containsKey(directory)) {
            return RETRY_SOON_MILLIS;
        } else if (held == null) {
            Lease lease = new Lease(holder, wanted);
            holder.leases.put(wanted.directory(), lease);
            leases.computeIfAbsent(directory, _ -> new ArrayList<>(1)).add(lease);
            weight++;
        }
        return GRANTED;
    }

    /** Returns whether there is room for more entries. Otherwise it recalls the oldest leases of the largest holder. */
    private boolean makeRoom(@Nullable Holder wanting, int needed) {
        if (wanting != null && wanting.weight() + needed > MAX_HOLDER_WEIGHT) {
            shrink(wanting);
            return false;
        }
        if (weight + needed > maxWeight) {
            removeExpired(0, wanting);
        }
        if (weight + needed > maxWeight) {
            holders.values().stream().max(Comparator.comparingInt(Holder::weight)).ifPresent(this::shrink);
            return false;
        }
        return true;
    }

    private void shrink(Holder holder) {
        if (holder.paths.size() > 2 * holder.leases.size()) {
            // Paths are released only with their holder.
            holder.isRetired = true;
            holder.wake();
        } else {
            holder.leases.values().stream().limit(Math.ceilDiv(holder.leases.size(), 4)).forEach(this::recall);
        }
    }

    private void release(Lease lease) {
        lease.holder.leases.remove(lease.name.directory());
        lease.holder.recalled.remove(lease);
        leases.computeIfPresent(new Directory(lease.holder.mount, lease.name.directory()), (_, all) -> {
            all.remove(lease);
            return all.isEmpty() ? null : all;
        });
        weight--;
        if (lease.recall != null) {
            lease.recall.ended().complete(null);
        }
    }

    // ---- holders ------------------------------------------------------------------------------------------------

    private @Nullable Holder find(Caller caller) {
        Holder holder = holders.get(caller.holder);
        return holder != null && holder.owner == caller.owner ? holder : null;
    }

    /** Adds a holder, unless there is no room or its id is taken. Its first renewal then ends it. */
    synchronized void register(long mount, Caller caller) {
        if (!holders.containsKey(caller.holder) && makeRoom(null, 1)) {
            holders.put(caller.holder, new Holder(caller.holder, mount, caller.owner, clock.monotonicNanos()));
            weight++;
            hasHolders = true;
        }
    }

    /** Applies the releases of a renewal. Returns the wait for a recall, or null if the renewal is to respond at once. */
    synchronized @Nullable Promise<Void> beginRenewal(Caller caller, DirectoryLease.Renewal renewal) {
        sweep();
        Holder holder = find(caller);
        if (holder == null) {
            return null;
        }
        for (DirectoryLease released : renewal.released()) {
            Lease lease = holder.leases.get(released.directory());
            if (lease != null && lease.name.id() <= released.id()) {
                release(lease);
            }
        }
        if (renewal.action() == DirectoryLease.Action.END) {
            remove(holder);
            return null;
        } else if (renewal.waitMillis() == 0 || holder.hasNewRecall || holder.isRetired) {
            return null;
        }
        holder.wake();
        holder.poll = scheduler.promise();
        return holder.poll;
    }

    /** Returns the response to a renewal that arrived at {@code arrivalNanos}. The extension and the list of recalls are one step. */
    synchronized DirectoryLease.Status endRenewal(Caller caller, boolean isExtended, long arrivalNanos) {
        Holder holder = find(caller);
        if (holder == null || holder.isRetired) {
            return DirectoryLease.Status.ENDED;
        }
        if (isExtended) {
            holder.expiryNanos = clock.monotonicNanos() + TERM_NANOS;
        }
        holder.hasNewRecall = false;
        return new DirectoryLease.Status(holder.id, Math.max(0, holder.expiryNanos - arrivalNanos),
                holder.recalled.stream().map(lease -> lease.name).toList());
    }

    private void remove(Holder holder) {
        List.copyOf(holder.leases.values()).forEach(this::release);
        weight -= holder.weight();
        holders.remove(holder.id);
        hasHolders = !holders.isEmpty();
        holder.wake();
    }

    private void sweep() {
        if (clock.monotonicNanos() - sweptNanos >= TERM_NANOS) {
            sweptNanos = clock.monotonicNanos();
            removeExpired(IDLE_NANOS, null);
        }
    }

    private void removeExpired(long forNanos, @Nullable Holder spared) {
        long now = clock.monotonicNanos();
        holders.values().stream().filter(holder -> now - holder.expiryNanos > forNanos && !holder.equals(spared))
                .toList().forEach(this::remove);
    }

    /** Retires all holders, leaves no room for new ones, and returns the recalls of all leases. */
    synchronized List<Recall> close() {
        maxWeight = 0;
        List<Recall> recalls = new ArrayList<>();
        for (Holder holder : holders.values()) {
            holder.isRetired = true;
            holder.wake();
            holder.leases.values().forEach(lease -> recalls.add(recall(lease)));
        }
        return recalls;
    }

    /** Returns the number of holders, leases and their ancestors. */
    synchronized int weight() {
        return weight;
    }
}
