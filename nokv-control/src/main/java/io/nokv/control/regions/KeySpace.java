package io.nokv.control.regions;

import io.nokv.raft.region.KeyRange;

/** Describes the namespace's keys to the coordinator. Thread-safe; must not wait. */
public interface KeySpace {
    /** Returns the first key after the root's own rows. */
    Boundary dataStart();

    boolean startsMount(Boundary key);

    /** Returns the name of the first mount that has keys in {@code range}, or an empty string. */
    String firstMount(KeyRange range);
}
