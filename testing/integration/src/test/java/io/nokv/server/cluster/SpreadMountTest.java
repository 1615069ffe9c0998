package io.nokv.server.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.FileLock;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.LockResult;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Session;
import io.nokv.fsmeta.api.WatchEvent;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.fsmeta.exec.BesideModel;
import io.nokv.fsmeta.exec.Replay;
import io.nokv.fsmeta.exec.mount.LedMounts;
import io.nokv.fsmeta.fsck.Fsck;
import io.nokv.fsmeta.runtime.KvTxnRunner;
import io.nokv.server.cli.CapturedRun;
import io.nokv.server.load.TreeText;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A mount in several regions does what a plain file system does, and keeps its sessions, locks, watches and background work when a node stops. */
@Tag(Tier.CLUSTER)
@Tag(Tier.PRIORITY)
class SpreadMountTest {
    private static final int CHANGES = Tier.size(60, 1_500);
    private static final int DIRECTORIES = 6;
    private static final long ROOT = Namespace.ROOT_INODE;
    private static final long WAIT_MILLIS = 300_000;
    private static final String MODEL = "model";
    private static final String MOUNT = "m";

    @Test
    void everythingContinuesAfterTheLeaderOfTheMountStops(@TempDir Path directory) throws Exception {
        Replay.run(getClass(), "everythingContinuesAfterTheLeaderOfTheMountStops", entropy -> {
            try (TestCluster cluster = new TestCluster(directory);
                    NamespaceClient any = NamespaceClient.connect(cluster.grpcAddresses(), 8090)) {
                for (String mount : List.of(MODEL, MOUNT)) {
                    any.registerMount(mount);
                    MountCuts.spread(cluster, mount, 3);
                }
                ClusterNode leader = MountCuts.leader(cluster,
                        LedMounts.leaderKey(MountCuts.number(cluster, MOUNT)));
                List<ClusterNode> others = cluster.running().stream().filter(node -> node != leader).toList();
                try (NamespaceClient one = NamespaceClient.connect(others.get(0).grpcAddress(), 8090);
                        NamespaceClient two = NamespaceClient.connect(others.get(1).grpcAddress(), 8090)) {
                    BesideModel model = new BesideModel(List.of(one, two, any), MODEL, entropy);
                    model.change(CHANGES);
                    model.compare();
                    failOver(one, two, any, () -> cluster.stop((int) leader.id()));
                    model.change(CHANGES);
                    model.compare();
                    loadAndSync(two, others.getFirst().grpcAddress());
                }
                assertEquals(List.of(), Fsck.findings(
                        new KvTxnRunner(others.getFirst().regions().kv().store()).latest(), 10));
            }
        });
    }

    private static void loadAndSync(Namespace reader, String address) {
        for (int version = 0; version < 2; version++) {
            List<String> expected = new ArrayList<>();
            StringBuilder csv = new StringBuilder("path,size,label\n");
            for (int i = 10 + version; i < 22 + version; i++) {
                expected.addAll(List.of("/list/d" + i, "/list/d" + i + "/f " + version + " [user.label=" + i + "]"));
                csv.insert(csv.indexOf("\n") + 1, "d" + i + "/f," + version + "," + i + "\n");
            }
            CapturedRun.withInput(csv.toString(), "load", "-", "--sync", "--delete", "--batch", "8", "--mount", MOUNT,
                    "--path", "/list", "--addr", address).expect(0);
            assertEquals(expected,
                    TreeText.brief(reader, MOUNT).stream().filter(line -> line.startsWith("/list/")).toList());
        }
    }

    private static long create(Namespace at, long parent, String name, NewInode inode) {
        return at.apply(new Mutation.Create(MOUNT, parent, FileName.of(name), inode), null).entry().inode();
    }

    private static FileLock write(long file, long session) {
        return FileLock.posix(file, session, 1, FileLock.Type.WRITE, 0, 9);
    }

    private static void failOver(Namespace one, Namespace two, Namespace any, Runnable stopLeader) {
        long top = create(one, ROOT, "top", NewInode.directory(0755));
        List<Long> directories = IntStream.range(0, DIRECTORIES)
                .mapToObj(i -> create(two, top, "d" + i, NewInode.directory(0755))).toList();
        long holder = one.createSession(MOUNT, "holder", Session.MAX_TTL_MILLIS).id();
        long waiter = two.createSession(MOUNT, "waiter", Session.MAX_TTL_MILLIS).id();
        FileName name = FileName.of("orphan");
        long orphan = two.transact(List.of(new Mutation.Create(MOUNT, ROOT, name, NewInode.file(0644)),
                new Mutation.Open(MOUNT, Mutation.resultOf(0), waiter), new Mutation.Unlink(MOUNT, ROOT, name)), null)
                .getFirst().entry().inode();
        List<Long> files = new ArrayList<>();
        try (Namespace.Watch all = any.watchSubtree(MOUNT, top, 0);
                Namespace.Watch last = two.watch(MOUNT, directories.getLast(), 0, 100)) {
            for (long parent : directories) {
                files.add(create(one, parent, "before", NewInode.file(0644)));
                one.apply(new Mutation.Open(MOUNT, files.getLast(), holder), null);
            }
            long locked = files.getFirst();
            two.apply(new Mutation.Open(MOUNT, locked, waiter), null);
            long token = one.setLock(MOUNT, write(locked, holder), 0).lock().token();
            CompletableFuture<LockResult> granted = CompletableFuture.supplyAsync(() -> Await.value("the lock",
                    () -> two.setLock(MOUNT, write(locked, waiter), 5_000),
                    result -> result.outcome() == LockResult.Outcome.GRANTED),
                    work -> Thread.ofVirtual().start(work));

            stopLeader.run();

            directories.forEach(parent -> files.add(create(two, parent, "after", NewInode.file(0644))));
            assertEquals(files, IntStream.range(0, files.size()).mapToObj(_ -> all.next(WAIT_MILLIS).inode()).toList());
            assertEquals(holder, two.renewSession(MOUNT, holder).id());
            assertFalse(granted.isDone());
            assertTrue(one.apply(new Mutation.Close(MOUNT, orphan, waiter), null).inodeRemoved());
            one.apply(new Mutation.Unlink(MOUNT, directories.get(1), FileName.of("before")), null);
            assertEquals(0, two.getAttr(MOUNT, files.get(1), 0).linkCount());
            one.destroySession(MOUNT, holder);
            assertTrue(granted.join().lock().token() > token);
            awaitGone(two, files.get(1));

            long copy = one.cloneSubtree(MOUNT, top, 0, ROOT, FileName.of("copy"), _ -> {});
            assertEquals(DIRECTORIES, two.readDir(MOUNT, copy, null, 100, 0).items().size());
            one.apply(new Mutation.RemoveSubtree(MOUNT, ROOT, FileName.of("top")), null);
            FileName removed = two.readDir(MOUNT, Namespace.TRASH_INODE, null, 1, 0).items().getFirst().name();
            assertEquals(List.of(WatchEvent.Kind.CREATED, WatchEvent.Kind.CREATED, WatchEvent.Kind.CHANGED),
                    IntStream.range(0, 3).mapToObj(_ -> last.next(WAIT_MILLIS).kind()).toList());
            two.apply(new Mutation.RemoveSubtree(MOUNT, Namespace.TRASH_INODE, removed), null);
            assertEquals(WatchEvent.Kind.REMOVED, last.next(WAIT_MILLIS).kind());
            awaitGone(one, top);
        }
    }

    private static void awaitGone(Namespace at, long inode) {
        Await.until("inode " + inode + " to be deleted",
                () -> at.batchGetAttr(MOUNT, List.of(inode), 0).getFirst() == null);
    }
}
