package io.nokv.sim.cluster;

import static io.nokv.sim.cluster.SimulatedCluster.MILLI;
import static io.nokv.sim.cluster.SimulatedCluster.SECOND;
import static io.nokv.sim.namespace.Clients.MOUNT;
import static io.nokv.sim.store.StoreRulebook.rule;

import io.nokv.base.port.Promise;
import io.nokv.control.time.Timestamp;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.Quota;
import io.nokv.fsmeta.api.RequestId;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.fsck.Fsck;
import io.nokv.sim.check.Linearizability;
import io.nokv.sim.check.Linearizability.Verdict;
import io.nokv.sim.check.NamespaceAnswer;
import io.nokv.sim.check.NamespaceCall;
import io.nokv.sim.check.NamespaceModel;
import io.nokv.sim.check.Operation;
import io.nokv.sim.check.Tree;
import io.nokv.sim.namespace.Clients;
import io.nokv.sim.namespace.Inbox;
import io.nokv.sim.namespace.NamespaceStory;
import io.nokv.sim.world.SimEntropy;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * File system clients of one mount, whose directories are spread over regions. Each call runs in the executor of a random node. Their history must
 * be linearizable, the watches complete, the quota kept, and the snapshots stable and consistent.
 */
final class NamespaceWorkload implements Workload {
    private static final int CALLS_EACH = 50;
    private static final int TRASH_DIRECTORIES = 2;
    private static final int MAX_SNAPSHOTS = 4;
    private static final long MAX_CONFIGURATIONS = 400_000;

    private record Attempt(RequestId id, ClusterProcess process, Promise<NamespaceAnswer> answer) {}

    private final SimulatedCluster cluster;
    private final SimEntropy random;
    private final Clients clients;
    private final ClusterWatcher watcher;
    /** 0 if the mount has no limit. */
    private final long inodeLimit;
    private final long patienceNanos;
    private final List<Promise<Void>> running = new ArrayList<>();
    private final List<Map.Entry<ClusterProcess, Promise<?>>> calls = new ArrayList<>();
    private final List<Attempt> unanswered = new ArrayList<>();
    /** The time in which the calls to a node form a message; 0 if each runs alone. */
    private final long messageNanos;
    private final IdentityHashMap<ClusterProcess, Inbox> inboxes = new IdentityHashMap<>();
    private final Set<RequestId> sent = new HashSet<>();
    /** The tree of each snapshot as it was first read; empty if that failed. */
    private final TreeMap<Long, List<Entry>> snapshots = new TreeMap<>();
    private final TreeMap<String, Integer> tally = new TreeMap<>();
    private Attributes root;
    private boolean stopped;

    /** @param inMessages whether calls run in batches, and most of them at the same node */
    NamespaceWorkload(SimulatedCluster cluster, boolean inMessages) {
        this.messageNanos = inMessages ? cluster.world().entropy("messages").between(MILLI, 20 * MILLI) : 0;
        this.cluster = cluster;
        this.random = cluster.world().entropy("namespace clients");
        this.clients = new Clients(random.fork("calls"), (int) random.between(2, 4), cluster.settings().executor());
        this.watcher = new ClusterWatcher(cluster);
        this.inodeLimit = random.chance(0.4) ? random.between(6, 20) : 0;
        this.patienceNanos = random.chance(0.5) ? 300 * MILLI : SECOND;
    }

    @Override
    public List<byte[]> boundaries() {
        return Stream.concat(Stream.of(MountKeys.start()), clients.directories().stream().map(MountKeys::of)).toList();
    }

    @Override
    public Map<String, Integer> tally() {
        clients.operations().forEach(operation -> tally.merge(switch (operation.result()) {
            case null -> "Call unknown";
            case NamespaceAnswer.Refused refused -> "Call " + refused.reason();
            default -> Clients.changes(operation.call()) ? "Change done" : "Read done";
        }, 1, Integer::sum));
        tally.put("Watch resumed", watcher.resumed());
        tally.put("Watch listed", watcher.listed());
        return tally;
    }

    @Override
    public void start() {
        cluster.insist("the mount is registered", process -> {
            process.namespace().registerMount(MOUNT);
            if (inodeLimit != 0) {
                process.namespace().setQuota(MOUNT, Namespace.ROOT_INODE, 0, inodeLimit);
            }
            root = process.namespace().getAttr(MOUNT, Namespace.ROOT_INODE, 0);
        });
        long thinkNanos = random.between(30, 120) * MILLI;
        for (int i = 0; i < clients.count(); i++) {
            int client = i;
            running.add(cluster.world().driver().scheduler().start("namespace-client", () -> {
                for (int n = 0; (n < CALLS_EACH && !stopped) || clients.isWaiting(client); n++) {
                    // Most calls come in bursts. A call that its client gives up may take effect at any later time.
                    cluster.pause(random.around(random.chance(0.8) ? MILLI / 2 : 5 * thinkNanos));
                    clients.step(client, this::ask, 1);
                }
            }));
        }
        running.add(cluster.world().driver().scheduler().start("auditor", () -> {
            while (!stopped) {
                cluster.pause(random.around(300 * MILLI));
                ClusterProcess process = anyServing();
                if (process != null) {
                    calls.add(Map.entry(process, cluster.attempt(process, this::sample)));
                }
            }
        }));
        watcher.start();
    }

    private ClusterProcess anyServing() {
        List<ClusterProcess> serving = cluster.serving();
        return serving.isEmpty() ? null : serving.get(random.nextInt(serving.size()));
    }

    /** Returns null if the outcome is unknown. */
    private NamespaceAnswer ask(NamespaceCall call, RequestId id) {
        cluster.await("a node serves", () -> !cluster.serving().isEmpty());
        ClusterProcess process = messageNanos != 0 && random.chance(0.7) ? cluster.serving().getLast() : anyServing();
        unanswered.removeIf(earlier -> earlier.answer.isDone() || !earlier.process.isUp());
        boolean wasRunning = unanswered.stream().anyMatch(earlier -> Objects.equals(earlier.id, id));
        CallContext context = id == null || sent.add(id) ? CallContext.PLAIN : CallContext.PLAIN.asRetry();
        Promise<NamespaceAnswer> answer = cluster.world().driver().scheduler().promise();
        Supplier<NamespaceAnswer> run = () -> context.call(() -> Clients.ask(process.namespace(), call, id));
        if (messageNanos == 0) {
            process.node().scheduler().execute("client", () -> answer.complete(run.get()));
        } else {
            inboxes.computeIfAbsent(process, _ -> new Inbox(process.node(), messageNanos)).send(run, answer);
        }
        calls.add(Map.entry(process, answer));
        if (!cluster.settles(answer, patienceNanos)) {
            unanswered.add(new Attempt(id, process, answer));
            return null;
        }
        // Only a conclusive rejection stops an earlier attempt that still runs on another node.
        boolean isFinal = !(answer.await() instanceof NamespaceAnswer.Refused refused)
                || refused.reason().isConclusive()
                || id == null || !wasRunning;
        return isFinal ? answer.await() : null;
    }

    /** Checks the quota while the faults go on, and takes a few snapshots. */
    private void sample(ClusterProcess process) {
        requireWithinLimit(process);
        if (snapshots.size() < MAX_SNAPSHOTS && random.chance(0.3)) {
            SnapshotInfo snapshot = process.namespace().snapshotSubtree(MOUNT, Namespace.ROOT_INODE, "");
            snapshots.put(snapshot.readVersion(), List.of());
            snapshots.put(snapshot.readVersion(), Clients.tree(process.namespace(), snapshot.readVersion()));
        }
    }

    private void requireWithinLimit(ClusterProcess process) {
        Quota quota = process.namespace().quota(MOUNT, Namespace.ROOT_INODE);
        // The directories that hold removed trees in the trash may exceed the limit.
        long exempt = TRASH_DIRECTORIES
                * clients.operations().stream().filter(NamespaceWorkload::mayHaveRemovedATree).count();
        rule(quota.limitInodes() == inodeLimit && (inodeLimit == 0 || quota.usedInodes() <= inodeLimit + exempt),
                "the limit of a quota", quota);
    }

    private static boolean mayHaveRemovedATree(Operation<NamespaceCall, NamespaceAnswer> operation) {
        return !(operation.result() instanceof NamespaceAnswer.Refused) && switch (operation.call()) {
            case NamespaceCall.Change change -> change.mutation() instanceof Mutation.RemoveSubtree;
            case NamespaceCall.Transact transact ->
                transact.steps().stream().anyMatch(Mutation.RemoveSubtree.class::isInstance);
            default -> false;
        };
    }

    @Override
    public void stop() {
        stopped = true;
        running.forEach(Promise::await);
        cluster.await("all calls have returned", () -> {
            calls.removeIf(call -> call.getValue().isDone() || !call.getKey().isUp());
            return calls.isEmpty();
        });
    }

    @Override
    public void check() {
        cluster.insist("the tree is checked", process -> {
            watcher.check(process);
            clients.readTree(process.namespace());
            NamespaceStory.audit(process.namespace(), process.runner());
            requireWithinLimit(process);
            snapshots.forEach((version, tree) -> {
                rule(process.store().versions().readable().contains(new Timestamp(version)), "the safe point",
                        "snapshot " + version);
                List<?> findings = Fsck.findings(process.runner().viewAt(version), 5);
                rule(findings.isEmpty(), "the consistency of a snapshot", findings);
                List<Entry> again = Clients.tree(process.namespace(), version);
                rule(tree.isEmpty() || tree.equals(again), "the finality of reads", tree + " became " + again);
            });
        });
        tally.put("Snapshots", snapshots.size());
        NamespaceModel model = new NamespaceModel(Tree.empty(root.mode(), root.uid(), root.gid()));
        switch (Linearizability.check(model, clients.operations(), MAX_CONFIGURATIONS)) {
            case Verdict.Explained _ -> tally.put("Histories decided", 1);
            case Verdict.Undecided _ -> tally.put("Histories undecided", 1);
            case Verdict.Violation violation -> rule(false, "linearizability", violation.report());
        }
    }
}
