package io.nokv.base.system;

import io.nokv.base.port.CallBatch;
import io.nokv.base.thread.EventLoopThread;

/**
 * A thread that never waits, such as the event loop of a network server: a {@link Thread} class says so by implementing
 * this. What would have to wait there, for another flow or for a disk, ends with {@link WouldWait} instead. So an event
 * loop can try a read in place, which costs less than handing it to another thread, and hands over only those that the
 * memory cannot answer. As RocksDB's {@code kBlockCacheTier} and Netty's blocking-operation check do.
 */
public interface WaitFree extends EventLoopThread {
    /**
     * Thrown on a {@link WaitFree} thread in place of a wait; the work may be begun anew on a thread that waits. Has no
     * stack trace: it is an answer, not a failure.
     */
    final class WouldWait extends RuntimeException {
        private static final long serialVersionUID = 1;
        private static final WouldWait INSTANCE = new WouldWait();

        private WouldWait() {
            super("this thread does not wait", null, false, false);
        }
    }

    /** Whether the caller's thread is one. */
    static boolean isHere() {
        return Thread.currentThread() instanceof WaitFree;
    }

    /**
     * Announces a wait, or a read from a device. It throws {@link WouldWait} on a {@link WaitFree} thread, and makes a call
     * {@linkplain CallBatch#leave leave} its batch.
     */
    static void refuse() {
        requireWaitingThread();
        CallBatch.leave();
    }

    /** Throws {@link WouldWait} on a {@link WaitFree} thread. For work that cannot be restarted once it has begun, but may not need to wait. */
    static void requireWaitingThread() {
        if (isHere()) {
            throw WouldWait.INSTANCE;
        }
    }
}
