package io.nokv.server.cli;

import io.nokv.fsmeta.api.Condition;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentChange;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.MayFail;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Query;
import io.nokv.fsmeta.api.Stat;
import io.nokv.fsmeta.client.AsynchronousCommits;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.fsmeta.client.RetryPolicy;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/** The part of the {@link TrainingRun} that makes the calls of {@code nokv fuse}. It mounts nothing, because that needs privileges. */
final class MountTraining {
    private static final String MOUNT = "default";

    private MountTraining() {}

    /** Creates, reads and removes one file. */
    static void run(NamespaceClient client) {
        Namespace namespace = AsynchronousCommits.of(client.withRetries(RetryPolicy.persistent(Duration.ofMinutes(1))));
        long root = Namespace.ROOT_INODE;
        FileName name = FileName.of("mounted");
        long session = namespace.createSession(MOUNT, "training", 0).id();
        try (Namespace.Watch watch = namespace.watchSubtree(MOUNT, root, 0)) {
            long inode = namespace.transact(List.of(new Mutation.Create(MOUNT, root, name, NewInode.file(0644))), null)
                    .getFirst().entry().inode();
            namespace.apply(new Mutation.Open(MOUNT, inode, session), null);
            namespace.transact(List.of(new Query.GetAttr(MOUNT, inode),
                    new Query.Require(MOUNT, Condition.exists().of(EntryPath.ofInode(inode))),
                    new Mutation.WriteContent(MOUNT, inode, new ContentChange.Replace(Content.inline(new byte[1]))),
                    new Mutation.SetAttr(MOUNT, inode, 0600, null, null, null, null, null, null)), null);
            namespace.batchLookup(MOUNT, root, List.of(name), 0);
            namespace.getAttr(MOUNT, inode, 0);
            namespace.listXattrs(MOUNT, inode, 0);
            namespace.readDir(MOUNT, root, null, 10, 0);
            namespace.stat(MOUNT, EntryPath.ofInode(inode), Set.of(Stat.Part.CONTENT), 0);
            namespace.transact(List.of(new MayFail(new Mutation.Close(MOUNT, inode, session))), null);
            namespace.apply(new Mutation.Unlink(MOUNT, root, name), null);
            namespace.sync(MOUNT);
            watch.next(1_000);
        }
        namespace.destroySession(MOUNT, session);
    }
}
