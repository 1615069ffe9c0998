package io.nokv.fsmeta.api;

/**
 * A client that has files open or holds locks in a mount. It lives as long as it is renewed.
 *
 * @param client what the client calls itself; may be empty
 * @param ttlMillis how long it lives after each renewal, by the server's clock
 * @param owner the id of the user who created it, or {@link Principals#NO_ID}; it is not sent to clients
 * @param restoreId changes whenever the database is restored, and is 0 if it never was. Only {@link Namespace#createSession} sets it. A client that
 *     replaces an ended session compares the two ids: if they differ, its open files are stale
 */
public record Session(String mount, long id, String client, long createdAtMillis, long ttlMillis, long owner,
        long restoreId) {
    public Session(String mount, long id, String client, long createdAtMillis, long ttlMillis, long owner) {
        this(mount, id, client, createdAtMillis, ttlMillis, owner, 0);
    }

    /** Creates a session without an owner. */
    public Session(String mount, long id, String client, long createdAtMillis, long ttlMillis) {
        this(mount, id, client, createdAtMillis, ttlMillis, Principals.NO_ID);
    }

    /** What a session lives when nobody says it. */
    public static final long DEFAULT_TTL_MILLIS = 60_000;

    /** The shortest and the longest. */
    public static final long MIN_TTL_MILLIS = 1_000;
    public static final long MAX_TTL_MILLIS = 24 * 3_600_000L;

    /**
     * The id of the session that a restarted server creates if it may have lost asynchronous opens. It holds every file that is removed before it expires.
     * All other ids are odd.
     */
    public static final long RECOVERY_ID = 2;

    /** The most bytes that a client's name may have in UTF-8. */
    public static final int MAX_CLIENT_BYTES = 255;
}
