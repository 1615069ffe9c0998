package io.nokv.kv.gc;

import io.nokv.base.error.NokvException;
import io.nokv.base.port.Ports;
import io.nokv.lsm.Engine;
import io.nokv.lsm.Family;
import io.nokv.lsm.Range;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * The task that compacts a store while a disk is full. Compaction is what finds and removes garbage, and it is normally driven by new writes, which a
 * full disk has stopped. Thread-safe.
 */
public final class SpaceRecovery implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(SpaceRecovery.class.getName());
    private static final long MIN_PAUSE_NANOS = 2_000_000_000L;
    private static final long MAX_PAUSE_NANOS = 30_000_000_000L;
    /** The pause after a round is at least this many times as long as the round. */
    private static final int PAUSE_PER_WORK = 3;
    /**
     * The delay of the one round that follows a shortage. The round that ends the shortage may have found only the first part of a large deletion,
     * and the rest would stay until the disk is full again.
     */
    private static final int POLLS_UNTIL_LAST_ROUND = (int) (MAX_PAUSE_NANOS / MIN_PAUSE_NANOS);
    private static final double VALUE_GARBAGE_SHARE = 0.1;

    private final Engine engine;
    private final Ports ports;
    private final BooleanSupplier isNeeded;
    private final Runnable sweep;
    private volatile boolean closed;
    /** Used only by the task, whose runs do not overlap. */
    private int pollsUntilLastRound;

    /** @param sweep deletes the garbage that a compaction has reported */
    public SpaceRecovery(Engine engine, Ports ports, BooleanSupplier isNeeded, Runnable sweep) {
        this.engine = engine;
        this.ports = ports;
        this.isNeeded = isNeeded;
        this.sweep = sweep;
    }

    /** Starts the task, unless the engine has no reserve in which to compact. */
    public void start() {
        if (engine.diskReserve() != null) {
            schedule(MIN_PAUSE_NANOS, MIN_PAUSE_NANOS);
        }
    }

    private void schedule(long pauseNanos, long backoffNanos) {
        ports.scheduler().after(pauseNanos, "space-recovery", () -> {
            if (closed) {
                return;
            }
            if (!isNeeded.getAsBoolean()) {
                if (pollsUntilLastRound > 0 && --pollsUntilLastRound == 0) {
                    runRound();
                }
                schedule(MIN_PAUSE_NANOS, MIN_PAUSE_NANOS);
                return;
            }
            pollsUntilLastRound = POLLS_UNTIL_LAST_ROUND;
            long began = ports.clock().monotonicNanos();
            runRound();
            if (!closed) {
                schedule(Math.max(backoffNanos, PAUSE_PER_WORK * (ports.clock().monotonicNanos() - began)),
                        Math.min(MAX_PAUSE_NANOS, 2 * backoffNanos));
            }
        });
    }

    private void runRound() {
        // A step that finds no room may fit after a later one has freed some.
        for (Runnable step : List.<Runnable>of(() -> engine.compact(Family.WRITE, Range.ALL), sweep,
                () -> engine.compact(Family.DEFAULT, Range.ALL), () -> engine.compact(Family.LOCK, Range.ALL),
                () -> engine.collectValues(VALUE_GARBAGE_SHARE))) {
            try {
                step.run();
            } catch (NokvException e) {
                LOG.log(System.Logger.Level.DEBUG, "a step of freeing disk space failed; the next round repeats it", e);
            }
        }
    }

    /** Starts no further round. Closing the engine ends the current one. */
    @Override
    public void close() {
        closed = true;
    }
}
