package io.nokv.load.tree;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.FormerDirectory;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.ScanStep;
import io.nokv.fsmeta.api.SourceFacts;
import java.util.Map;
import java.util.Set;

/**
 * The protection of the grants on the target directory of a scan. The top of a source keeps its grants when its identity changes. A
 * subdirectory of a source does not, even if a scan starts there.
 */
final class ReplacedTop {
    /** The errors for a directory that the user may not change, or cannot see. */
    private static final Set<Reason> DENIED = Set.of(Reason.NOT_PERMITTED, Reason.PERMISSION_DENIED, Reason.NOT_FOUND);

    private ReplacedTop() {}

    /**
     * Suspends the grants of the target if it stands for a subdirectory that another directory has replaced. Call it before any entry is written. It
     * calls the server only if the identity has changed.
     *
     * @throws NamespaceException NOT_PERMITTED if the user may not change the target, or only through a grant that is now suspended
     */
    static void suspendGrants(WriteContext context, PathEntry top, Attributes stored) {
        ScanRecord scan = context.scan();
        if (!scan.writesIdentities() || !scan.displaces(top, stored)
                || (scan.isLoad() ? !scan.loadsSubdirectory(stored) : isSameDirectory(context, top, stored))) {
            return;
        }
        Entry entry = context.namespace().stat(context.mount(), EntryPath.ofInode(stored.inode()), 0).entry();
        if (scan.isLoad()) {
            context.source().checkSuccessor(top, entry);
            return;
        }
        if (!scan.isOfSubdirectory() && !hasSameParent(context, entry)) {
            return;
        }
        try {
            ScanStep step = new ScanStep.SuspendGrants(entry.inode());
            if (!ProtectedDirectories.findGranted(context, entry.inode(), Map.of("", entry)).isEmpty()
                    && !scan.send(step).suspended().isEmpty()) {
                // The repetition fails if the user's own grant is among the suspended grants.
                scan.send(step);
            }
        } catch (NamespaceException e) {
            throw DENIED.contains(e.reason())
                    ? new NamespaceException(Reason.NOT_PERMITTED, "cannot scan " + scan.address()
                            + ", because another directory has replaced the former one, and the grants on the target do not cover it;"
                            + " scan as a user who may change the target's parent, or use GRANT ... ON PATH", e)
                    : e;
        }
    }

    /** Returns whether a directory with a new identity is a remount, a restored copy, or the directory that a merged source had at the entry. */
    private static boolean isSameDirectory(WriteContext context, PathEntry top, Attributes stored) {
        SourceFacts facts = stored.facts();
        int uid = (int) top.get(EntryField.UID, 0);
        long birthNs = top.get(EntryField.SOURCE_BIRTH, 0);
        if (birthNs != 0 && facts.merged().stream()
                .anyMatch(each -> each.birthNs() == birthNs && each.inode() == top.get(EntryField.SOURCE_INODE, 0))) {
            return true;
        }
        return uid == stored.uid() && (facts.isMountPoint()
                || FormerDirectory.of(stored).isRestoredAs(uid, top.get(EntryField.MTIME, 0),
                        birthNs != 0 ? birthNs : top.get(EntryField.SOURCE_CTIME, 0))
                || (birthNs == facts.birthNs() && !context.source().hasStableInodes(top)));
    }

    /** Returns whether the target's parent stands for the parent of the top. That shows a subdirectory under another address, such as a symlink. */
    private static boolean hasSameParent(WriteContext context, Entry target) {
        try {
            return target.parent() != 0
                    && context.source().isParentOfTop(context.namespace().getAttr(context.mount(), target.parent(), 0));
        } catch (NamespaceException e) {
            if (!DENIED.contains(e.reason())) {
                throw e;
            }
            return false;
        }
    }
}
