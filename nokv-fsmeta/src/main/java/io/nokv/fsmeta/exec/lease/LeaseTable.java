package io.nokv.fsmeta.exec.lease;

import io.nokv.base.port.Clock;
import io.nokv.base.port.Promise;
import io.nokv.base.port.Scheduler;
import io.nokv.fsmeta.api.DirectoryLease;
import io.nokv.fsmeta.exec.lease.Holder.Lease;
import io.nokv.fsmeta.exec.lease.Holder.Recall;
import io.nokv.fsmeta.exec.lease.LeaseService.Grant;
import io.nokv.fsmeta.txn.CommitGate;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The holders and their leases. The invariant is that a commit gets its timestamp only while no other holder has a valid lease that it concerns. A later
 * lease is read at a version that includes the commit. No method waits. Thread-safe.
 */
final class LeaseTable implements CommitGate.FootprintCheck {
    static final long TERM_NANOS = TimeUnit.MILLISECONDS.toNanos(DirectoryLease.TERM_MILLIS);
    /** The result of {@link #grant} for a lease that is granted. */
    static final int GRANTED = 0;
    /** The result of {@link #grant} if the obstacle is a waiting commit, or a lack of room. */
    static final int RETRY_SOON_MILLIS = 20;
    /** The footprint of a commit whose writes were not examined. It is admitted only while the table is not {@linkplain #isInUse in use}. */
    static final byte[] UNKNOWN_FOOTPRINT = new byte[0];
    /** An idle holder keeps its leases for this long, so that one renewal makes its copies valid again. They delay no commit. */
    private static final long IDLE_NANOS = TimeUnit.MINUTES.toNanos(10);
    /** The list of all recalled leases of a holder must fit into one response. */
    private static final int MAX_HOLDER_WEIGHT = 100_000;

    private final Clock clock;
    private final Scheduler scheduler;
    /** The limit on the number of holders, leases and their ancestors together. */
    private int maxWeight;
    private final Map<Long, Holder> holders = new LinkedHashMap<>();
    private final Map<Directory, List<Lease>> leases = new HashMap<>();
    private final RecentChanges recent = new RecentChanges(TERM_NANOS);
    /** The rejected commits, with the time until which each denies the leases that it concerns. */
    private final Map<Footprint, Long> reservations = new HashMap<>();
    /** The end of the leases that an earlier process or leader may have granted. Null once it has passed. */
    private volatile @Nullable Recall grace;
    private volatile boolean hasHolders;
    /** The latest admitted commit that may have changed a directory, and the latest that may have moved one. */
    private long admittedVersion;
    private long movedVersion;
    private int weight;
    private long sweptNanos;

    /** @param graceEndNanos the time until which the leases of an earlier process or leader may be valid */
    LeaseTable(Clock clock, Scheduler scheduler, long graceEndNanos) {
        this.clock = clock;
        this.scheduler = scheduler;
        this.sweptNanos = clock.monotonicNanos();
        this.grace = graceEndNanos - sweptNanos > 0 ? new Recall(graceEndNanos, scheduler.promise()) : null;
    }

    synchronized void limit(int max) {
        maxWeight = max;
    }

    /** Returns whether the table accepts holders. */
    synchronized boolean isOpen() {
        return maxWeight > 0;
    }

    /** Returns whether any lease may be valid. */
    boolean isInUse() {
        return hasHolders || grace != null;
    }

    // ---- commits ------------------------------------------------------------------------------------------------

    /** Recalls the leases that a commit concerns, and admits the commit if they have all ended. */
    @Override
    public synchronized boolean admits(byte[] footprint, long version) {
        if (footprint.length == 0) {
            if (isInUse()) {
                return false;
            }
            recordAdmission(version, true);
            return true;
        }
        Footprint commit = Footprint.decode(footprint);
        List<Recall> pending = recallAll(commit);
        long holder = find(commit.caller()) == null ? 0 : commit.caller().holder();
        long now = clock.monotonicNanos();
        commit.directories().forEach(directory -> recent.add(directory, holder, now));
        if (!pending.isEmpty()) {
            return false;
        }
        if (!reservations.isEmpty()) {
            reservations.remove(commit);
        }
        recordAdmission(version, commit.mayMove());
        return true;
    }

    private void recordAdmission(long version, boolean mayMove) {
        admittedVersion = version;
        movedVersion = mayMove ? version : movedVersion;
    }

    /** Returns the version of the latest admitted commit. That commit need not be durable yet, and may have failed. */
    synchronized long admittedVersion() {
        return admittedVersion;
    }

    /**
     * Returns the recalls for which a rejected commit must wait. The leases that it concerns are denied until it is admitted, but at most for
     * {@code retryNanos} after that wait.
     */
    synchronized List<Recall> reserve(Footprint commit, long retryNanos) {
        List<Recall> pending = recallAll(commit);
        long now = clock.monotonicNanos();
        long waitNanos = pending.stream().mapToLong(recall -> recall.deadlineNanos() - now).max().orElse(0);
        reservations.put(commit, now + waitNanos + retryNanos);
        return pending;
    }

    /** Recalls the leases that a commit concerns, and returns the recalls that have not ended. */
    private List<Recall> recallAll(Footprint commit) {
        sweep();
        Holder own = find(commit.caller());
        List<Lease> concerned = new ArrayList<>(0);
        for (Directory directory : commit.directories()) {
            for (Lease lease : leases.getOrDefault(directory, List.of())) {
                if (!lease.holder.equals(own)) {
                    concerned.add(lease);
                }
            }
        }
        if (commit.mayMove()) {
            for (Holder holder : holders.values()) {
                if (commit.concernsAll() || mayHide(commit, holder, holder.equals(own))) {
                    holder.pathEpoch++;
                    concerned.addAll(holder.leases.values());
                }
            }
        }
        return pendingRecalls(concerned);
    }

    /** Recalls leases, and returns the recalls that have not ended. The grace period counts as one of them. */
    private List<Recall> pendingRecalls(List<Lease> concerned) {
        long now = clock.monotonicNanos();
        List<Recall> pending = new ArrayList<>(0);
        Recall earlier = grace;
        if (earlier != null && earlier.deadlineNanos() - now > 0) {
            pending.add(earlier);
        }
        for (Lease lease : concerned) {
            Recall recall = recall(lease);
            if (recall.deadlineNanos() - now > 0) {
                pending.add(recall);
            }
        }
        return pending;
    }

    /** Returns whether a move may take leased directories out of a user's grants. The user's own move does not, but its target must be watched. */
    private static boolean mayHide(Footprint commit, Holder holder, boolean isOwn) {
        return !holder.paths.isEmpty() && commit.moves().entrySet().stream()
                .anyMatch(move -> move.getKey().mount() == holder.mount
                        && holder.paths.containsKey(move.getKey().inode())
                        && !(isOwn && holder.paths.getOrDefault(move.getValue(), -1) == holder.pathEpoch));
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

    /** Implements {@link LeaseService#grant}. */
    synchronized int grant(Grant request) {
        Holder holder = find(request.caller());
        if (holder == null || holder.mount != request.mount() || holder.isRetired) {
            return RETRY_SOON_MILLIS;
        }
        boolean isPathOutdated = !request.path().isEmpty() && movedVersion > request.pathVersion();
        if (isPathOutdated || !supersedeLease(holder, request.lease()) || !makeRoomFor(holder, request)) {
            return RETRY_SOON_MILLIS;
        }
        // The path is watched even if the lease is denied. The holder can then move directories into it without losing its other leases.
        watchPath(holder, request.path());
        long now = clock.monotonicNanos();
        if (recent.hasChangeByOthers(request.directory(), holder.id, now)) {
            return (int) DirectoryLease.TERM_MILLIS;
        }
        if (isReserved(request, now)) {
            return RETRY_SOON_MILLIS;
        }
        addLease(holder, request);
        return GRANTED;
    }

    /**
     * Releases an older lease of the holder on the same directory, because a holder drops its copy before it requests another lease. Returns false if the
     * request is obsolete, because the wanted lease is recalled or a later lease exists.
     */
    private boolean supersedeLease(Holder holder, DirectoryLease wanted) {
        Lease held = holder.leases.get(wanted.directory());
        if (held != null && held.name.id() < wanted.id()) {
            release(held);
            return true;
        }
        return held == null || (held.name.equals(wanted) && held.recall == null);
    }

    private boolean makeRoomFor(Holder holder, Grant request) {
        int newLeases = holder.leases.containsKey(request.lease().directory()) ? 0 : 1;
        int newAncestors = (int) request.path().stream().filter(up -> !holder.paths.containsKey(up)).count();
        return newLeases + newAncestors == 0 || makeRoom(holder, newLeases + newAncestors);
    }

    private void watchPath(Holder holder, List<Long> path) {
        for (long directory : path) {
            if (holder.paths.put(directory, holder.pathEpoch) == null) {
                weight++;
            }
        }
    }

    /** Returns whether a rejected commit is about to try again, and would have to recall the requested lease. */
    private boolean isReserved(Grant request, long now) {
        return reservations.entrySet().stream()
                .anyMatch(reserved -> reserved.getValue() - now > 0 && reserved.getKey().concerns(request));
    }

    /** Adds the lease, unless the holder has it and only reads more of the directory. */
    private void addLease(Holder holder, Grant request) {
        if (!holder.leases.containsKey(request.lease().directory())) {
            Lease lease = new Lease(holder, request.lease());
            holder.leases.put(request.lease().directory(), lease);
            leases.computeIfAbsent(request.directory(), _ -> new ArrayList<>(1)).add(lease);
            weight++;
        }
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
        Holder holder = holders.get(caller.holder());
        return holder != null && holder.owner == caller.owner() ? holder : null;
    }

    /** Adds a holder, unless there is no room or its id is taken. Its first renewal then ends it. */
    synchronized void register(long mount, Caller caller) {
        if (!holders.containsKey(caller.holder()) && makeRoom(null, 1)) {
            holders.put(caller.holder(), new Holder(caller.holder(), mount, caller.owner(), clock.monotonicNanos()));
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

    /** Ends the grace period when it is due. Once in a term, also removes the idle holders and the expired reservations. */
    private void sweep() {
        long now = clock.monotonicNanos();
        Recall earlier = grace;
        if (earlier != null && now - earlier.deadlineNanos() >= 0) {
            grace = null;
        }
        if (now - sweptNanos >= TERM_NANOS) {
            sweptNanos = now;
            removeExpired(IDLE_NANOS, null);
            reservations.values().removeIf(endNanos -> now - endNanos >= 0);
        }
    }

    private void removeExpired(long forNanos, @Nullable Holder spared) {
        long now = clock.monotonicNanos();
        holders.values().stream().filter(holder -> now - holder.expiryNanos > forNanos && !holder.equals(spared))
                .toList().forEach(this::remove);
    }

    /** Ends all waits for this table. The leases stay valid, so the table still rejects the commits that they concern. */
    synchronized void wakeAll() {
        List<Lease> recalled = new ArrayList<>();
        for (Holder holder : holders.values()) {
            holder.wake();
            recalled.addAll(holder.recalled);
        }
        pendingRecalls(recalled).forEach(recall -> recall.ended().complete(null));
    }

    /** Retires all holders, leaves no room for new ones, and returns the recalls that have not ended. */
    synchronized List<Recall> close() {
        maxWeight = 0;
        List<Lease> all = new ArrayList<>();
        for (Holder holder : holders.values()) {
            holder.isRetired = true;
            holder.wake();
            all.addAll(holder.leases.values());
        }
        return pendingRecalls(all);
    }

    /** Returns the number of holders, leases and their ancestors. */
    synchronized int weight() {
        return weight;
    }
}
