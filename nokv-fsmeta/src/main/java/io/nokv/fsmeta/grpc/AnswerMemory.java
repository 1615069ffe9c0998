package io.nokv.fsmeta.grpc;

import io.nokv.base.memory.MemoryPool;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * The memory of large answers, of all connections together, from the beginning of a call until its client has taken the
 * answer. A call that finds no room waits. A connection gets no more than it leaves free, so a client that does not read
 * holds up itself and not the others (Choudhury and Hahne, "Dynamic Queue Length Thresholds for Shared-Memory Packet
 * Switches", 1998). Thread-safe.
 */
final class AnswerMemory {
    private final long maxBytes;
    private final MemoryPool pool;

    // Guarded by this, as everything in connections and charges.
    private long bytes;
    /** Connections with calls that wait, each once. */
    private final Deque<Connection> crowded = new ArrayDeque<>();
    private final Connection others = new Connection();

    AnswerMemory(long maxBytes, MemoryPool pool) {
        this.maxBytes = maxBytes;
        this.pool = pool;
    }

    /** What the answers of one connection have. */
    static final class Connection {
        private long bytes;
        private final Deque<Charge> waiting = new ArrayDeque<>();
    }

    /** What one answer has, or waits for. Ends with {@link #release}. */
    final class Charge {
        private final Connection connection;
        private long size;
        private Runnable waiting;
        private boolean held;

        private Charge(Connection connection, long size) {
            this.connection = connection;
            this.size = size;
        }

        /** Runs {@code call}, which must not take long, now or when there is room, then on the thread that makes it. */
        void start(Runnable call) {
            synchronized (AnswerMemory.this) {
                if (!connection.waiting.isEmpty() || !fits()) {
                    waiting = call;
                    if (connection.waiting.isEmpty()) {
                        crowded.add(connection);
                    }
                    connection.waiting.add(this);
                    return;
                }
                take();
            }
            call.run();
        }

        /** Takes the memory if there is room now. */
        boolean tryStart() {
            synchronized (AnswerMemory.this) {
                if (fits()) {
                    take();
                }
                return held;
            }
        }

        /** The answer is known, and with it what it has. */
        void settle(long actual) {
            resize(actual, true);
        }

        /** The client has the answer or is gone. Idempotent. A call that still waits is started, to see that. */
        void release() {
            resize(0, false);
        }

        private void resize(long actual, boolean keep) {
            List<Runnable> ready = new ArrayList<>();
            synchronized (AnswerMemory.this) {
                if (held) {
                    pool.overdraw(actual - size);
                    bytes += actual - size;
                    connection.bytes += actual - size;
                    size = actual;
                    held = keep;
                } else if (waiting != null && connection.waiting.remove(this)) {
                    ready.add(waiting);
                }
                startWaiting(ready);
            }
            ready.forEach(Runnable::run);
        }

        private boolean fits() {
            // One response is always allowed, because only its release starts the calls that wait.
            return connection.bytes + size <= maxBytes - bytes && (bytes == 0 || pool.hasRoomFor(size));
        }

        private void take() {
            held = true;
            pool.overdraw(size);
            bytes += size;
            connection.bytes += size;
        }
    }

    private void startWaiting(List<Runnable> ready) {
        for (int left = crowded.size(); left > 0; left--) {
            Connection next = crowded.remove();
            while (!next.waiting.isEmpty() && next.waiting.element().fits()) {
                Charge charge = next.waiting.remove();
                charge.take();
                ready.add(charge.waiting);
            }
            if (!next.waiting.isEmpty()) {
                crowded.add(next);
            }
        }
    }

    /**
     * @param connection null for those that a server has not told apart
     * @param size about what the answer will have
     */
    Charge charge(Connection connection, long size) {
        return new Charge(connection == null ? others : connection, Math.min(size, maxBytes));
    }

    /** Of the answers that clients have not taken, and of the calls that work on one. */
    synchronized long bytes() {
        return bytes;
    }
}
