package io.nokv.server.log;

import io.nokv.lsm.event.EngineEvent;
import io.nokv.lsm.event.EngineListener;
import java.lang.System.Logger.Level;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Says what an operator wants to know of the store: how it recovered, that its disk is slow, that writers wait, that it takes no writes
 * any more. What comes again and again is said once a minute, with how often. Thread-safe.
 */
public final class EngineLog implements EngineListener {
    private static final System.Logger LOG = System.getLogger("io.nokv.store");
    private static final long AGAIN_NANOS = 60_000_000_000L;
    /** Writers that waited for less go unnoticed. */
    private static final long STALL_NANOS = 1_000_000_000L;

    /** How often something was not said since it was said last. */
    private record Repeated(AtomicLong saidAt, AtomicLong times) {}

    private final ConcurrentHashMap<String, Repeated> repeated = new ConcurrentHashMap<>();
    /** The engine waits for nobody's terminal. */
    private final Executor executor;

    /** @param executor runs what writes the log */
    public EngineLog(Executor executor) {
        this.executor = executor;
    }

    @Override
    public void on(EngineEvent event) {
        switch (event) {
            case EngineEvent.Opened e -> say(Level.INFO, "opened the store in " + Amounts.time(e.nanos()) + ": "
                    + Amounts.count(e.tables(), "table", "tables") + ", " + (e.replayedEntries() == 0
                            ? "nothing to recover"
                            : Amounts.count(e.replayedEntries(), "entry", "entries") + " recovered from the log"),
                    null);
            case EngineEvent.Failed e -> say(Level.ERROR, "the store no longer accepts writes", e.cause());
            case EngineEvent.WritesSuspended e -> say(Level.WARNING, e.cause().getMessage(), null);
            case EngineEvent.WritesResumed _ -> say(Level.INFO, "the store accepts writes again", null);
            case EngineEvent.SlowSync e -> sometimes(
                    "a log sync took " + Amounts.time(e.nanos()) + ": the disk is slow, and every commit waits for it",
                    "sync");
            case EngineEvent.Stalled e when e.nanos() >= STALL_NANOS -> sometimes(
                    "a write stalled for " + Amounts.time(e.nanos())
                            + " waiting for compaction: writes arrive faster than the disk can handle",
                    "stall");
            default -> {
            }
        }
    }

    private void say(Level level, String message, Throwable cause) {
        executor.execute(() -> LOG.log(level, message, cause));
    }

    private void sometimes(String message, String kind) {
        long now = System.nanoTime();
        Repeated known = repeated.computeIfAbsent(kind,
                _ -> new Repeated(new AtomicLong(now - AGAIN_NANOS), new AtomicLong()));
        long last = known.saidAt().get();
        if (now - last < AGAIN_NANOS || !known.saidAt().compareAndSet(last, now)) {
            known.times().incrementAndGet();
            return;
        }
        long unsaid = known.times().getAndSet(0);
        say(Level.WARNING, message + (unsaid == 0 ? "" : "; " + unsaid + " similar messages were suppressed"), null);
    }
}
