package io.nokv.gateway.fuse;

import static io.nokv.gateway.fuse.MountedNamespace.MOUNT;

import io.nokv.fsmeta.api.DirectoryLease;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.testing.Await;
import java.util.List;

/** The wait until no earlier change keeps a mount from leasing a directory. */
final class QuietDirectories {
    private static final FileName PROBE = FileName.of(".probe");

    private QuietDirectories() {}

    /** Changes a directory of its own, and waits until that can be leased. */
    static void await(Namespace client) {
        long holder = renew(client, 0, DirectoryLease.Action.EXTEND);
        long probe = client.batchLookup(MOUNT, Namespace.ROOT_INODE, List.of(PROBE), 0).getFirst() != null
                ? client.lookup(MOUNT, Namespace.ROOT_INODE, PROBE, 0).inode()
                : client.apply(new Mutation.Create(MOUNT, Namespace.ROOT_INODE, PROBE, NewInode.directory(0755)), null)
                        .entry().inode();
        client.apply(new Mutation.SetAttr(MOUNT, probe, null, null, null, null, null, 1L, null), null);
        Await.until("the directories to be quiet", () -> client
                .leaseDirectory(MOUNT, new DirectoryLease.Request(holder, new DirectoryLease(probe, 1), null, null, 0))
                .isGranted());
        renew(client, holder, DirectoryLease.Action.END);
    }

    private static long renew(Namespace client, long holder, DirectoryLease.Action action) {
        return client.renewDirectoryLeases(MOUNT, new DirectoryLease.Renewal(holder, action, List.of(), 0)).holder();
    }
}
