package io.nokv.server.console;

import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Supplier;

/** A limit on concurrent requests. One user may take at most half of the slots. Thread-safe. */
final class RequestSlots {
    private final int capacity;
    /** The user of each request in flight. Guarded by itself. */
    private final List<String> users = new ArrayList<>();

    RequestSlots(int capacity) {
        this.capacity = capacity;
    }

    /**
     * Runs {@code work} in a slot.
     *
     * @throws NamespaceException OVERLOADED if no slot is free
     */
    <T> T run(String user, Supplier<T> work) {
        synchronized (users) {
            if (users.size() >= capacity || Collections.frequency(users, user) >= capacity / 2) {
                throw new NamespaceException(Reason.OVERLOADED, "too many console requests are running (the limit is "
                        + capacity / 2 + " per user and " + capacity + " in total); try again later");
            }
            users.add(user);
        }
        try {
            return work.get();
        } finally {
            synchronized (users) {
                users.remove(user);
            }
        }
    }
}
