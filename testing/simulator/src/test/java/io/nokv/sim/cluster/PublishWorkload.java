package io.nokv.sim.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.base.port.Promise;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.Change;
import io.nokv.fsmeta.api.CommitLabel;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentChange;
import io.nokv.fsmeta.api.ContentPage;
import io.nokv.fsmeta.api.DraftInfo;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.Extent;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.MergeOptions;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceTxn;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.api.StoredTable;
import io.nokv.fsmeta.api.TableWriter;
import io.nokv.fsmeta.exec.NamespaceExecutor;
import io.nokv.sim.store.StoreRulebook;
import io.nokv.sim.world.SimEntropy;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Transactions that merge a draft, write a row and label their commit, beside a writer of the origin and the collection of blobs. A reader must see the
 * merged file with its row and its blob, or no such label.
 */
final class PublishWorkload implements Workload {
    private static final String MOUNT = "m";
    private static final long MILLI = 1_000_000;
    private static final byte[] KEY = {1};
    private static final int LAST_ROUNDS = 3;

    private final SimulatedCluster cluster;
    private final SimEntropy random;
    private final List<Promise<Void>> clients = new ArrayList<>();
    private final Map<String, Long> seen = new TreeMap<>();
    private final Set<BlobId> released = new HashSet<>();
    private long origin;
    private long draft;
    private long serial;
    private boolean stopping;

    PublishWorkload(SimulatedCluster cluster) {
        this.cluster = cluster;
        this.random = cluster.world().entropy("publications");
    }

    @Override
    public List<byte[]> boundaries() {
        return List.of(MountKeys.start(), MountKeys.of(origin), MountKeys.of(draft));
    }

    @Override
    public Map<String, Integer> tally() {
        return Map.of("Labels", seen.size(), "Released blobs", released.size());
    }

    @Override
    public void start() {
        cluster.insist("the dataset is created", process -> create(process.namespace()));
        loop(150, this::publish);
        loop(400, this::read);
        loop(100, namespace -> overwrite(namespace, "/ds/other"));
        loop(200, namespace -> {
            namespace.collectBlobs();
            List<BlobId> blobs = namespace.contents().released(MOUNT, null, Namespace.MAX_PAGE);
            released.addAll(blobs);
            namespace.contents().acknowledge(MOUNT, blobs);
        });
    }

    private void create(NamespaceExecutor namespace) {
        namespace.registerMount(MOUNT);
        for (String path : List.of("/ds/file", "/ds/other")) {
            namespace.apply(Change.create(MOUNT, EntryPath.of(path), NewInode.file(0644))
                    .creatingParents(NewInode.directory(0755)).allowingFailure(), null);
        }
        origin = namespace.stat(MOUNT, EntryPath.of("/ds"), 0).entry().inode();
        List<DraftInfo> drafts = namespace.drafts().list(MOUNT);
        draft = (drafts.isEmpty()
                ? namespace.drafts().create(MOUNT, origin, 0, Namespace.ROOT_INODE, FileName.of("work"), _ -> {})
                : drafts.getFirst()).inode();
        try (NamespaceTxn txn = namespace.begin()) {
            TableWriter tables = txn.tables(MOUNT);
            if (tables.list().isEmpty()) {
                tables.create(new StoredTable(tables.newId(), "sizes", 0, 0, List.of(), List.of(tables.newId()),
                        List.of(), List.of(), new byte[1]));
                txn.commit();
            }
        }
    }

    private void loop(long pauseMillis, Consumer<NamespaceExecutor> step) {
        clients.add(cluster.world().driver().scheduler().start("publisher", () -> {
            for (int left = LAST_ROUNDS; left > 0; left -= stopping ? 1 : 0) {
                cluster.pause(random.around(pauseMillis * MILLI));
                if (!cluster.serving().isEmpty()) {
                    Promise<Boolean> call = cluster.attempt(
                            cluster.serving().get(random.nextInt(cluster.serving().size())),
                            process -> step.accept(process.namespace()));
                    cluster.await("a call returns", call::isDone);
                }
            }
        }));
    }

    /** Gives a file a new blob, and a size that no file has had. */
    private void overwrite(Namespace namespace, String path) {
        BlobId blob = namespace.contents().beginUploads(MOUNT, 0, 1, 0).blobs().getFirst();
        namespace
                .apply(Change
                        .of(new Mutation.WriteContent(MOUNT, 0,
                                new ContentChange.Replace(
                                        Content.ofExtents(++serial, List.of(new Extent(0, 1, blob, 0))))))
                        .at(EntryPath.of(path)), null);
    }

    private void publish(NamespaceExecutor namespace) {
        overwrite(namespace, "/work/file");
        try (NamespaceTxn txn = namespace.begin()) {
            rule(txn.mergeDraft(MOUNT, draft, MergeOptions.DEFAULT, _ -> {}).merged(), "a merge has conflicts");
            String label = labelOfFile(txn);
            StoredTable table = txn.tables(MOUNT).find("sizes");
            txn.tables(MOUNT).write(table, table.spaces().getFirst(),
                    List.of(new TableWriter.Write(KEY, row(txn), label.getBytes(UTF_8))));
            txn.labelCommit(MOUNT, origin, new CommitLabel(label, "", ""));
            record(label, txn.commit());
        }
    }

    private String labelOfFile(NamespaceView view) {
        return "v" + view.lookup(MOUNT, origin, FileName.of("file")).attributes().size();
    }

    private static byte[] row(NamespaceView view) {
        StoredTable table = view.tables(MOUNT).find("sizes");
        return view.tables(MOUNT).get(table, table.spaces().getFirst(), KEY);
    }

    private void record(String label, long version) {
        rule(seen.computeIfAbsent(label, _ -> version) == version, label + " has two versions");
    }

    private void read(NamespaceExecutor namespace) {
        Set<String> expected = new TreeSet<>(seen.keySet());
        List<SnapshotInfo> snapshots;
        try (NamespaceView latest = namespace.view(0)) {
            snapshots = latest.snapshots(MOUNT);
            rule(labelOfFile(latest).equals(snapshots.isEmpty() ? "v0" : snapshots.getLast().label()),
                    "a merge is visible without its label");
        }
        for (SnapshotInfo snapshot : snapshots) {
            String label = snapshot.label();
            expected.remove(label);
            record(label, snapshot.readVersion());
            try (NamespaceView view = namespace.view(snapshot.readVersion())) {
                rule(labelOfFile(view).equals(label) && Arrays.equals(row(view), label.getBytes(UTF_8)),
                        label + " lacks its file or its row");
            }
            for (ContentPage file : namespace.contents().readDirPlus(MOUNT, origin, null, 2, snapshot.readVersion())
                    .contents()) {
                rule(file.content().extents().stream().map(Extent::blob).noneMatch(released::contains),
                        label + " has lost a blob");
            }
        }
        rule(expected.isEmpty(), "lost labels: " + expected);
    }

    private static void rule(boolean holds, String details) {
        StoreRulebook.rule(holds, "the atomicity of a publication", details);
    }

    @Override
    public void stop() {
        stopping = true;
        clients.forEach(Promise::await);
    }

    @Override
    public void check() {
        cluster.insist("every label is readable", process -> read(process.namespace()));
    }
}
