package io.nokv.sim.namespace;

import io.nokv.base.error.NokvException;
import io.nokv.base.port.Promise;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.exec.NamespaceExecutor;
import io.nokv.fsmeta.exec.support.ExecutorOptions;
import io.nokv.fsmeta.exec.support.TotalsOptions;
import io.nokv.fsmeta.fsck.Fsck;
import io.nokv.fsmeta.runtime.KvTxnRunner;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.kv.KvOptions;
import io.nokv.lsm.EngineOptions;
import io.nokv.sim.check.Linearizability;
import io.nokv.sim.check.Linearizability.Verdict;
import io.nokv.sim.check.NamespaceModel;
import io.nokv.sim.check.Tree;
import io.nokv.sim.check.TreeAudit;
import io.nokv.sim.world.SimEntropy;
import io.nokv.sim.world.SimNode;
import io.nokv.sim.world.World;
import io.nokv.testing.Tier;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiFunction;

/**
 * The whole database, engine to namespace, under the clients of {@link Clients}, in as many lives as it takes. At every
 * opening and at the end the tree is read and audited; at the end the history must be linearizable.
 */
public final class NamespaceStory {
    private static final long MOST_CONFIGURATIONS = 400_000;

    /** How calls may fail when the disk does. */
    private static final Set<Reason> EXCUSED = EnumSet.of(Reason.IO_ERROR, Reason.NO_SPACE, Reason.READ_ONLY,
            Reason.UNKNOWN_OUTCOME, Reason.CLOSED);

    private final World world;
    private final SimEntropy random;
    private final Clients clients;
    private final int callsEach;
    private final EngineOptions engineOptions;
    private final KvOptions kvOptions;
    private final ExecutorOptions executorOptions;
    private final BiFunction<TxnRunner, SimNode, TxnRunner> between;
    private final TreeMap<Long, List<Entry>> snapshots = new TreeMap<>();
    private Attributes root;
    private boolean undecided;
    private boolean badDisk;
    /** The time in which calls form a message; 0 if each runs alone. */
    private long messageNanos;

    NamespaceStory(World world, int clients, int callsEach) {
        this(world, clients, callsEach, 400_000, PreemptingRunner::new);
    }

    /**
     * @param mostBufferBytes the largest memtable and log segment that are drawn; small ones make the engine work
     * @param between wraps the store that the namespace sees; to plant bugs
     */
    NamespaceStory(World world, int clients, int callsEach, long mostBufferBytes,
            BiFunction<TxnRunner, SimNode, TxnRunner> between) {
        this.world = world;
        this.random = world.entropy("namespace");
        this.callsEach = callsEach;
        this.between = between;
        this.engineOptions = EngineOptions.defaults().withMemtableBytes(random.between(4_000, mostBufferBytes))
                .withWalSegmentBytes(random.between(4_000, mostBufferBytes)).withBlockCacheBytes(0);
        this.kvOptions = anyKvOptions(random);
        this.executorOptions = anyExecutorOptions(random);
        this.clients = new Clients(world.entropy("clients"), clients, executorOptions);
    }

    /** Makes the calls of the clients arrive in messages, which run as batches. */
    void inMessages() {
        messageNanos = world.entropy("messages").between(1_000, 200_000);
    }

    /** Options that make the store do now what it usually does in hours. */
    public static KvOptions anyKvOptions(SimEntropy random) {
        return KvOptions.defaults().withRetentionMillis(random.between(1, 1_000) * 10)
                .withSafePointIntervalMillis(random.between(5, 2_000)).withTimestampWindowMillis(random.between(1, 500))
                .withLatchStripes(1 << random.nextInt(8)).withDeadRunRows(1 + random.nextInt(4));
    }

    /** As {@link #anyKvOptions}, for the namespace. Some keep what is removed for ever, so that anybody may go on working in it. */
    public static ExecutorOptions anyExecutorOptions(SimEntropy random) {
        ExecutorOptions options = new ExecutorOptions(64, random.between(1, 400), (int) random.between(1, 64),
                (int) random.between(1, 64), 15 * 60_000L, (int) random.between(1, 1_000), 1 << 20,
                random.nextInt(2) == 0 ? Long.MAX_VALUE : random.between(0, 10_000));
        // The long runs maintain subtree totals even for a tiny mount.
        return Tier.size(0, 1) == 0
                ? options
                : options.withTotals(new TotalsOptions(0, random.between(0, 500), (int) random.between(4, 64),
                        (int) random.between(1, 3), (int) random.between(2, 64)));
    }

    /** As {@link #live}, on a disk that may fail: the life may end early by the failures that a bad disk excuses. */
    void liveOnBadDisk(SimNode node, boolean last) {
        badDisk = true;
        excusing(() -> live(node, last));
        badDisk = false;
    }

    private void excusing(Runnable action) {
        try {
            action.run();
        } catch (NokvException e) {
            excuse(Reason.of(e.code()), e);
        } catch (NamespaceException e) {
            excuse(e.reason(), e);
        }
    }

    private void excuse(Reason reason, RuntimeException failure) {
        if (!badDisk || !EXCUSED.contains(reason)) {
            throw failure;
        }
        world.note("ended by " + reason, 0, 0, 0);
    }

    /** Opens the database, checks it, lets the clients work, closes it. */
    void live(SimNode node, boolean last) {
        KvTxnRunner runner = KvTxnRunner.open("db", engineOptions, kvOptions, node.ports());
        TxnRunner store = between.apply(runner, node);
        LocalNamespace namespace = NamespaceExecutor.open(store, node.ports(), executorOptions);
        namespace.registerMount(Clients.MOUNT);
        if (root == null) {
            root = namespace.getAttr(Clients.MOUNT, Namespace.ROOT_INODE, 0);
        }
        audit(namespace, store);
        snapshotsHold(namespace);
        if (random.nextInt(2) == 0) {
            namespace.setQuota(Clients.MOUNT, Namespace.ROOT_INODE, 0, random.between(15, 60));
        }
        Inbox inbox = new Inbox(node, messageNanos);
        Clients.Asker asker = (call, id) -> messageNanos == 0
                ? Clients.ask(namespace, call, id)
                : inbox.send(() -> Clients.ask(namespace, call, id), node.scheduler().promise()).await();
        List<Promise<Void>> ends = new ArrayList<>();
        for (int c = 0; c < clients.count(); c++) {
            int client = c;
            ends.add(node.scheduler().start("client", () -> clients.run(client, asker, callsEach)));
        }
        ends.add(node.scheduler().start("snapshotter", () -> excusing(() -> snapshot(namespace))));
        ends.add(node.scheduler().start("auditor", () -> excusing(() -> auditMeanwhile(node, namespace))));
        ends.forEach(Promise::await);
        clients.readTree(namespace);
        audit(namespace, store);
        snapshotsHold(namespace);
        namespace.close();
        store.close();
    }

    /** After a death. */
    void died() {
        clients.databaseDied(0.5);
    }

    /** Every version is whole, also while others change the next. */
    private void auditMeanwhile(SimNode node, LocalNamespace namespace) {
        for (int i = 0; i < 4; i++) {
            node.scheduler().pause(random.between(0, 20_000_000));
            try (NamespaceView view = namespace.view(0)) {
                List<String> findings = TreeAudit.findings(view, Clients.MOUNT);
                if (!findings.isEmpty()) {
                    throw new AssertionError("at version " + view.version() + ": " + findings);
                }
            }
        }
    }

    private void snapshot(LocalNamespace namespace) {
        SnapshotInfo info = namespace.snapshotSubtree(Clients.MOUNT, Namespace.ROOT_INODE, "story");
        snapshots.put(info.readVersion(), Clients.tree(namespace, info.readVersion()));
    }

    private void snapshotsHold(LocalNamespace namespace) {
        snapshots.forEach((version, before) -> {
            List<Entry> now = Clients.tree(namespace, version);
            if (!now.toString().equals(before.toString())) {
                throw new AssertionError("snapshot " + version + " was " + before + ", now it is " + now);
            }
        });
    }

    /** Fails when something is wrong by what anybody can read, or by the store's own check of its rows. */
    public static void audit(LocalNamespace namespace, TxnRunner store) {
        try (NamespaceView view = namespace.view(0)) {
            List<String> findings = new ArrayList<>(TreeAudit.findings(view, Clients.MOUNT));
            Fsck.check(store, store.latest(), finding -> findings.add("fsck: " + finding));
            if (!findings.isEmpty()) {
                throw new AssertionError(findings.size() + " findings, the first: "
                        + findings.subList(0, Math.min(5, findings.size())));
            }
        }
    }

    /** Throws when no order of the calls explains what the clients were told. */
    void check() {
        NamespaceModel model = new NamespaceModel(Tree.empty(root.mode(), root.uid(), root.gid()));
        switch (Linearizability.check(model, clients.operations(), MOST_CONFIGURATIONS)) {
            case Verdict.Explained explained -> world.note("explained", explained.order().size(), 0, 0);
            case Verdict.Violation violation -> throw new AssertionError(violation.report());
            case Verdict.Undecided _ -> undecided = true;
        }
    }

    /** True when the history was too tangled to decide within bounds. */
    boolean undecided() {
        return undecided;
    }

    Clients clients() {
        return clients;
    }
}
