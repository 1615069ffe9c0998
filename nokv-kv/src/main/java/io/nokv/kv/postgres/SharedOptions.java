package io.nokv.kv.postgres;

import io.nokv.base.port.Clock;
import org.jspecify.annotations.Nullable;

/**
 * The settings of one active server.
 *
 * @param place identifies the process to operators
 * @param address HOST:PORT at which the other active servers reach it
 * @param leaseMillis how long after its last renewal the other servers evict it
 * @param versionClock the clock that versions follow, which all servers must share; null for that of the database
 */
public record SharedOptions(String place, String address, long leaseMillis, @Nullable Clock versionClock) {
    public static SharedOptions of(String place, String address) {
        return new SharedOptions(place, address, Lease.MILLIS, null);
    }

    long renewalNanos() {
        return Math.min(leaseMillis, Lease.MILLIS) * 1_000_000 / 12;
    }

    /** Returns how long a silent server keeps the locks of a transaction. */
    long idleMillis() {
        return leaseMillis / 2;
    }
}
