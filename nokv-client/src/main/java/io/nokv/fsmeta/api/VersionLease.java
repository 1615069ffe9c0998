package io.nokv.fsmeta.api;

import java.util.HexFormat;
import java.util.regex.Pattern;

/**
 * A lease that keeps one version readable, with the blobs that it has in one mount.
 *
 * @param id unique in the database
 * @param owner the {@link User#id} of the user who took it, or {@link Principals#NO_ID}
 * @param user that user's name; empty on a server without users
 * @param expiresAtMillis when it ends unless it is renewed
 * @param deadlineMillis when it ends at the latest
 */
public record VersionLease(long id, String mount, long version, long owner, String user, String holder, long ttlMillis,
        long createdAtMillis, long expiresAtMillis, long deadlineMillis) {
    public static final int MAX_PER_USER = 1_000;
    public static final long MAX_TTL_MILLIS = 3_600_000;
    public static final long MAX_AGE_MILLIS = 24 * 3_600_000L;
    public static final int MAX_HOLDER_BYTES = 256;
    public static final String STAGING_PREFIX = "nokv_staged_";
    private static final Pattern STAGING = Pattern.compile(STAGING_PREFIX + "[0-9a-f]{16}");

    /** Returns the name of the table that is dropped when the lease ends. The holder may create it. */
    public String stagingTable() {
        return STAGING_PREFIX + HexFormat.of().toHexDigits(id);
    }

    /** Returns whether a name has the form of a {@link #stagingTable}. */
    public static boolean isStagingTable(String name) {
        return STAGING.matcher(name).matches();
    }

    /** Returns the failure for a lease that does not exist, or that the user may not see. */
    public static NamespaceException notFound(String mount, long id) {
        return new NamespaceException(Reason.NOT_FOUND,
                "mount " + mount + " has no lease " + id + "; it has expired or was ended");
    }
}
