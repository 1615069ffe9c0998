package io.nokv.fsmeta.api;

import java.util.List;

/**
 * Blob ids under a lease. A blob that no file has referred to when its lease ends is released.
 *
 * @param expiresAtMillis the end of the lease, by the server's clock
 */
public record Uploads(List<BlobId> blobs, long expiresAtMillis) {
    public static final int MAX_BLOBS = 1_000;
    public static final long MIN_LEASE_MILLIS = 1_000;
    public static final long DEFAULT_LEASE_MILLIS = 3_600_000;
    public static final long MAX_LEASE_MILLIS = 7 * 24 * 3_600_000L;
}
