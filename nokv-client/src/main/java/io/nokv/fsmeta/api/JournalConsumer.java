package io.nokv.fsmeta.api;

/**
 * A named reader of a journal, whose progress the database stores.
 *
 * @param directory the consumer receives the changes of the entries below this directory
 * @param afterVersion the consumer receives the changes above this version
 * @param audit whether it also receives the changes of users, grants, quotas and snapshots
 * @param position the id of the oldest unfinished change; 0 if all are finished
 * @param lagMillis the age of that change; 0 if all are finished
 * @param expired whether the journal has lost a change that the consumer has not finished. Every claim then fails
 * @param followPath if not empty, the consumer receives only the changes at and below this path, whichever directory is there. It is relative to
 *     {@code directory}, and {@linkplain NameEscapes escaped}
 * @param directoryGone whether the followed directory is deleted or in the trash, or no directory is at the followed path
 * @param setAside the number of changes that are set aside and not requeued
 * @param failures those of the oldest unfinished change
 */
public record JournalConsumer(String mount, String name, long directory, long afterVersion, boolean audit,
        long position, long lagMillis, boolean expired, String followPath, ConsumerOptions options,
        boolean directoryGone, long setAside, FailedAttempts failures) {
    /** The limit on the consumers of one mount. */
    public static final int MAX_CONSUMERS = 256;
    /** The {@code afterVersion} of a new consumer that starts at the oldest retained change. */
    public static final long FROM_OLDEST = 1;

    /** Creates a consumer without options and failures. */
    public JournalConsumer(String mount, String name, long directory, long afterVersion, boolean audit, long position,
            long lagMillis, boolean expired) {
        this(mount, name, directory, afterVersion, audit, position, lagMillis, expired, "", ConsumerOptions.NONE, false,
                0, FailedAttempts.NONE);
    }

    public JournalConsumer withFailures(FailedAttempts other) {
        return new JournalConsumer(mount, name, directory, afterVersion, audit, position, lagMillis, expired,
                followPath, options, directoryGone, setAside, other);
    }

    /** Returns the failure for a consumer that does not exist or is hidden. */
    public static NamespaceException notFound(String mount, String name) {
        return new NamespaceException(Reason.NOT_FOUND, "mount " + mount + " has no consumer " + name);
    }
}
