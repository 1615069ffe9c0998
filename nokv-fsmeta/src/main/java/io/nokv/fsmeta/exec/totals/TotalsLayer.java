package io.nokv.fsmeta.exec.totals;

import io.nokv.fsmeta.record.usage.DirectoryTotals;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The totals that have changed since a checkpoint, as an immutable stack of maps. A new layer absorbs the layers below it that are not much larger,
 * so the stack has logarithmic height.
 */
final class TotalsLayer {
    /** The version that the pages below this stack show. */
    final long checkpoint;
    /** The totals hold at all versions from {@code changedAt} to {@code version}. */
    final long changedAt;
    final long version;
    /** The approximate number of commits of all mounts since the checkpoint. */
    final long commits;
    final @Nullable TotalsLayer below;
    private final Map<Long, DirectoryTotals> totals;

    private TotalsLayer(long checkpoint, long changedAt, long version, long commits,
            Map<Long, DirectoryTotals> totals, @Nullable TotalsLayer below) {
        this.checkpoint = checkpoint;
        this.changedAt = changedAt;
        this.version = version;
        this.commits = commits;
        this.totals = totals;
        this.below = below;
    }

    static TotalsLayer empty(long checkpoint) {
        return new TotalsLayer(checkpoint, checkpoint, checkpoint, 0, Map.of(), null);
    }

    /** Returns the stack at a later version. It takes over {@code changed}. */
    TotalsLayer advance(Map<Long, DirectoryTotals> changed, long lastChange, long later, long moreCommits) {
        if (changed.isEmpty()) {
            return new TotalsLayer(checkpoint, Math.max(changedAt, lastChange), later, commits + moreCommits, totals,
                    below);
        }
        TotalsLayer kept = this;
        for (; kept != null && kept.totals.size() <= 2 * changed.size(); kept = kept.below) {
            kept.totals.forEach(changed::putIfAbsent);
        }
        return new TotalsLayer(checkpoint, lastChange, later, commits + moreCommits, changed, kept);
    }

    /** Returns a stack with uncommitted changes on top, which must not be cached. */
    TotalsLayer cover(Map<Long, DirectoryTotals> changed) {
        return new TotalsLayer(checkpoint, changedAt, version, commits, changed, this);
    }

    /** Returns null if the totals of the directory are those in the pages. */
    @Nullable
    DirectoryTotals find(Long directory) {
        for (TotalsLayer layer = this; layer != null; layer = layer.below) {
            DirectoryTotals found = layer.totals.get(directory);
            if (found != null) {
                return found;
            }
        }
        return null;
    }

    /** Returns the number of entries in all layers. A directory can be in several. */
    long size() {
        return totals.size() + (below == null ? 0 : below.size());
    }

    Map<Long, DirectoryTotals> flatten() {
        Map<Long, DirectoryTotals> all = below == null ? new HashMap<>() : below.flatten();
        all.putAll(totals);
        return all;
    }
}
