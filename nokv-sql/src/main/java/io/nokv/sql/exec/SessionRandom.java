package io.nokv.sql.exec;

import io.nokv.base.port.Entropy;
import org.jspecify.annotations.Nullable;

/** The generator behind {@code random()}. It is xoroshiro128**, seeded as in PostgreSQL 15, so equal seeds give equal sequences. Thread-safe. */
public final class SessionRandom {
    private static final long GOLDEN_GAMMA = 0x9E3779B97F4A7C15L;
    private static final int FRACTION_BITS = 52;

    /**
     * A position in the sequence.
     *
     * @param epoch the number of times that drawn numbers were kept
     */
    public record State(long first, long second, long epoch) {}

    private final Entropy entropy;
    private @Nullable State state;

    public SessionRandom(Entropy entropy) {
        this.entropy = entropy;
    }

    /** Returns the source of numbers that do not depend on the seed. */
    public Entropy entropy() {
        return entropy;
    }

    /** Restarts the sequence. The seed is between -1 and 1. */
    public synchronized void setSeed(double seed) {
        state = seeded((long) (seed * ((1L << FRACTION_BITS) - 1)));
    }

    private State seeded(long seed) {
        return new State(mix(seed + GOLDEN_GAMMA), mix(seed + GOLDEN_GAMMA + GOLDEN_GAMMA),
                state == null ? 0 : state.epoch);
    }

    /** Returns the output function of SplitMix64. */
    public static long mix(long value) {
        long bits = (value ^ (value >>> 30)) * 0xBF58476D1CE4E5B9L;
        bits = (bits ^ (bits >>> 27)) * 0x94D049BB133111EBL;
        return bits ^ (bits >>> 31);
    }

    /** Returns a number from 0 inclusive to 1 exclusive. */
    public synchronized double next() {
        State now = state == null ? seeded(entropy.nextLong()) : state;
        long both = now.first ^ now.second;
        state = new State(Long.rotateLeft(now.first, 24) ^ both ^ (both << 16), Long.rotateLeft(both, 37), now.epoch);
        return fraction(Long.rotateLeft(now.first * 5, 7) * 9);
    }

    /** Maps uniformly distributed bits to a number from 0 inclusive to 1 exclusive. */
    public static double fraction(long bits) {
        return Math.scalb((double) (bits >>> (Long.SIZE - FRACTION_BITS)), -FRACTION_BITS);
    }

    /** Returns null if the generator has not been used. */
    public synchronized @Nullable State state() {
        return state;
    }

    /** Notes that the numbers drawn since a position stay in use, so that {@link #restore} must not repeat them. */
    public synchronized void keepDrawnSince(@Nullable State earlier) {
        if (state != null && !state.equals(earlier)) {
            state = new State(state.first, state.second, state.epoch + 1);
        }
    }

    /** Returns to a position, unless numbers that were drawn since then stay in use. */
    public synchronized void restore(@Nullable State earlier) {
        if (state == null || state.epoch == (earlier == null ? 0 : earlier.epoch)) {
            state = earlier;
        }
    }
}
