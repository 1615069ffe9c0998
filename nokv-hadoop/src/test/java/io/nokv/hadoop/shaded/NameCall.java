package io.nokv.hadoop.shaded;

import java.io.IOException;
import java.util.Set;

/**
 * A call on a name below the directory {@code /shared}.
 *
 * @param argument the bytes to write, the new name, the new size, or the mode and owner
 */
record NameCall(Action action, String name, String argument) {
    static final String DONE = "done";
    static final String MISSING = "missing";
    static final String EXISTS = "exists";
    static final String OVER_QUOTA = "over quota";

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
        HOLD,
        /** Sets the mode and the owner, such as {@code 600 54321}. The group gets the owner's number. */
        PROTECT,
        /** Returns the mode and the owner in the same format. */
        STAT,
        /** Returns the metadata {@code label} and {@code mtime}, and the content encoding. An S3 upload sets all three to {@link #tag}. */
        HEAD
    }

    /** The code that makes a call. It returns what was read, {@link #DONE}, {@link #MISSING} or {@link #EXISTS}. */
    interface Caller {
        String call(NameCall call) throws IOException;
    }

    /** @param replacesFiles whether {@link Action#WRITE} gives the name to a new file, so that other links keep the old bytes */
    record Client(String name, Set<Action> actions, boolean replacesFiles, Caller caller) {
        boolean isS3() {
            return actions.contains(Action.HEAD);
        }
    }

    /** Returns the number that identifies the bytes of a write. */
    String tag() {
        return argument.substring(0, argument.indexOf(';'));
    }

    @Override
    public String toString() {
        return action + " " + name + " " + NameModel.abbreviated(argument);
    }
}
