package io.nokv.base.thread;

/** A marker for the {@link Thread} classes of a server's event loops, where even a stack trace delays other connections. */
public interface EventLoopThread {
    /** Returns whether the caller runs on such a thread. */
    static boolean isCurrent() {
        return Thread.currentThread() instanceof EventLoopThread;
    }
}
