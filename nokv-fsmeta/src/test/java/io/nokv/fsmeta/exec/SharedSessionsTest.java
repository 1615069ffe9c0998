package io.nokv.fsmeta.exec;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.nokv.fsmeta.api.FileLock;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.LockResult;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.OpenFile;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.Session;
import io.nokv.fsmeta.exec.session.FileLocks;
import io.nokv.fsmeta.exec.support.Topic;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Sessions, open files and locks work on whichever node is called, and while the leadership moves. */
class SharedSessionsTest {
    private static final long TTL_MILLIS = 3_600_000;
    private static final String MOUNT = Nodes.MOUNT;
    private static final long ROOT = Namespace.ROOT_INODE;

    private final Nodes nodes = new Nodes();

    @AfterEach
    void close() {
        nodes.close();
    }

    private long session(int node, long... files) {
        long session = nodes.front(node).createSession(MOUNT, "", TTL_MILLIS).id();
        for (long file : files) {
            nodes.node(node).apply(new Mutation.Open(MOUNT, file, session), null);
        }
        return session;
    }

    private void pass(long millis) {
        nodes.settle();
        nodes.clock.passMillis(millis);
        for (int i = 0; i < Nodes.COUNT; i++) {
            nodes.node(i).endSessionsThatAreDue();
        }
        nodes.settle();
    }

    private List<Long> sessions() {
        return nodes.node(1).sessions(MOUNT).stream().map(Session::id).toList();
    }

    private List<Long> openFiles() {
        try (NamespaceView view = nodes.node(2).view(0)) {
            return view.openFiles(MOUNT).stream().map(OpenFile::inode).sorted().toList();
        }
    }

    @Test
    void theLeaderExpiresASessionThatAnotherNodeCreatedAndClosesItsFilesInAllRegions() {
        List<Long> files = new ArrayList<>();
        for (int i = 0; i < Nodes.COUNT; i++) {
            long directory = nodes.mkdir(0, ROOT, "d" + i);
            nodes.spread.split(Keys.groupPrefix(1, Inodes.group(directory)), i);
            files.add(nodes.file(i, directory, "f"));
        }
        session(1, files.get(0), files.get(1), files.get(2));
        long parent = nodes.node(0).lookupInode(MOUNT, files.get(1), 0).parent();
        nodes.node(2).apply(new Mutation.Unlink(MOUNT, parent, FileName.of("f")), null);
        nodes.spread.merge(Keys.groupPrefix(1, Inodes.group(parent)));
        assertEquals(files.stream().sorted().toList(), openFiles());
        pass(TTL_MILLIS);
        assertEquals(List.of(), sessions());
        assertEquals(List.of(), openFiles());
        assertEquals(Reason.NOT_FOUND, NamespaceUnderTest.refusal(() -> nodes.node(1).getAttr(MOUNT, files.get(1), 0)));
    }

    @Test
    void onlyTheLeaderTakesRenewalsAndAFormerLeaderExpiresNothing() {
        long session = session(0);
        assertEquals(Reason.OVERLOADED, NamespaceUnderTest.refusal(() -> nodes.node(1).renewSession(MOUNT, session)));
        pass(TTL_MILLIS / 2);
        nodes.lead(1);
        pass(TTL_MILLIS / 2);
        nodes.front(2).renewSession(MOUNT, session);
        pass(TTL_MILLIS / 2);
        assertEquals(List.of(session), sessions());
        nodes.lead(0);
        pass(TTL_MILLIS - 1);
        assertEquals(List.of(session), sessions());
        pass(1);
        assertEquals(List.of(), sessions());
    }

    @Test
    void anOutageOfTheTimestampServiceResetsTheTtl() {
        long session = session(0);
        try (Txn txn = nodes.store.begin()) {
            txn.put(Keys.mountFence(), txn.get(Keys.mountFence()));
            txn.announce(Topic.RESTARTS.of(Keys.SYSTEM_MOUNT));
            txn.commit();
        }
        pass(TTL_MILLIS);
        assertEquals(List.of(session), sessions());
        pass(TTL_MILLIS);
        assertEquals(List.of(), sessions());
    }

    @Test
    void noFileIsOpenedAfterItsSessionHasEndedOnAnotherNode() {
        long file = nodes.file(0, ROOT, "f");
        long session = session(1, nodes.file(0, ROOT, "first"));
        nodes.beforeNextCommit(1, () -> nodes.node(2).destroySession(MOUNT, session));
        assertEquals(Reason.SESSION_NOT_FOUND,
                NamespaceUnderTest.refusal(() -> nodes.node(1).apply(new Mutation.Open(MOUNT, file, session), null)));
        nodes.settle();
        assertEquals(List.of(), openFiles());
    }

    @Test
    void aFileThatIsOpenedDuringItsUnlinkStays() {
        long file = nodes.file(0, ROOT, "f");
        long session = session(1);
        nodes.beforeNextCommit(2, () -> nodes.node(1).apply(new Mutation.Open(MOUNT, file, session), null));
        nodes.node(2).apply(new Mutation.Unlink(MOUNT, ROOT, FileName.of("f")), null);
        assertEquals(0, nodes.node(0).getAttr(MOUNT, file, 0).linkCount());
    }

    /** Starts a request that must wait, and returns once it does. The clock stands still, so the wait never times out. */
    private CompletableFuture<LockResult> waitFor(int node, FileLock lock) {
        CompletableFuture<LockResult> result = new CompletableFuture<>();
        Thread thread = Thread.ofPlatform().daemon()
                .start(() -> result.complete(nodes.front(node).setLock(MOUNT, lock, 5_000)));
        awaitWaiting(thread);
        return result;
    }

    private static void awaitWaiting(Thread thread) {
        Await.until("the request waits", () -> {
            List<StackTraceElement> stack = List.of(thread.getStackTrace());
            return IntStream.range(1, stack.size()).anyMatch(i -> stack.get(i - 1).getMethodName().equals("await")
                    && stack.get(i).getClassName().equals(FileLocks.class.getName()));
        });
    }

    @Test
    @Tag(Tier.SYSTEM)
    void aCloseOnAnotherNodeWakesTheWaiter() {
        long file = nodes.file(0, ROOT, "f");
        long holder = session(1, file);
        long waiter = session(2, file);
        nodes.front(1).setLock(MOUNT, FileLock.flock(file, holder, 1, FileLock.Type.WRITE), 0);
        CompletableFuture<LockResult> result = waitFor(2, FileLock.flock(file, waiter, 1, FileLock.Type.WRITE));
        long mark = nodes.store.commitLog().lastChange(Topic.LOCKS.of(1));
        nodes.node(1).apply(new Mutation.Close(MOUNT, file, holder), null);
        assertNotEquals(mark, nodes.store.commitLog().lastChange(Topic.LOCKS.of(1)));
        assertEquals(LockResult.Outcome.GRANTED, result.join().outcome());
    }

    @Test
    @Tag(Tier.SYSTEM)
    void aDeadlockBetweenClientsOfDifferentNodesIsDetectedByANewLeader() {
        long a = nodes.file(0, ROOT, "a");
        long b = nodes.file(0, ROOT, "b");
        long one = session(1, a, b);
        long two = session(2, a, b);
        nodes.front(1).setLock(MOUNT, write(a, one), 0);
        nodes.front(2).setLock(MOUNT, write(b, two), 0);
        CompletableFuture<LockResult> first = waitFor(1, write(b, one));

        nodes.lead(2);
        // Either request may reach the new leader last.
        CompletableFuture<LockResult> second = CompletableFuture.supplyAsync(
                () -> nodes.front(0).setLock(MOUNT, write(a, two), 5_000), work -> Thread.ofVirtual().start(work));
        assertEquals(LockResult.Outcome.DEADLOCK, first.applyToEither(second, LockResult::outcome).join());
        boolean firstLost = first.isDone();
        nodes.node(0).destroySession(MOUNT, firstLost ? one : two);
        assertEquals(LockResult.Outcome.GRANTED, (firstLost ? second : first).join().outcome());
    }

    private static FileLock write(long file, long session) {
        return FileLock.posix(file, session, 1, FileLock.Type.WRITE, 0, 9);
    }
}
