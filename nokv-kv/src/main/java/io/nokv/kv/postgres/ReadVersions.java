package io.nokv.kv.postgres;

import io.nokv.base.port.Promise;
import io.nokv.base.port.Scheduler;
import io.nokv.base.system.WaitFree;
import io.nokv.control.time.ChangeMarks;
import io.nokv.control.time.Timestamp;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The read versions of an active server. The highest version in {@code nokv.writers} covers every acknowledged commit, and every batch that starts
 * later commits above it. It is readable once the batches that were in flight have ended. Concurrent callers share one round of queries.
 * Thread-safe.
 */
final class ReadVersions {
    /** On an idle store a read moves the versions up to the clock when they lag by this much. */
    private static final long MAX_LAG_MILLIS = 100;
    /** Matches nothing, and so does not wait, if the slot has committed a batch since. */
    private static final String AWAIT_BATCH = "SELECT 1 FROM nokv.writers WHERE slot = ? AND version >= ?"
            + " AND batch = ? FOR SHARE";

    private final SharedLease lease;
    private final Scheduler scheduler;
    private volatile Timestamp settled;
    private final ChangeMarks marks;

    /** The round that new callers join. Guarded by the monitor, as the two fields below. */
    private @Nullable Promise<Timestamp> next;
    private Timestamp wanted = Timestamp.ZERO;
    private boolean running;

    ReadVersions(SharedLease lease) {
        this.lease = lease;
        this.scheduler = lease.ports.scheduler();
        List<Writer> writers = lease.readWriters();
        lease.connections.call(connection -> {
            awaitBatches(writers).discard(new Query("SELECT 1")).run(connection);
            return true;
        });
        this.settled = new Timestamp(Writer.newest(writers));
        this.marks = new ChangeMarks(settled);
    }

    /** Returns the marks, which are complete up to {@link #settled}. */
    ChangeMarks marks() {
        return marks;
    }

    /** Returns the highest version that is known to be readable. Does not block. */
    Timestamp settled() {
        return settled;
    }

    /** Returns a readable version with every commit that was acknowledged before the call. */
    Timestamp fresh() {
        return atLeast(Timestamp.ofMillis(lease.now().millis() - MAX_LAG_MILLIS));
    }

    /** As {@link #fresh}. Writes only if no server has reached {@code version} yet. */
    Timestamp atLeast(Timestamp version) {
        WaitFree.refuse();
        Promise<Timestamp> round;
        boolean starts;
        synchronized (this) {
            if (next == null) {
                next = scheduler.promise();
            }
            round = next;
            wanted = Timestamp.max(wanted, version);
            starts = !running;
            running = true;
        }
        if (starts) {
            scheduler.execute("postgres-read-version", this::runRounds);
        }
        return round.await();
    }

    private void runRounds() {
        while (true) {
            Promise<Timestamp> round;
            Timestamp floor;
            synchronized (this) {
                round = next;
                floor = wanted;
                next = null;
                wanted = Timestamp.ZERO;
                running = round != null;
            }
            if (round == null) {
                return;
            }
            try {
                round.complete(settle(floor));
            } catch (RuntimeException | Error e) {
                round.fail(e);
            }
        }
    }

    private Timestamp settle(Timestamp floor) {
        List<Writer> found = lease.readWriters();
        List<Writer> writers = Writer.newest(found) < floor.value()
                ? advance(Timestamp.max(floor, lease.now()))
                : found;
        Timestamp newest = new Timestamp(Writer.newest(writers));
        if (newest.isAfter(settled)) {
            lease.connections.call(connection -> {
                Script script = awaitBatches(writers).begin();
                Runnable learn = readMarks(script);
                script.commit().run(connection);
                return learn;
            }).run();
            settled = newest;
        }
        return settled;
    }

    private List<Writer> advance(Timestamp version) {
        return lease.connections.call(connection -> {
            Script script = new Script().begin().add(new Query(
                    Writer.update("version = greatest(version, ?)", lease.slot()) + " AND owner = ?", version.value(),
                    lease.id()));
            Supplier<List<Writer>> writers = lease.readWriters(script);
            script.commit().run(connection);
            return writers.get();
        });
    }

    /** Returns a script that waits for the batches which may commit at or below the newest version of {@code writers}. It holds one lock at a time. */
    private static Script awaitBatches(List<Writer> writers) {
        long newest = Writer.newest(writers);
        Script script = new Script();
        for (Writer writer : writers) {
            if (!writer.owner().isEmpty() && writer.version() < newest) {
                script.begin().discard(new Query(AWAIT_BATCH, (long) writer.slot(), writer.version(), writer.batch()))
                        .rollback();
            }
        }
        return script;
    }

    /** Adds to {@code script} a read of the marks that this server may lack. The result adopts them after the script has run. */
    Runnable readMarks(Script script) {
        List<Map.Entry<Long, Long>> found = script.query(
                new Query("SELECT topic, version FROM nokv.marks WHERE version > ?", settled.value()),
                row -> Map.entry(row.getLong(1), row.getLong(2)));
        return () -> adopt(found);
    }

    /** Adopts marks, given as topic and version. Listeners run only after all have moved, because they compare several topics. */
    void adopt(Collection<Map.Entry<Long, Long>> found) {
        Map<Long, Timestamp> changed = new HashMap<>();
        for (Map.Entry<Long, Long> mark : found) {
            if (mark.getValue() > marks.last(mark.getKey()).value()) {
                changed.merge(mark.getKey(), new Timestamp(mark.getValue()), Timestamp::max);
            }
        }
        marks.learn(Timestamp.ZERO, changed);
    }
}
