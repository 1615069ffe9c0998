package io.nokv.raft.store.replica;

import io.nokv.base.port.Clock;
import io.nokv.raft.core.Replica;
import io.nokv.raft.region.RegionDescriptor;
import io.nokv.raft.store.ReadPermission;
import io.nokv.raft.store.RegionStatus;
import io.nokv.raft.store.state.Counters;
import io.nokv.raft.store.state.StoreRules;
import java.util.Objects;
import java.util.concurrent.atomic.LongAdder;

/**
 * Lets reads by lease pass by the loop of a region: what is published is what its replica would say if it was asked, or nothing.
 * {@link #get} on any flow, the rest on the loop.
 */
public final class LeasedReads {
    /** Lets a caller that routes by {@code version} read until the lease of {@code leading} ends. */
    private record Lease(long version, Leading leading, RegionPermission permission) {}

    /** @param storeLease null unless the region hibernates */
    private record Leading(long term, RegionDescriptor region, boolean mayHoldLease, long roundEndNanos,
            StoreLease storeLease) {
        long endNanos(long nowNanos) {
            return storeLease == null ? roundEndNanos : storeLease.endNanos(nowNanos);
        }

        boolean hasLease(long nowNanos) {
            return nowNanos - endNanos(nowNanos) < 0;
        }

        /** Returns whether a lease of this state still holds in state {@code next}, which is null after a step-down. */
        boolean isContinuedBy(Leading next) {
            return next != null && next.term == term && next.region == region && (next.mayHoldLease || !mayHoldLease);
        }
    }

    private final HostedRegion region;
    private final StoreRules rules;
    private final Counters counters;
    private final Clock clock;
    private final LongAdder count = new LongAdder();
    /** Null unless reads need not ask the loop. */
    private volatile Lease lease;
    /** Of this leader, whatever is applied; null when it is none. */
    private volatile Leading leading;

    LeasedReads(HostedRegion region, StoreRules rules, Counters counters, Clock clock) {
        this.region = region;
        this.rules = rules;
        this.counters = counters;
        this.clock = clock;
    }

    /** To be called before anybody can hear of what has happened to {@code replica}. */
    void publish(Replica replica, RegionStatus.State state) {
        boolean leads = state == RegionStatus.State.SERVING && replica.isLeader();
        RegionDescriptor descriptor = region.record().region();
        lead(leads
                ? new Leading(replica.term(), descriptor, replica.mayHoldLease(), replica.leaseEndsNanos(),
                        region.hibernation().lease())
                : null);
        Leading now = leading;
        Lease before = lease;
        if (!leads || replica.applied() < replica.committed()
                || (now.storeLease == null && !now.hasLease(clock.bootNanos()))) {
            if (before != null && rules.leaseIsWithdrawnAtOnce()) {
                lease = null;
            }
            return;
        }
        if (before == null || before.leading != now || before.permission.life() != region.life()
                || before.permission.index() != replica.applied()) {
            lease = new Lease(descriptor.epoch().version(), now,
                    new RegionPermission(region, region.life(), descriptor, replica.applied()));
        }
    }

    private void lead(Leading now) {
        Leading before = leading;
        if (!Objects.equals(before, now)) {
            leading = now;
            if (before != null && !before.isContinuedBy(now)) {
                counters.revision.incrementAndGet();
            }
        }
    }

    /** Nobody reads any more without asking. */
    void withdraw() {
        lease = null;
        lead(null);
    }

    /** See {@link io.nokv.raft.store.RaftStore#hasLease}. */
    public boolean hasLease(long term) {
        Leading leads = leading;
        return leads != null && leads.term == term && leads.hasLease(clock.bootNanos());
    }

    /** See {@link io.nokv.raft.store.RaftStore#leaseEndsNanos}. */
    public long endNanos(long term) {
        Leading leads = leading;
        long now = clock.bootNanos();
        return leads != null && leads.term == term ? leads.endNanos(now) : now;
    }

    /** See {@link io.nokv.raft.store.RaftStore#leads}. */
    public boolean leads(long term) {
        Leading leads = leading;
        return leads != null && leads.term == term;
    }

    /** What a read that was routed by {@code version} gets at once, or null when the loop is to decide. */
    public ReadPermission get(long version) {
        Lease held = lease;
        if (held == null || held.version != version || !held.leading.hasLease(clock.bootNanos())) {
            return null;
        }
        count.increment();
        return held.permission;
    }

    /** How many got it since this was asked last. */
    long takeCount() {
        return count.sumThenReset();
    }
}
