package io.nokv.kv.postgres;

import io.nokv.base.port.Clock;

/** The database's wall clock, extrapolated from its last reading. Versions follow it, so a server with a wrong clock does not move them. Thread-safe. */
final class DatabaseClock implements Clock {
    static final Query READ = new Query("SELECT (extract(epoch FROM clock_timestamp()) * 1000000)::bigint");

    private final Clock local;
    private volatile long offsetNanos;

    DatabaseClock(Clock local) {
        this.local = local;
    }

    /** Records a result of {@link #READ} that has just arrived. */
    void observe(long micros) {
        offsetNanos = (micros * 1_000) - local.bootNanos();
    }

    @Override
    public long monotonicNanos() {
        return local.monotonicNanos();
    }

    @Override
    public long wallNanos() {
        return local.bootNanos() + offsetNanos;
    }
}
