package io.nokv.fsmeta.api;

import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;

/** A namespace tree. Times are milliseconds since the epoch; {@code retiredAtMillis} is 0 while active. Retirement is final. */
public record Mount(String name, long rootInode, int schemaVersion, State state, long registeredAtMillis,
        long retiredAtMillis, MountStorage storage, Set<MountOption> options) {

    public Mount {
        options = Collections.unmodifiableSet(new TreeSet<>(options));
    }

    /** Creates a mount without options. */
    public Mount(String name, long rootInode, int schemaVersion, State state, long registeredAtMillis,
            long retiredAtMillis, MountStorage storage) {
        this(name, rootInode, schemaVersion, state, registeredAtMillis, retiredAtMillis, storage, Set.of());
    }
    /** Creates a mount without a blob store and location prefixes. */
    public Mount(String name, long rootInode, int schemaVersion, State state, long registeredAtMillis,
            long retiredAtMillis) {
        this(name, rootInode, schemaVersion, state, registeredAtMillis, retiredAtMillis, MountStorage.NONE);
    }

    public boolean has(MountOption option) {
        return options.contains(option);
    }

    public enum State {
        ACTIVE, RETIRED
    }
}
