package io.nokv.benchmark.sql;

import io.nokv.testing.postgres.PostgresServer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Map;
import java.util.StringJoiner;
import org.postgresql.PGConnection;
import org.postgresql.copy.CopyIn;

/**
 * The same files in a PostgreSQL server of our own: one table, whose rows have their paths, with indexes for whoever looks for files
 * by directory, number or path, and none for a single question.
 */
public record PostgresFiles(PostgresServer server, Connection connection) implements AutoCloseable {
    /** Ours, as the peers get them. */
    static final String ROWS = "SELECT inode, parent, size, uid, gid, mtime::varchar, mode, type, name, path FROM TABLE(SUBTREE('/'))";
    static final int COLUMNS = 10;
    static final Map<String, String> SETTINGS = Map.of("shared_buffers", "2GB", "work_mem", "256MB",
            "effective_cache_size", "8GB", "random_page_cost", "1.1", "max_parallel_workers_per_gather", "2",
            "max_wal_size", "4GB", "jit", "off", "timezone", "UTC");
    /** The settings for measuring writes, which sync each commit as NoKV does. */
    public static final Map<String, String> DURABLE = Map.of("fsync", "on", "synchronous_commit", "on",
            "shared_buffers",
            "2GB", "work_mem", "256MB", "effective_cache_size", "8GB", "random_page_cost", "1.1", "max_wal_size", "4GB",
            "max_connections", "300", "jit", "off");
    static final String SCHEMA = """
            CREATE TYPE kind AS ENUM ('FILE', 'DIRECTORY', 'SYMLINK', 'FIFO', 'SOCKET', 'CHAR_DEVICE', 'BLOCK_DEVICE');
            CREATE TABLE entries (inode bigint, parent bigint, size bigint, uid bigint, gid bigint, mtime timestamp(3),
                mode int, type kind, name text COLLATE "C", path text COLLATE "C");
            """;
    static final String INDEXES = """
            ALTER TABLE entries ADD PRIMARY KEY (parent, name);
            CREATE INDEX ON entries (inode);
            CREATE UNIQUE INDEX ON entries (path) INCLUDE (size);
            """;

    static PostgresFiles copy(Connection from, Path directory) throws SQLException {
        PostgresServer server = PostgresServer.start(directory, SETTINGS);
        try {
            Connection connection = server.connect(Map.of("defaultRowFetchSize", "5000"));
            try (Statement statement = connection.createStatement()) {
                statement.execute(SCHEMA);
                copy(from, connection.unwrap(PGConnection.class));
                statement.execute(INDEXES);
                statement.execute("VACUUM (FREEZE, ANALYZE)");
            }
            // With a transaction PostgreSQL's driver reads results in parts, as ours does.
            connection.setAutoCommit(false);
            return new PostgresFiles(server, connection);
        } catch (SQLException e) {
            server.close();
            throw e;
        }
    }

    private static void copy(Connection from, PGConnection to) throws SQLException {
        CopyIn copy = to.getCopyAPI().copyIn("COPY entries FROM STDIN");
        try (Statement statement = from.createStatement()) {
            statement.setFetchSize(5_000);
            try (ResultSet row = statement.executeQuery(ROWS)) {
                while (row.next()) {
                    byte[] bytes = line(row).getBytes(StandardCharsets.UTF_8);
                    copy.writeToCopy(bytes, 0, bytes.length);
                }
            }
            copy.endCopy();
        } finally {
            if (copy.isActive()) {
                copy.cancelCopy();
            }
        }
    }

    static String line(ResultSet row) throws SQLException {
        StringJoiner line = new StringJoiner("\t", "", "\n");
        for (int i = 1; i <= COLUMNS; i++) {
            line.add(row.getString(i));
        }
        return line.toString();
    }

    @Override
    public void close() throws SQLException {
        connection.close();
        server.close();
    }
}
