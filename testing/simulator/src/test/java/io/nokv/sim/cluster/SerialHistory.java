package io.nokv.sim.cluster;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.exec.NamespaceUnderTest;
import io.nokv.fsmeta.exec.TestStore;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.engine.NokvSqlEngine;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;

/**
 * Random transactions on files and a table, and the check that they are serializable. Each transaction also updates a file of its own, whose version
 * then shows whether and when it has committed. The check runs the committed ones in that order on a second database, and compares every result.
 */
final class SerialHistory {
    private static final int MAX_TRANSACTIONS = 400;
    static final String SCRIPT = """
            CREATE TABLE items (id int PRIMARY KEY, kind int, n int)
            CREATE INDEX ON items (kind)
            INSERT INTO items SELECT g, g % 3, g FROM generate_series(0, 7) g
            INSERT INTO nokv.files (path, size) SELECT '/w/d' || g % 3 || '/s' || g % 2 || '/f' || g % 4, g FROM generate_series(0, 8) g
            INSERT INTO nokv.files (path) SELECT '/w/log/' || g FROM generate_series(0, 399) g
            """;
    /** In a template, each letter after a $ stands for a random number. */
    private static final List<String> QUERIES = List.of("SELECT n FROM items WHERE id = $i",
            "SELECT count(*) FROM items", "SELECT sum(n) FROM items",
            "SELECT id FROM items WHERE kind = $d ORDER BY id",
            "SELECT id, n FROM items WHERE id > $i ORDER BY id LIMIT 2", "SELECT max(id) FROM items",
            "SELECT size FROM files WHERE path = '/w/d$d/s$s/f$f'",
            "SELECT count(*), sum(size) FROM files WHERE path LIKE '/w/d$d/%'",
            "SELECT count(*) FROM files WHERE path LIKE '/w/d$d/%'", "SELECT files, bytes FROM DU('/w/d$d')",
            "SELECT name FROM READDIRPLUS('/w/d$d') ORDER BY name", "SELECT path FROM SUBTREE('/w/d$d') ORDER BY path",
            "SELECT path FROM files WHERE name = 'f$f' ORDER BY path",
            "SELECT path FROM files WHERE xattrs ->> 'user.k' = '$s' ORDER BY path");
    private static final List<String> CHANGES = List.of("UPDATE items SET n = $v WHERE id = $i",
            "UPDATE items SET kind = $d WHERE id = $i", "DELETE FROM items WHERE id = $i",
            "INSERT INTO items VALUES ($i, $d, $v) ON CONFLICT DO NOTHING",
            "UPDATE files SET size = $v WHERE path = '/w/d$d/s$s/f$f'",
            "DELETE FROM files WHERE path = '/w/d$d/s$s/f$f'",
            "INSERT INTO nokv.files (path, size) VALUES ('/w/d$d/s$s/f$f', $v) ON CONFLICT DO NOTHING",
            "UPDATE files SET path = '/w/d$d/s$s' WHERE path = '/w/d$d/s$s'",
            "UPDATE files SET xattrs = '{\"user.k\": \"$s\"}' WHERE path = '/w/d$d/s$s/f$f'");
    private static final Pattern PLACEHOLDER = Pattern.compile("\\$[a-z]");
    private static final Map<String, Integer> BOUNDS = Map.of("$i", 10, "$d", 3, "$s", 3, "$f", 4, "$v", 1_000);
    /** Conflicts, a rename onto a used name, and the errors of an outage. */
    private static final Set<String> EXPECTED = Set.of("40001", "40P01", "23505", "53000", "08007");

    private record Step(String sql, List<List<Object>> result) {}

    private final Random random;
    private final String level;
    private final List<List<Step>> transactions = new ArrayList<>();
    private final Set<Integer> acknowledged = new HashSet<>();

    SerialHistory(Random random, String level) {
        this.random = random;
        this.level = level;
    }

    int started() {
        return transactions.size();
    }

    boolean isFull() {
        return started() == MAX_TRANSACTIONS;
    }

    /** Returns the statements of a new transaction. Each runs when it is called, and returns whether the transaction goes on. */
    List<BooleanSupplier> next(SqlClient client) {
        int number = transactions.size();
        List<Step> steps = new ArrayList<>();
        transactions.add(steps);
        List<String> work = new ArrayList<>(List.of(pick(QUERIES), pick(CHANGES),
                "UPDATE files SET size = 1 WHERE path = '/w/log/" + number + "'"));
        work.add(random.nextInt(3), pick(random.nextBoolean() ? QUERIES : CHANGES));
        List<Runnable> all = new ArrayList<>();
        all.add(() -> List.of("ROLLBACK", "BEGIN ISOLATION LEVEL " + level).forEach(client::run));
        work.forEach(sql -> all.add(() -> steps.add(new Step(sql, client.runText(sql)))));
        all.add(() -> {
            client.run("COMMIT");
            acknowledged.add(number);
        });
        return all.stream().<BooleanSupplier>map(step -> () -> succeeds(step)).toList();
    }

    private static boolean succeeds(Runnable step) {
        try {
            step.run();
            return true;
        } catch (SqlFailure e) {
            if (!EXPECTED.contains(e.sqlState())) {
                throw new AssertionError(e);
            }
            return false;
        }
    }

    private String pick(List<String> templates) {
        return PLACEHOLDER.matcher(templates.get(random.nextInt(templates.size())))
                .replaceAll(found -> Integer.toString(random.nextInt(BOUNDS.get(found.group()))));
    }

    /** Returns the committed transactions in the order of their commits. */
    List<Integer> commitOrder(SqlClient client) {
        List<Integer> order = client
                .runText("SELECT name FROM files WHERE path LIKE '/w/log/%' AND size = 1 ORDER BY version").stream()
                .map(row -> Integer.valueOf(row.getFirst().toString())).toList();
        assertTrue(order.containsAll(acknowledged), "an acknowledged commit is lost");
        return order;
    }

    /** Returns the first result that differs from that of a serial run, or nothing. */
    Optional<String> findAnomaly(List<Integer> order) {
        try (NamespaceUnderTest fs = TestStore.KV.namespace(); SqlClient serial = prepare(fs)) {
            for (int number : order) {
                for (Step step : transactions.get(number)) {
                    List<List<List<Object>>> expected = new ArrayList<>();
                    succeeds(() -> expected.add(serial.runText(step.sql)));
                    if (!expected.equals(List.of(step.result))) {
                        return Optional.of("transaction " + number + " of " + order + " has " + step
                                + ", but a serial run has " + expected + "; its steps are " + transactions.get(number));
                    }
                }
            }
        }
        return Optional.empty();
    }

    /** Runs {@link #SCRIPT} on a single server, and returns its client. */
    static SqlClient prepare(NamespaceUnderTest fs) {
        fs.namespace().enablePostgresMode();
        SqlClient client = connect(fs);
        SCRIPT.lines().forEach(client::runText);
        return client;
    }

    static SqlClient connect(NamespaceUnderTest fs) {
        return new SqlClient(0, NokvSqlEngine.open(fs.namespace(), fs.ports), fs.namespace(), "");
    }
}
