package io.nokv.control.root;

import io.nokv.base.port.Clock;
import io.nokv.base.port.FairMutex;
import io.nokv.base.port.Ports;
import io.nokv.lsm.Engine;
import io.nokv.lsm.Family;
import io.nokv.lsm.WriteBatch;
import io.nokv.lsm.WriteTicket;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The writer of the root log, for one leadership of the root. It adds events to the batch of the change that they describe, and submits batches in
 * the order of their revisions. Thread-safe; calls wait.
 */
public final class RootLog {
    /** How many events the tail of a cluster keeps. */
    public static final int RETAINED_EVENTS = 10_000;

    private static final int BATCH_BYTES = 1 << 20;

    private final Engine root;
    private final int retained;
    private final Clock clock;
    /** Guards {@link #state} and the order of submissions. */
    private final FairMutex mutex;
    /** Null after a submission that failed, until it is read again. */
    private @Nullable RootState state;
    private volatile long revision;

    /** @param retained how many events the tail keeps; at least 1 */
    public RootLog(Engine root, int retained, Ports ports) {
        this.root = root;
        this.retained = retained;
        this.clock = ports.clock();
        this.mutex = new FairMutex(ports.scheduler());
        this.revision = reader().revision();
    }

    /** Returns a reader of the events that are durable. */
    public RootReader reader() {
        return new RootReader(RootRows.of(root));
    }

    /** Returns the revision of the last event that was submitted. Does not wait. */
    public long revision() {
        return revision;
    }

    /** Returns the last event of each subject that exists, including events in flight. */
    public List<RootEvent> checkpoint() {
        return locked(RootState::checkpoint);
    }

    /** Adds the events of {@code change} to {@code batch} and submits it. */
    public WriteTicket submit(WriteBatch batch, RootChange change) {
        return locked(current -> submit(current, batch, change.events(current, clock.wallMillis())));
    }

    /** Writes {@code batch} with the events of {@code change}, and waits until it is durable. Writes nothing if there are neither rows nor events. */
    public void write(WriteBatch batch, RootChange change) {
        List<WriteTicket> tickets = locked(current -> {
            List<RootEvent> events = change.events(current, clock.wallMillis());
            return batch.isEmpty() && events.isEmpty() ? List.of() : List.of(submit(current, batch, events));
        });
        tickets.forEach(WriteTicket::awaitDurable);
    }

    /** Writes the events of a change of any size, in several batches, and waits until they are durable. A crash can keep a prefix of the events. */
    public void writeInBatches(RootChange change) {
        List<WriteTicket> tickets = locked(current -> {
            List<RootEvent> events = change.events(current, clock.wallMillis());
            List<WriteTicket> submitted = new ArrayList<>();
            int from = 0;
            long bytes = 0;
            for (int i = 0; i < events.size(); i++) {
                bytes += events.get(i).encode().length;
                if (bytes >= BATCH_BYTES || i == events.size() - 1) {
                    submitted.add(submit(current, new WriteBatch(), events.subList(from, i + 1)));
                    from = i + 1;
                    bytes = 0;
                }
            }
            return submitted;
        });
        tickets.forEach(WriteTicket::awaitDurable);
    }

    private <T> T locked(Function<RootState, T> action) {
        mutex.acquire();
        try {
            if (state == null) {
                state = reader().state();
            }
            return action.apply(state);
        } finally {
            mutex.release();
        }
    }

    private WriteTicket submit(RootState current, WriteBatch batch, List<RootEvent> events) {
        events.forEach(event -> add(event, batch));
        state = null;
        WriteTicket ticket = root.submit(batch);
        events.forEach(current::apply);
        state = current;
        revision = current.revision();
        return ticket;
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
