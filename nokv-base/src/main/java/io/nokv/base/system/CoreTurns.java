package io.nokv.base.system;

import java.util.ArrayDeque;
import java.util.function.Consumer;

/**
 * Who of many that work for long may use a core: as many as there are turns, each for {@link #TURN_NANOS} when others wait,
 * in order of arrival. Short work needs none, and while it arrives, one turn of several stays unused. Waits for nothing itself; thread-safe.
 */
final class CoreTurns {
    /** What work may use before it needs a turn. */
    static final long FREE_NANOS = 5_000_000L;
    static final long TURN_NANOS = 5_000_000L;
    /** How long a core stays unused after a short call. */
    static final long RESERVED_NANOS = 20_000_000L;
    /** Calls on many cores share the field with their time, so they write it only this often. */
    private static final long NOTE_NANOS = 500_000L;

    private enum State {
        FREE, WAITS, HAS
    }

    /** Guarded by itself, with {@link #left} and every write of a state. */
    private final ArrayDeque<Worker> waiting = new ArrayDeque<>();
    private final Consumer<Worker> called;
    private volatile long lastShortCall;
    private volatile boolean hasShortCall;
    private final int turns;
    private int left;

    /** @param called hears of a worker that has waited and has its turn now */
    CoreTurns(int turns, Consumer<Worker> called) {
        this.turns = turns;
        this.left = turns;
        this.called = called;
    }

    /** One flow of work after the other. All methods are for the thread that works. */
    final class Worker {
        private final Thread thread;
        private volatile State state = State.FREE;
        /** When the work began, or the turn. */
        private volatile long since;
        private volatile long began;

        private Worker(Thread thread) {
            this.thread = thread;
        }

        /** New work begins. */
        void begin(long now) {
            since = now;
            began = now;
        }

        /** Returns the number of turns that it must leave unused. The call that has started the work itself does not count. */
        private int reserved(long now) {
            long call = lastShortCall;
            return turns > 1 && hasShortCall && call - began > 0 && now - call < RESERVED_NANOS ? 1 : 0;
        }

        /** False when the worker should stand until {@link #called}, for it is the turn of others. */
        boolean mayGoOn(long now) {
            long soFar = now - since;
            return switch (state) {
                case FREE -> soFar < FREE_NANOS || take(now);
                case HAS -> soFar < TURN_NANOS || !handOn(now);
                case WAITS -> takeUnused(now);
            };
        }

        private boolean take(long now) {
            synchronized (waiting) {
                if (waiting.isEmpty() && left > reserved(now)) {
                    left--;
                    grant(now);
                    return true;
                }
                state = State.WAITS;
                waiting.add(this);
                return false;
            }
        }

        /** Passes on a turn that is no longer reserved, and returns whether this worker has one. */
        private boolean takeUnused(long now) {
            synchronized (waiting) {
                callWaiting(now);
                return state == State.HAS;
            }
        }

        /** False when nobody wants it. */
        private boolean handOn(long now) {
            synchronized (waiting) {
                since = now;
                if (waiting.isEmpty() && left >= reserved(now)) {
                    return false;
                }
                left++;
                state = State.WAITS;
                waiting.add(this);
                callWaiting(now);
                return state == State.WAITS;
            }
        }

        private void grant(long now) {
            since = now;
            state = State.HAS;
        }

        private void callWaiting(long now) {
            while (!waiting.isEmpty() && left > waiting.peek().reserved(now)) {
                left--;
                Worker next = waiting.poll();
                next.grant(now);
                if (next != this) {
                    called.accept(next);
                }
            }
        }

        /** The work ends, or waits for something else than a core. */
        void giveBack(long now) {
            if (state == State.FREE) {
                return;
            }
            synchronized (waiting) {
                if (state == State.WAITS) {
                    waiting.remove(this);
                } else {
                    left++;
                    callWaiting(now);
                }
                state = State.FREE;
            }
        }

        Thread thread() {
            return thread;
        }
    }

    void noteShortCall(long now) {
        if (!hasShortCall || now - lastShortCall >= NOTE_NANOS) {
            lastShortCall = now;
            hasShortCall = true;
        }
    }

    Worker worker(Thread thread) {
        return new Worker(thread);
    }
}
