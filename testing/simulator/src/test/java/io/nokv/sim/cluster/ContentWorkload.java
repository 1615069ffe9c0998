package io.nokv.sim.cluster;

import static io.nokv.sim.cluster.SimulatedCluster.MILLI;
import static io.nokv.sim.cluster.SimulatedCluster.SECOND;
import static io.nokv.sim.store.StoreRulebook.rule;

import io.nokv.base.port.Promise;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentChange;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.Extent;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.MayFail;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.RestoreResult;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.exec.NamespaceExecutor;
import io.nokv.fsmeta.exec.change.RemoveSubtreePrimitive;
import io.nokv.fsmeta.exec.read.PrefixScan;
import io.nokv.fsmeta.fsck.Fsck;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.sim.world.SimEntropy;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Gateways of one mount over a {@link FakeBlobStore}. They write, share, link, open, remove, snapshot, clone and restore files, and drain the release
 * queue. Every readable version must find its blobs, and the store must be empty after everything has expired.
 */
final class ContentWorkload implements Workload {
    private static final String MOUNT = "m";
    private static final long ROOT = Namespace.ROOT_INODE;
    private static final int CLIENTS = 3;
    private static final int DIRECTORIES = 3;
    private static final int MAX_SNAPSHOTS = 3;
    /** In the time of versions, by which everything expires. Each election may put it further ahead of the clocks, and it then stands still. */
    private static final long MAX_DRAIN_MILLIS = 40_000;
    private static final int MAX_READS = 20;
    private static final String NO_CONTENT = "no content";
    /** The rejections of calls that race with others. */
    private static final Set<Reason> RACES = EnumSet.of(Reason.NOT_FOUND, Reason.ALREADY_EXISTS, Reason.BLOB_NOT_FOUND,
            Reason.CONTENT_CHANGED, Reason.SESSION_NOT_FOUND, Reason.SNAPSHOT_NOT_FOUND, Reason.VERSION_TOO_OLD);

    private final SimulatedCluster cluster;
    private final SimEntropy random;
    private final FakeBlobStore blobs;
    private final List<Promise<Void>> clients = new ArrayList<>();
    private final List<Promise<Boolean>> calls = new ArrayList<>();
    private final List<Long> directories = new ArrayList<>();
    /** The files that a session has opened; they may have no name. */
    private final List<Long> opened = new ArrayList<>();
    /** The snapshots of {@link #work} that nobody has tried to retire, with their files as they were first read. */
    private final NavigableMap<Long, Optional<Map<String, String>>> snapshots = new TreeMap<>();
    private final List<Long> versions = new ArrayList<>();
    private final Map<String, Integer> tally = new TreeMap<>();
    private long work;
    private int clones;
    private int labels;
    private boolean stopped;

    ContentWorkload(SimulatedCluster cluster) {
        this.cluster = cluster;
        this.random = cluster.world().entropy("gateways");
        this.blobs = new FakeBlobStore(cluster.settings().kv().retentionMillis());
    }

    @Override
    public List<byte[]> boundaries() {
        return Stream.concat(Stream.of(MountKeys.start()), directories.stream().map(MountKeys::of)).toList();
    }

    @Override
    public Map<String, Integer> tally() {
        return tally;
    }

    @Override
    public void start() {
        cluster.insist("the directories exist", process -> {
            process.namespace().registerMount(MOUNT);
            work = mkdir(process.namespace(), ROOT, "work");
            directories.clear();
            IntStream.range(0, DIRECTORIES).forEach(i -> directories.add(mkdir(process.namespace(), work, "d" + i)));
        });
        for (int i = 0; i < CLIENTS; i++) {
            loop(15, this::change);
        }
        loop(150, this::changeTree);
        loop(100, this::audit);
        loop(200, this::drain);
    }

    private void loop(long pauseMillis, Consumer<NamespaceExecutor> call) {
        clients.add(cluster.world().driver().scheduler().start("gateway", () -> {
            while (!stopped) {
                cluster.pause(random.around(pauseMillis * MILLI));
                if (!cluster.serving().isEmpty()) {
                    calls.add(cluster.attempt(any(cluster.serving()),
                            process -> racing(() -> call.accept(process.namespace()))));
                    cluster.settles(calls.getLast(), 500 * MILLI);
                }
            }
        }));
    }

    private void racing(Runnable call) {
        try {
            call.run();
        } catch (NamespaceException e) {
            if (!RACES.contains(e.reason())) {
                throw e;
            }
            count(e.reason().name());
        }
    }

    private void count(String what) {
        tally.merge(what, 1, Integer::sum);
    }

    private <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private static long mkdir(Namespace namespace, long parent, String name) {
        return namespace
                .transact(List.of(
                        new MayFail(new Mutation.Create(MOUNT, parent, FileName.of(name), NewInode.directory(0755)))),
                        null)
                .getFirst().entry().inode();
    }

    private long directory(Namespace namespace) {
        return mkdir(namespace, work, "d" + random.nextInt(DIRECTORIES));
    }

    private FileName name() {
        return FileName.of("f" + random.nextInt(3));
    }

    private long file(Namespace namespace) {
        return !opened.isEmpty() && random.chance(0.1)
                ? any(opened)
                : namespace.lookup(MOUNT, directory(namespace), name(), 0).inode();
    }

    private BlobId upload(Namespace namespace, long near) {
        BlobId blob = namespace.contents().beginUploads(MOUNT, near, 1, random.between(1_000, 2_000)).blobs()
                .getFirst();
        blobs.put(blob);
        return blob;
    }

    /** Returns extents of a new blob. Some lists are too long to be stored with the file's content row. */
    private List<Extent> extents(Namespace namespace, long near) {
        BlobId blob = upload(namespace, near);
        boolean many = random.chance(0.2);
        long from = random.between(0, 40);
        return LongStream.range(0, many ? 40 : 1)
                .mapToObj(i -> new Extent(from + 2 * i, many ? 1 : random.between(1, 60), blob, i)).toList();
    }

    private static void write(Namespace namespace, long file, ContentChange change) {
        namespace.apply(new Mutation.WriteContent(MOUNT, file, change), null);
    }

    private void change(Namespace namespace) {
        int dice = random.nextInt(16);
        if (dice < 5) {
            long directory = directory(namespace);
            namespace.transact(List.of(new MayFail(new Mutation.Create(MOUNT, directory, name(), NewInode.file(0644))),
                    new Mutation.WriteContent(MOUNT, Mutation.resultOf(0),
                            new ContentChange.Replace(Content.ofExtents(200, extents(namespace, directory))))),
                    null);
            count("Put");
            return;
        }
        long file = file(namespace);
        switch (dice) {
            case 5, 6 -> write(namespace, file, new ContentChange.Write(extents(namespace, file)));
            case 7 -> write(namespace, file, new ContentChange.Append(extents(namespace, file)));
            case 8 -> write(namespace, file, new ContentChange.Truncate(random.between(0, 60)));
            case 9 -> share(namespace, file);
            case 10 -> compact(namespace, file);
            case 11 -> namespace.apply(new Mutation.Link(MOUNT, file, directory(namespace), name()), null);
            case 12 -> namespace
                    .apply(new Mutation.Rename(MOUNT, directory(namespace), name(), MOUNT, directory(namespace), name(),
                            Mutation.RenameMode.REPLACE), null);
            case 13 -> open(namespace, file);
            case 14 -> namespace.apply(new Mutation.Unlink(MOUNT, directory(namespace), name()), null);
            default -> {
                BlobId abandoned = upload(namespace, file);
                if (random.chance(0.5)) {
                    namespace.contents().abortUploads(MOUNT, List.of(abandoned));
                }
            }
        }
    }

    /** Copies the references of a file to another one. */
    private void share(Namespace namespace, long source) {
        List<Extent> extents = namespace.contents().read(MOUNT, source, 0, 0, 100, 0).content().extents();
        if (!extents.isEmpty()) {
            write(namespace, file(namespace), new ContentChange.Write(extents));
            count("Shared");
        }
    }

    private void compact(Namespace namespace, long file) {
        List<Extent> extents = namespace.contents().read(MOUNT, file, 0, 0, 20, 0).content().extents();
        if (!extents.isEmpty()) {
            long from = extents.getFirst().offset();
            write(namespace, file, new ContentChange.Compact(extents,
                    List.of(new Extent(from, extents.getLast().end() - from, upload(namespace, file), 0))));
        }
    }

    /** Opens a file in a session that nobody renews, and removes a name of it. */
    private void open(Namespace namespace, long file) {
        namespace.apply(
                new Mutation.Open(MOUNT, file, namespace.createSession(MOUNT, "", random.between(1_000, 3_000)).id()),
                null);
        opened.add(file);
        Entry entry = namespace.lookupInode(MOUNT, file, 0);
        if (entry.name() != null) {
            namespace.apply(new Mutation.Unlink(MOUNT, entry.parent(), entry.name()), null);
            count("Unlinked while open");
        }
    }

    private long oldVersion() {
        return snapshots.isEmpty() || random.chance(0.3)
                ? versions.isEmpty() ? 0 : any(versions)
                : any(List.copyOf(snapshots.keySet()));
    }

    private void changeTree(Namespace namespace) {
        switch (random.nextInt(7)) {
            case 0, 1 -> {
                if (snapshots.size() < MAX_SNAPSHOTS) {
                    // A fixed snapshot does not hold the blobs that only clones, the trash and unlinked files use.
                    SnapshotInfo taken = labels++ % 2 == 0
                            ? namespace.snapshotSubtree(MOUNT, work, "")
                            : namespace.createFixedSnapshot(MOUNT, work, "v" + labels, "", "", false);
                    snapshots.put(taken.readVersion(), Optional.empty());
                    count("Snapshots");
                } else {
                    long version = any(List.copyOf(snapshots.keySet()));
                    snapshots.remove(version);
                    namespace.retireSnapshot(MOUNT, work, version, true);
                }
            }
            case 2, 3 -> cloneAndCompare(namespace, oldVersion());
            case 4 -> {
                namespace.restoreSubtree(MOUNT, work, oldVersion(), RestoreResult.Missing.REFUSE, _ -> {});
                count("Restores");
            }
            case 5 -> namespace.apply(
                    new Mutation.RemoveSubtree(MOUNT, work, FileName.of("d" + random.nextInt(DIRECTORIES))), null);
            default -> namespace.apply(
                    new Mutation.RemoveSubtree(MOUNT, ROOT, FileName.of("clone" + random.nextInt(clones + 1))), null);
        }
    }

    private void cloneAndCompare(Namespace namespace, long chosen) {
        long version = chosen == 0 ? namespace.readVersion() : chosen;
        Map<String, String> source = files(namespace, work, version);
        String name = "clone" + clones++;
        namespace.cloneSubtree(MOUNT, work, version, ROOT, FileName.of(name), _ -> {});
        long now = namespace.readVersion();
        Map<String, String> copy = files(namespace, namespace.lookup(MOUNT, ROOT, FileName.of(name), now).inode(), now);
        rule(source.equals(copy), "the contents of a clone", source + " became " + copy);
        count("Clones");
    }

    /** Returns a description of each file's bytes by path, and checks that its blobs exist. */
    private Map<String, String> files(Namespace namespace, long directory, long version) {
        Map<String, String> files = new TreeMap<>();
        for (Entry entry : namespace.readDirPlus(MOUNT, directory, null, Namespace.MAX_PAGE, version).entries()) {
            if (entry.attributes().isDirectory()) {
                files(namespace, entry.inode(), version)
                        .forEach((path, bytes) -> files.put(entry.name() + "/" + path, bytes));
            } else {
                files.put(entry.name().toString(), bytes(namespace, entry.inode(), version));
            }
        }
        return files;
    }

    private String bytes(Namespace namespace, long file, long version) {
        Content content = namespace.contents().read(MOUNT, file, 0, 0, Content.MAX_EXTENTS, version).content();
        long hash = 0;
        for (Extent extent : content.extents()) {
            if (!blobs.has(extent.blob())) {
                // The version may have left the retention window since the read. Then this one fails.
                namespace.contents().read(MOUNT, file, 0, 0, 1, version);
                rule(false, "the lifetime of blobs", "inode " + file + " at version " + version + " lacks " + extent);
            }
            blobs.seen(extent.blob(), version);
            for (long i = 0; i < extent.length(); i++) {
                hash = 31 * hash + (extent.blob().high() ^ (((extent.offset() + i) << 20) + extent.blobOffset() + i));
            }
        }
        return content.size() + " bytes, " + (content.kind() == Content.Kind.NONE ? NO_CONTENT : "hash " + hash);
    }

    private void audit(Namespace namespace) {
        List.copyOf(snapshots.keySet()).stream().filter(_ -> random.chance(0.3))
                .forEach(version -> auditSnapshot(namespace, version));
        long version = versions.isEmpty() || random.chance(0.7) ? namespace.readVersion() : any(versions);
        versions.add(version);
        files(namespace, random.chance(0.2) ? Namespace.TRASH_INODE : random.chance(0.3) ? ROOT : work, version);
        if (!opened.isEmpty()) {
            bytes(namespace, opened.getLast(), version);
        }
        count("Audits");
    }

    private void auditSnapshot(Namespace namespace, long version) {
        try {
            Map<String, String> files = files(namespace, work, version);
            snapshots.computeIfPresent(version, (_, first) -> {
                rule(first.orElse(files).equals(files), "the finality of reads", first + " became " + files);
                return Optional.of(files);
            });
        } catch (NamespaceException e) {
            rule(e.reason() != Reason.VERSION_TOO_OLD || !snapshots.containsKey(version), "the lifetime of blobs", e);
            throw e;
        }
    }

    private void drain(NamespaceExecutor namespace) {
        namespace.collectBlobs();
        List<BlobId> released = namespace.contents().released(MOUNT, null, Namespace.MAX_PAGE);
        long now = namespace.readVersion();
        released.forEach(blob -> blobs.delete(blob, now));
        namespace.contents().acknowledge(MOUNT, released);
    }

    @Override
    public void stop() {
        stopped = true;
        clients.forEach(Promise::await);
        cluster.await("all calls have returned", () -> calls.stream().allMatch(Promise::isDone));
    }

    @Override
    public void check() {
        tally.put("Released during the faults", blobs.deletions());
        cluster.insist("every snapshot is restored", process -> {
            Namespace namespace = process.namespace();
            latestFiles(namespace, ROOT);
            for (long version : snapshots.keySet()) {
                auditSnapshot(namespace, version);
                Map<String, String> wanted = files(namespace, work, version);
                // A snapshot that was taken during a large restore can have a recreated file whose content was not copied yet.
                boolean isPartial = wanted.values().stream().anyMatch(bytes -> bytes.endsWith(NO_CONTENT));
                namespace.restoreSubtree(MOUNT, work, version,
                        isPartial ? RestoreResult.Missing.RECREATE : RestoreResult.Missing.REFUSE, _ -> {});
                Map<String, String> restored = latestFiles(namespace, work);
                rule(restored.equals(wanted), "the contents of a restore", restored);
            }
        });
        cluster.insist("everything is removed", process -> {
            Namespace namespace = process.namespace();
            namespace.snapshots(MOUNT)
                    .forEach(snapshot -> namespace.retireSnapshot(MOUNT, work, snapshot.readVersion(), true));
            namespace.readDir(MOUNT, ROOT, null, Namespace.MAX_PAGE, 0).items()
                    .forEach(item -> namespace.apply(new Mutation.RemoveSubtree(MOUNT, ROOT, item.name()), null));
        });
        long deadline = versionMillis() + MAX_DRAIN_MILLIS;
        while (!blobs.stored().isEmpty()) {
            if (versionMillis() > deadline) {
                cluster.insist("the leak is described",
                        process -> rule(false, "the release of all blobs", blobs.stored().size()
                                + " are left, and the mount has the rows " + rowCounts(process.runner())));
            }
            cluster.pause(SECOND);
            cluster.insist("the displaced entries are purged", process -> purgeDisplaced(process.namespace()));
            cluster.insist("the queue is drained", process -> drain(process.namespace()));
        }
        cluster.insist("the rows are checked", process -> assertConsistent(process.runner()));
        tally.put("Released", blobs.deletions());
    }

    /** Reads again if the version expires meanwhile: the retention period can be shorter than the reading of a tree. */
    private Map<String, String> latestFiles(Namespace namespace, long directory) {
        for (int reads = 1;; reads++) {
            try {
                return files(namespace, directory, namespace.readVersion());
            } catch (NamespaceException e) {
                if (e.reason() != Reason.VERSION_TOO_OLD || reads == MAX_READS) {
                    throw e;
                }
            }
        }
    }

    private long versionMillis() {
        long[] version = new long[1];
        cluster.insist("a version is read", process -> version[0] = process.namespace().readVersion());
        return version[0] >>> TxnRunner.LOGICAL_BITS;
    }

    /** Purges the entries that a restore has moved to the trash. They would expire only after 24 hours. The rest of the trash must expire by itself. */
    private static void purgeDisplaced(Namespace namespace) {
        try {
            namespace.readDir(MOUNT, Inodes.TRASH, null, Namespace.MAX_PAGE, 0).items().stream()
                    .filter(item -> item.name().toString().contains(RemoveSubtreePrimitive.DISPLACED))
                    .forEach(item -> namespace.apply(new Mutation.RemoveSubtree(MOUNT, Inodes.TRASH, item.name()),
                            null));
        } catch (NamespaceException e) {
            // The trash does not exist before the first removal.
            if (e.reason() != Reason.NOT_FOUND) {
                throw e;
            }
        }
    }

    private static Map<String, Integer> rowCounts(TxnRunner runner) {
        Map<String, Integer> counts = new TreeMap<>();
        PrefixScan.forEach(runner.latest(), Keys.mountPrefix(1),
                (key, _) -> counts.merge(RowKey.parse(key).getClass().getSimpleName(), 1, Integer::sum));
        return counts;
    }

    private static void assertConsistent(TxnRunner runner) {
        try (Txn held = runner.begin()) {
            List<?> findings = Fsck.findings(runner.viewAt(held.version()), 5);
            rule(findings.isEmpty(), "the consistency of the rows", findings);
        }
    }
}
