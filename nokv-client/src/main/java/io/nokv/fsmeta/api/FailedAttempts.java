package io.nokv.fsmeta.api;

/**
 * The failures of one change of a consumer.
 *
 * @param count the number of failed attempts in which the change was claimed alone
 * @param error the reason of the last failure; empty if there was none
 * @param reporterId the id of the user whose work failed, or {@link Principals#NO_ID}. Only that user and administrators may read the reason
 */
public record FailedAttempts(int count, String error, long reporterId) {
    public static final FailedAttempts NONE = new FailedAttempts(0, "", Principals.NO_ID);
    /** The reason that the server stores itself, which every user of the consumer may read. */
    public static final String LEASE_EXPIRED = "the lease expired before the worker reported a result";
    /** A longer reason is truncated. */
    public static final int MAX_ERROR_LENGTH = 1_000;
}
