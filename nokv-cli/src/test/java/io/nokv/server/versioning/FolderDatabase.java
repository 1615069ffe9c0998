package io.nokv.server.versioning;

import io.nokv.content.ContentOptions;
import io.nokv.content.MountContents;
import io.nokv.fsmeta.access.AccessControl;
import io.nokv.fsmeta.api.CommitLabel;
import io.nokv.fsmeta.api.Contents;
import io.nokv.fsmeta.api.Drafts;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.MountStorage;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.kv.KvOptions;
import io.nokv.load.posix.SharedSyncs;
import io.nokv.lsm.EngineOptions;
import io.nokv.server.database.Database;
import io.nokv.server.database.DatabaseOptions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongFunction;

/** A database without a retention window or a trash period, whose pushes and pulls a test can interrupt at every call and every file. */
final class FolderDatabase implements AutoCloseable, Transfers.Listener {
    static final String MOUNT = "default";
    static final EntryPath PATH = EntryPath.of("/sets/ds");

    /** The end of a process. The commands clean nothing up after it. */
    static final class Killed extends Error {
        private static final long serialVersionUID = 1;
    }

    /** An action before and after each call to the database, and at each report of progress. */
    interface Step {
        void run(String phase) throws IOException;
    }

    private interface Body {
        Report run(LocalTree folder, Dataset dataset, FolderState state, Transfers transfers) throws IOException;
    }

    LocalNamespace namespace;
    MountContents contents;
    /** The user of the next commands, or null for full rights. */
    String user;
    final List<String> notices = new ArrayList<>();
    /** The names of the calls of the last command. */
    final List<String> calls = Collections.synchronizedList(new ArrayList<>());
    final Path blobs;
    boolean confirmsSharing;
    Step step = _ -> {};
    Runnable afterRead = () -> {};
    LongFunction<SharedSyncs> syncs = SharedSyncs::forFiles;
    Database database;
    private final Path directory;
    private String phase = "";

    FolderDatabase(Path directory) throws IOException {
        this.directory = directory;
        blobs = directory.resolve("blobs");
        open();
        contents.claimStore(false);
    }

    private void open() throws IOException {
        database = Database.open(directory.resolve("data"),
                new DatabaseOptions(EngineOptions.defaults(), KvOptions.defaults().withRetentionMillis(0), 0, MOUNT));
        namespace = database.namespace();
        namespace.contents().setStorage(MOUNT, MountStorage.NONE.withBlobStore(blobs.toString()));
        contents = MountContents.open(namespace, MOUNT, ContentOptions.DEFAULT);
    }

    void backUp() throws IOException {
        copyStopped("", ".old");
    }

    /** Copies the files of {@link #backUp} back, without telling the database. */
    void restore() throws IOException {
        copyStopped(".old", "");
    }

    private void copyStopped(String from, String to) throws IOException {
        close();
        for (String name : List.of("data", "blobs")) {
            Folders.delete(directory.resolve(name + to));
            Folders.copy(directory.resolve(name + from), directory.resolve(name + to));
        }
        open();
    }

    Namespace asUser() {
        return user == null ? namespace : new AccessControl(namespace, true).as(user);
    }

    Report push(Path folder, String label) throws IOException {
        return push(folder, label, false);
    }

    Report push(Path folder, String label, boolean force) throws IOException {
        return push(folder, new Push.Options(new CommitLabel(label, "", ""), force, false, false));
    }

    Report push(Path folder, Push.Options options) throws IOException {
        return run(folder,
                (tree, dataset, state, transfers) -> new Push(tree, dataset, state, options, transfers).run());
    }

    Report pull(Path folder, String label, Pull.Policy policy, String... only) throws IOException {
        long version = label == null ? namespace.readVersion() : namespace.resolveVersion(MOUNT, label, PATH).version();
        return run(Files.createDirectories(folder), (tree, dataset, state, transfers) -> new Pull(tree, state,
                new Pull.Options(policy, List.of(only), true, false, false, FileCache.NONE), transfers)
                .run(dataset.find(version), version));
    }

    private Report run(Path folder, Body body) throws IOException {
        phase = "";
        notices.clear();
        calls.clear();
        try (MountContents own = MountContents.open(stepping(Namespace.class, asUser()), MOUNT,
                ContentOptions.DEFAULT)) {
            Dataset dataset = new Dataset(own, PATH);
            try (FolderState state = FolderState.inFolder(folder, dataset, false, this)) {
                return body.run(
                        LocalTree.list(folder, null, new IgnoreRules(), new LocalTree.Exclusions(List.of(), false),
                                state, this),
                        dataset, state,
                        new Transfers(1, this, syncs));
            }
        } finally {
            step = _ -> {};
        }
    }

    private <T> T stepping(Class<T> type, T real) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[]{type}, (_, method, arguments) -> {
            try {
                advance(0);
                calls.add(method.getName());
                Object result = method.invoke(real, arguments);
                advance(0);
                return result instanceof Drafts drafts
                        ? stepping(Drafts.class, drafts)
                        : result instanceof Contents calls ? stepping(Contents.class, calls) : result;
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
        }));
    }

    /** Kills the next command after so many steps, counted from the start of a phase. */
    void killIn(String first, int steps) {
        AtomicInteger taken = new AtomicInteger();
        step = now -> {
            if ((taken.get() > 0 || now.startsWith(first)) && taken.incrementAndGet() > steps) {
                throw new Killed();
            }
        };
    }

    /** Runs an action when the next command starts a phase. */
    void onceIn(String wanted, Step action) {
        step = now -> {
            if (now.startsWith(wanted)) {
                step = _ -> {};
                action.run(now);
            }
        };
    }

    int collect() throws IOException {
        database.collectBlobs();
        return contents.collect();
    }

    List<String> labels() {
        return namespace.snapshots(MOUNT).stream().map(SnapshotInfo::label).toList();
    }

    @Override
    public void phase(String name, long bytes) {
        phase = name;
        advance(0);
    }

    @Override
    public void advance(long bytes) {
        if (bytes > 0) {
            afterRead.run();
        }
        try {
            step.run(phase);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void confirmSharing(String fact) throws IOException {
        if (!confirmsSharing) {
            Transfers.Listener.super.confirmSharing(fact);
        }
    }

    @Override
    public void notice(String message) {
        notices.add(message);
    }

    @Override
    public void close() {
        contents.close();
        database.close();
    }
}
