package io.nokv.fsmeta.exec.change;

import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.WatchEvent;
import io.nokv.fsmeta.exec.read.NamespaceReads.Found;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.txn.Span;
import java.util.Collections;
import java.util.List;

/** Unlink. Name or parent missing: NOT_FOUND; parent of another type: NOT_A_DIRECTORY; a directory: IS_A_DIRECTORY. */
final class UnlinkPrimitive {
    private static final int SCANNED_ROWS_PER_NAME = 2;

    private UnlinkPrimitive() {}

    static MutationResult apply(MountChanges m, Mutation.Unlink u) {
        Effects effects = new Effects(m);
        MutationResult result = unlink(m, u, effects);
        effects.write();
        return result;
    }

    /** Removes names from one directory, and updates its counters once. Names that are close to each other are read with one scan. */
    static List<MutationResult> applyAll(MountChanges m, List<Mutation.Unlink> unlinks) {
        long parent = unlinks.getFirst().parent();
        List<FileName> names = unlinks.stream().map(Mutation.Unlink::name).toList();
        Effects effects = new Effects(m);
        try {
            if (m.txn.remote() == null) {
                m.txn.prefetch(new Span(Keys.dentry(m.mount, parent, Collections.min(names)),
                        Bytes.successor(Keys.dentry(m.mount, parent, Collections.max(names)))),
                        SCANNED_ROWS_PER_NAME * names.size());
            }
            List<MutationResult> results = unlinks.stream().map(each -> unlink(m, each, effects)).toList();
            effects.write();
            return results;
        } finally {
            m.txn.dropPrefetched();
        }
    }

    private static MutationResult unlink(MountChanges m, Mutation.Unlink u, Effects effects) {
        Found found = m.reads.requireDentry(u.parent(), u.name());
        if (found.isDirectory()) {
            throw new NamespaceException(Reason.IS_A_DIRECTORY, "cannot unlink: entry " + u.name()
                    + " of directory " + u.parent()
                    + " of mount " + m.reads.mountName + " is a directory");
        }
        Entry removed = m.reads.entry(found);
        m.txn.delete(Keys.dentry(m.mount, u.parent(), u.name()));
        DirectoryDigests.nameRemoved(m, found);
        boolean gone = Removal.ofName(m, effects.entries(u.parent(), -1, false), found);
        m.event(WatchEvent.Kind.REMOVED, u.parent(), u.name(), found.inode());
        return new MutationResult(0, removed, null, gone);
    }
}
