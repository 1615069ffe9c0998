package io.nokv.base.port;

import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** The time limit of the work that a flow does for a client, such as a statement. Waits for other nodes end at it. */
public final class TimeLimit {
    private static final ScopedValue<LongSupplier> LEFT = ScopedValue.newInstance();
    private static final ScopedValue<BooleanSupplier> CANCELLED = ScopedValue.newInstance();

    private TimeLimit() {}

    /** Runs {@code work} under a limit. {@code leftNanos} returns the time that remains. */
    public static <T> T within(LongSupplier leftNanos, Supplier<T> work) {
        return ScopedValue.where(LEFT, leftNanos).call(work::get);
    }

    /** Returns the time that the calling flow has left; {@link Long#MAX_VALUE} if it has no limit. */
    public static long leftNanos() {
        return LEFT.isBound() ? LEFT.get().getAsLong() : Long.MAX_VALUE;
    }

    /** Runs {@code work}, whose steps are not repeated after a rejection by the admission control once {@code isCancelled} holds. */
    public static void untilCancelled(BooleanSupplier isCancelled, Runnable work) {
        ScopedValue.where(CANCELLED, isCancelled).run(work);
    }

    /** Returns the check of whether the calling task's work has been cancelled or has no time left. Any thread may call the check. */
    public static BooleanSupplier cancellation() {
        BooleanSupplier isCancelled = CANCELLED.orElse(() -> false);
        LongSupplier left = LEFT.orElse(() -> Long.MAX_VALUE);
        return () -> isCancelled.getAsBoolean() || left.getAsLong() <= 0;
    }
}
