package io.nokv.sim.cluster;

import static io.nokv.sim.namespace.Clients.MOUNT;

import io.nokv.base.port.Promise;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentChange;
import io.nokv.fsmeta.api.Extent;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.raft.region.RegionHeader;
import io.nokv.raft.store.ProposalOutcome;
import io.nokv.raft.store.RaftStore;
import io.nokv.sim.world.Knobs;
import io.nokv.sim.world.SimNet;
import io.nokv.sim.world.SimNode;
import io.nokv.sim.world.World;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Counts what single operations cost on a spread mount with a quota. Networks and disks take no time, so an operation ends before any background
 * work is due. Each runs at the leader of its home region, which does not lead the root; forwarding from another node would add one call.
 * No region hibernates: waking one adds a fixed number of messages to its first change.
 */
final class OperationCosts {
    private static final int WARM_UP = 3;
    private static final int SAMPLES = 9;
    private static final long INSTANT_NANOS = 10;

    /**
     * @param steps rounds of replication that the answer waits for; parallel proposals are one round
     * @param regions the regions that are written, also after the answer
     * @param calls the calls between nodes by kind, also after the answer
     * @param raftMessages also after the answer
     */
    record Cost(int steps, int regions, Map<NodeCall, Integer> calls, long raftMessages) {
        long messages() {
            return raftMessages + 2L * calls.values().stream().mapToInt(Integer::intValue).sum();
        }
    }

    private final World world = new World(1, new Knobs(0, 0, 0, 0, 0, 0, 0, 200_000_000), "run the test again", null);
    private final SimulatedCluster cluster;
    private final Map<String, List<Cost>> samples = new TreeMap<>();
    private final List<Runnable> heldOutcomes = new ArrayList<>();
    private final TreeSet<Long> written = new TreeSet<>();
    private boolean counting;
    private long home;

    private OperationCosts(int stores, PlantedBug bug) {
        cluster = new SimulatedCluster(world,
                SimulatedCluster.Settings.production(stores).withNamespace().withoutHibernation(), bug);
        cluster.wrapRaftStores(this::gated);
    }

    /** Returns the median cost of each operation. Refilling a quota's allowance or a window of numbers costs more now and then. */
    static Map<String, Cost> measure(int stores, PlantedBug bug) {
        OperationCosts costs = new OperationCosts(stores, bug);
        costs.world.run(() -> costs.run(stores));
        Map<String, Cost> medians = new TreeMap<>();
        costs.samples.forEach((name, all) -> medians.put(name, all.subList(WARM_UP, all.size()).stream()
                .sorted(Comparator.comparingInt(Cost::steps).thenComparingLong(Cost::messages)).toList()
                .get((all.size() - WARM_UP) / 2)));
        return medians;
    }

    private void run(int stores) {
        SpreadMount mount = new SpreadMount(cluster, 2 * stores);
        long root = mount.rootLeader();
        long directory = mount.directoryApartFrom(root);
        home = mount.leaderOf(directory);
        long source = mount.directoryApartFrom(root, home);
        cluster.on(home, process -> process.namespace().setQuota(MOUNT, Namespace.ROOT_INODE, 1L << 40, 1_000_000_000));
        world.net().setUsual(new SimNet.Link(0, 0, 0));
        for (int i = 0; i < WARM_UP + SAMPLES; i++) {
            FileName name = FileName.of("f" + i);
            long file = change("create", SpreadMount.newFile(directory, name.escaped()));
            record("stat", count(namespace -> namespace.lookup(MOUNT, directory, name, 0).inode(), _ -> {}));
            change("setattr", new Mutation.SetAttr(MOUNT, file, 0600, null, null, null, null, null, null));
            BlobId blob = cluster
                    .on(home, process -> process.namespace().contents().beginUploads(MOUNT, directory, 1, 0)).blobs()
                    .getFirst();
            change("write", new Mutation.WriteContent(MOUNT, file,
                    new ContentChange.Write(List.of(new Extent(0, 1, blob, 0)))));
            change("truncate", new Mutation.WriteContent(MOUNT, file, new ContentChange.Replace(Content.none(0))));
            change("unlink", new Mutation.Unlink(MOUNT, directory, name));
            cluster.on(home, process -> process.namespace().apply(SpreadMount.newFile(source, name.escaped()), null));
            change("rename",
                    new Mutation.Rename(MOUNT, source, name, MOUNT, directory, name, Mutation.RenameMode.REPLACE));
        }
        // Only directories whose region has a third leader count, because calls within a node are no messages.
        for (int i = 0; samples.getOrDefault("mkdir", List.of()).size() < WARM_UP + SAMPLES; i++) {
            Mutation mkdir = SpreadMount.mkdir(directory, "d" + i);
            long[] made = {0};
            Cost cost = count(namespace -> namespace.apply(mkdir, null).entry().inode(), inode -> made[0] = inode);
            if (!List.of(root, home).contains(mount.leaderOf(made[0]))) {
                record("mkdir", cost);
            }
        }
    }

    private long change(String name, Mutation mutation) {
        long[] inode = {0};
        record(name,
                count(namespace -> namespace.apply(mutation, null).entry().inode(), changed -> inode[0] = changed));
        return inode[0];
    }

    private void record(String name, Cost cost) {
        samples.computeIfAbsent(name, _ -> new ArrayList<>()).add(cost);
    }

    private Cost count(Function<Namespace, Long> operation, Consumer<Long> result) {
        cluster.pause(7 * SimulatedCluster.MILLI);
        Map<NodeCall, Integer> calls = new TreeMap<>();
        Runnable stop = cluster.calls().observe(message -> {
            if (message.isRequest(message.call())) {
                calls.merge(message.call(), 1, Integer::sum);
            }
        });
        long[] raftMessages = {0};
        world.net().observe((_, _) -> raftMessages[0]++);
        written.clear();
        counting = true;
        Promise<Long> answer = cluster.start(cluster.process(home), process -> operation.apply(process.namespace()));
        int steps = 0;
        for (cluster.pause(INSTANT_NANOS); !answer.isDone() || !heldOutcomes.isEmpty(); cluster.pause(INSTANT_NANOS)) {
            if (heldOutcomes.isEmpty()) {
                // It waits for a timer.
                cluster.pause(SimulatedCluster.MILLI);
            } else if (!answer.isDone()) {
                steps++;
            }
            List<Runnable> round = List.copyOf(heldOutcomes);
            heldOutcomes.clear();
            round.forEach(Runnable::run);
        }
        counting = false;
        stop.run();
        result.accept(answer.await());
        return new Cost(steps, written.size(), calls, raftMessages[0]);
    }

    /** While an operation is counted, the outcomes of all proposals are held back and released in rounds. */
    private RaftStore gated(RaftStore store, SimNode node) {
        return Proxies.of(RaftStore.class, (_, method, arguments) -> {
            if (!counting || !method.getName().equals("propose")) {
                return method.invoke(store, arguments);
            }
            RegionHeader region = (RegionHeader) arguments[0];
            written.add(region.regionId());
            Promise<ProposalOutcome> gated = node.scheduler().promise();
            store.propose(region, (byte[]) arguments[1]).whenDone((outcome, _) -> heldOutcomes
                    .add(() -> node.scheduler().execute("outcome", () -> gated.complete(outcome))));
            return gated;
        });
    }
}
