package io.nokv.base.system;

import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Platform threads for work that may want a core for long. A virtual thread runs until it waits, so as many endless ones
 * as there are cores would stop all others; between platform threads the operating system divides the time. {@link
 * CoreTurns} keep what it has to divide small, however many work. A turn is taken at check points only and given back for
 * every wait: whoever holds something that others need never stands in that queue.
 */
final class LongThreads {
    /** Nobody stands at a check point for longer: the work has to see that it was cancelled. */
    private static final long STAND_NANOS = 10_000_000L;
    private static final long IDLE_SECONDS = 10;

    private final SynchronousQueue<Runnable> handOver = new SynchronousQueue<>();
    private final CoreTurns turns;

    LongThreads(int cores) {
        this.turns = new CoreTurns(cores, worker -> LockSupport.unpark(worker.thread()));
    }

    /** OutOfMemoryError when the system has no thread to give. */
    void execute(String name, Runnable work) {
        if (!handOver.offer(work)) {
            new LongThread(name, work).start();
        }
    }

    /** On a thread of {@link #execute}: stands aside when others have waited for their turn. Else nothing. */
    static void makeWay() {
        if (Thread.currentThread() instanceof LongThread thread) {
            thread.makeWay();
        }
    }

    /** See {@link io.nokv.base.port.Scheduler#noteCall}. */
    void noteCall() {
        if (!(Thread.currentThread() instanceof LongThread)) {
            turns.noteShortCall(System.nanoTime());
        }
    }

    /** The calling thread is about to wait for somebody. */
    static void beforeWait() {
        if (Thread.currentThread() instanceof LongThread thread) {
            thread.turn.giveBack(System.nanoTime());
        }
    }

    private final class LongThread extends Thread {
        private final CoreTurns.Worker turn = turns.worker(this);
        private Runnable work;

        LongThread(String name, Runnable work) {
            super(null, null, name, 0, false);
            setDaemon(true);
            this.work = work;
        }

        @Override
        public void run() {
            try {
                while (work != null) {
                    turn.begin(System.nanoTime());
                    try {
                        work.run();
                    } finally {
                        turn.giveBack(System.nanoTime());
                    }
                    // An idle thread must not keep the memory of its last work.
                    work = null;
                    work = handOver.poll(IDLE_SECONDS, TimeUnit.SECONDS);
                }
            } catch (InterruptedException _) {
                // Nobody needs an idle thread that is told to end.
            }
        }

        void makeWay() {
            if (!turn.mayGoOn(System.nanoTime())) {
                LockSupport.parkNanos(LongThreads.this, STAND_NANOS);
            }
        }
    }
}
