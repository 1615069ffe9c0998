package io.nokv.fsmeta.exec;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.refusal;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentChange;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.Extent;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.SnapshotRetention;
import io.nokv.fsmeta.fsck.Fsck;
import io.nokv.fsmeta.runtime.KvTxnRunner;
import io.nokv.kv.KvOptions;
import io.nokv.testing.RunSeed;
import io.nokv.testing.Tier;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/**
 * Random writes, shared extents, links, moves and snapshots. After each collection, the released blobs must be exactly those that neither a file
 * nor the tree of a snapshot refers to, and each snapshot must report the bytes that it holds. The target of an ordinary snapshot's symlink may also
 * hold a shared blob that it got only later.
 */
class FixedSnapshotModelTest {
    private static final int STEPS = 150;
    private static final long BLOB_BYTES = 100;

    private record Snapshot(long root, long version, Set<BlobId> blobs, Set<BlobId> linkedBlobs,
            boolean hasOutsideTargets) {}

    private static LongStream seeds() {
        long first = RunSeed.get();
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(Long.getLong("nokv.seconds", 0));
        return LongStream.iterate(first, seed -> seed < first + Tier.size(3, 100) || System.nanoTime() < end,
                seed -> seed + 1);
    }

    @Test
    void exactlyTheUnneededBlobsAreReleased() {
        seeds().forEach(seed -> {
            try {
                run(seed, false);
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("replay: ./nokv test FixedSnapshotModelTest --seed " + seed, e);
            }
        });
    }

    @Test
    void forgottenHoldersAreFound() {
        AssertionError found = assertThrows(AssertionError.class,
                () -> LongStream.rangeClosed(1, 6).forEach(seed -> run(seed, true)));
        assertTrue(found.getMessage().contains("a needed blob was released"), found::toString);
    }

    private static void run(long seed, boolean hasBug) {
        AtomicReference<KvTxnRunner> store = new AtomicReference<>();
        try (NamespaceUnderTest fs = NamespaceUnderTest.open(ports -> {
            store.set((KvTxnRunner) TestStore.KV.open(ports));
            return hasBug ? BlobHolderBugs.forgettingHolders(store.get()) : store.get();
        })) {
            new Model(fs, store.get(), new Random(seed), !hasBug).run();
            assertEquals(List.of(), Fsck.findings(fs.runner.latest(), 5));
        }
    }

    private static final class Model {
        private final NamespaceUnderTest fs;
        private final KvTxnRunner store;
        private final Random random;
        private final boolean checksSizes;
        private final List<Long> directories = new ArrayList<>(List.of(ROOT));
        private final List<Snapshot> snapshots = new ArrayList<>();
        private final Set<BlobId> stored = new TreeSet<>();
        private final int maxSnapshots;
        private int names;

        Model(NamespaceUnderTest fs, KvTxnRunner store, Random random, boolean checksSizes) {
            this.fs = fs;
            this.store = store;
            this.random = random;
            this.checksSizes = checksSizes;
            this.maxSnapshots = 2 + random.nextInt(21);
        }

        void run() {
            IntStream.range(0, 5).forEach(i -> directories.add(fs.mkdir(any(directories), "d" + i)));
            for (int i = 0; i < STEPS; i++) {
                step();
            }
            while (!snapshots.isEmpty()) {
                collect();
                retire();
            }
            collect();
        }

        private <T> T any(List<T> choices) {
            return choices.get(random.nextInt(choices.size()));
        }

        private List<Entry> files(long directory, long version) {
            List<Entry> files = new ArrayList<>();
            for (Entry entry : fs.namespace().readDirPlus(MOUNT, directory, null, 1_000, version).entries()) {
                if (entry.attributes().type() != FileType.SYMLINK) {
                    files.addAll(entry.attributes().isDirectory() ? files(entry.inode(), version) : List.of(entry));
                }
            }
            return files;
        }

        /** Returns the files that a walk which follows symlinks finds. */
        private List<Entry> reached(Entry entry, Set<Long> visited) {
            if (!visited.add(entry.inode())) {
                return List.of();
            } else if (entry.attributes().isDirectory()) {
                return fs.namespace().readDirPlus(MOUNT, entry.inode(), null, 1_000, 0).entries().stream()
                        .flatMap(child -> reached(child, visited).stream()).toList();
            } else if (entry.attributes().type() != FileType.SYMLINK) {
                return List.of(entry);
            }
            try {
                return reached(fs.namespace().lookupPath(MOUNT, entry.attributes().target(), true, 0), visited);
            } catch (NamespaceException e) {
                assertEquals(Reason.NOT_FOUND, e.reason());
                return List.of();
            }
        }

        private String path(Entry entry) {
            return entry.inode() == ROOT
                    ? ""
                    : path(fs.namespace().lookupInode(MOUNT, entry.parent(), 0)) + "/" + entry.name();
        }

        private void snapshot(long root, String label, boolean isFixed) {
            long version = (isFixed
                    ? fs.namespace().createFixedSnapshot(MOUNT, root, label, "", "", false)
                    : fs.namespace().snapshotSubtree(MOUNT, root, label)).readVersion();
            List<Entry> reached = isFixed
                    ? List.of()
                    : reached(fs.namespace().lookupInode(MOUNT, root, 0), new TreeSet<>());
            snapshots.add(new Snapshot(root, version, blobs(root, version),
                    reached.stream().flatMap(file -> extents(file, 0).stream()).map(Extent::blob)
                            .collect(Collectors.toSet()),
                    !files(root, 0).stream().map(Entry::inode).toList()
                            .containsAll(reached.stream().map(Entry::inode).toList())));
        }

        private List<Extent> extents(Entry file, long version) {
            return fs.namespace().contents().read(MOUNT, file.inode(), 0, 0, 1_000, version).content().extents();
        }

        private Set<BlobId> blobs(long directory, long version) {
            return files(directory, version).stream().flatMap(file -> extents(file, version).stream()).map(Extent::blob)
                    .collect(Collectors.toSet());
        }

        /** Writes a new blob. Some lists of extents are too long to be stored with the content row. */
        private void write(long file) {
            BlobId blob = fs.namespace().contents().beginUploads(MOUNT, 0, 1, 0).blobs().getFirst();
            stored.add(blob);
            long from = random.nextInt(20);
            List<Extent> extents = LongStream.range(0, random.nextInt(4) == 0 ? 40 : 1)
                    .mapToObj(i -> new Extent(from + 2 * i, 1, blob, i, BLOB_BYTES)).toList();
            fs.apply(new Mutation.WriteContent(MOUNT, file, random.nextBoolean()
                    ? new ContentChange.Write(extents)
                    : new ContentChange.Replace(Content.ofExtents(200, extents))));
        }

        private void step() {
            List<Entry> files = files(ROOT, 0);
            int dice = files.isEmpty() ? 0 : random.nextInt(15);
            Entry file = files.isEmpty() ? null : any(files);
            String name = "n" + names++;
            switch (dice) {
                case 0, 1 -> write(fs.file(any(directories), name));
                case 2, 3 -> write(file.inode());
                case 4, 5 -> fs.apply(new Mutation.WriteContent(MOUNT,
                        random.nextBoolean() ? any(files).inode() : fs.file(any(directories), name),
                        new ContentChange.Replace(Content.ofExtents(200, extents(file, 0)))));
                case 6 -> fs.link(file.inode(), any(directories), name);
                case 7 -> fs.rename(file.parent(), file.name().toString(), any(directories), name);
                case 8 -> fs.unlink(file.parent(), file.name().toString());
                case 9 -> {
                    Entry moved = fs.namespace().lookupInode(MOUNT, any(directories.subList(1, directories.size())), 0);
                    // A move below itself fails.
                    var _ = refusal(() -> fs.rename(moved.parent(), moved.name().toString(), any(directories), name));
                }
                case 10, 11 -> {
                    snapshot(any(directories), name, dice == 10);
                    if (snapshots.size() > maxSnapshots) {
                        retire();
                    }
                }
                case 12 -> fs.reopen();
                case 13 -> fs.symlink(any(directories), name,
                        "/" + path(
                                random.nextInt(3) > 0 ? file : fs.namespace().lookupInode(MOUNT, any(directories), 0)));
                default -> collect();
            }
        }

        private void retire() {
            Snapshot snapshot = snapshots.remove(random.nextInt(snapshots.size()));
            fs.namespace().retireSnapshot(MOUNT, snapshot.root, snapshot.version, true);
        }

        private void collect() {
            fs.clock.passMillis(KvOptions.defaults().retentionMillis() + 1);
            store.kv().collectGarbage();
            fs.namespace().collectBlobs();
            List<BlobId> released = fs.namespace().contents().released(MOUNT, null, Namespace.MAX_PAGE);
            fs.namespace().contents().acknowledge(MOUNT, released);
            released.forEach(stored::remove);

            Set<BlobId> live = blobs(ROOT, 0);
            Set<BlobId> needed = new TreeSet<>(live);
            snapshots.forEach(snapshot -> needed.addAll(snapshot.blobs));
            snapshots.forEach(snapshot -> needed.addAll(snapshot.linkedBlobs));
            assertTrue(stored.containsAll(needed), "a needed blob was released");
            if (snapshots.stream().noneMatch(Snapshot::hasOutsideTargets)) {
                assertEquals(needed, stored, "an unneeded blob is kept");
            }
            List<SnapshotRetention.Space> spaces = fs.namespace().retention().measureBlobs(MOUNT);
            for (Snapshot snapshot : snapshots) {
                assertEquals(snapshot.blobs, blobs(snapshot.root, snapshot.version));
                long bytes = BLOB_BYTES * snapshot.blobs.stream().filter(blob -> !live.contains(blob)).count();
                assertTrue(
                        !checksSizes || snapshot.hasOutsideTargets
                                || spaces.contains(new SnapshotRetention.Space(snapshot.root, snapshot.version, bytes)),
                        () -> snapshot + " holds " + bytes + " bytes: " + spaces);
            }
        }
    }
}
