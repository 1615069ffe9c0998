package io.nokv.fsmeta.exec.snapshot;

import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Privilege;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.User;
import io.nokv.fsmeta.exec.auth.UserTable;
import io.nokv.fsmeta.exec.mount.OwnedInventory;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Set;

/**
 * The check that a restore gives no user the files of a directory that has moved away. The directory at the same path stands in for it. After
 * {@code mv ds/current archive/ada; mkdir ds/current}, it would copy ada's files into the directory of the next grantee.
 */
final class SuccessorGrants {
    private SuccessorGrants() {}

    /** Fails with NOT_PERMITTED if a granted directory below the top of {@code now} would stand for one that still exists and is hidden from the grantee. */
    static void requireNoExposure(TreeSide then, TreeSide now) {
        NamespaceReads reads = now.reads;
        if (!now.hasDirectory(now.top())) {
            return;
        }
        for (User user : UserTable.read(reads.view).values()) {
            Set<Long> granted = user.directories(reads.mountName, Privilege.READ);
            // The caller has named the top directory, and so has chosen its readers.
            if (user.privilege(reads.mountName) != null || covers(granted, reads, now.top())) {
                continue;
            }
            for (long directory : granted.stream().filter(now::hasDirectory).sorted().toList()) {
                long former = predecessor(then, now, directory);
                if (former != 0 && OwnedInventory.isAtOrBelow(reads, former, Namespace.ROOT_INODE)
                        && (former == then.top() || former == now.top() || !now.hasDirectory(former))
                        && !covers(granted, reads, former) && !covers(granted, then.reads, former)) {
                    throw new NamespaceException(Reason.NOT_PERMITTED, "cannot restore ./"
                            + NameEscapes.escape(now.state(directory).places().getFirst().path())
                            + ": its earlier directory has moved, and the grantees of the current one would get its files;"
                            + " move the current directory away, or revoke its grants");
                }
            }
        }
    }

    /** Returns the earlier directory that has the name of a current one, below the nearest directory that both trees have. Returns 0 for none. */
    private static long predecessor(TreeSide then, TreeSide now, long directory) {
        Deque<FileName> names = new ArrayDeque<>();
        long at = directory;
        while (at != now.top() && (at == then.top() || !then.hasDirectory(at))) {
            Entry entry = now.reads.entryOf(at);
            names.push(entry.name());
            at = entry.parent();
        }
        long former = at == now.top() ? then.top() : at;
        for (FileName name : names) {
            NamespaceReads.Found found = then.reads.dentry(former, name);
            if (found == null || !found.isDirectory()) {
                return 0;
            }
            former = found.inode();
        }
        return former;
    }

    private static boolean covers(Set<Long> granted, NamespaceReads reads, long directory) {
        return granted.contains(reads.ancestors().nearestOrRoot(directory, granted::contains));
    }
}
