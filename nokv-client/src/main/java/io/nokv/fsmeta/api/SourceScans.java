package io.nokv.fsmeta.api;

import java.util.List;

/**
 * The stored queue of a {@link Source}: the subtrees for which a scan was requested, and the positions of the running scans. Paths and checkpoints
 * have one character per byte, and only the holder of the lease receives them.
 *
 * @param lastWhole the last request that concerns the whole source
 * @param lastWholeComplete the last of those that asks for a comparison
 * @param subtrees the other requests that are not served yet, in their order
 */
public record SourceScans(long lastWhole, long lastWholeComplete, List<Subtree> subtrees, Progress progress) {
    /** A request beyond these limits concerns the whole source. */
    public static final int MAX_SUBTREES = 256;
    public static final int MAX_PATH_BYTES = 32_768;
    public static final int MAX_CHECKPOINT_BYTES = 32_768;

    public SourceScans {
        subtrees = List.copyOf(subtrees);
    }

    /** A request for one directory, whose path is relative to the followed one. */
    public record Subtree(long request, String path, boolean isComplete, boolean isAnswered) {}

    /**
     * The state of the running comparisons.
     *
     * @param startedAtMillis the start of the oldest one, or 0 if none is running
     * @param entries the number of entries that they have read
     * @param queued the number of directories that they have found and not read yet
     * @param checkpoint the state from which another follower continues them
     */
    public record Progress(long startedAtMillis, long entries, long queued, String checkpoint) {
        public static final Progress NONE = new Progress(0, 0, 0, "");
    }

    /** Returns the queue of a source whose requests all concern the whole source. */
    public static SourceScans of(Source.Requests requests) {
        return new SourceScans(requests.last(), requests.lastComplete(), List.of(), Progress.NONE);
    }

    public SourceScans with(List<Subtree> otherSubtrees, Progress otherProgress) {
        return new SourceScans(lastWhole, lastWholeComplete, otherSubtrees, otherProgress);
    }

    /** Returns the queue without the paths, which a user may not be allowed to see. */
    public SourceScans withoutPaths() {
        return with(
                subtrees.stream().map(each -> new Subtree(each.request, "", each.isComplete, each.isAnswered)).toList(),
                new Progress(progress.startedAtMillis, progress.entries, progress.queued, ""));
    }
}
