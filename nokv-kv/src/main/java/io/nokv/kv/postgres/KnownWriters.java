package io.nokv.kv.postgres;

import io.nokv.base.port.Promise;
import io.nokv.base.port.Scheduler;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The most advanced state of each slot that this server has seen. A database that is behind it has lost commits. Thread-safe. */
final class KnownWriters {
    private final Scheduler scheduler;
    private volatile List<Writer> writers = List.of();
    private Promise<Void> nextLogged;

    KnownWriters(Scheduler scheduler) {
        this.scheduler = scheduler;
        this.nextLogged = scheduler.promise();
    }

    List<Writer> get() {
        return writers;
    }

    long newest() {
        return Writer.newest(writers);
    }

    /** Returns the highest version in the change log. */
    long logged() {
        return writers.stream().mapToLong(Writer::logged).max().orElse(0);
    }

    /** Returns a promise that completes when {@link #logged} grows. */
    synchronized Promise<Void> nextLogged() {
        return nextLogged;
    }

    void learn(List<Writer> found) {
        Promise<Void> woken = null;
        synchronized (this) {
            long before = logged();
            Map<Integer, Writer> merged = new TreeMap<>();
            writers.forEach(writer -> merged.put(writer.slot(), writer));
            found.forEach(writer -> merged.merge(writer.slot(), writer, (old, now) -> now.isBehind(old) ? old : now));
            writers = List.copyOf(merged.values());
            if (logged() > before) {
                woken = nextLogged;
                nextLogged = scheduler.promise();
            }
        }
        if (woken != null) {
            woken.complete(null);
        }
    }
}
