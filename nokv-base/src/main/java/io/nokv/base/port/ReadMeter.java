package io.nokv.base.port;

/** Counts the reads that a flow sends to the regions of a cluster, for example for EXPLAIN ANALYZE. */
public final class ReadMeter {
    /** A receiver of the counts. Any thread may call it. */
    public interface Listener {
        /**
         * Counts one read of a region.
         *
         * @param bytes received from another node; 0 if this node has the rows
         * @param isFragment whether the region computed a result, as opposed to returning rows
         */
        void read(long region, long bytes, boolean isFragment);
    }

    private static final ScopedValue<Listener> CURRENT = ScopedValue.newInstance();
    private static final Listener NONE = (_, _, _) -> {};

    private ReadMeter() {}

    /** Runs {@code work} and reports its reads to {@code listener}. */
    public static void within(Listener listener, Runnable work) {
        ScopedValue.where(CURRENT, listener).run(work);
    }

    /** Returns the listener of the calling flow, or one that ignores the counts. */
    public static Listener current() {
        return CURRENT.orElse(NONE);
    }
}
