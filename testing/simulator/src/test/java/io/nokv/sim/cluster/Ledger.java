package io.nokv.sim.cluster;

import static io.nokv.sim.store.StoreRulebook.rule;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A client each of whose transactions creates one name in all directories, which are in different regions. So all directories must list the same names. */
final class Ledger {
    private final SimulatedNodes cluster;
    private final List<Long> directories;
    /** The commit version of each acknowledged transaction, by name. */
    private final Map<String, Long> acknowledged = new TreeMap<>();
    private long newestVersion;
    private boolean stopped;

    Ledger(SimulatedNodes cluster, List<Long> directories) {
        this.cluster = cluster;
        this.directories = directories;
    }

    List<Long> directories() {
        return directories;
    }

    void start() {
        cluster.world().driver().scheduler().execute("ledger", () -> {
            for (int number = 0; !stopped; number++) {
                List<ClusterProcess> serving = cluster.serving();
                String name = "t" + number;
                if (!serving.isEmpty()) {
                    cluster.attempt(serving.get(number % serving.size()), process -> enter(process, name)).await();
                }
                cluster.pause(100 * SimulatedCluster.MILLI);
            }
        });
    }

    private void enter(ClusterProcess process, String name) {
        newestVersion = process.namespace()
                .transact(directories.stream().map(directory -> SpreadMount.newFile(directory, name)).toList(), null)
                .getFirst().version();
        acknowledged.put(name, newestVersion);
    }

    /** Waits for {@code count} further transactions, and returns the version of the last. */
    long awaitEntries(int count) {
        int wanted = acknowledged.size() + count;
        cluster.await("transactions commit", () -> acknowledged.size() >= wanted);
        return newestVersion;
    }

    void stop() {
        stopped = true;
    }

    long entriesUpTo(long version) {
        return acknowledged.values().stream().filter(committed -> committed <= version).count();
    }

    /** Checks that the database has exactly the transactions up to {@code version}, each of them whole, and no damage. */
    void audit(long version) {
        List<String> names = cluster.names(directories.getFirst());
        for (long directory : directories) {
            List<String> others = cluster.names(directory);
            rule(others.equals(names), "atomicity", "one directory has " + names + ", another " + others);
        }
        acknowledged.forEach((name, committed) -> rule(names.contains(name) == (committed <= version), "the cut",
                name + " has version " + committed + ", the database " + version + " and " + names));
        cluster.insist("the database is checked", process -> process.namespace()
                .checkDatabase(finding -> rule(false, "the integrity of the namespace", finding), _ -> {}));
    }
}
