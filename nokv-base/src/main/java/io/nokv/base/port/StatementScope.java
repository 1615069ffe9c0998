package io.nokv.base.port;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The read versions that one SQL statement has requested from a cluster. Each includes every commit that was acknowledged before the statement
 * arrived. Its checks of definitions and privileges, and its first view, therefore need only one request. Other stores record nothing here.
 *
 * <p>Only the statement's task changes a scope. Any task may read its version.
 */
public final class StatementScope {
    private static final ScopedValue<StatementScope> CURRENT = ScopedValue.newInstance();

    private volatile long version;
    private boolean isClaimed;

    /** Runs a part of the statement on the current task. */
    public <T> T run(Supplier<T> work) {
        return ScopedValue.where(CURRENT, this).call(work::get);
    }

    /** Returns the scope of the statement that the current task runs, or null. */
    public static @Nullable StatementScope current() {
        return CURRENT.isBound() ? CURRENT.get() : null;
    }

    /** Returns the newest version that the statement has requested, or 0. */
    public long version() {
        return version;
    }

    /** Returns the {@link #version} of the current statement, or 0 outside a statement. */
    public static long currentVersion() {
        StatementScope scope = current();
        return scope == null ? 0 : scope.version;
    }

    /** Records the response to a request for the latest version. */
    public void record(long latest) {
        version = Math.max(version, latest);
    }

    /**
     * Returns the version for the current statement's view or transaction, or 0 if the caller must request one. Only the first call returns a
     * version, because a second attempt needs a newer one.
     */
    public static long claimVersion() {
        StatementScope scope = current();
        if (scope == null || scope.isClaimed) {
            return 0;
        }
        scope.isClaimed = true;
        return scope.version;
    }
}
