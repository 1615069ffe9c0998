package io.nokv.base.port;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The read versions that one SQL statement has requested from a cluster. Each includes every commit that was acknowledged before the statement
 * arrived. Its checks of definitions and privileges, and its first view, therefore need only one request. Other stores record nothing here.
 *
 * <p>A short read may instead start at the node's last known version. Its result counts only after {@link #endSpeculation} has confirmed it.
 *
 * <p>Only the statement's task changes a scope. Any task may read its version.
 */
public final class StatementScope {
    private static final ScopedValue<StatementScope> CURRENT = ScopedValue.newInstance();

    /** The check of a statement that reads at an earlier version than the latest. Thread-safe. */
    public interface Speculation {
        /** The outcome of the check. */
        enum Outcome {
            /** The statement has seen every commit that was acknowledged before it arrived. */
            CURRENT,
            /** A row or a cached fact may have changed. */
            STALE,
            /** The statement has read in a way that the check does not cover. */
            UNCHECKED
        }

        long version();

        /** Records that the statement has read without a check. */
        void bypass();

        /** Waits for a version that includes every commit that was acknowledged before the statement arrived. */
        long awaitLatest();

        /** Returns the outcome. It is valid after {@link #awaitLatest}. */
        Outcome outcome();
    }

    private volatile long version;
    private boolean isClaimed;
    private boolean maySpeculate;
    private volatile @Nullable Speculation speculation;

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

    /** Lets the statement's first view speculate. The caller must withhold the results until {@link #endSpeculation}. */
    public void allowSpeculation() {
        maySpeculate = version == 0;
    }

    /**
     * Starts a speculation if the current statement allows one, and returns its version. Returns 0 otherwise.
     *
     * @param start returns null if the store has nothing to gain
     */
    public static long speculate(Supplier<@Nullable Speculation> start) {
        StatementScope scope = current();
        if (scope == null || !scope.maySpeculate || scope.version != 0) {
            return 0;
        }
        scope.maySpeculate = false;
        Speculation started = start.get();
        scope.speculation = started;
        scope.version = started == null ? 0 : started.version();
        return scope.version;
    }

    /** Returns the speculation of the current statement, or null. */
    public static @Nullable Speculation currentSpeculation() {
        StatementScope scope = current();
        return scope == null ? null : scope.speculation;
    }

    /** Notifies a speculation of the current statement of a read that it cannot check. */
    public static void bypassSpeculation() {
        Speculation running = currentSpeculation();
        if (running != null) {
            running.bypass();
        }
    }

    /** Returns whether the reads so far count. The scope then has the latest version, at which the statement can run again. */
    public Speculation.Outcome endSpeculation() {
        Speculation ended = speculation;
        maySpeculate = false;
        if (ended == null) {
            return Speculation.Outcome.CURRENT;
        }
        speculation = null;
        isClaimed = false;
        version = 0;
        record(ended.awaitLatest());
        return ended.outcome();
    }
}
