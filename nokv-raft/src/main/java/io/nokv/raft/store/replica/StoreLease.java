package io.nokv.raft.store.replica;

import java.util.Arrays;
import java.util.List;

/** The lease of a hibernating leader. The heartbeats between stores renew it, so it costs nothing per region. Immutable. */
final class StoreLease {
    /** A voter on {@code store} that has agreed to hibernate under {@code token}. */
    record Supporter(long store, long token) {}

    private final StoreLinks links;
    private final List<Supporter> supporters;
    private final long leaseNanos;

    /** @param supporters all voters except the leader */
    StoreLease(StoreLinks links, List<Supporter> supporters, long leaseNanos) {
        this.links = links;
        this.supporters = List.copyOf(supporters);
        this.leaseNanos = leaseNanos;
    }

    /** Returns how many supporters form a majority with the leader. */
    private int needed() {
        return (supporters.size() + 1) / 2;
    }

    /** Returns the end of the lease on the boot clock, or {@code nowNanos} if it has ended. */
    long endNanos(long nowNanos) {
        if (supporters.isEmpty()) {
            return nowNanos + leaseNanos;
        }
        long[] left = new long[supporters.size()];
        for (int i = 0; i < left.length; i++) {
            Supporter supporter = supporters.get(i);
            StoreLinks.Acknowledgement latest = links.acknowledgement(supporter.store);
            if (latest != null && latest.token() == supporter.token) {
                left[i] = Math.max(0, latest.sentNanos() + leaseNanos - nowNanos);
            }
        }
        Arrays.sort(left);
        return nowNanos + left[left.length - needed()];
    }

    /** Returns whether enough supporters are alive and have not withdrawn their token. */
    boolean isRenewable() {
        return supporters.stream().filter(supporter -> {
            StoreLinks.Acknowledgement latest = links.acknowledgement(supporter.store);
            return latest != null && latest.token() == supporter.token && links.isAlive(supporter.store);
        }).count() >= needed();
    }
}
