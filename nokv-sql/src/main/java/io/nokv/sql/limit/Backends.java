package io.nokv.sql.limit;

import io.nokv.sql.api.Backend;
import java.security.SecureRandom;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/** The sessions of all SQL ports of a server, and the source of their process ids. Thread-safe. */
public final class Backends {
    private final List<Supplier<List<Backend>>> ports = new CopyOnWriteArrayList<>();
    /** Starts at random, so that a process id of another node, or from before a restart, does not signal an unrelated connection. */
    private final AtomicInteger lastProcess = new AtomicInteger(new SecureRandom().nextInt(1 << 30));

    public int newProcessId() {
        return lastProcess.incrementAndGet();
    }

    /** Adds the sessions of a port. */
    public void add(Supplier<List<Backend>> port) {
        ports.add(port);
    }

    /** Returns the sessions of all users, in the order of their process ids. */
    public List<Backend> all() {
        return ports.stream().flatMap(port -> port.get().stream()).sorted(Comparator.comparingInt(Backend::processId))
                .toList();
    }
}
