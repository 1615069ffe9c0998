package io.nokv.sim.cluster;

import static io.nokv.sim.namespace.Clients.MOUNT;

import io.nokv.base.codec.Bytes;
import io.nokv.control.members.Member;
import io.nokv.sim.store.StoreMachine;
import io.nokv.sim.world.World;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;

/** A simulated cluster in PostgreSQL mode, with the users {@code admin} and {@code ada}. Node 4 has no replicas, and nothing is scheduled. */
final class SqlCluster extends SimulatedCluster {
    static final long WITHOUT_REPLICAS = 4;
    static final int NODES = 4;

    SqlCluster(World world) {
        super(world, Settings.production(NODES).withNamespace(), PlantedBug.NONE);
    }

    /** Starts the nodes with one region, which node 1 leads, and runs a script of one statement on each line as the administrator. */
    void begin(String script) {
        begin();
        request("scheduling is paused",
                coordinator -> coordinator.schedule(now -> now.with(next -> next.paused = true)));
        join(WITHOUT_REPLICAS, Member.State.ACTIVE);
        await("all nodes serve", () -> serving().size() == NODES);
        lead(Bytes.EMPTY, 1);
        serving().forEach(ClusterProcess::connectRowLocks);
        on(1, process -> {
            process.namespace().enablePostgresMode();
            process.namespace().registerMount(MOUNT);
            try (SqlClient client = new SqlClient(process, "")) {
                client.runText("CREATE USER admin SUPERUSER");
            }
            try (SqlClient admin = new SqlClient(process, "admin")) {
                admin.runText("CREATE USER ada");
                script.lines().forEach(admin::runText);
            }
            return true;
        });
    }

    SqlClient connect(long node, String user) {
        return on(node, process -> new SqlClient(process, user));
    }

    /** Crashes or isolates a node for a while, or splits, merges or moves the region at a key. {@code restarted} receives a node after its crash. */
    void injectFault(Random random, byte[] boundary, Consumer<ClusterProcess> restarted) {
        int node = 1 + random.nextInt(3);
        switch (random.nextInt(6)) {
            case 0 -> {
                StoreMachine victim = stores().machine(awaitLeader(boundary).process().id());
                victim.crash();
                pause(random.nextInt(3_000) * MILLI);
                victim.start();
                await("the node serves again", () -> serving().size() == NODES);
                process(victim.id()).connectRowLocks();
                restarted.accept(process(victim.id()));
            }
            case 1 -> {
                isolate(node);
                pause(random.nextInt(2_500) * MILLI);
                world().net().heal();
            }
            case 2 -> tryTransfer(random.nextBoolean() ? Bytes.EMPTY : boundary, node);
            case 3 -> tryMerge(boundary);
            default -> {
                trySplit(boundary);
                tryTransfer(boundary, node);
            }
        }
    }

    /** Runs a statement on its client's node, and returns the rows. */
    List<List<Object>> run(SqlClient client, String sql) {
        return on(client.node(), _ -> client.run(sql));
    }

    /** Runs a statement on its client's node, and returns the first value. */
    long number(SqlClient client, String sql) {
        return on(client.node(), _ -> client.number(sql));
    }
}
