package io.nokv.server.process;

import static org.junit.jupiter.api.Assertions.assertEquals;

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

/** Numbers and shards ten million paths on a server with {@code --memory 512M}. {@code WindowSpillTest} is the short form. */
@Tag(Tier.SLOW)
class LargeWindowTest {
    private static final int FILES = Integer.getInteger("nokv.rows", 10_000_000);
    private static final int FILES_PER_DIRECTORY = 5_000;
    private static final int SHARDS = 8;

    @Test
    void pathsAreNumberedAndSharded(@TempDir Path directory) throws Exception {
        try (LimitedServers servers = new LimitedServers(directory, 1)) {
            try (Connection connection = DriverManager.getConnection(
                    "jdbc:postgresql://" + servers.all().getFirst().address("postgres") + "/default?user=nokv");
                    Statement statement = connection.createStatement()) {
                statement.execute("SET statement_timeout = '1h'");
                for (int first = 0; first < FILES; first += FILES_PER_DIRECTORY) {
                    // The order of the paths is that of the sizes.
                    statement.execute(
                            """
                                    INSERT INTO files (path, type, size)
                                    SELECT '/datasets/train/part-%09d/sample-' || (1000000000 + i) || '.jpg', 'FILE', i FROM generate_series(%d, %d) i"""
                                    .formatted(first, first, first + FILES_PER_DIRECTORY - 1));
                }
                connection.setAutoCommit(false);
                statement.setFetchSize(50_000);
                checkEveryRow(statement);
            }
            servers.assertCleanEnd();
        }
    }

    private static void checkEveryRow(Statement statement) throws SQLException {
        long count = 0;
        try (ResultSet rows = statement.executeQuery("SELECT size, row_number() OVER (ORDER BY path DESC), ntile("
                + SHARDS + ") OVER (ORDER BY path), path FROM files WHERE type = 'FILE'")) {
            while (rows.next()) {
                long size = rows.getLong(1);
                assertEquals(FILES - size, rows.getLong(2));
                assertEquals(1 + size / (FILES / SHARDS), rows.getLong(3));
                count++;
            }
        }
        assertEquals(FILES, count);
    }
}
