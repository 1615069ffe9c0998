package io.nokv.sim.cluster;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.sim.cluster.SimulatedCluster.MILLI;

import io.nokv.base.port.Promise;
import io.nokv.fsmeta.access.AccessControl;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.exec.RandomRights;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Writers change grants, modes, ACLs, indexes and the tree through all nodes, and readers compare the scans of users with a model of their rights. */
final class RightsWorkload implements Workload {
    private static final long ATTEMPT_NANOS = 300 * MILLI;
    private static final int BOUNDARIES = 8;
    /** The user has lost a grant or has none, or a node that is cut off has lost the hold on its version. */
    private static final Set<Reason> EXPECTED = Set.of(Reason.NOT_PERMITTED, Reason.MOUNT_NOT_FOUND,
            Reason.VERSION_TOO_OLD);

    private final SimulatedCluster cluster;
    private final Random random;
    private final RandomRights rights;
    private final @Nullable ReportModel reports;
    private final List<byte[]> boundaries = new ArrayList<>();
    private final List<Promise<Void>> clients = new ArrayList<>();
    private final List<Promise<Boolean>> calls = new ArrayList<>();
    private final TreeMap<String, Integer> tally = new TreeMap<>();
    private boolean stopped;

    /** @param reports also compares SQL statements; null for none */
    RightsWorkload(SimulatedCluster cluster, @Nullable ReportModel reports) {
        this.reports = reports;
        this.cluster = cluster;
        this.random = new Random(cluster.world().entropy("rights clients").nextLong());
        this.rights = new RandomRights(random);
    }

    @Override
    public void start() {
        cluster.insist("the mount exists", process -> {
            if (process.namespace().mountNames().isEmpty()) {
                process.namespace().registerMount(MOUNT);
            }
        });
        cluster.insist("the tree exists",
                process -> rights.tree().apply(200, mutation -> process.namespace().apply(mutation, null)));
        cluster.insist("the users exist", process -> rights.createUsers(process.namespace()));
        cluster.await("all nodes know the users", () -> cluster.serving().stream()
                .allMatch(process -> cluster.attempt(process, _ -> process.namespace().users().look()).await()));
        for (int i = 0; i < BOUNDARIES; i++) {
            boundaries.add(MountKeys.of(rights.tree().directory()));
        }
        if (reports != null) {
            boundaries.addAll(reports.createTable());
            repeat(process -> reports.compare(process, anyUser(), tally));
            repeat(process -> reports.compare(process, anyUser(), tally));
        }
        repeat(process -> rights.change(process.namespace()));
        repeat(process -> rights.change(process.namespace()));
        repeat(this::compare);
    }

    private void repeat(Consumer<ClusterProcess> work) {
        clients.add(cluster.world().driver().scheduler().start("rights", () -> {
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

    private String anyUser() {
        return random.nextInt(6) == 0 ? RandomRights.ADMINISTRATOR : rights.user();
    }

    private void compare(ClusterProcess process) {
        String user = anyUser();
        try (NamespaceView all = process.namespace().view(0);
                NamespaceView ofUser = new AccessControl(process.namespace(), false).as(user).view(all.version())) {
            tally.merge("Visible entries", rights.compare(all, ofUser), Integer::sum);
            tally.merge("Compared", 1, Integer::sum);
        } catch (NamespaceException e) {
            if (!EXPECTED.contains(e.reason())) {
                throw e;
            }
            tally.merge(e.reason().name(), 1, Integer::sum);
        }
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
            if (reports != null) {
                cluster.await("node " + process.id() + " reports", () -> cluster
                        .attempt(process, _ -> reports.compare(process, RandomRights.ADMINISTRATOR, tally)).await());
            }
        }
    }

    @Override
    public Map<String, Integer> tally() {
        return tally;
    }
}
