package io.nokv.control.root;

import io.nokv.lsm.Durability;
import io.nokv.lsm.Engine;
import io.nokv.lsm.Family;
import io.nokv.lsm.WriteBatch;
import java.util.Collection;
import java.util.List;
import java.util.Set;

/**
 * Appends to the root log, for one leadership. It compares observations with the recorded state, so the next leader records what a crash left
 * out, and nothing twice. Not thread-safe; calls wait.
 */
public final class RootLog {
    /** How many events the tail of a cluster keeps. */
    public static final int RETAINED_EVENTS = 10_000;
    private static final int BATCH_EVENTS = 256;

    private final Engine rows;
    private final int retained;
    /** Null until it is read, and after a write that failed. */
    private RootState state;

    /** @param retained how many events the tail keeps; at least 1 */
    public RootLog(Engine rows, int retained) {
        this.rows = rows;
        this.retained = retained;
    }

    private RootState state() {
        if (state == null) {
            state = new RootReader(range -> rows.cursor(Family.LOCAL, range, null)).state();
        }
        return state;
    }

    /** What is recorded of a subject; null when it does not exist. */
    public Fact get(Fact.Kind kind, String subject) {
        return state().get(kind, subject);
    }

    /**
     * Records how {@code observed} differs from the log. Writes nothing when it does not.
     *
     * @param kinds of which {@code observed} has every subject that exists, each once
     */
    public void record(Set<Fact.Kind> kinds, Collection<Fact> observed, long nowMillis) {
        RootState next = state();
        List<RootEvent> events = next.changes(kinds, observed, nowMillis);
        state = null;
        for (int from = 0; from < events.size(); from += BATCH_EVENTS) {
            WriteBatch batch = new WriteBatch();
            for (RootEvent event : events.subList(from, Math.min(from + BATCH_EVENTS, events.size()))) {
                next.apply(event);
                add(event, batch);
            }
            rows.write(batch, Durability.FSYNC);
        }
        state = next;
    }

    private void add(RootEvent event, WriteBatch batch) {
        byte[] encoded = event.encode();
        batch.put(Family.LOCAL, RootKeys.tail(event.revision()), encoded);
        if (event.action() == RootEvent.Action.REMOVED) {
            batch.delete(Family.LOCAL, RootKeys.checkpoint(event.fact()));
        } else {
            batch.put(Family.LOCAL, RootKeys.checkpoint(event.fact()), encoded);
        }
        if (event.revision() > retained) {
            batch.delete(Family.LOCAL, RootKeys.tail(event.revision() - retained));
        }
    }
}
