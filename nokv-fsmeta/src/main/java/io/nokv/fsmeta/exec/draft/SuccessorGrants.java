package io.nokv.fsmeta.exec.draft;

import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Privilege;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.User;
import io.nokv.fsmeta.exec.auth.UserTable;
import io.nokv.fsmeta.exec.mount.OwnedInventory;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.snapshot.TreeSide;
import java.util.Set;

/**
 * The check that a rollback gives no user the files of a directory that has moved away. A rollback matches directories by path. After
 * {@code mv ds/current archive/ada; mkdir ds/current}, it would copy ada's files into the directory of the next grantee.
 */
final class SuccessorGrants {
    private SuccessorGrants() {}

    /** Fails with NOT_PERMITTED if a granted directory below {@code result} stands for one that still exists and is hidden from the grantee. */
    static void requireNoExposure(TreeNode earlier, TreeNode result, NamespaceReads now) {
        TreeSide after = new TreeSide(result.reader().reads(), result.inode());
        for (User user : UserTable.read(now.view).values()) {
            Set<Long> granted = user.directories(now.mountName, Privilege.READ);
            // The caller has named the top directory, and so has chosen its readers.
            if (user.privilege(now.mountName) != null || covers(granted, after.reads, result.inode())) {
                continue;
            }
            for (long directory : granted.stream().filter(after::hasDirectory).sorted().toList()) {
                byte[] path = after.state(directory).places().getFirst().path();
                TreeNode former = earlier.resolve(path);
                if (former != null && OwnedInventory.isAtOrBelow(after.reads, former.inode(), Namespace.ROOT_INODE)
                        && !covers(granted, after.reads, former.inode())
                        && !covers(granted, earlier.reader().reads(), former.inode())) {
                    throw new NamespaceException(Reason.NOT_PERMITTED, "cannot roll back ./" + NameEscapes.escape(path)
                            + ": its earlier directory has moved, and the grantees of the current one would get its files;"
                            + " move the current directory away, or revoke its grants");
                }
            }
        }
    }

    private static boolean covers(Set<Long> granted, NamespaceReads reads, long directory) {
        return granted.contains(reads.ancestors().nearestOrRoot(directory, granted::contains));
    }
}
