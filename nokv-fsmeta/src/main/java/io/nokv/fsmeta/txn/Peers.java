package io.nokv.fsmeta.txn;

import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The additional operations that a process needs when other processes run transactions on the same store. Thread-safe. */
public interface Peers extends Leadership {
    /** A listener for the regions that this process starts to lead. It must not block. */
    interface LeadershipListener {
        /** Receives the first key of a region that starts among the directories of {@code mount}. */
        void leads(long mount, byte[] start);
    }

    /** Sets the listener for new leaderships, in place of the previous one. A store without regions never calls it. */
    default void whenLeading(LeadershipListener listener) {}

    /**
     * Sets the listener that receives the keys whose rows this node should cache: those of a region that it begins to lead, and its share of each
     * {@link #requestWarming}. It must not wait.
     */
    default void whenWarmingIsDue(Consumer<Span> listener) {}

    /** Notifies the leaders of some keys that a load has ended. */
    default void requestWarming(Span span) {}

    /** A request for {@code count} consecutive numbers, at least {@code floor}, from the counter of {@code key}. */
    @SuppressWarnings("ArrayRecordComponent")
    record Claim(byte[] key, long floor, int count) {}

    /**
     * Returns the first of {@code count} consecutive numbers, at least {@code floor}, from a counter in the memory of the leader of {@code key}. A new
     * leader may repeat the numbers of a node that it cannot reach, so the caller must detect duplicates.
     */
    long claim(byte[] key, long floor, int count);

    /** Returns the result of {@link #claim} for each of {@code claims}, which are in key order. A cluster makes one call per region. */
    default List<Long> claimAll(List<Claim> claims) {
        return claims.stream().map(one -> claim(one.key, one.floor, one.count)).toList();
    }

    /** Returns the id of the node that leads the region of {@code key} by the cached routes, or 0 if there is none. Does not block. */
    default long leaderOf(byte[] key) {
        return 0;
    }

    /**
     * Returns the means for one reader to wait for commits. Does not block.
     *
     * @param filter null if and only if the log is not {@linkplain CommitLog#isFiltered filtered}
     */
    Waiter waiter(@Nullable LogFilter filter);

    /** The waits of one reader of the change log. */
    interface Waiter {
        /** Waits until the reader's {@link CommitLog#changes} may have a commit above {@code after}, or the time is over. */
        void await(long after, long timeoutNanos);

        /** Ends the current or the next wait early, if the store can. Any thread may call it. */
        default void wake() {}
    }
}
