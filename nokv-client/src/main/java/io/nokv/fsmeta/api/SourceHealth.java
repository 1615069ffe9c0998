package io.nokv.fsmeta.api;

import java.util.List;

/**
 * The state that a follower reports about its {@link Source}. Times are milliseconds since 1970 by the follower's clock, or 0 for never.
 *
 * @param rejectedEvents the number of events that were rejected since the source was created; -1 if unknown
 * @param repairedEntries the number of entries that the last comparison created, updated or deleted; -1 if unknown
 * @param problems the open problems, those of the whole source first
 */
public record SourceHealth(long lastEventAtMillis, long rejectedEvents, long repairedEntries, AccessTimes accessTimes,
        List<Problem> problems, Answers answers) {
    /** The health of a source whose follower has reported none. */
    public static final SourceHealth UNKNOWN = new SourceHealth(0, -1, -1, AccessTimes.UNKNOWN, List.of(),
            Answers.NONE);
    public static final int MAX_PROBLEMS = 100;
    /** The limit for the paths and the messages of all problems together. */
    public static final int MAX_PROBLEM_BYTES = 32_768;

    public SourceHealth {
        problems = List.copyOf(problems);
    }

    /** Whether the source updates the access time of a file that is read. */
    public enum AccessTimes {
        UNKNOWN, MAINTAINED, NOT_MAINTAINED
    }

    /**
     * A failure that the follower has not overcome yet.
     *
     * @param path the affected entry or tree, escaped and relative to the followed directory; empty for the whole source
     * @param failsWaits whether the directory lacks changes at that path that a wait would promise
     */
    public record Problem(String path, String message, long sinceMillis, boolean failsWaits) {
        /** Returns whether the problem is at, above or below a path of the same form. */
        public boolean concerns(String other) {
            return isWithin(other) || path.isEmpty() || other.startsWith(path + "/");
        }

        /** Returns whether the problem is at or below a path of the same form. */
        public boolean isWithin(String tree) {
            return tree.isEmpty() || path.equals(tree) || path.startsWith(tree + "/");
        }
    }

    /**
     * The last {@linkplain Source.Requests requests} that the follower has answered. Unlike a served request, an answered one may be left with problems.
     *
     * @param applied the events up to this request are applied
     * @param compared a comparison that started after this request has ended
     * @param failed the follower could not reach the source after this request
     */
    public record Answers(long applied, long compared, long failed) {
        public static final Answers NONE = new Answers(0, 0, 0);
    }

    /** Returns an absolute path in the form of {@link Problem#path}. It is empty unless the path is below the followed directory. */
    public static String relativePath(byte[] followed, byte[] path) {
        String top = NameEscapes.escape(followed);
        String prefix = top.endsWith("/") ? top : top + "/";
        String escaped = NameEscapes.escape(path);
        return escaped.startsWith(prefix) ? escaped.substring(prefix.length()) : "";
    }

    public SourceHealth with(List<Problem> otherProblems, Answers otherAnswers) {
        return new SourceHealth(lastEventAtMillis, rejectedEvents, repairedEntries, accessTimes, otherProblems,
                otherAnswers);
    }
}
