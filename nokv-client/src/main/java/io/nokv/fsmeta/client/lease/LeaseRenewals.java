package io.nokv.fsmeta.client.lease;

import io.nokv.fsmeta.api.DirectoryLease;
import io.nokv.fsmeta.api.DirectoryLease.Action;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.client.RetryPolicy;
import io.nokv.fsmeta.client.lease.DirectoryCopy.Place;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/**
 * The holder of a client's leases: it renews them, receives their recalls, and releases them. The invariant is that a renewal extends the valid time only
 * together with dropping the copies that it recalls. A lease is released only after its loans have been invalidated. Thread-safe.
 */
final class LeaseRenewals {
    private static final System.Logger LOG = System.getLogger(LeaseRenewals.class.getName());
    private static final long TERM_NANOS = TimeUnit.MILLISECONDS.toNanos(DirectoryLease.TERM_MILLIS);
    private static final int POLL_MILLIS = (int) DirectoryLease.TERM_MILLIS / 4;
    /** Leases that are unused for this long are no longer extended. */
    private static final long IDLE_NANOS = 2 * TERM_NANOS;
    /** A server that grants no leases is asked again after this time, because it may have been replaced. */
    private static final long UNSUPPORTED_NANOS = TimeUnit.MINUTES.toNanos(1);
    /** The clocks of client and server may differ in speed by one part in this many. */
    private static final int DRIFT_DIVISOR = 100;
    private static final long SETTLE_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    private final Namespace namespace;
    private final String mount;
    private final LeaseHost host;
    /** Guards the fields below. */
    private final Copies copies;
    /** 0 while this client is not registered. */
    private long holder;
    private long validUntilNanos;
    private long usedNanos;
    private long pausedUntilNanos;
    private final List<DirectoryLease> released = new ArrayList<>();
    /** The former holders that the server still waits for. */
    private final List<Long> abandoned = new ArrayList<>();
    private boolean isRenewing;
    private boolean isPolling;
    private boolean isClosed;
    /** Whether the server has rejected the latest attempt to register. */
    private boolean isRejected;

    LeaseRenewals(Namespace namespace, String mount, LeaseHost host, Copies copies) {
        this.namespace = namespace;
        this.mount = mount;
        this.host = host;
        this.copies = copies;
        this.validUntilNanos = host.nanos();
        this.pausedUntilNanos = validUntilNanos;
    }

    /** Returns the current holder, or 0. The caller has the lock. */
    long holder() {
        return holder;
    }

    /** Returns false if leases are turned off, or the server grants none. The caller has the lock. */
    boolean mayLease() {
        return !isClosed && !isRejected;
    }

    /** Returns for how long the copies are still valid, which may be negative. The caller has the lock. */
    long validNanos(long now) {
        return holder == 0 ? 0 : validUntilNanos - now;
    }

    /**
     * Renews the leases if they have run out, and returns whether they are valid. It does not wait for the renewal of another thread.
     *
     * @throws NamespaceException if the server is unavailable, so that the caller does not wait for it a second time
     */
    boolean ensureValid() {
        boolean isValid;
        synchronized (copies) {
            usedNanos = host.nanos();
            isValid = validNanos(usedNanos) > 0;
            if (!isValid && (isClosed || isRenewing || usedNanos - pausedUntilNanos < 0)) {
                return false;
            }
            isRenewing |= !isValid;
        }
        isValid = isValid || renewExpired();
        synchronized (copies) {
            if (!isValid || isPolling) {
                return isValid;
            }
            isPolling = true;
        }
        host.execute(this::poll);
        return true;
    }

    private boolean renewExpired() {
        long pauseNanos = TERM_NANOS;
        try {
            if (!renew(Action.EXTEND, 0)) {
                register();
            }
        } catch (NamespaceException e) {
            if (RetryPolicy.isTemporary(e.reason())) {
                throw e;
            }
            LOG.log(System.Logger.Level.DEBUG, "cannot renew the directory leases; will retry", e);
            pauseNanos = e.reason() == Reason.UNSUPPORTED ? UNSUPPORTED_NANOS : TERM_NANOS;
            abandon();
        } finally {
            synchronized (copies) {
                isRejected = pauseNanos == UNSUPPORTED_NANOS;
                isRenewing = false;
            }
        }
        synchronized (copies) {
            long now = host.nanos();
            pausedUntilNanos = validNanos(now) > 0 ? now : now + pauseNanos;
            return validNanos(now) > 0;
        }
    }

    private void register() {
        long sentNanos = host.nanos();
        DirectoryLease.Status status = namespace.renewDirectoryLeases(mount,
                new DirectoryLease.Renewal(0, Action.EXTEND, List.of(), 0));
        synchronized (copies) {
            holder = isClosed ? 0 : status.holder();
            validUntilNanos = end(sentNanos, status);
        }
    }

    private static long end(long sentNanos, DirectoryLease.Status status) {
        return sentNanos + status.validNanos() - status.validNanos() / DRIFT_DIVISOR;
    }

    /** Waits for recalls while the server regards the leases as valid, and extends them while they are in use. */
    private void poll() {
        boolean hasFailed = false;
        while (true) {
            boolean isUsed;
            synchronized (copies) {
                long now = host.nanos();
                isUsed = now - usedNanos < IDLE_NANOS;
                if (hasFailed || holder == 0 || (!isUsed && validNanos(now) <= 0)) {
                    isPolling = false;
                    return;
                }
            }
            hasFailed = !tryRenew(isUsed ? Action.EXTEND : Action.POLL, POLL_MILLIS);
        }
    }

    private boolean tryRenew(Action action, int waitMillis) {
        try {
            renew(action, waitMillis);
            return true;
        } catch (NamespaceException e) {
            LOG.log(System.Logger.Level.DEBUG, "cannot renew the directory leases; they will run out", e);
            return false;
        }
    }

    /** Sends the queued releases, and applies the response. Returns false if this client is not registered afterwards. */
    private boolean renew(Action action, int waitMillis) {
        DirectoryLease.Renewal renewal;
        synchronized (copies) {
            List<DirectoryLease> first = released.subList(0, Math.min(released.size(), DirectoryLease.MAX_RELEASES));
            renewal = new DirectoryLease.Renewal(holder, action, List.copyOf(first), waitMillis);
            first.clear(); // If the call fails, the server repeats the recalls.
        }
        if (renewal.holder() == 0) {
            return false;
        }
        long sentNanos = host.nanos();
        DirectoryLease.Status status = namespace.renewDirectoryLeases(mount, renewal);
        boolean isAwaited = false;
        boolean isRegistered;
        synchronized (copies) {
            if (holder == renewal.holder() && status.holder() == 0) {
                abandonHolder();
            } else if (holder == renewal.holder()) {
                for (DirectoryLease lease : status.recalled()) {
                    isAwaited |= recall(lease);
                }
                validUntilNanos += Math.max(0, end(sentNanos, status) - validUntilNanos);
            }
            isRegistered = holder != 0;
        }
        drainLater(isAwaited);
        return isRegistered;
    }

    /** Drops the copy of a recalled lease. Returns true if there is none, so that the release is due now. */
    private boolean recall(DirectoryLease lease) {
        DirectoryCopy copy = copies.any(lease.directory());
        if (copy == null || !copy.lease.equals(lease)) {
            released.add(lease);
            return true;
        }
        copy.isRecalled = true;
        copies.drop(copy);
        return false;
    }

    /** Drops all copies, and continues as a new holder. A commit that is still running for the old one then recalls the new leases. */
    void abandon() {
        synchronized (copies) {
            abandonHolder();
        }
        drainLater(false);
    }

    private void abandonHolder() {
        if (validNanos(host.nanos()) > 0) {
            abandoned.add(holder);
        }
        holder = 0;
        released.clear();
        copies.dropAll();
    }

    /** Starts to drain the copies that have been dropped. The caller must not have the lock. */
    void drainLater() {
        drainLater(false);
    }

    /** @param isAwaited whether a commit waits for one of the queued releases */
    private void drainLater(boolean isAwaited) {
        List<DirectoryCopy> lent = new ArrayList<>();
        boolean mustSend = isAwaited;
        synchronized (copies) {
            long now = host.nanos();
            for (DirectoryCopy copy : copies.takeDropped()) {
                if (copy.loans.stream().allMatch(loan -> loan.hasEnded(now))) {
                    mustSend |= release(copy);
                } else {
                    lent.add(copy);
                }
            }
            mustSend |= !abandoned.isEmpty();
        }
        if (!lent.isEmpty()) {
            host.execute(() -> drain(lent));
        }
        if (mustSend) {
            host.execute(this::sendReleases);
        }
    }

    /** Queues the release of a drained copy. Returns whether it should be sent without waiting for the next renewal. */
    private boolean release(DirectoryCopy copy) {
        copies.drained(copy);
        if (copy.holder == holder) {
            released.add(copy.lease);
        }
        return copy.isRecalled || copy.holder != holder || released.size() >= DirectoryLease.MAX_RELEASES;
    }

    /** Invalidates the loans of dropped copies, and releases their leases. A dropped copy gets no new loans. */
    private void drain(List<DirectoryCopy> dropped) {
        List<DirectoryCopy> left = dropped;
        for (boolean isFirst = true; !left.isEmpty(); isFirst = false) {
            List<DirectoryCopy> unsettled = new ArrayList<>();
            boolean mustSend = false;
            for (DirectoryCopy copy : left) {
                boolean isSettled = copy.loans.stream().allMatch(NameLoan::isSettled);
                if (isSettled || isFirst) {
                    expire(copy);
                }
                if (isSettled) {
                    synchronized (copies) {
                        mustSend |= release(copy);
                    }
                } else {
                    unsettled.add(copy);
                }
            }
            if (mustSend) {
                host.execute(this::sendReleases);
            }
            left = unsettled;
            if (!left.isEmpty()) {
                host.sleep(SETTLE_POLL_NANOS);
            }
        }
    }

    /** Invalidates the attributes and the name of a directory. A rename by this client can move the name while the invalidation waits for it. */
    private void expire(DirectoryCopy copy) {
        host.expireAttributes(copy.inode());
        Place done = null;
        while (true) {
            Place place;
            synchronized (copies) {
                place = copy.place;
            }
            if (place == null || Objects.equals(place, done)) {
                return;
            }
            host.expire(place.parent(), place.name());
            done = place;
        }
    }

    private void sendReleases() {
        List<Long> ended = new ArrayList<>();
        boolean hasReleases;
        synchronized (copies) {
            abandoned.stream().filter(former -> !copies.isDraining(former)).forEach(ended::add);
            abandoned.removeAll(ended);
            hasReleases = !released.isEmpty();
        }
        if (hasReleases) {
            tryRenew(Action.POLL, 0);
        }
        for (long former : ended) {
            try {
                namespace.renewDirectoryLeases(mount, new DirectoryLease.Renewal(former, Action.END, List.of(), 0));
            } catch (NamespaceException e) {
                LOG.log(System.Logger.Level.DEBUG, "cannot end the directory leases; they will run out", e);
            }
        }
    }

    /** Ends all leases, so that no commit waits for this client. No other cache may use a loan any more. */
    void close() {
        synchronized (copies) {
            isClosed = true;
            abandonHolder();
            copies.clearDraining();
        }
        sendReleases();
    }
}
