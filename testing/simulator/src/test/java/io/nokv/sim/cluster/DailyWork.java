package io.nokv.sim.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentChange;
import io.nokv.fsmeta.api.ContentDirPage;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.Extent;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.RequestId;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.api.Uploads;
import io.nokv.sim.world.SimEntropy;
import io.nokv.sim.world.World;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** One day after another of a work queue, a dataset with blobs, trash, sessions, backups, restarts and elections. The live data keeps its size. */
final class DailyWork {
    private static final String QUEUE = "queue";
    private static final String DATA = "data";
    private static final long ROOT = Namespace.ROOT_INODE;
    private static final int ITEMS = 40;
    private static final int BACKLOG = 5;
    private static final int PARTITIONS = 8;
    private static final int PARTITION_FILES = 12;
    private static final int REWRITES = 4;
    private static final int SCRATCH_FILES = 150;
    private static final int HOLDS = 3;
    /** The files in which the snapshots of two days differ. The work of a day creates and deletes ten times as many. */
    static final int CHANGED_FILES = 2 * PARTITION_FILES + REWRITES + 2 * BACKLOG;

    private final World world;
    private final AgingDatabase database;
    private final SimEntropy random;
    /** The blob of each file of the dataset, by path. */
    private final SortedMap<String, BlobId> files = new TreeMap<>();
    private final Map<SnapshotInfo, Map<String, BlobId>> snapshots = new LinkedHashMap<>();
    private final Set<BlobId> stored = new HashSet<>();
    private long pending;
    private long running;
    private long items;
    private int day;

    DailyWork(World world, AgingDatabase database) {
        this.world = world;
        this.database = database;
        this.random = world.entropy("work");
        database.start();
        database.call(namespace -> {
            namespace.registerMount(DATA);
            namespace.registerMount(QUEUE);
            pending = apply(namespace, mkdir(QUEUE, "pending"));
            running = apply(namespace, mkdir(QUEUE, "running"));
            namespace.setQuota(QUEUE, pending, 0, 1_000_000);
            enqueue(namespace, BACKLOG);
            return pending;
        });
    }

    int day() {
        return day;
    }

    int storedBlobs() {
        return stored.size();
    }

    /** Runs a day, and returns the median of the reads of its claims, or 0 if it is not measured. Measuring costs more than the claims. */
    long next(boolean takesSnapshot, boolean isMeasured) {
        long endNanos = world.nowNanos() + AgingDatabase.DAY_MILLIS * SimulatedCluster.MILLI;
        day++;
        if (day % 5 == 0) {
            database.restart(day / 5);
        }
        database.elect(day);
        long claimReads = database.call(namespace -> processQueue(namespace, isMeasured));
        database.call(this::changeDataset);
        database.call(this::useScratch);
        world.driver().scheduler().pause(Math.max(1, endNanos - world.nowNanos()));
        if (takesSnapshot) {
            snapshots.put(database.call(namespace -> namespace.snapshotSubtree(DATA, ROOT, "daily")),
                    Map.copyOf(files));
        }
        backUp();
        database.call(this::deleteReleasedBlobs);
        return claimReads;
    }

    private static Mutation mkdir(String mount, String name) {
        return new Mutation.Create(mount, ROOT, FileName.of(name), NewInode.directory(0755));
    }

    private static Mutation create(String mount, long parent, String name) {
        return new Mutation.Create(mount, parent, FileName.of(name), NewInode.file(0644));
    }

    private RequestId requestId() {
        return new RequestId(random.nextLong(), random.nextLong());
    }

    /** Applies steps, and returns the inode of the first. An unknown outcome is resolved by the request id. */
    private long apply(Namespace namespace, Mutation... steps) {
        RequestId id = requestId();
        for (int attempt = 1;; attempt++) {
            try {
                return namespace.transact(List.of(steps), id).getFirst().entry().inode();
            } catch (NamespaceException e) {
                if (attempt == 3 || e.reason() != Reason.UNKNOWN_OUTCOME) {
                    throw e;
                }
            }
        }
    }

    private void enqueue(Namespace namespace, int count) {
        apply(namespace,
                IntStream.range(0, count)
                        .mapToObj(_ -> create(QUEUE, pending, String.format(Locale.ROOT, "item-%08d", items++)))
                        .toArray(Mutation[]::new));
    }

    private long processQueue(Namespace namespace, boolean isMeasured) {
        enqueue(namespace, ITEMS);
        long[] reads = new long[ITEMS];
        for (int i = 0; i < ITEMS; i++) {
            long before = isMeasured ? Footprint.reads(database) : 0;
            FileName item = namespace.readDir(QUEUE, pending, null, 1, 0).items().getFirst().name();
            apply(namespace,
                    new Mutation.Rename(QUEUE, pending, item, QUEUE, running, item, Mutation.RenameMode.REPLACE));
            reads[i] = isMeasured ? Footprint.reads(database) - before : 0;
            apply(namespace, new Mutation.Unlink(QUEUE, running, item));
        }
        Arrays.sort(reads);
        return reads[ITEMS / 2];
    }

    private Mutation write(Namespace namespace, String path, long near, long inode) {
        BlobId blob = namespace.contents().beginUploads(DATA, near, 1, Uploads.MIN_LEASE_MILLIS * 10).blobs()
                .getFirst();
        stored.add(blob);
        files.put(path, blob);
        return new Mutation.WriteContent(DATA, inode,
                new ContentChange.Replace(Content.ofExtents(10, List.of(new Extent(0, 10, blob, 0)))));
    }

    /** Adds a partition, moves the oldest one to the trash, and rewrites some files in a session. */
    private int changeDataset(Namespace namespace) {
        long partition = apply(namespace, mkdir(DATA, "day-" + day));
        for (int i = 0; i < PARTITION_FILES; i++) {
            apply(namespace, create(DATA, partition, "part-" + i),
                    write(namespace, "/day-" + day + "/part-" + i, partition, Mutation.resultOf(0)));
        }
        if (day > PARTITIONS) {
            String oldest = "day-" + (day - PARTITIONS);
            apply(namespace, new Mutation.RemoveSubtree(DATA, ROOT, FileName.of(oldest)));
            files.keySet().removeIf(path -> path.startsWith("/" + oldest + "/"));
        }
        // The session is left to expire, as that of a killed job.
        long session = namespace.createSession(DATA, "job", AgingDatabase.DAY_MILLIS / 2).id();
        List<String> paths = List.copyOf(files.keySet());
        for (int i = 0; i < REWRITES; i++) {
            String path = paths.get(random.nextInt(paths.size()));
            long inode = inode(namespace, path, 0);
            apply(namespace, new Mutation.Open(DATA, inode, session), write(namespace, path, inode, inode));
        }
        return day;
    }

    private static long inode(Namespace namespace, String path, long version) {
        return namespace.lookupPath(DATA, path.getBytes(StandardCharsets.UTF_8), false, version).inode();
    }

    /** Fills a new directory and deletes it for good, so that its key range is never written again. */
    private int useScratch(Namespace namespace) {
        long scratch = apply(namespace, mkdir(QUEUE, "scratch"));
        List<String> names = IntStream.range(0, SCRATCH_FILES)
                .mapToObj(_ -> Long.toHexString(random.nextLong()) + Long.toHexString(random.nextLong())).toList();
        apply(namespace, names.stream().map(name -> create(QUEUE, scratch, name)).toArray(Mutation[]::new));
        apply(namespace, names.stream().map(name -> new Mutation.Unlink(QUEUE, scratch, FileName.of(name)))
                .toArray(Mutation[]::new));
        apply(namespace, new Mutation.RemoveDir(QUEUE, ROOT, FileName.of("scratch")));
        return day;
    }

    private void backUp() {
        String id = "backup-" + day;
        database.call(namespace -> namespace.contents().beginHold(id, "memory", HOLDS * AgingDatabase.DAY_MILLIS));
        long version = database.backUp();
        database.call(namespace -> namespace.contents().finishHold(id, id, version));
    }

    private int deleteReleasedBlobs(Namespace namespace) {
        List<BlobId> released = namespace.contents().released(DATA, null, Namespace.MAX_PAGE);
        released.forEach(stored::remove);
        namespace.contents().acknowledge(DATA, released);
        return released.size();
    }

    /** Reads every snapshot back, and retires it. */
    void verifyAndRetireSnapshots() {
        snapshots.forEach((snapshot, expected) -> database.call(namespace -> {
            Map<String, BlobId> found = new HashMap<>();
            long version = snapshot.readVersion();
            for (Entry partition : namespace.readDirPlus(DATA, ROOT, null, 100, version).entries()) {
                ContentDirPage page = namespace.contents().readDirPlus(DATA, partition.inode(), null, 100, version);
                for (int i = 0; i < page.contents().size(); i++) {
                    found.put("/" + partition.name() + "/" + page.page().entries().get(i).name(),
                            page.contents().get(i).content().extents().getFirst().blob());
                }
            }
            assertEquals(expected, found, snapshot::toString);
            assertTrue(stored.containsAll(found.values()), () -> "a blob of " + snapshot + " was released");
            return namespace.retireSnapshot(DATA, ROOT, version);
        }));
        snapshots.clear();
    }
}
