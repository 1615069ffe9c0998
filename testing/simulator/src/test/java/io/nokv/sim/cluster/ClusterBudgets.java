package io.nokv.sim.cluster;

import static io.nokv.sim.namespace.Clients.MOUNT;

import io.nokv.base.port.Promise;
import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.Change;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.Identity;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.RequestId;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.raft.store.RaftStore;
import io.nokv.sim.check.NamespaceAnswer;
import io.nokv.sim.cluster.BudgetTable.Column;
import io.nokv.sim.cluster.BudgetTable.Tolerance;
import io.nokv.sim.namespace.Inbox;
import io.nokv.sim.world.Knobs;
import io.nokv.sim.world.SimNet;
import io.nokv.sim.world.World;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * The cost budgets of a cluster, for calls by path with the request id of a routing client. Each runs at the leader of its directory, which does not
 * lead the root. Networks and disks take no time, so the calls end before any background work is due.
 */
abstract class ClusterBudgets {
    private static final BudgetTable BUDGETS = new BudgetTable("cluster.txt",
            new Column("timestamps", Tolerance.EXACT), new Column("other calls", Tolerance.EXACT),
            new Column("Raft entries", Tolerance.EXACT), new Column("Raft messages", Tolerance.EXACT));
    private static final int STORES = 3;
    private static final int WARM_UP = 3;
    private static final int SAMPLES = 7;
    private static final int MESSAGE_CALLS = 16;
    private static final XattrName TAG = XattrName.of("user.tag");

    private final World world = new World(1, new Knobs(0, 0, 0, 0, 0, 0, 0, 200_000_000), "run the test again", null);
    private final Map<String, List<Long>> costs = new LinkedHashMap<>();
    private SimulatedCluster cluster;
    private long entries;
    private long requests;
    private long home;
    private long directory;
    private String path;

    @Test
    void aClusterKeepsItsBudgets() {
        cluster = new SimulatedCluster(world,
                SimulatedCluster.Settings.production(STORES).withNamespace().withoutHibernation(), PlantedBug.NONE);
        cluster.wrapRaftStores((store, _) -> Proxies.of(RaftStore.class, (_, method, arguments) -> {
            entries += method.getName().equals("propose") ? 1 : 0;
            return method.invoke(store, arguments);
        }));
        world.run(this::measureAll);
        BUDGETS.check(costs);
    }

    private void measureAll() {
        SpreadMount mount = new SpreadMount(cluster, 2 * STORES);
        directory = mount.directoryApartFrom(mount.rootLeader());
        home = mount.leaderOf(directory);
        path = "/d" + mount.directories().indexOf(directory) + "/";
        cluster.on(home, process -> process.namespace()
                .apply(new Mutation.SetAttr(MOUNT, directory, 0777, null, null, null, null, null, null), null));
        world.net().setUsual(new SimNet.Link(0, 0, 0));
        measureFileOperations("", 1, CallContext.PLAIN);
        measureFileOperations(", 16 in a message", MESSAGE_CALLS, CallContext.PLAIN);
        measureFileOperations(" with a uid", 1, CallContext.of(new Identity(7, 7, Set.of(), 0)));
        cluster.on(home, process -> process.namespace().setQuota(MOUNT, Namespace.ROOT_INODE, 1L << 40, 1_000_000_000));
        measureFileOperations(" with a quota", 1, CallContext.PLAIN);
        cluster.on(home, process -> process.namespace().journals().set(MOUNT, 3_600_000, 1L << 30));
        measureFileOperations(" also with a journal", 1, CallContext.PLAIN);
        cluster.on(home, process -> process.namespace().createIndex(MOUNT, "by_tag", TAG));
        cluster.pause(SimulatedCluster.SECOND);
        measureFileOperations(" also with an index", 1, CallContext.PLAIN);
    }

    private void measureFileOperations(String suffix, int calls, CallContext context) {
        Map<String, BiConsumer<Namespace, String>> operations = new LinkedHashMap<>();
        operations.put("create",
                (namespace, file) -> apply(namespace, Change.create(MOUNT, EntryPath.of(file), NewInode.file(0644))));
        operations.put("stat", (namespace, file) -> namespace.stat(MOUNT, EntryPath.of(file), 0));
        operations.put("setxattr", (namespace, file) -> apply(namespace, Change
                .of(new Mutation.SetXattr(MOUNT, 0, TAG, new byte[8], Mutation.XattrMode.ANY)).at(EntryPath.of(file))));
        operations.put("rename", (namespace, file) -> apply(namespace,
                Change.rename(MOUNT, EntryPath.of(file), EntryPath.of(file + "-2"), Mutation.RenameMode.REPLACE)));
        operations.put("unlink",
                (namespace, file) -> apply(namespace, Change.unlink(MOUNT, EntryPath.of(file + "-2"))));
        Map<String, List<List<Long>>> samples = new LinkedHashMap<>();
        for (int round = 0; round < WARM_UP + SAMPLES; round++) {
            operations.forEach((name, operation) -> samples.computeIfAbsent(name, _ -> new ArrayList<>())
                    .add(countMessage(calls, context, operation)));
        }
        samples.forEach((name, all) -> costs.put(name + suffix, BudgetTable.medians(all.subList(WARM_UP, all.size()))));
    }

    private void apply(Namespace namespace, Change change) {
        namespace.apply(change, RequestId.inDirectory(directory, ++requests));
    }

    /** Returns the costs of one message that runs {@code operation} on different files. */
    private List<Long> countMessage(int calls, CallContext context, BiConsumer<Namespace, String> operation) {
        cluster.pause(7 * SimulatedCluster.MILLI);
        ClusterProcess process = cluster.process(home);
        Inbox inbox = new Inbox(process.node(), 1);
        long entriesBefore = entries;
        Traffic traffic = Traffic.during(cluster, () -> {
            List<Promise<NamespaceAnswer>> replies = IntStream.range(0, calls)
                    .mapToObj(i -> inbox.send(() -> context.call(() -> {
                        operation.accept(process.namespace(), path + "f" + i);
                        return null;
                    }), world.driver().scheduler().promise())).toList();
            replies.forEach(Promise::await);
            // Includes the work after the replies, such as resolving locks.
            cluster.pause(100);
        });
        Map<NodeCall, Integer> byKind = traffic.byKind();
        long timestamps = byKind.getOrDefault(NodeCall.TIMESTAMPS, 0);
        return List.of(timestamps, byKind.values().stream().mapToLong(Integer::longValue).sum() - timestamps,
                entries - entriesBefore, traffic.raftMessages());
    }
}
