package io.nokv.server.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.nokv.base.error.NokvException;
import io.nokv.base.system.SystemClock;
import io.nokv.base.vfs.ForwardingVfs;
import io.nokv.base.vfs.Vfs;
import io.nokv.content.ContentOptions;
import io.nokv.content.MountContents;
import io.nokv.content.s3.S3Settings;
import io.nokv.content.store.BlobFormat;
import io.nokv.content.store.DirectoryStore;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.BlobMove;
import io.nokv.fsmeta.api.BlobMove.Phase;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentChange;
import io.nokv.fsmeta.api.Extent;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.MountStorage;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Reason;
import io.nokv.lsm.vfs.RealVfs;
import io.nokv.server.blobs.BlobMover;
import io.nokv.server.config.NewMountsSection;
import io.nokv.server.database.BlobDirectories;
import io.nokv.server.database.Database;
import io.nokv.server.database.DatabaseOptions;
import io.nokv.testing.Directories;
import io.nokv.testing.RunSeed;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A seeded sequence of writes, labels, backups, prunes, moves, kills and restores. The model predicts the bytes of every label, in the database and in each
 * kept backup. Its writers behave like released clients that stall: they choose a store, take a lease, write and commit at unrelated times.
 */
@Tag(Tier.SYSTEM)
final class BlobCustodyModelTest {
    private static final String MOUNT = "default";

    private enum Step {
        LABEL, RETIRE, BACK_UP, KILL_BACKUP, MOVE, KILL_MOVE, DELETE_SOURCE, RESTORE
    }

    /** A failure that no cleanup catches. */
    private static final class Killed extends Error {
        private static final long serialVersionUID = 1;
    }

    /** The text of each file by its inode, for each label's version and for the latest version 0. */
    private record State(Map<Long, Map<Long, String>> versions) {
        State copy() {
            Map<Long, Map<Long, String>> all = new TreeMap<>();
            versions.forEach((version, files) -> all.put(version, new TreeMap<>(files)));
            return new State(all);
        }

        Map<Long, String> latest() {
            return versions.computeIfAbsent(0L, _ -> new TreeMap<>());
        }
    }

    /** An upload, of which each call takes one step. */
    private final class Writer {
        private final DirectoryStore store = new DirectoryStore(
                Path.of(namespace().mount(MOUNT).storage().blobStore()));
        private final String text = "text " + ++counter;
        private @Nullable BlobId blob;
        private boolean isWritten;

        /** Returns whether the upload has ended. */
        boolean advance() {
            int length = text.length();
            try {
                if (blob == null) {
                    blob = namespace().contents().beginUploads(MOUNT, 0, 1, 0).blobs().getFirst();
                    return false;
                } else if (!isWritten) {
                    byte[] bytes = Arrays.copyOf(text.getBytes(UTF_8), length + BlobFormat.CHECKSUM_BYTES);
                    store.write(blob, bytes, BlobFormat.seal(blob, bytes, length));
                    isWritten = true;
                    return false;
                }
                long file = files.get(random.nextInt(files.size()));
                namespace().apply(new Mutation.WriteContent(MOUNT, file, new ContentChange.Replace(
                        Content.ofExtents(length, List.of(new Extent(0, length, blob, 0, length))))), null);
                state.latest().put(file, text);
            } catch (NamespaceException e) {
                assertTrue(e.reason() == Reason.OVERLOADED || e.reason() == Reason.BLOB_NOT_FOUND, e::toString);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            return true;
        }

        void finish() {
            if (!advance()) {
                finish();
            }
        }
    }

    private final Random random = new Random(RunSeed.get());
    private final Path directory;
    private final List<Long> files = new ArrayList<>();
    private final List<Writer> writers = new ArrayList<>();
    private final Map<String, State> saved = new HashMap<>();
    private State state = new State(new TreeMap<>());
    private Database database;
    private int counter;
    /** Whether the server finds blobs in a former store. It does not in a bucket. */
    private boolean seesSource;

    BlobCustodyModelTest(@TempDir Path directory) {
        this.directory = directory;
        this.database = Database.open(directory.resolve("machine/data"), DatabaseOptions.defaults());
    }

    private Namespace namespace() {
        return database.namespace();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void everyLabelKeepsItsBytes(boolean serverSeesSource) throws IOException {
        seesSource = serverSeesSource;
        List<Step> taken = new ArrayList<>();
        try {
            namespace().contents().setStorage(MOUNT, MountStorage.NONE.withBlobStore(BlobDirectories
                    .create(directory.resolve("machine/data"), NewMountsSection.LOCAL,
                            namespace().contents().ownership(MOUNT).owner())));
            for (int i = 0; i < 12; i++) {
                files.add(namespace().apply(new Mutation.Create(MOUNT, Namespace.ROOT_INODE, FileName.of("f" + i),
                        NewInode.file(0644)), null).entry().inode());
            }
            backUp(Integer.MAX_VALUE);
            for (int round = 0; round < Tier.size(3, 30); round++) {
                List<Step> steps = new ArrayList<>(List.of(Step.values()));
                Collections.shuffle(steps, random);
                for (Step step : steps) {
                    taken.add(step);
                    write();
                    take(step);
                    check();
                }
            }
        } catch (AssertionError | RuntimeException e) {
            throw new AssertionError(
                    "after " + taken + "; replay: ./nokv test BlobCustodyModelTest --seed " + RunSeed.get(), e);
        } finally {
            database.close();
        }
    }

    private void write() {
        new Writer().finish();
        writers.add(new Writer());
        writers.add(new Writer());
        writers.removeIf(writer -> random.nextBoolean() && writer.advance());
    }

    private void take(Step step) throws IOException {
        switch (step) {
            case LABEL -> {
                for (int i = 0; i < 2; i++) {
                    state.versions.put(
                            namespace().createFixedSnapshot(MOUNT, Namespace.ROOT_INODE, "v" + ++counter, "", "", false)
                                    .readVersion(),
                            Map.copyOf(state.latest()));
                    write();
                }
            }
            case RETIRE -> retireAndCollect();
            case BACK_UP -> backUp(Integer.MAX_VALUE);
            case KILL_BACKUP -> backUp(random.nextInt(25));
            case MOVE -> move(Phase.NONE);
            case KILL_MOVE -> move(List.of(Phase.COPYING, Phase.FENCED, Phase.SWITCHED).get(random.nextInt(3)));
            case DELETE_SOURCE -> {
                BlobMove move = mover(Phase.NONE).liftFence();
                if (move.phase() == Phase.DONE) {
                    mover(Phase.NONE).deleteSource(move.source().url(), _ -> true);
                }
            }
            case RESTORE -> restoreOnEmptyMachine();
        }
    }

    private void retireAndCollect() {
        long version = List.copyOf(state.versions.keySet()).get(random.nextInt(state.versions.size()));
        if (version != 0) {
            namespace().retireSnapshot(MOUNT, Namespace.ROOT_INODE, version, true);
            state.versions.remove(version);
        }
        database.discardHistory();
        try (MountContents contents = MountContents.open(namespace(), MOUNT, ContentOptions.DEFAULT)) {
            contents.collect();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Takes a backup beside writers and a collector, and kills it after some renames and deletions. */
    private void backUp(int changes) {
        AtomicInteger left = new AtomicInteger(changes);
        Vfs location = new ForwardingVfs(new RealVfs(directory.resolve("backups"))) {
            @Override
            public void rename(String from, String to) {
                killIf(left.getAndDecrement() <= 0);
                super.rename(from, to);
            }

            @Override
            public void delete(String path) {
                killIf(left.getAndDecrement() <= 0);
                super.delete(path);
            }
        };
        State before = state.copy();
        AtomicBoolean hasInterfered = new AtomicBoolean();
        try (BackupDirectory backups = BackupDirectory.openOrCreate(location, "backups")) {
            try {
                BackupJob.run(namespace(), backups, new BackupJob.Options("backups", 1 + random.nextInt(2),
                        BackupJob.DEFAULT_HOLD_MILLIS).withBlobs(S3Settings.DEFAULT), new SystemClock(), _ -> {
                            if (!hasInterfered.getAndSet(true)) {
                                assertThrows(NokvException.class,
                                        () -> BackupDirectory.openOrCreate(location, "second"));
                                write();
                                retireAndCollect();
                            }
                        });
                assertOnlyNeededBlobs(backups, location);
            } catch (Killed _) {
                reopen();
            }
            backups.names().forEach(name -> saved.putIfAbsent(name, before));
            Verification.run(backups, _ -> {}).backups().forEach(one -> assertEquals(List.of(), one.damages()));
        }
    }

    private static void assertOnlyNeededBlobs(BackupDirectory backups, Vfs location) {
        assertEquals(backups.names().stream().flatMap(name -> backups.read(name).blobs().stream())
                .flatMap(mount -> mount.index().stream()).flatMap(part -> backups.blobs().readIndex(part).stream())
                .distinct().count(),
                location.list("blobs").stream().filter(name -> !name.equals("index"))
                        .mapToLong(shard -> location.list("blobs/" + shard).size()).sum());
    }

    private static void killIf(boolean isDue) {
        if (isDue) {
            throw new Killed();
        }
    }

    private void reopen() {
        database.close();
        database = Database.open(directory.resolve("machine/data"), DatabaseOptions.defaults());
    }

    private BlobMover mover(Phase killedIn) {
        if (!seesSource) {
            database.executor().findBlobsWith((_, _) -> false);
        }
        return new BlobMover(namespace(), MOUNT, S3Settings.DEFAULT, new BlobMover.Listener() {
            @Override
            public void copied(long bytes) {
                killIf(killedIn == Phase.COPYING && random.nextInt(5) == 0);
                if (random.nextInt(8) == 0) {
                    write();
                }
            }

            @Override
            public void reached(Phase phase) {
                write();
                killIf(phase == killedIn && phase != Phase.COPYING);
                if (phase == Phase.SWITCHED && !seesSource) {
                    // The cached settings expire during the wait.
                    writers.removeIf(writer -> writer.blob == null && writer.advance());
                }
            }

            @Override
            public void lost(String mount, List<BlobId> blobs) {
                fail("lost " + blobs);
            }
        });
    }

    private void move(Phase killedIn) {
        BlobMove last = namespace().contents().moveBlobs(MOUNT, Phase.NONE, 0, BlobMove.Store.NONE);
        BlobMove.Store target = last.phase() == Phase.NONE || last.phase() == Phase.DONE
                ? new BlobMove.Store(directory.resolve("machine/store" + ++counter).toString(), "", "")
                : last.target();
        finishWriters();
        try {
            mover(killedIn).moveTo(target);
        } catch (Killed _) {
            reopen();
            return;
        }
        assertEquals(target.url(), namespace().mount(MOUNT).storage().blobStore());
        finishWriters();
        assertWritable();
    }

    private void finishWriters() {
        writers.forEach(Writer::finish);
        writers.clear();
    }

    private void assertWritable() {
        check();
        Writer writer = new Writer();
        writer.finish();
        assertTrue(state.latest().containsValue(writer.text));
    }

    private void restoreOnEmptyMachine() throws IOException {
        database.close();
        Directories.delete(directory.resolve("machine"));
        try (BackupDirectory backups = BackupDirectory.open(directory.resolve("backups"))) {
            String name = backups.names().reversed().get(random.nextInt(Math.min(2, backups.names().size())));
            database = Restore.whole(backups, RestorePoint.of(backups, name), directory.resolve("machine/data"),
                    DatabaseOptions.defaults());
            state = Objects.requireNonNull(saved.get(name)).copy();
        }
        namespace().contents().confirmOwnership(MOUNT);
        writers.removeIf(writer -> !writer.isWritten);
        finishWriters();
        assertWritable();
    }

    private void check() {
        try (MountContents contents = MountContents.open(namespace(), MOUNT, ContentOptions.DEFAULT)) {
            for (var version : state.versions.entrySet()) {
                for (var file : version.getValue().entrySet()) {
                    assertEquals(file.getValue(), new String(contents.readAll(file.getKey(), version.getKey()), UTF_8));
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
