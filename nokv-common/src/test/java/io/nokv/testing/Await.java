package io.nokv.testing;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntPredicate;
import java.util.function.IntSupplier;
import java.util.function.Predicate;

/**
 * The way in which tests wait for another thread or process. It polls on the calling thread, leaves the CPU to others between polls, and fails
 * at a deadline. An exception from the condition ends the wait.
 */
public final class Await {
    /** Only a hang takes longer, even on an overloaded machine. */
    private static final Duration DEADLINE = Duration.ofMinutes(5);
    private static final long MIN_INTERVAL_NANOS = 200_000;
    private static final long MAX_INTERVAL_NANOS = 20_000_000;
    /** The interval is this fraction of the time waited so far, so polling lengthens a wait by at most a tenth. */
    private static final int INTERVAL_DIVISOR = 10;

    /** A condition that may throw a checked exception. */
    public interface Condition<E extends Exception> {
        boolean holds() throws E;
    }

    /** A query that may throw a checked exception. */
    public interface Probe<T, E extends Exception> {
        T get() throws E;
    }

    private Await() {}

    /** Waits until the condition holds. {@code what} completes the sentence "timed out waiting for". */
    public static <E extends Exception> void until(String what, Condition<E> condition) throws E {
        until(what, DEADLINE, condition);
    }

    /** Waits until the condition holds, with a deadline that is part of the behaviour under test. */
    public static <E extends Exception> void until(String what, Duration deadline, Condition<E> condition) throws E {
        value(what, deadline, condition::holds, holds -> holds);
    }

    /** Returns the first result of the probe that is accepted. A timeout reports the last result. */
    public static <T, E extends Exception> T value(String what, Probe<T, E> probe, Predicate<? super T> accepted)
            throws E {
        return value(what, DEADLINE, probe, accepted);
    }

    /** Waits until a counter has an accepted value that has not changed for {@code quiet}: the sign that some activity has stalled. */
    public static void settled(String what, Duration quiet, IntSupplier counter, IntPredicate accepted) {
        int[] last = {counter.getAsInt()};
        long[] changedAt = {System.nanoTime()};
        value(what, counter::getAsInt, count -> {
            if (count != last[0]) {
                last[0] = count;
                changedAt[0] = System.nanoTime();
            }
            return System.nanoTime() - changedAt[0] >= quiet.toNanos() && accepted.test(count);
        });
    }

    /** Returns the first result of the probe that is accepted within the given deadline. */
    public static <T, E extends Exception> T value(String what, Duration deadline, Probe<T, E> probe,
            Predicate<? super T> accepted) throws E {
        long start = System.nanoTime();
        while (true) {
            // Read before the probe, so that the last probe begins after the deadline even if this thread was not scheduled for long.
            long waited = System.nanoTime() - start;
            T result = probe.get();
            if (accepted.test(result)) {
                return result;
            }
            if (waited > deadline.toNanos()) {
                throw new AssertionError("timed out after " + deadline.toMillis() + " ms waiting for " + what
                        + "; last result: " + result);
            }
            if (Thread.currentThread().isInterrupted()) {
                throw new AssertionError("interrupted while waiting for " + what + "; last result: " + result);
            }
            LockSupport
                    .parkNanos(Math.max(MIN_INTERVAL_NANOS, Math.min(MAX_INTERVAL_NANOS, waited / INTERVAL_DIVISOR)));
        }
    }
}
