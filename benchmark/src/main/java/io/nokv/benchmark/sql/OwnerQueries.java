package io.nokv.benchmark.sql;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/** Queries by the facts of an imported tree, each beside the same query by the uid and the size. */
final class OwnerQueries {
    private static final long NANOS_PER_QUERY = 4_000_000_000L;
    private static final int MEASURED_ROUNDS = 5;

    private OwnerQueries() {}

    static void measure(Path data) throws SQLException {
        System.out.println("| Query | By facts | By uid and size | Relative speed |\n|---|---|---|---|");
        try (Connection connection = DriverManager.getConnection("jdbc:nokv:file:" + data)) {
            for (String query : List.of("SELECT owner_name, sum(size) FROM files GROUP BY 1",
                    "SELECT owner_name, sum(allocated_bytes) FROM files GROUP BY 1",
                    "SELECT owner_name, sum(allocated_bytes) FROM (SELECT DISTINCT inode, owner_name, allocated_bytes FROM files) f GROUP BY 1")) {
                try (PreparedStatement byFacts = connection.prepareStatement(query);
                        PreparedStatement byUid = connection.prepareStatement(
                                query.replace("owner_name", "uid").replace("allocated_bytes", "size"))) {
                    compare(query, byFacts, byUid);
                }
            }
        }
    }

    /** Alternates between the statements, and prints the medians of the last rounds. */
    private static void compare(String query, PreparedStatement byFacts, PreparedStatement byUid) throws SQLException {
        double[] facts = new double[MEASURED_ROUNDS];
        double[] uids = new double[MEASURED_ROUNDS];
        long start = System.nanoTime();
        for (int round = 0; round < 2 * MEASURED_ROUNDS || System.nanoTime() - start < NANOS_PER_QUERY; round++) {
            facts[round % MEASURED_ROUNDS] = millis(byFacts);
            uids[round % MEASURED_ROUNDS] = millis(byUid);
        }
        Arrays.sort(facts);
        Arrays.sort(uids);
        int median = MEASURED_ROUNDS / 2;
        System.out.printf(Locale.ROOT, "| `%s` | %.1f ms | %.1f ms | %.2f |%n", query, facts[median], uids[median],
                uids[median] / facts[median]);
    }

    private static double millis(PreparedStatement statement) throws SQLException {
        long start = System.nanoTime();
        try (ResultSet rows = statement.executeQuery()) {
            if (!rows.next()) {
                throw new SQLException("the imported tree has no owner");
            }
        }
        return (System.nanoTime() - start) / 1e6;
    }
}
