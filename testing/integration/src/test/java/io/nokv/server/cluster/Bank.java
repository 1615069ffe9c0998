package io.nokv.server.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.testing.Await;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/** Accounts in directories of many regions, as sizes of files. Each transfer changes two of them and leaves a receipt. */
final class Bank implements AutoCloseable {
    private static final int ACCOUNTS = 24;

    private final AtomicLong transfers = new AtomicLong();
    /** For each acknowledged transfer, a version that has it. */
    private final List<Long> versions = new CopyOnWriteArrayList<>();
    private CompletableFuture<Void> teller = CompletableFuture.completedFuture(null);
    private volatile boolean stopped;

    /** Opens the accounts. */
    Bank(ClusterNode node) throws SQLException {
        for (int i = 0; i < ACCOUNTS; i++) {
            ClusterChecks.execute(node,
                    "INSERT INTO entries (parent, name, type) VALUES (INODE_OF('/'), 'd%d', 'DIRECTORY')".formatted(i),
                    "INSERT INTO entries (parent, name, type, size) VALUES (INODE_OF('/d%d'), 'account', 'FILE', %d)"
                            .formatted(i, ClusterChecks.BALANCE));
        }
    }

    /** Starts all nodes, and gives the bank's directories regions of their own, until no node has all of them. */
    static Bank spreadOver(TestCluster cluster) throws SQLException {
        cluster.startAll().awaitReady();
        cluster.insist("operators --replicas 3");
        Bank bank = new Bank(cluster.node(1));
        for (int account = 0; account < 24; account += 4) {
            cluster.insist("split default:/d" + account);
        }
        Await.value("the regions to spread", cluster::awaitThreeReplicas, cluster::isSpread);
        return bank;
    }

    /** Transfers through {@code node} until this is closed, or a call fails. */
    void startTransfers(ClusterNode node) {
        teller = CompletableFuture.runAsync(() -> {
            while (!stopped) {
                try {
                    transfer(node);
                } catch (SQLException e) {
                    throw new IllegalStateException(e);
                }
            }
        }, Thread::startVirtualThread);
    }

    private void transfer(ClusterNode node) throws SQLException {
        long number = transfers.get();
        String change = "UPDATE entries SET size = size + (%d) WHERE parent = INODE_OF('/d%d') AND name = 'account'";
        ClusterChecks.execute(node, change.formatted(-1, number % ACCOUNTS),
                change.formatted(1, (7 * number + 3) % ACCOUNTS),
                "INSERT INTO entries (parent, name, type) VALUES (INODE_OF('/d%d'), 'receipt %d', 'FILE')"
                        .formatted((5 * number + 1) % ACCOUNTS, number));
        versions.add(node.regions().kv().store().readVersion().value());
        transfers.incrementAndGet();
    }

    /** Returns the number of transfers that are known to be in {@code version}. */
    long transfersUpTo(long version) {
        return versions.stream().filter(one -> one <= version).count();
    }

    /** Waits for {@code more} transfers, and returns the number of acknowledged ones. */
    long awaitTransfers(int more) {
        long wanted = transfers.get() + more;
        return Await.value("transfers", () -> {
            teller.getNow(null);
            return transfers.get();
        }, done -> done >= wanted);
    }

    /** Returns the number of transfers in a database, after checking that every balance is the result of exactly these. */
    static long audit(String url) throws SQLException {
        long done = Long.parseLong(
                ClusterChecks.query(url, "SELECT count(*) FROM entries WHERE name LIKE 'receipt %'").getFirst());
        long[] balances = new long[ACCOUNTS];
        for (long number = 0; number < done; number++) {
            balances[(int) (number % ACCOUNTS)]--;
            balances[(int) ((7 * number + 3) % ACCOUNTS)]++;
        }
        List<String> expected = IntStream.range(0, ACCOUNTS)
                .mapToObj(i -> "/d" + i + "/account " + (ClusterChecks.BALANCE + balances[i])).sorted().toList();
        assertEquals(expected,
                ClusterChecks
                        .query(url, "SELECT PATH_OF(mount, inode) || ' ' || size FROM entries WHERE name = 'account'")
                        .stream().sorted().toList());
        return done;
    }

    @Override
    public void close() {
        stopped = true;
        teller.join();
    }
}
