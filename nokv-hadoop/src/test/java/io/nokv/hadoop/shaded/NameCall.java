package io.nokv.hadoop.shaded;

import java.io.IOException;
import java.util.Set;

/**
 * A call on a name below the directory {@code /shared}.
 *
 * @param argument the bytes to write, the new name, or the new size
 */
record NameCall(Action action, String name, String argument) {
    static final String DONE = "done";
    static final String MISSING = "missing";
    static final String EXISTS = "exists";

    enum Action {
        READ,
        /** Lists a directory. The result has the sorted names, separated by spaces. */
        LIST,
        /** Creates a file, or overwrites it. */
        WRITE,
        /** Creates a file unless it exists. */
        CREATE, APPEND, TRUNCATE, LINK,
        /** Renames a file or a directory. A file replaces the one that has the new name. */
        RENAME, UNLINK,
        /** Reads a file and keeps it open until the next such call, so that its pages stay cached. */
        HOLD
    }

    /** The code that makes a call. It returns what was read, {@link #DONE}, {@link #MISSING} or {@link #EXISTS}. */
    interface Caller {
        String call(NameCall call) throws IOException;
    }

    /** @param replacesFiles whether {@link Action#WRITE} gives the name to a new file, so that other links keep the old bytes */
    record Client(String name, Set<Action> actions, boolean replacesFiles, Caller caller) {}

    @Override
    public String toString() {
        return action + " " + name + " " + NameModel.abbreviated(argument);
    }
}
