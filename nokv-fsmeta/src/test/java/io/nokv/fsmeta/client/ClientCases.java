package io.nokv.fsmeta.client;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.Change;
import io.nokv.fsmeta.api.Condition;
import io.nokv.fsmeta.api.Difference;
import io.nokv.fsmeta.api.DirPage;
import io.nokv.fsmeta.api.DiskUsage;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Identity;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.NamePage;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.Namespace.Watch;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Operation;
import io.nokv.fsmeta.api.Query;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.RequestId;
import io.nokv.fsmeta.api.RestoreResult;
import io.nokv.fsmeta.api.Rows;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.api.SourceFacts;
import io.nokv.fsmeta.api.SubtreeAuthority;
import io.nokv.fsmeta.api.TreeRange;
import io.nokv.fsmeta.api.WatchEvent;
import io.nokv.fsmeta.exec.NamespaceUnderTest;
import io.nokv.fsmeta.grpc.Gate;
import io.nokv.fsmeta.grpc.Served;
import io.nokv.testing.Tier;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a client meets at any server, alone or in a cluster: changes, reads, refusals, retries, watches. Each test has a mount of its own. */
public abstract class ClientCases {
    private static final AtomicInteger TESTS = new AtomicInteger();

    private final int number = TESTS.incrementAndGet();
    private final String mount = "cases" + number;
    private final List<NamespaceClient> clients = new ArrayList<>();

    /** The same namespace by a shorter way than that of the clients. */
    protected abstract Namespace direct();

    /** Where the clients connect, on loopback. */
    protected abstract int port();

    /** Has the new mount of a test placed. */
    protected void place(String registered) {}

    @BeforeEach
    void registerMount() {
        direct().registerMount(mount);
        place(mount);
    }

    /** Runs before the server is closed. */
    protected final void closeClients() {
        clients.forEach(NamespaceClient::close);
    }

    private NamespaceClient client(boolean pipelined) {
        return client(Served.options(port(), pipelined));
    }

    private NamespaceClient client(NamespaceClientOptions options) {
        clients.add(NamespaceClient.connect(options));
        return clients.getLast();
    }

    private long create(long parent, String name, NewInode inode) {
        return direct().apply(new Mutation.Create(mount, parent, FileName.of(name), inode), null).entry().inode();
    }

    private long mkdir(long parent, String name) {
        return create(parent, name, NewInode.directory(0755));
    }

    private long file(long parent, String name) {
        return create(parent, name, NewInode.file(0644));
    }

    private void unlink(long parent, String name) {
        direct().apply(new Mutation.Unlink(mount, parent, FileName.of(name)), null);
    }

    /** The answer, or the reason of the refusal. */
    static Object outcome(Supplier<Object> question) {
        try {
            return question.get();
        } catch (NamespaceException e) {
            return e.reason();
        }
    }

    /** A page's version moves with every reading; all else is compared. */
    static String text(Object value) {
        return switch (value) {
            case null -> "null";
            case List<?> list -> list.stream().map(ClientCases::text).toList().toString();
            case DirPage page -> text(page.entries()) + " next " + page.next();
            case NamePage page -> page.items() + " next " + page.next();
            case MutationResult r -> r.version() + " " + text(r.entry()) + " " + text(r.replaced()) + " "
                    + r.inodeRemoved();
            case Entry e -> e.parent() + " " + e.name() + " " + text(e.attributes());
            case Attributes a -> a.toString().replaceAll("\\[B@[0-9a-f]+", "") + Arrays.toString(a.target());
            default -> value.toString();
        };
    }

    @Test
    void sixteenClientsIncrementACounterAndLoseNoUpdate() throws Exception {
        int each = Tier.size(2, 50);
        EntryPath path = EntryPath.of("/shared/counter");
        direct().apply(Change.create(mount, path, NewInode.file(0644)).creatingParents(NewInode.directory(0755)), null);
        List<Callable<Void>> increments = new ArrayList<>();
        for (int i = 0; i < 16; i++) {
            NamespaceClient client = client(i % 2 == 0);
            increments.add(() -> {
                for (int done = 0; done < each;) {
                    Attributes read = client.stat(mount, path, 0).entry().attributes();
                    Mutation next = new Mutation.SetAttr(mount, 0, null, null, null, read.size() + 1, null, null, null);
                    Object result = outcome(() -> client.apply(Change.of(next).at(path).ifUnchanged(read), null));
                    if (result instanceof Reason reason) {
                        assertEquals(Reason.CONDITION_FAILED, reason);
                    } else {
                        done++;
                    }
                }
                return null;
            });
        }
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (Future<Void> finished : threads.invokeAll(increments)) {
                finished.get();
            }
        }
        assertEquals(16L * each, direct().stat(mount, path, 0).entry().attributes().size());
    }

    @Test
    void pathsAndConditionsCrossTheNetwork() {
        for (boolean pipelined : new boolean[]{true, false}) {
            NamespaceClient client = client(pipelined);
            EntryPath top = EntryPath.of("/" + pipelined);
            EntryPath from = EntryPath.of(top + "/a/f");
            EntryPath to = EntryPath.of(top + "/b/g");
            Entry made = client.transact(List.of(new Query.Require(mount, Condition.absent().of(top)),
                    Change.create(mount, from, NewInode.file(0644)).creatingParents(NewInode.directory(0755)),
                    Change.unlink(mount, to).allowingFailure(), new Query.LookupPath(mount, from)), null).getLast()
                    .entry();
            Change rename = Change.rename(mount, from, to, Mutation.RenameMode.REPLACE).ifUnchanged(made.attributes())
                    .when(Condition.absent().ofDestination()).creatingParents(NewInode.directory(0700));
            RequestId id = new RequestId(number, pipelined ? 1 : 2);
            MutationResult renamed = client.apply(rename, id);
            assertEquals(text(renamed), text(client.apply(rename, id)));
            assertEquals(Reason.CONDITION_FAILED, outcome(() -> client.apply(rename, null)));
            assertEquals(text(renamed.entry()), text(client.stat(mount, to, 0).entry()));
            assertEquals(text(List.of(renamed.entry())),
                    text(client.readDirPlus(mount, to.parent(), null, 9, 0).entries()));
            assertEquals(1, client.readDir(mount, from.parent(), null, 9, made.attributes().version()).items().size());
            assertEquals(2, client.listSubtree(mount, top, TreeRange.ALL, List.of(), 9, 0).items().size());
            assertEquals(new DiskUsage(1, 3, 0), client.du(mount, top, 0));
        }
    }

    @Test
    void refusalsAreTheSameThroughEveryDoor() {
        String retired = mount + "-old";
        mkdir(ROOT, "d");
        file(mkdir(ROOT, "full"), "f");
        long file = file(ROOT, "file");
        create(ROOT, "loop", NewInode.symlink(bytes("loop")));
        direct().registerMount(retired);
        direct().retireMount(retired);
        byte[] deep = "/x".repeat(2_049).getBytes(StandardCharsets.US_ASCII);
        byte[] many = "/x".repeat(257).getBytes(StandardCharsets.US_ASCII);
        List<Function<Namespace, Object>> questions = List.of(n -> n.mount("none"), n -> n.registerMount("a/b"),
                n -> n.registerMount(retired), n -> n.getAttr("none", ROOT, 0), n -> n.getAttr(mount, 99, 0),
                n -> n.lookup(mount, file, FileName.of("x"), 0), n -> n.lookup(mount, ROOT, FileName.of("x"), 0),
                n -> n.lookupPath(mount, deep, false, 0), n -> n.lookupPath(mount, many, false, 0),
                n -> n.lookupPath(mount, bytes("/loop"), true, 0), n -> n.lookupPath(mount, bytes("x"), true, 0),
                n -> n.lookupPath(mount, bytes("/file/x"), true, 0),
                n -> n.lookupPath(mount, bytes("/../x"), true, 0), n -> n.getAttr(mount, ROOT, Long.MAX_VALUE),
                n -> n.getAttr(mount, ROOT, -1), n -> n.readDir(mount, file, null, 5, 0),
                n -> n.readDir(mount, ROOT, null, 0, 0), n -> n.readDirPlus(mount, ROOT, null, 10_001, 0),
                n -> n.apply(new Mutation.Unlink(mount, ROOT, FileName.of("d")), null),
                n -> n.apply(new Mutation.RemoveDir(mount, ROOT, FileName.of("full")), null),
                n -> n.apply(new Mutation.RemoveDir(mount, ROOT, FileName.of("file")), null),
                n -> n.apply(new Mutation.Link(mount, ROOT, ROOT, FileName.of("l")), null),
                n -> n.apply(rename("d", mount, "full"), null), n -> n.apply(rename("d", retired, "x"), null),
                n -> n.apply(rename("d", mount, "file"), null),
                n -> n.apply(new Mutation.Create(retired, ROOT, FileName.of("f"), NewInode.file(0644)), null),
                n -> n.apply(new Mutation.Create(mount, ROOT, FileName.of("s"), NewInode.symlink(new byte[0])),
                        null),
                n -> n.apply(new Mutation.Create(mount, ROOT, FileName.of("s"), NewInode.symlink(new byte[4_096])),
                        null),
                n -> n.apply(new Mutation.Create(mount, ROOT, FileName.of("f"), NewInode.file(0x1_0000)), null),
                n -> n.setQuota(mount, file, 5, 5), n -> n.quota(mount, file),
                n -> n.snapshotSubtree(mount, file, ""), n -> n.retireSnapshot(mount, ROOT, 5),
                n -> n.watch(mount, file, 0, 10), n -> n.watch(mount, ROOT, 0, 0),
                n -> n.setQuota(mount, ROOT, -1, 0), n -> n.setQuota(mount, ROOT, 0, -1),
                n -> n.snapshotSubtree(mount, ROOT, "l".repeat(5_000)),
                n -> n.batchGetAttr(mount, Collections.nCopies(10_001, ROOT), 0),
                n -> n.transact(Collections.nCopies(10_001, new Query.GetAttr(mount, ROOT)), null));
        for (int i = 0; i < questions.size(); i++) {
            int index = i;
            Function<Namespace, Object> question = questions.get(i);
            Object embedded = outcome(() -> question.apply(direct()));
            assertTrue(embedded instanceof Reason, () -> "question " + index + " is answered: " + embedded);
            assertEquals(embedded, outcome(() -> question.apply(client(false))), () -> "question " + index);
            assertEquals(embedded, outcome(() -> question.apply(client(true))), () -> "question " + index);
        }
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private Mutation rename(String from, String toMount, String to) {
        return new Mutation.Rename(mount, ROOT, FileName.of(from), toMount, ROOT, FileName.of(to),
                Mutation.RenameMode.REPLACE);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aTransactionSpeaksOfWhatItMakes(boolean pipelined) {
        NamespaceClient client = client(pipelined);
        List<Operation> steps = List.of(
                new Mutation.Create(mount, ROOT, FileName.of("d"), NewInode.directory(0755)),
                new Mutation.Create(mount, Mutation.resultOf(0), FileName.of("f"), NewInode.file(0644)),
                new Query.Lookup(mount, Mutation.resultOf(0), FileName.of("f")),
                new Query.GetAttr(mount, Mutation.resultOf(1)));
        RequestId id = new RequestId(number, 2);
        List<MutationResult> results = client.transact(steps, id);
        long directory = results.get(0).entry().inode();
        assertEquals(directory, results.get(1).entry().parent());
        assertEquals(results.get(1).entry().inode(), results.get(2).entry().inode());
        assertEquals(text(results), text(client.transact(steps, id)));
        NamespaceException refusal = assertThrows(NamespaceException.class,
                () -> client.transact(List.of(new Mutation.Unlink(mount, directory, FileName.of("f")),
                        new Mutation.Unlink(mount, directory, FileName.of("missing"))), null));
        assertEquals(Reason.NOT_FOUND, refusal.reason());
        assertEquals("f", client.lookup(mount, directory, FileName.of("f"), 0).name().toString());
        assertEquals(Reason.REQUEST_ID_REUSED, assertThrows(NamespaceException.class,
                () -> client.apply(new Mutation.RemoveDir(mount, ROOT, FileName.of("d")), id)).reason());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aChangeWhoseAnswerIsLostHappensOnce(boolean pipelined) throws Exception {
        try (CuttingProxy proxy = new CuttingProxy(port())) {
            NamespaceClient client = client(Served.options(proxy.port(), pipelined));
            file(ROOT, "a");
            long before = client.readVersion();
            proxy.loseAnswers();
            // A rename repeated blindly would find its source gone.
            CompletableFuture<MutationResult> renamed = client.applyAsync(rename("a", mount, "b"), null);
            Gate.await("the rename", () -> NamespaceUnderTest
                    .refusal(() -> direct().lookup(mount, ROOT, FileName.of("a"), 0)) == Reason.NOT_FOUND);
            proxy.cut();
            MutationResult result = renamed.get(Gate.PATIENCE_MILLIS, TimeUnit.MILLISECONDS);
            assertEquals("b", result.entry().name().toString());
            assertTrue(result.version() > before);
            assertEquals(2, proxy.connections());
        }
    }

    @Test
    void aSnapshotStaysAndAPageSequenceDoesNotMove() {
        NamespaceClient client = client(true);
        for (int i = 0; i < 100; i++) {
            file(ROOT, "f" + i);
        }
        SnapshotInfo snapshot = client.snapshotSubtree(mount, ROOT, "before");
        assertEquals(List.of(snapshot), client.snapshots(mount));
        List<FileName> seen = new ArrayList<>();
        FileName after = null;
        int pages = 0;
        do {
            DirPage page = client.readDirPlus(mount, ROOT, after, 7, snapshot.readVersion());
            page.entries().forEach(e -> seen.add(e.name()));
            after = page.next();
            unlink(ROOT, "f" + pages++);
            file(ROOT, "new" + pages);
        } while (after != null);
        assertEquals(100, seen.size());
        client.retireSnapshot(mount, ROOT, snapshot.readVersion());
        assertEquals(List.of(), client.snapshots(mount));
        assertEquals(Reason.SNAPSHOT_NOT_FOUND, assertThrows(NamespaceException.class,
                () -> client.retireSnapshot(mount, ROOT, snapshot.readVersion())).reason());
    }

    private List<Difference.Kind> since(Namespace namespace, long directory, long version) {
        List<Difference.Kind> kinds = new ArrayList<>();
        try (Rows<Difference> rows = namespace.diff(mount, directory, version, 0, _ -> {})) {
            for (Difference next = rows.next(); next != null; next = rows.next()) {
                kinds.add(next.kind());
            }
        }
        return kinds;
    }

    /** More than one message has, or one transaction. */
    @Test
    void factsAndRefreshesCrossTheNetwork() {
        NamespaceClient client = client(true);
        long directory = mkdir(ROOT, "d");
        SourceFacts sparse = new SourceFacts(0, "zoë", "staff", -7, 12, true, 13, SourceFacts.ScanState.UNREAD, -9,
                true, 3, true, List.of(new SourceFacts.MergedDirectory(2, -5, -6, -8)));
        SourceFacts odd = new SourceFacts(1_001, "root", "root", 0, 0);
        List<MutationResult> made = client.transact(List.of(
                new Mutation.Create(mount, directory, FileName.of("a"), NewInode.file(0)),
                new Mutation.Create(mount, directory, FileName.of("b"), NewInode.file(0).withFacts(sparse)),
                new Mutation.Create(mount, directory, FileName.of("c"), NewInode.file(0)),
                new Mutation.Create(mount, directory, FileName.of("d"), NewInode.file(0))), null);
        assertEquals(sparse, made.get(1).entry().attributes().facts());
        Attributes before = made.get(2).entry().attributes();
        Attributes after = client.apply(Mutation.SetAttr.refresh(mount, before.inode(), 5L, odd), null).entry()
                .attributes();
        assertEquals(List.of(5L, before.ctimeNs(), before.version()),
                List.of(after.atimeNs(), after.ctimeNs(), after.version()));
        assertEquals(List.of(SourceFacts.NONE, sparse, odd, SourceFacts.NONE),
                client.readDirPlus(mount, directory, null, 10, 0).entries().stream()
                        .map(entry -> entry.attributes().facts()).toList());
        assertEquals(new DiskUsage(4, 1, 0, 1_001), client.du(mount, directory, 0));
    }

    @Test
    void aTreeIsComparedCopiedAndSetBack() {
        int files = 2_500;
        NamespaceClient client = client(true);
        long directory = mkdir(ROOT, "d");
        long version = direct().readVersion();
        client.transact(IntStream.range(0, files).mapToObj(i -> new Mutation.Create(mount, directory,
                FileName.of("f" + i), NewInode.file(0))).toList(), null);
        assertEquals(Collections.nCopies(files, Difference.Kind.CREATED), since(client, directory, version));
        assertEquals(since(direct(), directory, version), since(client, directory, version));
        List<Long> progress = new ArrayList<>();
        long copy = client.cloneSubtree(mount, directory, client.readVersion(), ROOT, FileName.of("copy"),
                progress::add);
        assertEquals(new DiskUsage(files, 1, 0), client.du(mount, copy, 0));
        assertTrue(progress.size() > 2, progress::toString);
        // The time of the directory is set back, too.
        assertEquals(new RestoreResult(files + 1, 0),
                client.restoreSubtree(mount, directory, version, RestoreResult.Missing.REFUSE, _ -> {}));
        assertEquals(List.of(), since(client, directory, version));
        assertEquals(Reason.NOT_FOUND, assertThrows(NamespaceException.class,
                () -> client.restoreSubtree(mount, copy, version, RestoreResult.Missing.SKIP, _ -> {})).reason());
    }

    @Test
    void aWatchSeesEveryChangeOfItsDirectoryAndIsResumed() {
        NamespaceClient client = client(true);
        long cursor;
        try (Watch watch = client.watch(mount, ROOT, 0, 1_000)) {
            file(ROOT, "a");
            WatchEvent made = next(watch, WatchEvent.Kind.CREATED);
            assertEquals("a", made.name().toString());
            cursor = watch.cursor();
        }
        unlink(ROOT, "a");
        try (Watch watch = client.watch(mount, ROOT, cursor, 1_000)) {
            assertEquals("a", next(watch, WatchEvent.Kind.REMOVED).name().toString());
            assertNotEquals(cursor, watch.cursor());
            assertNull(watch.next(0));
        }
    }

    /** The next event of a kind; those of the directory's own attributes may come between. */
    private static WatchEvent next(Watch watch, WatchEvent.Kind kind) {
        WatchEvent event = watch.next(Gate.PATIENCE_MILLIS);
        while (event != null && event.kind() != kind) {
            event = watch.next(Gate.PATIENCE_MILLIS);
        }
        assertTrue(event != null, "no event of kind " + kind);
        return event;
    }

    @Test
    void aRenamedSubtreeIsADirectory() {
        NamespaceClient client = client(true);
        mkdir(ROOT, "d");
        file(ROOT, "f");
        RequestId id = new RequestId(number, 8);
        Mutation.Rename move = new Mutation.Rename(mount, ROOT, FileName.of("d"), mount, ROOT, FileName.of("e"),
                Mutation.RenameMode.NO_REPLACE);
        assertEquals("e", client.renameSubtree(move, id).entry().name().toString());
        assertEquals("e", client.renameSubtree(move, id).entry().name().toString());
        assertEquals(Reason.NOT_A_DIRECTORY, assertThrows(NamespaceException.class,
                () -> client.renameSubtree(new Mutation.Rename(mount, ROOT, FileName.of("f"), mount, ROOT,
                        FileName.of("g"), Mutation.RenameMode.REPLACE), null))
                .reason());
    }

    @Test
    void theOwnerOfASubtreeCopiesAndRestoresThere() {
        Tree tree = new Tree();
        CallContext owner = CallContext.PLAIN.withEra(
                tree.client.changeAuthority(mount, tree.top, SubtreeAuthority.Action.ACQUIRE, "a", 0).era());
        assertEquals(Reason.FENCED, outcome(tree::copy));
        owner.call(tree::copy);
        assertEquals(Reason.FENCED, outcome(tree::restore));
        owner.call(tree::restore);
        assertEquals(new DiskUsage(0, 2, 0), tree.client.du(mount, tree.top, 0));
    }

    @Test
    void workOnATreeDoesNotIgnoreAnIdentity() {
        Tree tree = new Tree();
        CallContext user = CallContext.of(new Identity(1, 1, Set.of(), 0));
        assertEquals(Reason.UNSUPPORTED, outcome(() -> user.call(tree::copy)));
        assertEquals(Reason.UNSUPPORTED, outcome(() -> user.call(tree::restore)));
        assertEquals(Reason.UNSUPPORTED,
                outcome(() -> user.call(() -> tree.client.diff(mount, tree.top, tree.version, 0, _ -> {}))));
    }

    /** A directory with another one in it, and the version that has both. */
    private final class Tree {
        final NamespaceClient client = client(true);
        final long top = mkdir(ROOT, "top");
        final long inner = mkdir(top, "inner");
        final long version = direct().readVersion();

        long copy() {
            return client.cloneSubtree(mount, inner, version, top, FileName.of("copy"), _ -> {});
        }

        RestoreResult restore() {
            return client.restoreSubtree(mount, top, version, RestoreResult.Missing.REFUSE, _ -> {});
        }
    }
}
