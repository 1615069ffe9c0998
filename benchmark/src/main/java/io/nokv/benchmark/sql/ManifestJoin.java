package io.nokv.benchmark.sql;

import java.io.IOException;
import java.io.StringReader;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Arrays;
import java.util.List;
import org.postgresql.PGConnection;

/**
 * The times of joining a list of paths with the table {@code files}.
 *
 * @param firstMillis of the first execution after the list was copied into a temporary table
 * @param medianMillis of the executions after that
 * @param bytes the result, which must be the same in both databases
 */
record ManifestJoin(double firstMillis, double medianMillis, long bytes) {
    private static final int REPETITIONS = 9;
    private static final String QUERY = "SELECT count(*), sum(f.size) FROM manifest m JOIN files f ON f.path = m.path";

    /** @param analyzes whether the database is PostgreSQL, which needs statistics and a matching collation */
    static ManifestJoin measure(Connection connection, List<String> paths, boolean analyzes)
            throws SQLException, IOException {
        try (Statement statement = connection.createStatement()) {
            statement.execute("CREATE TEMP TABLE manifest (path text" + (analyzes ? " COLLATE \"C\")" : ")"));
            connection.unwrap(PGConnection.class).getCopyAPI().copyIn("COPY manifest FROM STDIN",
                    new StringReader(String.join("\n", paths) + "\n"));
            if (analyzes) {
                statement.execute("VACUUM ANALYZE manifest, files");
            }
            double[] millis = new double[1 + REPETITIONS];
            long bytes = 0;
            for (int i = 0; i < millis.length; i++) {
                long start = System.nanoTime();
                try (ResultSet row = statement.executeQuery(QUERY)) {
                    if (!row.next() || row.getLong(1) != paths.size()) {
                        throw new IllegalStateException("the join did not find all " + paths.size() + " paths");
                    }
                    bytes = row.getLong(2);
                }
                millis[i] = (System.nanoTime() - start) / 1e6;
            }
            statement.execute("DROP TABLE manifest");
            Arrays.sort(millis, 1, millis.length);
            return new ManifestJoin(millis[0], millis[1 + REPETITIONS / 2], bytes);
        }
    }
}
