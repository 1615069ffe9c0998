package io.nokv.fsmeta.client.lease;

import io.nokv.fsmeta.api.FileName;

/** The services that {@link LeasedDirectories} needs from its program. Thread-safe. */
public interface LeaseHost {
    /** Returns a monotonic time that also counts while the machine is suspended. */
    long nanos();

    /** Starts a task that may block, without waiting for it. */
    void execute(Runnable task);

    void sleep(long nanos);

    /** Returns when the cache that has received a {@link NameLoan} no longer uses the name. It may block. */
    void expire(long parent, FileName name);

    /** Returns when that cache no longer uses the attributes of a directory. Only a cache that can reach a directory without its name needs this. */
    default void expireAttributes(long directory) {}
}
