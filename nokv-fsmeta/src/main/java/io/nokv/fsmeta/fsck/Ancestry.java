package io.nokv.fsmeta.fsck;

import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.inode.InodeRecord;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The ancestors of directories of one mount. It reads them in batches, one level at a time. Not thread-safe. */
final class Ancestry {
    private static final long NONE = -1;

    private final CheckContext context;
    private final Map<Long, Long> parents = new HashMap<>();
    private final Set<Long> requested = new HashSet<>();
    /** Empty for a directory that does not reach a root. */
    private final Map<Long, Optional<List<Long>>> scopes = new HashMap<>();

    Ancestry(CheckContext context) {
        this.context = context;
    }

    /** Takes the inode row of a directory that the caller has read anyway. */
    void learn(long directory, @Nullable InodeRecord record) {
        long parent = record instanceof InodeRecord.Located at ? at.parent() : NONE;
        parents.put(directory, parent);
        requested.add(directory);
        request(parent);
    }

    /** Has the context's next flush read the ancestors of {@code directory}. */
    void request(long directory) {
        if (!Inodes.isRoot(directory) && Inodes.mayBeDirectory(directory) && requested.add(directory)) {
            context.lookUp(Keys.inode(context.mount.number(), directory), row -> learn(directory, decode(row)));
        }
    }

    /** Returns null for a missing or damaged row. The check of its own group reports the damage. */
    static @Nullable InodeRecord decode(byte @Nullable [] row) {
        try {
            return row == null ? null : InodeRecord.decode(row);
        } catch (NokvException _) {
            return null;
        }
    }

    /** Returns the parent of a requested directory, or 0 for a root. */
    long parentOf(long directory) {
        return Inodes.isRoot(directory) ? 0 : parents.getOrDefault(directory, NONE);
    }

    /** Returns the quota scopes at or above a requested directory, except the root; nothing if its ancestors do not lead to a root. */
    Optional<List<Long>> scopesOf(long directory) {
        SequencedSet<Long> path = new LinkedHashSet<>();
        long at = directory;
        while (!Inodes.isRoot(at) && !scopes.containsKey(at) && parents.containsKey(at) && path.add(at)) {
            at = parents.getOrDefault(at, NONE);
        }
        Optional<List<Long>> found = Inodes.isRoot(at)
                ? Optional.of(List.of())
                : scopes.getOrDefault(at, Optional.empty());
        for (long below : path.reversed()) {
            if (context.mount.quotas().contains(below)) {
                found = found.map(above -> Stream.concat(above.stream(), Stream.of(below)).toList());
            }
            scopes.put(below, found);
        }
        return found;
    }
}
