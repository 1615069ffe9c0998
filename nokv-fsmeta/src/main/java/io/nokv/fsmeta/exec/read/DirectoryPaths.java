package io.nokv.fsmeta.exec.read;

import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.record.Inodes;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The paths of several directories, for which a cluster needs one round of calls for each level. */
public final class DirectoryPaths {
    private DirectoryPaths() {}

    /** Implements {@link io.nokv.fsmeta.api.NamespaceView#pathsOf}. */
    public static Map<Long, byte[]> of(NamespaceReads reads, Collection<Long> directories) {
        List<Long> possible = directories.stream().filter(Inodes::mayBeDirectory).toList();
        RowPrefetch.paths(reads, possible);
        Map<Long, byte[]> paths = new HashMap<>();
        for (long directory : possible) {
            try {
                byte[] path = reads.pathOf(directory);
                if (!reads.hides(directory)) {
                    paths.put(directory, path);
                }
            } catch (NamespaceException e) {
                if (e.reason() != Reason.NOT_FOUND) {
                    throw e;
                }
            }
        }
        return paths;
    }
}
