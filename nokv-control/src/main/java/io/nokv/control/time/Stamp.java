package io.nokv.control.time;

/** The answer to a commit's request for its timestamp. */
public sealed interface Stamp {
    /** The commit has its timestamps, of which {@code commitTs} is the last. */
    record Issued(Timestamp commitTs) implements Stamp {}

    /** A topic that the commit requires has changed. */
    record Outdated(long topic) implements Stamp {}

    /**
     * A commit's request for a timestamp.
     *
     * @param places how many consecutive timestamps it takes
     */
    record Request(int places, Topics topics) {}
}
