package io.nokv.compatibility;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.server.testing.LocalServer;
import io.nokv.testing.Tier;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.PGResultSetMetaData;

/** The table and column numbers that the PostgreSQL port sends with a result, as pgJDBC uses them. */
@Tag(Tier.SYSTEM)
final class ColumnOriginsTest {
    private LocalServer server;
    private Connection connection;
    private Statement statement;

    @BeforeEach
    void start(@TempDir Path data) throws SQLException {
        server = LocalServer.start(data);
        connection = DriverManager
                .getConnection("jdbc:postgresql://" + server.postgresAddress() + "/default?user=ada&connectTimeout=0");
        statement = connection.createStatement(ResultSet.TYPE_FORWARD_ONLY, ResultSet.CONCUR_UPDATABLE);
    }

    @AfterEach
    void stop() throws SQLException {
        connection.close();
        server.close();
    }

    private ResultSet firstRow(String query) throws SQLException {
        ResultSet rows = statement.executeQuery(query);
        assertTrue(rows.next());
        return rows;
    }

    private List<String> origins(String query) throws SQLException {
        ResultSetMetaData columns = statement.executeQuery(query).getMetaData();
        PGResultSetMetaData base = columns.unwrap(PGResultSetMetaData.class);
        List<String> origins = new ArrayList<>();
        for (int i = 1; i <= columns.getColumnCount(); i++) {
            origins.add(base.getBaseSchemaName(i) + "." + base.getBaseTableName(i) + "." + base.getBaseColumnName(i));
        }
        return origins;
    }

    @Test
    void aResultSetUpdatesInsertsAndDeletesRows() throws SQLException {
        statement.execute(
                "CREATE TABLE jobs (id int PRIMARY KEY, state text); INSERT INTO jobs VALUES (1, 'new'), (2, 'old')");
        ResultSet jobs = firstRow("SELECT state, id FROM jobs ORDER BY id");
        jobs.updateString("state", "running");
        jobs.updateRow();
        jobs.next();
        jobs.deleteRow();
        jobs.moveToInsertRow();
        jobs.updateInt("id", 3);
        jobs.updateString("state", "added");
        jobs.insertRow();
        assertEquals("1 running, 3 added",
                firstRow("SELECT string_agg(id || ' ' || state, ', ' ORDER BY id) FROM jobs").getString(1));
    }

    @Test
    void onlyUnchangedColumnsOfTablesHaveAnOrigin() throws SQLException {
        statement.execute("CREATE TABLE jobs (id int, \"State\" text); CREATE TEMP TABLE hot (a int, b int)");
        assertEquals(
                List.of("public.jobs.State", "..", "pg_temp.hot.b", "nokv.files.path", "..", "pg_catalog.pg_am.amname"),
                origins("SELECT \"State\" AS s, id + 1, b, path, checksum, amname FROM jobs, hot, files, pg_am"));
        assertEquals(List.of("public.jobs.id"), origins("INSERT INTO jobs VALUES (1) RETURNING id"));
        assertEquals(List.of("public.jobs.id"), origins("SELECT id FROM jobs FOR UPDATE"));
        assertEquals(List.of(".."), origins("SELECT id FROM jobs UNION SELECT a FROM hot"));
    }

    /** pgJDBC caches the name for a column's numbers, and dropping a column renumbers the later ones. */
    @Test
    void anUpdateNeverReachesAnotherColumnAfterRenumbering() throws SQLException {
        statement
                .execute("CREATE TABLE t (id int PRIMARY KEY, a int, b int, c int); INSERT INTO t VALUES (1, 2, 3, 4)");
        assertEquals(List.of("public.t.id", "public.t.b"), origins("SELECT id, b FROM t"));
        statement.execute("ALTER TABLE t DROP a");
        ResultSet row = firstRow("SELECT id, c FROM t");
        row.updateInt("c", 9);
        assertThrows(SQLException.class, row::updateRow);
        assertEquals("3 4", firstRow("SELECT b || ' ' || c FROM t").getString(1));
    }

    @Test
    void tablesWhoseNamesHaveTheSameHashAreNotConfused() throws SQLException {
        statement.execute("CREATE TABLE t1fdc0ee9 (a int); CREATE TABLE t5fb19e8e (b int)");
        assertEquals(List.of("..", ".."), origins("SELECT a, b FROM t1fdc0ee9, t5fb19e8e"));
        assertEquals(2, firstRow("SELECT count(DISTINCT oid) FROM pg_class WHERE relnamespace = 'public'::regnamespace")
                .getInt(1));
    }
}
