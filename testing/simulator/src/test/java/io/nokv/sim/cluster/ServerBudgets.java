package io.nokv.sim.cluster;

import static io.nokv.sim.namespace.Clients.MOUNT;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.nokv.base.port.Promise;
import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.Change;
import io.nokv.fsmeta.api.ColumnIndex;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.Identity;
import io.nokv.fsmeta.api.IndexedColumn;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.RequestId;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.exec.NamespaceExecutor;
import io.nokv.fsmeta.exec.support.ExecutorOptions;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.runtime.KvTxnRunner;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.kv.KvOptions;
import io.nokv.lsm.EngineOptions;
import io.nokv.lsm.EngineStats;
import io.nokv.sim.cluster.BudgetTable.Column;
import io.nokv.sim.cluster.BudgetTable.Tolerance;
import io.nokv.sim.disk.SimDisk;
import io.nokv.sim.namespace.Inbox;
import io.nokv.sim.world.Knobs;
import io.nokv.sim.world.SimNode;
import io.nokv.sim.world.World;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * The cost budgets of a single server, for calls by path at depth 7 with a request id. The simulator runs the whole server on the test's thread with
 * a fixed seed, so neither other tests nor the load of the machine affect the counts.
 */
abstract class ServerBudgets {
    private static final BudgetTable BUDGETS = new BudgetTable("server.txt", new Column("reads", Tolerance.EXACT),
            new Column("rows", Tolerance.EXACT), new Column("syncs", Tolerance.EXACT),
            new Column("log bytes", Tolerance.LOG_BYTES), new Column("allocated bytes", Tolerance.ALLOCATION));
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    private static final String DIRECTORY = "/a/b/c/d/e/f/";
    private static final String OTHER_DIRECTORY = "/a/b/c/d/e/g/";
    private static final Identity USER = new Identity(7, 7, Set.of(), 0);
    private static final XattrName TAG = XattrName.of("user.tag");
    private static final int WARM_UP = 10;
    private static final int SAMPLES = 21;
    private static final int BATCH = 100;
    private static final int MESSAGE_CALLS = 16;

    @Test
    void aSingleServerKeepsItsBudgets() {
        Map<String, List<Long>> costs = new LinkedHashMap<>();
        costs.putAll(measure("", UnaryOperator.identity(), server -> server.repeat(server::allOperations)));
        costs.putAll(measure("", UnaryOperator.identity(), server -> server.repeat(server::messages)));
        costs.putAll(measure(" with a uid", UnaryOperator.identity(), server -> CallContext.of(USER).call(() -> {
            server.repeat(server::fileOperations);
            return server;
        })));
        costs.putAll(measureWith("a quota", namespace -> namespace.setQuota(MOUNT,
                namespace.stat(MOUNT, EntryPath.of("/a/b"), 0).entry().inode(), 1L << 40, 1_000_000_000)));
        costs.putAll(measureWith("a journal", namespace -> namespace.journals().set(MOUNT, 3_600_000, 1L << 30)));
        costs.putAll(measureWith("indexes", namespace -> {
            namespace.createIndex(MOUNT, "by_tag", TAG);
            namespace.columnIndexes().create(MOUNT, "by_name", "entries",
                    List.of(new ColumnIndex.Key(IndexedColumn.NAME, false)));
            namespace.awaitIndexes();
        }));
        BUDGETS.check(costs);
    }

    @Test
    void oneMoreReadInACreateExceedsItsBudget() {
        Map<String, List<Long>> costs = measure("", ServerBudgets::withOneMoreRead,
                server -> server.repeat(server::fileOperations));
        List<String> differences = BUDGETS.differences(Map.of("create", costs.get("create")));
        long reads = costs.get("create").getFirst();
        assertTrue(differences.contains("create: reads changed from " + (reads - 1) + " to " + reads),
                differences.toString());
    }

    private static TxnRunner withOneMoreRead(TxnRunner right) {
        return Proxies.of(TxnRunner.class, (_, method, arguments) -> {
            Object result = method.invoke(right, arguments);
            if (result instanceof Txn txn) {
                var _ = txn.get(Keys.inode(1, 12_345));
            }
            return result;
        });
    }

    private static Map<String, List<Long>> measureWith(String feature, Consumer<NamespaceExecutor> enable) {
        return measure(" with " + feature, UnaryOperator.identity(), server -> {
            enable.accept(server.namespace);
            server.repeat(server::fileOperations);
        });
    }

    /** Runs {@code test} on a new server, and returns the median costs by the operation's name and {@code suffix}. */
    private static Map<String, List<Long>> measure(String suffix, UnaryOperator<TxnRunner> wrap,
            Consumer<Server> test) {
        World world = new World(1, new Knobs(0, 0, 0, 0, 0, 0, 0, 200_000_000), "run the test again", null);
        Map<String, List<Long>> costs = new LinkedHashMap<>();
        world.run(() -> {
            SimNode node = new SimDisk(world, "disk").boot("server");
            node.scheduler().start("test", () -> {
                try (KvTxnRunner runner = KvTxnRunner.open("db", EngineOptions.defaults(), KvOptions.defaults(),
                        node.ports());
                        NamespaceExecutor namespace = NamespaceExecutor.start(wrap.apply(runner), node.ports(),
                                ExecutorOptions.DEFAULT)) {
                    Server server = new Server(node, runner, namespace);
                    test.accept(server);
                    server.samples.forEach((name, all) -> costs.put(name + suffix,
                            BudgetTable.medians(all.subList(WARM_UP, all.size()))));
                }
            }).await();
        });
        return costs;
    }

    /** Returns the point reads and the scans of an engine. */
    static long reads(EngineStats stats) {
        return stats.reads().gets() + stats.reads().cursors();
    }

    /** A server with one mount, and the samples taken from it. */
    private static final class Server {
        private final SimNode node;
        private final KvTxnRunner runner;
        private final NamespaceExecutor namespace;
        private final Map<String, List<List<Long>>> samples = new LinkedHashMap<>();
        private long requests;

        Server(SimNode node, KvTxnRunner runner, NamespaceExecutor namespace) {
            this.node = node;
            this.runner = runner;
            this.namespace = namespace;
            namespace.registerMount(MOUNT);
            for (int end = 2; end < DIRECTORY.length(); end += 2) {
                apply(mkdir(DIRECTORY.substring(0, end)));
            }
            apply(mkdir(OTHER_DIRECTORY.substring(0, OTHER_DIRECTORY.length() - 1)));
            // A create in an empty directory would save a read.
            apply(create(DIRECTORY + "other"));
            apply(create(OTHER_DIRECTORY + "other"));
        }

        /** Runs {@code round} for each sample, with a new file name of the same length. */
        void repeat(Consumer<String> round) {
            IntStream.range(0, WARM_UP + SAMPLES).forEach(i -> round.accept("file-" + (1_000 + i)));
        }

        void fileOperations(String name) {
            EntryPath path = EntryPath.of(DIRECTORY + name);
            EntryPath moved = EntryPath.of(OTHER_DIRECTORY + name);
            change("create", create(DIRECTORY + name));
            sample("stat", 1, () -> namespace.stat(MOUNT, path, 0));
            change("chmod",
                    Change.of(new Mutation.SetAttr(MOUNT, 0, 0600, null, null, null, null, null, null)).at(path));
            change("setxattr",
                    Change.of(new Mutation.SetXattr(MOUNT, 0, TAG, new byte[8], Mutation.XattrMode.ANY)).at(path));
            change("rename", Change.rename(MOUNT, path, moved, Mutation.RenameMode.REPLACE));
            apply(Change.of(new Mutation.RemoveXattr(MOUNT, 0, TAG)).at(moved));
            change("unlink", Change.unlink(MOUNT, moved));
        }

        void allOperations(String name) {
            fileOperations(name);
            EntryPath moved = EntryPath.of(OTHER_DIRECTORY + name);
            change("mkdir", mkdir(DIRECTORY + name));
            change("rename a directory",
                    Change.rename(MOUNT, EntryPath.of(DIRECTORY + name), moved, Mutation.RenameMode.REPLACE));
            long directory = namespace.stat(MOUNT, moved, 0).entry().inode();
            apply(create(DIRECTORY + name));
            change("link", Change.link(MOUNT, EntryPath.of(DIRECTORY + name), EntryPath.of(DIRECTORY + name + "-2")));
            List<Mutation> creates = IntStream.range(0, BATCH)
                    .mapToObj(i -> SpreadMount.newFile(directory, "file-" + (1_000 + i))).toList();
            sample("create in a transaction of 100, per file", BATCH, () -> namespace.transact(creates, nextId()));
            sample("list 100 entries", 1, () -> namespace.readDirPlus(MOUNT, directory, null, Namespace.MAX_PAGE, 0));
            apply(mkdir(DIRECTORY + name + "-3"));
            change("rmdir", Change.removeDir(MOUNT, EntryPath.of(DIRECTORY + name + "-3")));
        }

        /** Measures messages of several calls on different files, as a whole. */
        void messages(String name) {
            message("create", i -> apply(create(DIRECTORY + name + i)));
            message("rename", i -> apply(Change.rename(MOUNT, EntryPath.of(DIRECTORY + name + i),
                    EntryPath.of(OTHER_DIRECTORY + name + i), Mutation.RenameMode.REPLACE)));
            message("unlink", i -> apply(Change.unlink(MOUNT, EntryPath.of(OTHER_DIRECTORY + name + i))));
        }

        private void message(String name, IntConsumer call) {
            Inbox inbox = new Inbox(node, 1);
            sample(name + ", 16 in a message", 1,
                    () -> IntStream.range(0, MESSAGE_CALLS).mapToObj(i -> inbox.send(() -> {
                        call.accept(i);
                        return null;
                    }, node.scheduler().promise())).toList().forEach(Promise::await));
        }

        private static Change create(String path) {
            return Change.create(MOUNT, EntryPath.of(path), NewInode.file(0644));
        }

        private static Change mkdir(String path) {
            return Change.create(MOUNT, EntryPath.of(path), NewInode.directory(0777));
        }

        private RequestId nextId() {
            return new RequestId(1, ++requests);
        }

        private void apply(Change change) {
            namespace.apply(change, nextId());
        }

        private void change(String name, Change change) {
            sample(name, 1, () -> apply(change));
        }

        /** Records the costs of {@code operation}, divided by {@code items} and rounded. */
        private void sample(String name, int items, Runnable operation) {
            // Lets the background work of earlier operations end.
            node.scheduler().pause(1_000);
            EngineStats before = runner.kv().engine().stats();
            long allocated = -THREADS.getCurrentThreadAllocatedBytes();
            operation.run();
            allocated += THREADS.getCurrentThreadAllocatedBytes();
            EngineStats after = runner.kv().engine().stats();
            samples.computeIfAbsent(name, _ -> new ArrayList<>()).add(List
                    .of(reads(after) - reads(before),
                            after.memtables().activeEntries() - before.memtables().activeEntries(),
                            after.log().syncs() - before.log().syncs(), after.log().bytes() - before.log().bytes(),
                            allocated)
                    .stream().map(total -> Math.round((double) total / items)).toList());
        }

    }
}
