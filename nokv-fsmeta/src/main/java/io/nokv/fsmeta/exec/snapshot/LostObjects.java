package io.nokv.fsmeta.exec.snapshot;

import io.nokv.fsmeta.api.Actor;
import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.OwnedKind;
import io.nokv.fsmeta.exec.mount.OwnedRows;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.record.RowKind;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** The search for quotas, grants and other objects that a restore does not bring back, because they are attached to the inode of a replaced directory. */
final class LostObjects {
    private static final int MAX_DESCRIBED = 20;

    private record Attached(OwnedKind kind, long directory) {}

    private LostObjects() {}

    /** Returns texts such as "the quota of ./a" for the objects in the tree {@code then} that the directory {@code result} lacks at the same path. */
    static List<String> describe(TreeSide then, long result, NamespaceReads now) {
        List<Attached> were = attached(then.reads).stream().filter(one -> then.hasDirectory(one.directory)).toList();
        Set<Attached> are = were.isEmpty() ? Set.of() : attached(now);
        List<String> lost = new ArrayList<>();
        for (Attached object : were) {
            byte[] path = then.state(object.directory).places().getFirst().path();
            long successor = resolve(now, result, path);
            if (successor != 0 && successor != object.directory
                    && !are.contains(new Attached(object.kind, successor))) {
                if (lost.size() == MAX_DESCRIBED) {
                    lost.add("and more");
                    break;
                }
                lost.add("the " + object.kind.noun(1) + " of ./" + NameEscapes.escape(path));
            }
        }
        return lost;
    }

    /** Returns the directory at a relative path, or 0. */
    private static long resolve(NamespaceReads reads, long top, byte[] path) {
        long at = top;
        for (int from = 0, to = 0; from < path.length && at != 0; from = ++to) {
            while (to < path.length && path[to] != '/') {
                to++;
            }
            NamespaceReads.Found found = reads.dentry(at, FileName.ofRange(path, from, to));
            at = found != null && found.isDirectory() ? found.inode() : 0;
        }
        return at;
    }

    private static Set<Attached> attached(NamespaceReads reads) {
        Set<Attached> found = new LinkedHashSet<>();
        OwnedRows rows = new OwnedRows(reads,
                object -> object.directories().forEach(directory -> found.add(new Attached(object.kind(), directory))));
        List.of(RowKind.QUOTA, RowKind.SNAPSHOT_SCHEDULE, RowKind.JOURNAL, RowKind.SOURCE).forEach(rows::scan);
        Actor actor = CallContext.current().actor();
        // The grants of other users are hidden.
        if (actor == null || actor.newGuard() == null) {
            rows.scan(RowKind.USER);
        }
        return found;
    }
}
