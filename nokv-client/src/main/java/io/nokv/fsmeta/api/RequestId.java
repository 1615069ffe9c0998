package io.nokv.fsmeta.api;

import java.time.Duration;

/** Chosen by the client, unique per mutation: a retry with the same id gets the first answer for at least 10 minutes. */
public record RequestId(long high, long low) {
    /** How long after its first attempt a change may be sent again. The server keeps the response for 15 minutes. */
    public static final Duration RETRY_WINDOW = Duration.ofMinutes(10);

    private static final int DIRECTORY_BITS = Long.SIZE - 1 - Identifiers.INODE_SEQUENCE_BITS;
    /** The upper 25 bits of an id that names a directory. */
    private static final long MARK = 0x1A3D8E1L;

    /**
     * Returns an id whose result is stored with a directory. A change by absolute path in that directory then writes only one region of a cluster.
     * Any other directory is merely slower. While a cluster has nodes of releases before 0.4.0, they do not find such a result.
     *
     * @param unique a number that no other id for this directory has
     */
    public static RequestId inDirectory(long directory, long unique) {
        return new RequestId(
                (MARK << DIRECTORY_BITS) | ((directory & Long.MAX_VALUE) >>> Identifiers.INODE_SEQUENCE_BITS),
                unique);
    }

    /** Returns the argument of {@link #inDirectory}, or 0 for any other id. */
    public long directory() {
        return high >>> DIRECTORY_BITS == MARK ? (high << Identifiers.INODE_SEQUENCE_BITS) & Long.MAX_VALUE : 0;
    }
}
