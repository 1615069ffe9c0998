package io.nokv.sim.cluster;

import static io.nokv.sim.cluster.SimulatedCluster.MILLI;

import io.nokv.base.port.Promise;
import io.nokv.fsmeta.exec.DraftModel;
import io.nokv.fsmeta.fsck.Fsck;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.sim.store.StoreRulebook;
import io.nokv.sim.world.SimEntropy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The {@link DraftModel} in a cluster. Writers change the draft and the origin while one client merges and rolls back, and another collects blobs. */
final class DraftWorkload implements Workload {
    private static final long CALL_NANOS = 2_000 * MILLI;
    /** The rounds after the faults have ended. */
    private static final int LAST_ROUNDS = 4;

    private final SimulatedCluster cluster;
    private final SimEntropy random;
    private final DraftModel model;
    private final List<Promise<Void>> clients = new ArrayList<>();
    private final List<Promise<Boolean>> calls = new ArrayList<>();
    private boolean stopping;
    private boolean stopped;

    DraftWorkload(SimulatedCluster cluster) {
        this.cluster = cluster;
        this.random = cluster.world().entropy("drafts");
        this.model = new DraftModel(random::nextInt, (rule, details) -> StoreRulebook.rule(false, rule, details));
    }

    @Override
    public List<byte[]> boundaries() {
        return Stream.concat(Stream.of(MountKeys.start()), model.directories().stream().map(MountKeys::of)).toList();
    }

    @Override
    public Map<String, Integer> tally() {
        return model.tally();
    }

    @Override
    public void start() {
        insist(model::createOrigin);
        for (int i = 0; i < 20; i++) {
            insist(server -> model.change(server, false));
        }
        insist(model::createDraft);
        loop(40, server -> model.change(server, true));
        loop(150, server -> model.change(server, false));
        loop(200, model::drain);
        clients.add(cluster.world().driver().scheduler().start("publisher", () -> {
            for (int left = LAST_ROUNDS; left > 0; left -= stopping ? 1 : 0) {
                round();
            }
            stopped = true;
        }));
    }

    private static DraftModel.Server server(ClusterProcess process) {
        return new DraftModel.Server(process.namespace(), process.runner());
    }

    private ClusterProcess anyProcess() {
        return cluster.serving().get(random.nextInt(cluster.serving().size()));
    }

    /** Repeats a step until it succeeds. The steps share state, so the next attempt starts only when the last one has ended or its process has died. */
    private void insist(Consumer<DraftModel.Server> step) {
        cluster.await("a step of the model succeeds", () -> {
            if (cluster.serving().isEmpty()) {
                return false;
            }
            ClusterProcess process = anyProcess();
            Promise<Boolean> call = cluster.attempt(process, on -> step.accept(server(on)));
            cluster.await("a step of the model ends", () -> call.isDone() || !cluster.running().contains(process));
            return call.isDone() && call.await();
        });
    }

    private void loop(long pauseMillis, Consumer<DraftModel.Server> step) {
        clients.add(cluster.world().driver().scheduler().start("writer", () -> {
            while (!stopped) {
                cluster.pause(random.around(pauseMillis * MILLI));
                if (!cluster.serving().isEmpty()) {
                    calls.add(cluster.attempt(anyProcess(), process -> step.accept(server(process))));
                    cluster.settles(calls.getLast(), CALL_NANOS);
                }
            }
        }));
    }

    private void round() {
        cluster.pause(random.around(300 * MILLI));
        insist(model::checkBlobs);
        if (random.chance(0.3)) {
            insist(model::changeBoth);
        }
        insist(model::review);
        insist(server -> model.merge(server, _ -> {}));
        insist(model::checkMerge);
        if (random.chance(0.3)) {
            insist(server -> model.rollBack(server, _ -> {}));
            insist(model::checkRollback);
        } else if (random.chance(0.3)) {
            insist(model::snapshot);
        }
        insist(model::finish);
    }

    @Override
    public void stop() {
        stopping = true;
        clients.forEach(Promise::await);
        cluster.await("all calls have returned", () -> calls.stream().allMatch(Promise::isDone));
    }

    @Override
    public void check() {
        insist(model::checkBlobs);
        insist(server -> {
            try (Txn held = server.runner().begin()) {
                List<?> findings = Fsck.findings(server.runner().viewAt(held.version()), 5);
                StoreRulebook.rule(findings.isEmpty(), "the consistency of the rows", findings);
            }
        });
    }
}
