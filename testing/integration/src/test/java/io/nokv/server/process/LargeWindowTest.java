package io.nokv.server.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.testing.Tier;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Numbers and shards paths on a server with {@code --memory 512M}. */
@Tag(Tier.CLUSTER)
class LargeWindowTest {
    private static final int PATHS = Tier.size(1_000_000, 10_000_000);
    private static final int STORED_FILES = Integer.getInteger("nokv.rows", 1_000_000);
    private static final int FILES_PER_INSERT = 5_000;
    private static final int SHARDS = 8;
    /** The order of the paths is that of {@code i}. */
    private static final String PATH = "'/datasets/train/part-' || (1000000 + i / 5000) || '/sample-' || (100000000000 + i) || '.jpg'";

    @TempDir
    private Path directory;

    private interface Work {
        void run(Statement statement) throws SQLException;
    }

    private void onSmallServer(Work work) throws Exception {
        try (LimitedServers servers = new LimitedServers(directory, 1)) {
            try (Connection connection = DriverManager.getConnection(
                    "jdbc:postgresql://" + servers.all().getFirst().address("postgres") + "/default?user=nokv");
                    Statement statement = connection.createStatement()) {
                statement.execute("SET statement_timeout = '1h'");
                work.run(statement);
            }
            servers.assertCleanEnd();
        }
    }

    @Test
    void tenMillionGeneratedPaths() throws Exception {
        onSmallServer(statement -> check(statement, PATHS, "(SELECT " + PATH
                + " AS path, i AS size FROM generate_series(" + (PATHS - 1) + ", 0, -1) i) generated"));
    }

    /** {@code -Dnokv.rows=10000000} stores as many files as the other test generates. */
    @Test
    @Tag(Tier.SLOW)
    void storedFiles() throws Exception {
        onSmallServer(statement -> {
            for (int first = 0; first < STORED_FILES; first += FILES_PER_INSERT) {
                statement.execute("INSERT INTO files (path, type, size) SELECT " + PATH + ", 'FILE', i FROM"
                        + " generate_series(" + first + ", " + (first + FILES_PER_INSERT - 1) + ") i");
            }
            check(statement, STORED_FILES, "files WHERE type = 'FILE'");
        });
    }

    /** Checks the number and the shard of every path. The column {@code size} is its expected position. */
    private static void check(Statement statement, int count, String paths) throws SQLException {
        try (ResultSet rows = statement.executeQuery(
                """
                        SELECT count(*), count(*) FILTER (WHERE number = size + 1 AND shard = 1 + size / %d)
                        FROM (SELECT size, row_number() OVER w AS number, ntile(%d) OVER w AS shard FROM %s WINDOW w AS (ORDER BY path)) t"""
                        .formatted(count / SHARDS, SHARDS, paths))) {
            assertTrue(rows.next());
            assertEquals(count, rows.getLong(1));
            assertEquals(count, rows.getLong(2));
        }
    }
}
