package io.nokv.server.database;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.NamespaceTxn;
import io.nokv.fsmeta.api.StoredTable;
import io.nokv.fsmeta.api.TableReader;
import io.nokv.fsmeta.api.TableWriter;
import io.nokv.fsmeta.fsck.Finding;
import io.nokv.server.cli.CapturedRun;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The tables that {@link TablesRecipe} wrote in format 5 open unchanged, are checked, and are restored with their mount. */
@Tag(Tier.SYSTEM)
class StoredTablesFormatTest {
    private static final String BOXES = "SELECT concat_ws(' ', id, path, score, name, kind) FROM boxes";

    @TempDir
    private Path directory;
    private Path data;

    @BeforeEach
    void unpack() throws IOException {
        data = Files.createDirectory(directory.resolve("data"));
        DataDirectoryRecipe.unpack("tables-5", data);
    }

    private static List<String> sql(LocalServer server, String mount, String user, String text) throws SQLException {
        List<String> rows = new ArrayList<>();
        try (Connection connection = DriverManager.getConnection(
                "jdbc:nokv://" + server.jdbcAddress() + "/" + mount, user, user.isEmpty() ? "" : TablesRecipe.PASSWORD);
                Statement statement = connection.createStatement()) {
            for (ResultSet result = statement.execute(text) ? statement.getResultSet() : null; result != null
                    && result.next();) {
                rows.add(result.getString(1));
            }
        }
        return rows;
    }

    private static void assertFails(String state, LocalServer server, String mount, String user, String text) {
        SQLException failure = assertThrows(SQLException.class, () -> sql(server, mount, user, text));
        assertEquals(state, failure.getSQLState(), failure::toString);
    }

    private static List<Finding.Kind> findings(LocalServer server) {
        List<Finding.Kind> kinds = new ArrayList<>();
        server.database().check(finding -> kinds.add(finding.kind()));
        return kinds;
    }

    private static void assertRows(LocalServer server, String mount, String user) throws SQLException {
        assertEquals(List.of("1 /images/1.jpg 0.5 cat animal", "2 /images/1.jpg tree"),
                sql(server, mount, user, BOXES + " WHERE path = '/images/1.jpg' ORDER BY id"));
        assertEquals(List.of("2001000"), sql(server, mount, user, "SELECT sum(n) FROM runs"));
    }

    private static void assertTables(LocalServer server, String mount) throws SQLException {
        assertRows(server, mount, "ada");
        assertFails("42501", server, mount, "ada", "DELETE FROM boxes");
        assertFails("42P01", server, mount, "ada", "SELECT * FROM secrets");
        assertFails("42501", server, mount, "ada", "SELECT * FROM TABLE_USAGE()");
        assertFails("23505", server, mount, "root", "INSERT INTO boxes (path, name) VALUES ('/', 'cat')");
        assertFails("23514", server, mount, "root", "INSERT INTO boxes (path, score) VALUES ('/', 2)");
        assertEquals(List.of("t"),
                sql(server, mount, "root", "INSERT INTO boxes (path) VALUES ('/') RETURNING id > 2"));
        sql(server, mount, "ada", "INSERT INTO runs VALUES (0, 'after the hidden keys')");
        sql(server, mount, "ada", "ALTER TABLE runs ADD UNIQUE (n)");
        sql(server, mount, "ada", "CREATE TABLE own (n integer)");
        assertEquals(List.of("5000000"), sql(server, mount, "root", "SELECT limit_bytes FROM TABLE_USAGE()"));
        assertEquals(List.of(), findings(server));
    }

    @Test
    void theFixtureHasItsRowsGrantsHistoryAndLimit() throws SQLException {
        try (LocalServer server = LocalServer.start(data)) {
            assertTables(server, "default");
            assertEquals(List.of("7 gone"), sql(server, "default", "root",
                    "SELECT old || ' ' || note FROM boxes FOR VERSION AS OF 'early', dropped FOR VERSION AS OF 'early'"));
            assertFails("42501", server, "default", "ada", "SELECT * FROM SET_TABLE_LIMIT('default', 0)");
            sql(server, "default", "root", "SELECT * FROM SET_TABLE_LIMIT('default', 1000)");
            assertFails("NSDQT", server, "default", "ada", "INSERT INTO own VALUES (1)");
            sql(server, "default", "ada", "TRUNCATE runs");
            sql(server, "default", "ada", "INSERT INTO own VALUES (1)");
        }
    }

    @Test
    void copiesRestoresAndExportsOfFilesIgnoreTheTables() throws IOException, SQLException {
        try (LocalServer server = LocalServer.start(data)) {
            for (String text : List.of("SELECT * FROM CLONE_SUBTREE('/images', '/clone')",
                    "SELECT * FROM CREATE_DRAFT('/images', '/draft')",
                    "INSERT INTO files (path) VALUES ('/draft/2.jpg')",
                    "SELECT * FROM MERGE_DRAFT('/draft')", "SELECT * FROM RESTORE_SUBTREE('/images', 'early')")) {
                sql(server, "default", "root", text);
            }
            assertEquals(List.of("/clone/1.jpg", "/draft/1.jpg", "/draft/2.jpg", "/images/1.jpg"),
                    sql(server, "default", "root", "SELECT path FROM files WHERE type = 'FILE' ORDER BY path"));
            assertTables(server, "default");
        }
        Path file = directory.resolve("export.jsonl");
        CapturedRun.of("export", file.toString(), "--data", data.toString()).expect(0);
        String export = Files.readString(file);
        assertEquals(List.of(true, false), List.of(export.contains("clone/1.jpg"), export.contains("animal")), export);
    }

    @Test
    void fsckComparesTheIndexesWithTheRows() {
        try (LocalServer server = LocalServer.start(data)) {
            try (NamespaceTxn txn = server.database().namespace().begin()) {
                TableWriter tables = txn.tables("default");
                StoredTable boxes = tables.find("boxes");
                TableWriter.Write removal;
                try (TableReader.Cursor entries = tables.scan(boxes, boxes.spaces().getLast(), null, null, false)) {
                    assertTrue(entries.next());
                    removal = new TableWriter.Write(entries.key(), entries.value(), null);
                }
                tables.write(boxes, boxes.spaces().getLast(), List.of(removal));
                txn.commit();
            }
        }
        String report = CapturedRun.of("fsck", "--data", data.toString()).expect(1).out();
        assertTrue(report.contains("table boxes has an index that does not match its rows"), report);
    }

    @Test
    void aRestoredMountHasTheTablesWithTheirOwnersAndGrants() throws SQLException {
        String backups = directory.resolve("backups").toString();
        CapturedRun.of("backup", backups, "--data", data.toString()).expect(0);
        CapturedRun restore = CapturedRun
                .of("restore", backups, "--allow-omitted-objects",
                        "--mount", "default", "--to-mount", "copy", "--data", data.toString())
                .expect(0);
        assertTrue(restore.out().contains("restored 3 tables in mount copy"), restore.out());
        assertFalse(restore.err().contains("the restored files have new inode numbers"), restore.err());
        try (LocalServer server = LocalServer.start(data)) {
            sql(server, "default", "root", "GRANT SELECT ON MOUNT \"copy\" TO ada");
            assertTables(server, "copy");
        }
        try (LocalServer other = LocalServer.start(directory.resolve("other"))) {
            String warnings = CapturedRun.of("restore", backups, "--allow-omitted-objects",
                    "--mount", "default", "--addr", other.grpcAddress())
                    .expect(0).err();
            assertTrue(warnings.contains("lacks the users or roles ada, root"), warnings);
            warnings = CapturedRun.of("restore", backups, "--allow-omitted-objects",
                    "--mount", "default", "--to", "/below", "--addr",
                    other.grpcAddress()).expect(0).err();
            assertTrue(warnings.contains("were not restored"), warnings);
            sql(other, "default", "", "CREATE USER root SUPERUSER PASSWORD '" + TablesRecipe.PASSWORD + "'");
            assertRows(other, "default", "root");
            assertEquals(List.of(), findings(other));
        }
    }
}
