package io.nokv.sql.change;

import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.Source;
import io.nokv.sql.exec.Execution;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Sends a notice if a statement deletes an entry of a followed directory, because the source still has it. It belongs to one statement. */
final class FollowedRows {
    private static final int MAX_CACHED_DIRECTORIES = 10_000;

    private record Directory(String mount, long inode) {}

    private final Execution execution;
    private final Map<String, Set<Long>> followed = new HashMap<>();
    private final Set<Directory> unfollowed = new HashSet<>();
    private boolean hasNotified;

    FollowedRows(Execution execution) {
        this.execution = execution;
    }

    /** Checks the directory from which an entry is removed. */
    void removedFrom(String mount, long parent) {
        if (hasNotified) {
            return;
        }
        Set<Long> sources = followed.computeIfAbsent(mount, _ -> execution.namespace().sources().list(mount, 0).stream()
                .map(Source::directory).collect(Collectors.toSet()));
        if (sources.isEmpty()) {
            return;
        }
        if (unfollowed.size() > MAX_CACHED_DIRECTORIES) {
            unfollowed.clear();
        }
        NamespaceView view = execution.views().current();
        for (long at = parent; unfollowed.add(new Directory(mount, at));) {
            if (sources.contains(at)) {
                hasNotified = true;
                execution.terms().session().notice(NameEscapes.escape(view.pathOf(mount, at))
                        + " follows a source, which this statement does not change; the next comparison restores the"
                        + " entries that the source still has, without their custom attributes");
                return;
            }
            List<Long> above = view.parentsOf(mount, at);
            at = above.isEmpty() ? at : above.getFirst();
        }
    }
}
