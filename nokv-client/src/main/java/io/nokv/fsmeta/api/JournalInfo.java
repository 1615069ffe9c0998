package io.nokv.fsmeta.api;

/**
 * The settings and the extent of a mount's journal.
 *
 * @param retentionMillis older changes are deleted
 * @param maxBytes the oldest changes are deleted while the journal is larger
 * @param changes the number of stored changes
 * @param bytes their size, with the indexes
 * @param completeAfter the journal has every change above this version
 * @param omitsLinkChanges see {@link Journals#setOmitsLinkChanges}; only SQL shows it
 */
public record JournalInfo(String mount, long retentionMillis, long maxBytes, long changes, long bytes,
        long completeAfter, boolean omitsLinkChanges) {
    public static final long DEFAULT_RETENTION_MILLIS = 7 * 24 * 3_600_000L;
    public static final long DEFAULT_MAX_BYTES = 1L << 30;

    public JournalInfo(String mount, long retentionMillis, long maxBytes, long changes, long bytes,
            long completeAfter) {
        this(mount, retentionMillis, maxBytes, changes, bytes, completeAfter, false);
    }
}
