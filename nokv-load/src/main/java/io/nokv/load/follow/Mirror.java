package io.nokv.load.follow;

import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.SourceHealth;
import io.nokv.fsmeta.api.SourceScans;
import io.nokv.fsmeta.api.Sources;
import io.nokv.load.tree.LoadOptions;
import io.nokv.load.tree.ScanOrigin;
import io.nokv.load.tree.ScanRecord;
import io.nokv.load.tree.TargetDirectory;
import java.util.List;

/**
 * Copies the present state of parts of a source into a directory, for one lease. It belongs to the follower's thread. A method that throws has lost no
 * work, and is called again later with the same arguments.
 */
public interface Mirror extends AutoCloseable {
    /**
     * The surroundings of a mirror.
     *
     * @param options has the token of the lease
     * @param memo the last {@link #memo} of this source; empty for a new one
     * @param scans the stored queue at the start of the lease
     * @param leaseStart a time of {@link Hints#now}
     */
    record Context(Namespace namespace, TargetDirectory target, LoadOptions options, Hints hints, Problems problems,
            String memo, SourceScans scans, long leaseStart) {}

    /**
     * A comparison.
     *
     * @param root the compared subtree; empty for the whole source
     * @param start a time of {@link Hints#now} before its first read
     * @param request the last request that was made before that
     */
    record Scan(String root, long start, long request) {}

    /** Adds the events that the source itself has queued to the hints. Does not wait. */
    default void poll() {}

    /** Looks for the changes that cause no event, as far as that is cheap, and adds them to the hints. It throws if the source cannot be reached. */
    void checkSource();

    /** Returns the pause between two calls of {@link #checkSource}. */
    long checkIntervalMillis();

    /** Returns false if parts of the source are known to send no events. */
    default boolean receivesEvents() {
        return true;
    }

    /** Makes the named entries equal to the source. It may leave work for {@link #work}. */
    void apply(Hints.Batch batch);

    /** Returns whether a {@link Scan} may have any root. */
    default boolean comparesSubtrees() {
        return false;
    }

    /** Continues the comparisons of the previous follower, and returns them. It is called before any other work. */
    default List<Scan> resume() {
        return List.of();
    }

    /**
     * Starts a comparison. None with the same root is running.
     *
     * @param followsLoss whether events were lost since the last one
     * @param notBefore the reads since this time need not be repeated
     * @return the time before which the comparison finds all changes
     */
    long startComparison(Scan scan, boolean followsLoss, long notBefore);

    boolean isComparing(String root);

    default SourceScans.Progress progress() {
        return SourceScans.Progress.NONE;
    }

    /** Returns whether the last comparison could read the whole source. */
    boolean comparedEverything();

    /** Does a short slice of the comparison and of the work that {@link #apply} has left. Returns false if nothing is due. */
    boolean work();

    /** Returns the time of the oldest hint that has work left, or {@link Hints#NEVER}. */
    long pendingSince();

    /** Returns the number of entries that the last comparison created, updated or deleted. */
    long repairedEntries();

    default SourceHealth.AccessTimes accessTimes() {
        return SourceHealth.AccessTimes.UNKNOWN;
    }

    /** Returns the identity of the source's top directory. */
    default Sources.Identity top() {
        return ScanOrigin.NO_TOP;
    }

    /** Stores the coverage of the comparison that has just ended. */
    default void recordCoverage(ScanRecord scan) {}

    /** Returns what the next follower of this source must know. */
    String memo();

    @Override
    void close();
}
