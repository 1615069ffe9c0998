package io.nokv.fsmeta.exec.mount;

import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.SourceScans;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/** The changes of a source's {@link SourceScans}. */
final class ScanQueue {
    private ScanQueue() {}

    /** Adds a request. Answered requests make room for it, and without room it concerns the whole source, as the empty path does. */
    static SourceScans request(SourceScans scans, long number, String path, boolean isComplete) {
        List<SourceScans.Subtree> subtrees = new ArrayList<>(scans.subtrees());
        subtrees.add(new SourceScans.Subtree(number, path, isComplete, false));
        for (Iterator<SourceScans.Subtree> oldest = subtrees.iterator(); oldest.hasNext() && !fits(subtrees);) {
            if (oldest.next().isAnswered()) {
                oldest.remove();
            }
        }
        return !path.isEmpty() && fits(subtrees)
                ? scans.with(subtrees, scans.progress())
                : new SourceScans(number, isComplete ? number : scans.lastWholeComplete(), scans.subtrees(),
                        scans.progress());
    }

    private static boolean fits(List<SourceScans.Subtree> subtrees) {
        return subtrees.size() <= SourceScans.MAX_SUBTREES
                && subtrees.stream().mapToLong(each -> each.path().length()).sum() <= SourceScans.MAX_PATH_BYTES;
    }

    /** Stores the answers and the progress of the follower, and removes the served requests. */
    static SourceScans report(SourceScans scans, long served, List<Long> answered, SourceScans.Progress progress) {
        if (progress.checkpoint().length() > SourceScans.MAX_CHECKPOINT_BYTES
                || answered.size() > SourceScans.MAX_SUBTREES
                || progress.startedAtMillis() < 0 || progress.entries() < 0 || progress.queued() < 0) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "the progress of a source must have no negative number, at most "
                            + SourceScans.MAX_SUBTREES + " answers, and a checkpoint of at most "
                            + SourceScans.MAX_CHECKPOINT_BYTES + " bytes");
        }
        return scans.with(scans.subtrees().stream().filter(each -> each.request() > served)
                .map(each -> new SourceScans.Subtree(each.request(), each.path(), each.isComplete(),
                        answered.contains(each.request())))
                .toList(), progress);
    }
}
