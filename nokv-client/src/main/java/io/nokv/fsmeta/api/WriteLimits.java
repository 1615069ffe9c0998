package io.nokv.fsmeta.api;

import java.util.List;

/**
 * The limits on bytes that a file will count towards if the caller creates or replaces it. A gateway compares a large body with them before it stores
 * the bytes. They do not include the usage, because the file may replace others.
 *
 * @param replacedBytes the size of the existing file, or 0
 * @param limits those of the mount, of the directories above the file, and of its owner and group
 */
public record WriteLimits(long replacedBytes, List<Limit> limits) {
    /** The limit of one {@link QuotaScope}. */
    public record Limit(long scope, long bytes) {}

    public WriteLimits {
        limits = List.copyOf(limits);
    }

    /** Returns the size above which the file cannot be committed. Up to the size of the replaced file, only the commit can decide. */
    public long maxBytes() {
        return Math.max(replacedBytes, limits.stream().mapToLong(Limit::bytes).min().orElse(Long.MAX_VALUE));
    }
}
