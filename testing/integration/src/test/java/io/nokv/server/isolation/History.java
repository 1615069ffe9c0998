package io.nokv.server.isolation;

import java.util.HashMap;
import java.util.Map;

/** The committed state of the model, and the version of the last event of each kind. */
final class History {
    /** The events that can conflict with a transaction. */
    enum Event {
        /** A node was updated or deleted. */
        WRITTEN,
        /** A directory was moved, or its mode was assigned. */
        PATH_CHANGED,
        /** A name was created in a directory. */
        ENTRY_CREATED,
        /** A place got a node. */
        NAME_CREATED
    }

    /** An event of a node's id, or of a {@link Node.Place}. */
    record Fact(Event event, Object subject) {}

    final Tree latest = new Tree();
    private final Map<Fact, Integer> versions = new HashMap<>();
    private int version;
    private int lastId;

    int version() {
        return version;
    }

    int newId() {
        return ++lastId;
    }

    boolean happenedAfter(int since, Event event, Object subject) {
        return versions.getOrDefault(new Fact(event, subject), 0) > since;
    }

    void commit(Transaction transaction) {
        version++;
        transaction.mergeInto(latest);
        transaction.overlay(latest);
        transaction.facts().forEach(fact -> versions.put(fact, version));
    }
}
