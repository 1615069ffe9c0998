package io.nokv.raft.transport;

/** A hook that can delay or drop the messages of one store. Implementations are thread-safe and never wait. */
public interface LinkInterceptor {
    /** The result of {@link #holdNanos} that drops the message. */
    long LOST = -1;

    /** Passes every message at once. */
    LinkInterceptor NONE = new LinkInterceptor() {};

    /** Returns how long a message of {@code bytes} to {@code store} is delayed, or {@link #LOST}. */
    default long holdNanos(long store, int bytes) {
        return 0;
    }

    /** Returns whether the messages that arrive from {@code store} are dropped. */
    default boolean losesFrom(long store) {
        return false;
    }
}
