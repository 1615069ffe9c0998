package io.nokv.control.coordinator;

import io.nokv.control.schedule.Scheduling;

/**
 * The configuration of the control plane on one node.
 *
 * @param periodNanos the heartbeat interval; all other timeouts of the control plane are multiples of it
 * @param replaceAfterNanos silence after which a spare node replaces a member; 0: never
 * @param initial the settings of a cluster that this node founds
 */
public record CoordinatorOptions(long periodNanos, long replaceAfterNanos, Scheduling initial) {
    public static final CoordinatorOptions DEFAULT = new CoordinatorOptions(200_000_000L, 0, Scheduling.DEFAULT);

    public CoordinatorOptions withReplaceAfterNanos(long nanos) {
        return new CoordinatorOptions(periodNanos, nanos, initial);
    }

    /** Returns the silence after which a store no longer counts as up: 2 s by default. */
    public long silentNanos() {
        return 10 * periodNanos;
    }

    /** Returns the silence that counts as an outage, and the time that a store recovers after a silence: 10 s by default. */
    long outageNanos() {
        return 50 * periodNanos;
    }

    /** Returns how long a leadership lasts before it is moved for balance: 3 s by default. */
    long settleNanos() {
        return 15 * periodNanos;
    }

    /** Returns how long a request waits for its operators: 20 s by default. */
    long requestNanos() {
        return 100 * periodNanos;
    }
}
