package io.nokv.kv.cluster;

import io.nokv.base.error.NokvException;
import io.nokv.base.port.Ports;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/** A condition that stays true once it holds, and whose check may wait for another node. The check runs in the background. Thread-safe. */
final class PolledCondition {
    private static final long INTERVAL_NANOS = 10_000_000_000L;

    private final Ports ports;
    private final BooleanSupplier check;
    private final AtomicLong nextCheckNanos;
    private volatile boolean holds;

    PolledCondition(Ports ports, BooleanSupplier check) {
        this.ports = ports;
        this.check = check;
        this.nextCheckNanos = new AtomicLong(ports.clock().monotonicNanos());
    }

    /** Returns whether the condition is known to hold. Does not wait. */
    boolean holds() {
        if (!holds) {
            long due = nextCheckNanos.get();
            long now = ports.clock().monotonicNanos();
            if (now - due >= 0 && nextCheckNanos.compareAndSet(due, now + INTERVAL_NANOS)) {
                ports.scheduler().execute("format-check", this::poll);
            }
        }
        return holds;
    }

    private void poll() {
        try {
            if (check.getAsBoolean()) {
                holds = true;
            }
        } catch (NokvException _) {
            // A later call starts the next check.
        }
    }
}
