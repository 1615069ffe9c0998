package io.nokv.fsmeta.exec.snapshot;

import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.api.Drafts;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The entries of one directory that a clone copies: all of them, or those at or above a list of paths. Immutable. */
public final class PathSelection {
    public static final PathSelection ALL = new PathSelection(null, Bytes.EMPTY);

    private static final byte[] SLASH = {'/'};

    /** The paths, each with a slash at its end; null for all. */
    private final @Nullable NavigableSet<byte[]> paths;
    private final byte[] directory;

    private PathSelection(@Nullable NavigableSet<byte[]> paths, byte[] directory) {
        this.paths = paths;
        this.directory = directory;
    }

    /** Returns the selection of {@link Drafts#createPartial} for the top of a tree, after checking each name of the paths. */
    public static PathSelection of(List<byte[]> paths) {
        long bytes = paths.stream().mapToLong(path -> path.length + 1L).sum();
        if (bytes > Drafts.MAX_SELECTED_BYTES) {
            throw new NamespaceException(Reason.TOO_LARGE, "the paths of a partial draft have " + bytes
                    + " bytes, and the limit is " + Drafts.MAX_SELECTED_BYTES + "; create a whole draft instead");
        }
        NavigableSet<byte[]> sorted = new TreeSet<>(Bytes.ORDER);
        for (byte[] path : paths) {
            byte[] terminated = Bytes.concat(path, SLASH);
            for (int from = 0, to = 0; to < terminated.length; to++) {
                if (terminated[to] == '/') {
                    FileName _ = FileName.ofRange(terminated, from, to);
                    from = to + 1;
                }
            }
            sorted.add(terminated);
        }
        return new PathSelection(sorted, Bytes.EMPTY);
    }

    public boolean isPartial() {
        return paths != null;
    }

    /** Returns the selection below an entry of this directory, or null if the entry is not selected. */
    @Nullable
    PathSelection below(FileName name) {
        if (paths == null) {
            return this;
        }
        byte[] prefix = Bytes.concat(Bytes.concat(directory, name.bytes()), SLASH);
        byte[] next = paths.ceiling(prefix);
        return next != null && Bytes.startsWith(next, prefix) ? new PathSelection(paths, prefix) : null;
    }
}
