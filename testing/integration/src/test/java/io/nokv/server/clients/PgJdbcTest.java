package io.nokv.server.clients;

import static io.nokv.server.clients.ClientServer.columns;
import static io.nokv.server.clients.ClientServer.rows;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.server.Programs;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import io.nokv.testing.Tools;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.sql.Statement;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.concurrent.FutureTask;
import javax.sql.ConnectionPoolDataSource;
import javax.sql.PooledConnection;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag(Tier.SYSTEM)
class PgJdbcTest {
    @RegisterExtension
    static final ClientServer SERVER = new ClientServer();

    private static final String INSERT = "INSERT INTO entries (parent, name) VALUES (INODE_OF('/out'), ?)";

    @Test
    void currentVersion() throws Exception {
        work(getClass().getClassLoader());
    }

    @Test
    @Tag(Tier.SLOW)
    void oldVersion() throws Exception {
        Path jar = Programs.installed("pgjdbc/postgresql-42.2.29.jar");
        Tools.require("pgJDBC 42.2 (it needs the option --all)", Files.exists(jar));
        try (URLClassLoader loader = new URLClassLoader(new URL[]{jar.toUri().toURL()},
                ClassLoader.getPlatformClassLoader())) {
            work(loader);
        }
    }

    private static void work(ClassLoader driver) throws Exception {
        ConnectionPoolDataSource source = driver.loadClass("org.postgresql.ds.PGConnectionPoolDataSource")
                .asSubclass(ConnectionPoolDataSource.class).getConstructor().newInstance();
        source.getClass().getMethod("setUrl", String.class).invoke(source, SERVER.url());
        PooledConnection pooled = source.getPooledConnection("ada", ClientServer.PASSWORD);
        try {
            try (Connection connection = pooled.getConnection()) {
                assertEquals("default|public", connection.getCatalog() + "|" + connection.getSchema());
                reflect(connection.getMetaData());
                read(connection);
                write(connection);
            }
            try (Connection connection = pooled.getConnection()) {
                assertTrue(connection.isValid(0));
                assertEquals("42703", assertThrows(SQLException.class,
                        () -> rows(connection, "SELECT nickname FROM entries")).getSQLState());
                cancel(connection);
                assertEquals(List.of("kept", "p", "q"), rows(connection, ClientServer.WRITTEN));
            }
        } finally {
            pooled.close();
        }
    }

    private static void reflect(DatabaseMetaData metadata) throws SQLException {
        String escaped = "open" + metadata.getSearchStringEscape() + "_files";
        assertEquals(List.of("default"), columns(metadata.getCatalogs()));
        assertEquals(List.of("all_mounts", "information_schema", "nokv", "pg_catalog", "public"),
                columns(metadata.getSchemas(), "TABLE_SCHEM"));
        assertEquals(List.of("open_files|TABLE"),
                columns(metadata.getTables(null, "nokv", escaped, null), "TABLE_NAME", "TABLE_TYPE"));
        assertEquals(List.of("mount|varchar|1020|NO|Mount name"),
                columns(metadata.getColumns(null, "nokv", escaped, "mount"),
                        "COLUMN_NAME", "TYPE_NAME", "COLUMN_SIZE", "IS_NULLABLE", "REMARKS"));
        assertEquals(List.of("mount|1", "inode|2"),
                columns(metadata.getPrimaryKeys(null, "nokv", "inodes"), "COLUMN_NAME", "KEY_SEQ"));
        assertEquals(List.of("xattrs_pk|mount|A", "xattrs_pk|inode|A", "xattrs_pk|name|A", "by_label|value|A"), columns(
                metadata.getIndexInfo(null, "nokv", "xattrs", false, true), "INDEX_NAME", "COLUMN_NAME",
                "ASC_OR_DESC"));
        assertEquals(List.of("mount", "inode"), columns(
                metadata.getBestRowIdentifier(null, "nokv", "inodes", DatabaseMetaData.bestRowSession, true),
                "COLUMN_NAME"));
        assertEquals(List.of(), columns(metadata.getImportedKeys(null, "nokv", "entries")));
        assertEquals(List.of(), columns(metadata.getUDTs(null, "nokv", "%", null)));
        assertEquals(List.of("subtree"), columns(metadata.getFunctions(null, "nokv", "subtree"), "FUNCTION_NAME"));
        assertEquals(List.of("returnValue|int8", "path|varchar"),
                columns(metadata.getFunctionColumns(null, "nokv", "inode_of", "%"), "COLUMN_NAME", "TYPE_NAME"));
        assertEquals(List.of("ada|SELECT", "ada|UPDATE"),
                columns(metadata.getTablePrivileges(null, "nokv", "inodes"), "GRANTEE", "PRIVILEGE").stream()
                        .filter(row -> row.startsWith("ada")).toList());
        assertTrue(columns(metadata.getTypeInfo(), "TYPE_NAME", "DATA_TYPE").contains("int8|-5"));
        assertTrue(metadata.getSQLKeywords().contains("limit"));
    }

    private static void read(Connection connection) throws SQLException {
        OffsetDateTime mtime = OffsetDateTime.parse("2026-02-02T12:30:00Z");
        try (PreparedStatement query = connection.prepareStatement(
                "SELECT name, size / ?, mtime FROM entries WHERE size > ? AND name = ANY(?) AND mtime >= ?")) {
            // From the fifth execution on, the driver uses a named statement and binary results.
            for (int run = 0; run < 7; run++) {
                query.setDouble(1, 8);
                query.setInt(2, 1);
                query.setArray(3, connection.createArrayOf("varchar", new String[]{"a", "b"}));
                query.setObject(4, mtime);
                try (ResultSet row = query.executeQuery()) {
                    assertTrue(row.next());
                    assertEquals(List.of("b", 2.5, mtime.toInstant()),
                            List.of(row.getObject(1), row.getObject(2), row.getTimestamp(3).toInstant()));
                    assertEquals("timestamptz", row.getMetaData().getColumnTypeName(3));
                }
            }
        }
    }

    private static void write(Connection connection) throws SQLException {
        connection.setAutoCommit(false);
        try (PreparedStatement insert = connection.prepareStatement(INSERT)) {
            for (String name : List.of("p", "q", "kept")) {
                insert.setString(1, name);
                insert.addBatch();
            }
            assertArrayEquals(new int[]{1, 1, 1}, insert.executeBatch());
            Savepoint savepoint = connection.setSavepoint();
            assertEquals(List.of("undone"), rows(connection, INSERT + " RETURNING name", "undone"));
            insert.setString(1, "kept");
            assertEquals("23505", assertThrows(SQLException.class, insert::executeUpdate).getSQLState());
            connection.rollback(savepoint);
        }
        connection.commit();
    }

    private static void cancel(Connection connection) throws Exception {
        String process = rows(connection, "SELECT pg_backend_pid()").getFirst();
        try (Statement statement = connection.createStatement(); Connection observer = SERVER.connect("ada")) {
            FutureTask<SQLException> endless = new FutureTask<>(
                    () -> assertThrows(SQLException.class, () -> statement.execute(ClientServer.ENDLESS)));
            Thread.ofVirtual().start(endless);
            Await.until("the statement to run", () -> rows(observer,
                    "SELECT query FROM pg_stat_activity WHERE state = 'active' AND pid = " + process)
                    .contains(ClientServer.ENDLESS));
            statement.cancel();
            assertEquals("57014", endless.get().getSQLState());
        }
    }
}
