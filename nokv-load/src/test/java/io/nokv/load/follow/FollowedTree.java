package io.nokv.load.follow;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.error.WarningCode;
import io.nokv.base.system.LocalFile;
import io.nokv.fsmeta.access.AccessControl;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentChange;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Import;
import io.nokv.fsmeta.api.KeptAttributes;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Privilege;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.ScanExclusions;
import io.nokv.fsmeta.api.Source;
import io.nokv.fsmeta.api.SourceChange;
import io.nokv.fsmeta.api.TreePage;
import io.nokv.fsmeta.api.TreeRange;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.exec.NamespaceUnderTest;
import io.nokv.fsmeta.exec.TestStore;
import io.nokv.fsmeta.record.ImportRecord;
import io.nokv.fsmeta.record.NumberRecord;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.txn.CommitOutcome;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.load.directory.Exclusion;
import io.nokv.load.directory.ImportOptions;
import io.nokv.load.directory.ImportReport;
import io.nokv.load.directory.LocalMirror;
import io.nokv.load.directory.LocalMirror.Watching;
import io.nokv.load.directory.LocalOrigin;
import io.nokv.load.directory.TreeImport;
import io.nokv.load.posix.Posix;
import io.nokv.load.tree.BytePaths;
import io.nokv.load.tree.LoadOptions;
import io.nokv.load.tree.ScanOrigin;
import io.nokv.load.tree.TargetDirectory;
import io.nokv.testing.Await;
import io.nokv.testing.Delays;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/** A real tree, a namespace in memory, and a follower between them that a test starts and stops. */
final class FollowedTree implements AutoCloseable {
    static final String MOUNT = NamespaceUnderTest.MOUNT;
    static final long ROOT = Namespace.ROOT_INODE;
    static final XattrName LABEL = XattrName.of("user.label");

    final Path top;
    final NamespaceUnderTest database;
    final Namespace namespace;
    /** The namespace as the user of imports and followers has it. */
    Namespace importer;
    final Queue<String> notices = new ConcurrentLinkedQueue<>();
    Hints hints;
    /** Runs before each read of a status, in the reading thread. */
    volatile Runnable beforeEachStatus = () -> {};
    /** The number of transactions that imports and followers may still commit. Once it is negative, they are interrupted. */
    final AtomicLong remainingTransactions = new AtomicLong(Long.MAX_VALUE);
    /** The path of the only subdirectory that imports and followers read, into its place in the mount; empty for the whole tree. */
    String subdirectory = "";
    boolean storesLocations;
    String host = "first";
    long hangMillis = 60_000;
    boolean hasEvents = true;
    int batch = 50;
    Set<Exclusion> excluded = Set.of();
    /** Each read of the status of this name takes longer than {@link #hangMillis}. */
    volatile String slowName = "";
    /** Each read of the status of this name is denied. */
    volatile String deniedName = "";
    final AtomicLong statusCalls = new AtomicLong();
    private final Map<String, CompletableFuture<Void>> hung = new ConcurrentHashMap<>();
    private volatile boolean isKilled;
    /** Runs after each transaction of an import or a follower. */
    volatile Runnable afterEachTransaction = () -> {};

    private final Path output;
    private final Map<String, Runnable> beforeStatus = new ConcurrentHashMap<>();
    private Follower follower;
    private CompletableFuture<Void> end;

    /** @param directory an empty directory, which gets the tree as its entry "source" */
    FollowedTree(Path directory) throws IOException {
        this(directory, TestStore.KV.namespace());
    }

    FollowedTree(Path directory, NamespaceUnderTest database) throws IOException {
        this.database = database;
        namespace = database.namespace();
        importer = namespace;
        top = Files.createDirectories(directory.resolve("source"));
        output = directory.resolve("output");
    }

    private ImportOptions options() {
        return options(top);
    }

    private ImportOptions options(Path source) {
        return new ImportOptions(source.resolve(subdirectory).toString().getBytes(UTF_8), MOUNT, target(), false,
                excluded, 50, 2,
                true,
                false, false, storesLocations);
    }

    private byte[] target() {
        return ("/" + subdirectory).getBytes(UTF_8);
    }

    ImportReport runImport() {
        return runImport(true);
    }

    ImportReport runImport(boolean deletes) {
        return runImport(top, deletes);
    }

    /** Imports any tree into the root of the mount. */
    ImportReport runImport(Path source, boolean deletes) {
        return runImport(options(source).withDelete(deletes), LoadOptions.Reach.UNOWNED);
    }

    /** Adds a further source to the root of the mount, as release 0.9.0 did for an import without deletions. */
    void merge(Path source) {
        long mount = 1;
        ScanOrigin origin = LocalOrigin.of(source.toString().getBytes(UTF_8), ScanOrigin.hostName(), Posix::open);
        long number = 1 + namespace.sources().imports(MOUNT, 0).stream().mapToLong(Import::number).max().orElse(0);
        try (Txn txn = database.runner.begin()) {
            txn.put(ImportRecord.lastNumberKey(mount), NumberRecord.encode(RowKind.SOURCE, number));
            txn.put(ImportRecord.key(mount, number),
                    new ImportRecord(
                            new Import(number, ROOT, origin.address(), Import.Kind.IMPORT, 1, Import.Coverage.NONE),
                            origin.host(), origin.top(), false, ScanExclusions.NONE, "", "", false).encode());
            assertInstanceOf(CommitOutcome.Committed.class, txn.commit());
        }
        runImport(source, false);
    }

    /** Moves the clock of the database ahead of this machine's, so that every file counts as older than the last scan. */
    void settleAllFiles() {
        database.clock.passMillis(Math.max(0, System.currentTimeMillis() + 86_400_000 - database.clock.wallMillis()));
    }

    /** Imports the tree as the command does without options. */
    ImportReport runDefaultImport() {
        return runImport(options(), LoadOptions.Reach.OWN);
    }

    ImportReport runImport(Path source, LoadOptions.Reach reach) {
        return runImport(options(source), reach);
    }

    ImportReport runImport(ImportOptions options, LoadOptions.Reach reach) {
        database.clock.passMillis(10);
        ImportReport report = new TreeImport(interruptible(), options, LocalFile.temporarySpace(), this::openPosix)
                .withReach(reach).run();
        report.warnings().stream().filter(warning -> warning.code() == WarningCode.GRANT_STATE)
                .forEach(warning -> notices.add(warning.text()));
        return report;
    }

    /** Runs {@code action} once, just before an import or the follower reads the status of an entry with this name. */
    void beforeStatusOf(String name, Runnable action) {
        beforeStatus.put(name, action);
    }

    Namespace interruptible() {
        return (Namespace) Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[]{Namespace.class},
                (_, method, arguments) -> {
                    if (isKilled) {
                        throw new NamespaceException(Reason.NOT_PERMITTED, "killed");
                    }
                    if (method.getName().equals("transact") && remainingTransactions.decrementAndGet() < 0) {
                        throw new CancellationException();
                    }
                    try {
                        Object result = method.invoke(importer, arguments);
                        if (method.getName().equals("transact")) {
                            afterEachTransaction.run();
                        }
                        return result;
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    private Posix openPosix() {
        return Posix.open(name -> {
            statusCalls.incrementAndGet();
            hung.getOrDefault(BytePaths.of(name), CompletableFuture.completedFuture(null)).join();
            if (BytePaths.of(name).equals(slowName)) {
                Delays.hold(Duration.ofMillis(hangMillis * 3 / 2));
            }
            if (BytePaths.of(name).equals(deniedName)) {
                // Root passes all permission checks, but a path that is too long counts as denied too.
                try (Posix other = Posix.open()) {
                    other.status(new byte[Posix.MAX_PATH_BYTES], false);
                }
            }
            beforeEachStatus.run();
            Runnable action = beforeStatus.remove(BytePaths.of(name));
            if (action != null) {
                action.run();
            }
        });
    }

    /** Starts the follower, and waits for its first comparison. */
    void follow(Watching watching) {
        start(watching);
        catchUp(true);
    }

    /** Runs a follower until its first comparison reaches an entry with this name. */
    void followUntil(String name) {
        CompletableFuture<Follower> started = new CompletableFuture<>();
        beforeStatusOf(name, () -> started.join().stop());
        start(Watching.INOTIFY);
        started.complete(follower);
        end.orTimeout(1, TimeUnit.MINUTES).join();
        follower = null;
    }

    void start(Watching watching) {
        database.clock.passMillis(10);
        hints = new Hints();
        follower = new Follower(interruptible(), TargetDirectory.existing(namespace, MOUNT, target(), false),
                new Follower.Settings(MOUNT, "/" + subdirectory,
                        ScanOrigin.addressOf(top.resolve(subdirectory).toString().getBytes(UTF_8)),
                        !hasEvents ? Follower.NO_EVENTS : watching == Watching.NONE ? "stdin" : "inotify", "f",
                        3_600_000, 600_000, new LoadOptions(true, true, false, batch, 2)),
                context -> new LocalMirror(options(), watching, context, LocalFile.temporarySpace(),
                        new LocalMirror.Host(host, this::openPosix, hangMillis)),
                hints, notices::add);
        end = CompletableFuture.runAsync(follower, work -> Thread.ofPlatform().start(work));
    }

    /** Blocks each read of the status of this name, as a hung mount does, until {@link #recover}. */
    void hang(String name) {
        hung.put(name, new CompletableFuture<>());
    }

    void recover() {
        hung.values().forEach(call -> call.complete(null));
    }

    /** Cuts the follower off from the database once a condition holds at a read or a commit, or once {@code begin}'s request is answered. It sends no last report. */
    void killWhen(BooleanSupplier isDue, LongSupplier begin) {
        beforeEachStatus = () -> {
            if (isDue.getAsBoolean()) {
                isKilled = true;
            }
        };
        afterEachTransaction = beforeEachStatus;
        long request = begin.getAsLong();
        Await.until("the kill", () -> isKilled || state().isAnswered(request, true));
        isKilled = true;
        follower.stop();
        end.handle((_, _) -> true).orTimeout(1, TimeUnit.MINUTES).join();
        follower = null;
        beforeEachStatus = () -> {};
        afterEachTransaction = beforeEachStatus;
        isKilled = false;
    }

    long request(String path, boolean isComplete) {
        state();
        return namespace.sources()
                .change(MOUNT, stat(path.isEmpty() ? subdirectory : path).inode(), new SourceChange.Request(isComplete))
                .requests()
                .last();
    }

    void stop() {
        if (follower != null) {
            follower.stop();
            follower = null;
            end.orTimeout(1, TimeUnit.MINUTES).join();
        }
    }

    Source state() {
        return Await.value("the source", () -> namespace.sources().list(MOUNT, 0), all -> !all.isEmpty()).getFirst();
    }

    /** Waits as wait_for_source does, and returns why the wait fails, or null. */
    String obstacle(boolean isComplete) {
        return obstacle("", isComplete);
    }

    String obstacle(String path, boolean isComplete) {
        long request = request(path, isComplete);
        return Await.value("the follower's answer", this::state, now -> {
            end.getNow(null);
            return now.isAnswered(request, isComplete);
        }).obstacle(request, isComplete, path);
    }

    void catchUp(boolean isComplete) {
        assertNull(obstacle(isComplete), notices::toString);
    }

    /** Runs a script in the tree, and returns its output. */
    String shell(String script) {
        int status = run(script);
        try {
            String text = Files.readString(output);
            assertEquals(0, status, () -> script + ": " + text);
            return text;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Runs a script in the tree, and returns its exit status. */
    int run(String script) {
        database.clock.passMillis(10);
        try {
            Process process = new ProcessBuilder("bash", "-ec", script).directory(top.toFile())
                    .redirectErrorStream(true)
                    .redirectOutput(output.toFile()).start();
            try {
                assertTrue(process.waitFor(1, TimeUnit.MINUTES), script);
                return process.exitValue();
            } finally {
                process.destroyForcibly();
            }
        } catch (IOException | InterruptedException e) {
            throw new AssertionError(script, e);
        }
    }

    Attributes stat(String path) {
        return namespace.lookupPath(MOUNT, ("/" + path).getBytes(UTF_8), false, 0).attributes();
    }

    void label(String path, String value) {
        database.clock.passMillis(10);
        namespace.apply(
                new Mutation.SetXattr(MOUNT, stat(path).inode(), LABEL, value.getBytes(UTF_8), Mutation.XattrMode.ANY),
                null);
    }

    /** Grants a directory to a user, and returns its inode. */
    long grant(String path) {
        var users = database.namespace().users();
        if (users.find("ada") == null) {
            users.create("root", null, true);
            users.create("ada", null, false);
        }
        users.grant("ada", MOUNT, stat(path).inode(), Privilege.READ);
        return stat(path).inode();
    }

    /** Creates a file whose bytes NoKV stores, and returns its inode. */
    long push(long parent, String name) {
        return namespace.transact(List.of(new Mutation.Create(MOUNT, parent, FileName.of(name), NewInode.file(0644)),
                new Mutation.WriteContent(MOUNT, Mutation.resultOf(0),
                        new ContentChange.Replace(Content.inline(new byte[]{1})), null)),
                null)
                .getFirst().entry().inode();
    }

    /** Continues as a user who may change only one directory, and so cannot record a scan of the whole tree. */
    void importAsUserOf(String path) {
        var users = database.namespace().users();
        if (users.isEmpty()) {
            users.create("root", null, true);
        }
        users.create("writer", null, false);
        users.grant("writer", MOUNT, ROOT, Privilege.READ);
        users.grant("writer", MOUNT, stat(path).inode(), Privilege.WRITE);
        importer = new AccessControl(database.namespace(), false).as("writer");
    }

    /** Labels each entry with its path. */
    void labelAll(String... paths) {
        List.of(paths).forEach(path -> label(path, path));
    }

    /** Returns the stored entries by path. */
    Map<String, TreePage.Item> items() {
        List<TreePage.Item> items = new ArrayList<>();
        long version = namespace.readVersion();
        for (byte[] next = new byte[0]; next != null;) {
            TreePage page = namespace.listSubtree(MOUNT, ROOT,
                    new TreeRange(new byte[0], next, new byte[0], TreeRange.Directories.ALL), List.of(LABEL), 1_000,
                    version);
            items.addAll(page.items());
            next = page.next();
        }
        Map<String, TreePage.Item> byPath = new TreeMap<>();
        items.forEach(item -> byPath.put(BytePaths.of(item.key()).replaceFirst("/$", ""), item));
        return byPath;
    }

    /** Returns the labels that the database keeps for removed entries, by their former paths. */
    Map<String, String> keptLabels() {
        Map<String, String> labels = new TreeMap<>();
        kept(KeptAttributes.Selection.LOST)
                .forEach(row -> row.xattrs().stream().filter(xattr -> xattr.name().equals(LABEL))
                        .forEach(xattr -> labels.put(row.relativePath(), new String(xattr.value(), UTF_8))));
        return labels;
    }

    List<KeptAttributes> kept(KeptAttributes.Selection selection) {
        List<KeptAttributes> rows = new ArrayList<>();
        KeptAttributes.Query query = new KeptAttributes.Query(ROOT, selection, List.of(), "", 0);
        do {
            KeptAttributes.Page page = namespace.sources().kept(MOUNT, query);
            rows.addAll(page.rows());
            query = query.continuing(page);
        } while (!query.after().isEmpty());
        return rows;
    }

    /** Returns the directories that the user of {@link #grant} may read. */
    Set<Long> granted() {
        return database.namespace().users().find("ada").directories(MOUNT, Privilege.READ);
    }

    Map<String, String> labels() {
        Map<String, String> labels = new TreeMap<>();
        items().forEach(
                (path, item) -> item.xattrs().forEach(xattr -> labels.put(path, new String(xattr.value(), UTF_8))));
        return labels;
    }

    @Override
    public void close() {
        try (database) {
            recover();
            stop();
        }
    }
}
