package io.nokv.sim.cluster;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.sim.cluster.SimulatedCluster.MILLI;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.base.port.Promise;
import io.nokv.fsmeta.api.EntryBlock;
import io.nokv.fsmeta.api.EntryBlock.Field;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.NamespaceView.EntryRange;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.RegionScans;
import io.nokv.fsmeta.api.Rows;
import io.nokv.fsmeta.exec.ColumnReads;
import io.nokv.fsmeta.exec.RandomTreeChanges;
import io.nokv.fsmeta.record.Keys;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Writers change a tree through all nodes, and a reader compares the scans through each node's column cache with scans of the rows. */
final class ColumnWorkload implements Workload {
    private static final long ATTEMPT_NANOS = 300 * MILLI;
    private static final int BOUNDARIES = 8;

    private final SimulatedCluster cluster;
    private final Random random;
    private final RandomTreeChanges changes;
    private final List<byte[]> boundaries = new ArrayList<>();
    private final List<Promise<Void>> clients = new ArrayList<>();
    private final List<Promise<Boolean>> calls = new ArrayList<>();
    private final TreeMap<String, Integer> tally = new TreeMap<>();
    private boolean stopped;

    ColumnWorkload(SimulatedCluster cluster) {
        this.cluster = cluster;
        this.random = new Random(cluster.world().entropy("column clients").nextLong());
        this.changes = new RandomTreeChanges(random);
    }

    @Override
    public void start() {
        cluster.insist("the mount exists", process -> {
            if (process.namespace().mountNames().isEmpty()) {
                process.namespace().registerMount(MOUNT);
            }
        });
        cluster.insist("the tree exists", process -> change(process, 150));
        for (int i = 0; i < BOUNDARIES; i++) {
            boundaries.add(i % 4 == 0
                    ? Keys.dentry(1, changes.directory(), changes.name())
                    : MountKeys.of(changes.directory()));
        }
        repeat(process -> change(process, 1));
        repeat(this::compare);
    }

    private void repeat(Consumer<ClusterProcess> work) {
        clients.add(cluster.world().driver().scheduler().start("columns", () -> {
            while (!stopped) {
                List<ClusterProcess> serving = cluster.serving();
                if (!serving.isEmpty()) {
                    calls.add(cluster.attempt(serving.get(random.nextInt(serving.size())), work));
                    cluster.settles(calls.getLast(), ATTEMPT_NANOS);
                }
                cluster.pause(random.nextLong(60 * MILLI));
            }
        }));
    }

    private void change(ClusterProcess process, int count) {
        changes.apply(count, mutation -> process.namespace().apply(mutation, null));
    }

    private void compare(ClusterProcess process) {
        try (NamespaceView view = process.namespace().view(0)) {
            Set<Field> fields = ColumnReads.fields(random);
            ColumnReads.compareScan(view, EntryRange.ALL, fields);
            if (isListedFromCache(view, changes.directory())) {
                tally.merge("Listed from the cache", 1, Integer::sum);
            }
            ColumnReads.compare(view, changes, random);
            if (compareFragments(view, fields, random.nextInt(1, 40))) {
                tally.merge("Compared in fragments", 1, Integer::sum);
            }
            tally.merge("Compared", 1, Integer::sum);
        } catch (NamespaceException e) {
            // A node that is cut off can lose the hold on its version.
            if (e.reason() != Reason.VERSION_TOO_OLD) {
                throw e;
            }
        }
    }

    /** Only the blocks of the cache have bounds. */
    private static boolean isListedFromCache(NamespaceView view, long directory) {
        try (Rows<EntryBlock> blocks = view.scanBlocks(MOUNT, EntryRange.of(directory), EnumSet.of(Field.SIZE))) {
            EntryBlock block = blocks.next();
            return block != null && block.max(Field.SIZE) != Long.MAX_VALUE;
        }
    }

    /** Scans all entries in fragments that stop after a number of steps. Returns false if the view's node stores all regions itself. */
    static boolean compareFragments(NamespaceView whole, Set<Field> fields, int steps) {
        NamespaceView view = whole.withoutTrash();
        RegionScans scans = view.inRegions(MOUNT, RegionScans.Table.ENTRIES,
                List.of(new RegionScans.Range(Namespace.ROOT_INODE, Namespace.TRASH_INODE - 1)));
        if (scans == null) {
            return false;
        }
        ByteWriter request = new ByteWriter().varint(steps);
        fields.forEach(field -> request.bytes(field.name().getBytes(StandardCharsets.UTF_8)));
        List<String> found = new ArrayList<>();
        try (Rows<RegionScans.Part> parts = scans.run(request::toBytes, new byte[0], true, () -> {})) {
            for (RegionScans.Part part = parts.next(); part != null; part = parts.next()) {
                switch (part) {
                    case RegionScans.Computed(byte[] result) ->
                        found.addAll(new String(result, StandardCharsets.UTF_8).lines().toList());
                    case RegionScans.Declined(NamespaceView rest) ->
                        found.addAll(ColumnReads.scan(rest, EntryRange.ALL, fields));
                }
            }
        }
        assertEquals(ColumnReads.shown(ColumnReads.entries(view, EntryRange.ALL), fields), found, fields::toString);
        return true;
    }

    /** Runs the fragments of {@link #compareFragments}. */
    static byte[] runFragment(NamespaceView view, byte[] request, Consumer<BooleanSupplier> stopWhen) {
        ByteReader in = new ByteReader(request);
        long[] steps = {in.varint()};
        Set<Field> fields = EnumSet.noneOf(Field.class);
        while (in.remaining() > 0) {
            fields.add(Field.valueOf(in.utf8()));
        }
        stopWhen.accept(() -> --steps[0] <= 0);
        return String.join("\n", ColumnReads.scan(view, EntryRange.ALL, fields)).getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public List<byte[]> boundaries() {
        return boundaries;
    }

    @Override
    public void stop() {
        stopped = true;
        clients.forEach(Promise::await);
        cluster.await("all calls have ended", () -> calls.stream().allMatch(Promise::isDone));
    }

    @Override
    public void check() {
        for (ClusterProcess process : cluster.serving()) {
            cluster.await("node " + process.id() + " scans", () -> cluster.attempt(process, this::compare).await());
        }
    }

    @Override
    public Map<String, Integer> tally() {
        return tally;
    }
}
