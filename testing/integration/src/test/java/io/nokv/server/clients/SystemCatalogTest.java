package io.nokv.server.clients;

import static io.nokv.server.clients.ClientServer.execute;
import static io.nokv.server.clients.ClientServer.rows;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.nokv.server.testing.LocalServer;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.io.StringReader;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.PGConnection;
import org.postgresql.copy.CopyIn;
import org.postgresql.copy.CopyManager;

/** The parts of the catalog and the session functions that depend on the user, the mount and the connection. */
@Tag(Tier.SYSTEM)
class SystemCatalogTest {
    @RegisterExtension
    static final ClientServer SERVER = new ClientServer();

    private Connection root;
    private Connection bob;

    @BeforeEach
    void connect() throws SQLException {
        root = SERVER.connect("root");
        bob = SERVER.connect("bob");
    }

    @AfterEach
    void disconnect() throws SQLException {
        root.close();
        bob.close();
    }

    private static String text(Connection connection, String query, Object... parameters) throws SQLException {
        return String.join(", ", rows(connection, query, parameters));
    }

    private static String failure(Connection connection, String query) {
        return assertThrows(SQLException.class, () -> rows(connection, query)).getSQLState();
    }

    @Test
    void sequelizeFindsATableAmongTheStatistics() throws SQLException {
        assertEquals("entries",
                text(bob, "SELECT DISTINCT relname FROM pg_catalog.pg_statio_all_tables WHERE relname = 'entries'"));
    }

    @Test
    void aUserSeesOnlyGrantedMountsAndKnownRoles() throws SQLException {
        String query = "SELECT datname FROM pg_database UNION ALL SELECT rolname FROM pg_roles ORDER BY 1";
        assertEquals("ada, bob, default, nokv, other, pg_database_owner, root", text(root, query));
        assertEquals("bob, default, nokv, pg_database_owner", text(bob, query));
        assertEquals("{bob=r/nokv,nokv=arwd/nokv}",
                text(bob, "SELECT relacl FROM pg_class WHERE oid = 'entries'::regclass"));
        assertEquals("3D000", failure(bob, "SELECT has_database_privilege('other', 'CONNECT')"));
        assertEquals("42704", failure(bob, "SELECT has_table_privilege('ada', 'entries', 'SELECT')"));
        assertEquals("42704", failure(bob, "SELECT 'ada'::regrole"));
        String views = "SELECT count(*) FROM information_schema.tables WHERE table_name = 'nodes'";
        assertEquals("2|0", text(root, views) + "|" + text(bob, views));
    }

    @Test
    void privilegesFollowTheGrants() throws SQLException {
        String query = "SELECT has_table_privilege(r, 'entries', 'SELECT'), has_table_privilege(r, 'entries', 'INSERT'),"
                + " has_table_privilege(r, 'quotas', 'UPDATE, DELETE'), has_database_privilege(r, 'other', 'CONNECT')"
                + " FROM unnest(ARRAY['bob', 'ada', 'root']) r";
        assertEquals("t|f|f|f, t|t|f|f, t|t|t|t", text(root, query));
        execute(root, "CREATE ROLE writers", "GRANT ALL ON DIRECTORY '/out' TO writers", "GRANT writers TO bob");
        try {
            assertEquals("t|t",
                    text(bob, "SELECT has_table_privilege('entries', 'INSERT'), pg_has_role('writers', 'MEMBER')"));
        } finally {
            execute(root, "DROP OWNED BY writers", "DROP ROLE writers");
        }
    }

    @Test
    void aCachedPlanShowsTheCurrentIndexesOfItsMount() throws SQLException {
        String query = "SELECT indexdef FROM pg_indexes WHERE indexname = 'by_owner'";
        assertEquals("", text(bob, query));
        execute(root, "CREATE INDEX by_owner ON xattrs (value) WHERE name = 'user.o''neil'");
        try (Connection other = SERVER.connect("root", "other")) {
            assertEquals("CREATE INDEX by_owner ON nokv.xattrs USING btree (value) WHERE name = 'user.o''neil'",
                    text(bob, query));
            assertEquals("", text(other, query));
        } finally {
            execute(root, "DROP INDEX by_owner");
        }
        assertEquals("", text(bob, query));
    }

    @Test
    void setConfigIsTransactional() throws SQLException {
        String show = "SHOW application_name";
        assertEquals("one|one",
                text(bob, "SELECT set_config('application_name', 'one', false), current_setting('application_name')"));
        execute(bob, "BEGIN", "SELECT set_config('application_name', 'local', true)");
        assertEquals("local", text(bob, show));
        execute(bob, "COMMIT", "BEGIN", "SELECT set_config('application_name', 'undone', false)", "ROLLBACK");
        assertEquals("one", text(bob, show));
        assertEquals("55P02", failure(bob, "SELECT set_config('server_version', '1', false)"));
        try (Connection jdbc = SERVER.connectNatively("bob")) {
            execute(jdbc, "SELECT set_config('application_name', 'two', false)");
            assertEquals("two", text(jdbc, show));
        }
    }

    @Test
    void onlyTheSameUserOrASuperuserSeesAndSignalsAConnection() throws Exception {
        int ofRoot = Integer.parseInt(text(root, "SELECT pg_backend_pid()"));
        int ofBob = Integer.parseInt(text(bob, "SELECT pg_backend_pid()"));
        String activity = "SELECT usename, datname, state, query FROM pg_stat_activity WHERE pid = ?";
        assertEquals("", text(bob, activity, ofRoot));
        assertEquals("f|f", text(bob, "SELECT pg_cancel_backend(?), pg_terminate_backend(?)", ofRoot, ofRoot));

        FutureTask<String> sleep = new FutureTask<>(() -> failure(bob, "SELECT pg_sleep(100000)"));
        Thread.ofVirtual().start(sleep);
        Await.until("the statement to run",
                () -> text(root, activity, ofBob).equals("bob|default|active|SELECT pg_sleep(100000)"));
        assertEquals("t", text(root, "SELECT pg_cancel_backend(?)", ofBob));
        assertEquals("57014", sleep.get());

        execute(bob, "ALTER USER bob PASSWORD 'secret'", "BEGIN");
        assertEquals("bob|default|idle in transaction|-- a statement about users", text(root, activity, ofBob));
        assertEquals("t", text(root, "SELECT pg_terminate_backend(?)", ofBob));
        Await.until("the connection to end", () -> rows(root, activity, ofBob).equals(List.of()));
    }

    @Test
    void aCopyThatWaitsForRowsIsActiveAndCanBeCancelled() throws Exception {
        String copy = "COPY pending FROM STDIN";
        int process = Integer.parseInt(text(bob, "SELECT pg_backend_pid()"));
        String activity = "SELECT state, query FROM pg_stat_activity WHERE pid = ?";
        execute(bob, "CREATE TEMPORARY TABLE pending (id int)");
        CopyManager copies = bob.unwrap(PGConnection.class).getCopyAPI();
        CopyIn rows = copies.copyIn(copy);
        rows.writeToCopy(new byte[]{'1', '\n'}, 0, 2);
        rows.flushCopy();
        assertEquals("active|" + copy, text(root, activity, process));
        assertEquals("t", text(root, "SELECT pg_cancel_backend(?)", process));
        assertEquals("57014", assertThrows(SQLException.class, rows::endCopy).getSQLState());
        assertEquals("0", text(bob, "SELECT count(*) FROM pending"));

        assertEquals(1, copies.copyIn(copy, new StringReader("2\n")));
        assertEquals("idle|" + copy, text(root, activity, process));
    }

    @Test
    void theProcessIdOfAnotherServerSignalsNoConnection(@TempDir Path directory) throws Exception {
        try (LocalServer first = LocalServer.start(directory.resolve("first"));
                LocalServer second = LocalServer.start(directory.resolve("second"));
                Connection one = DriverManager
                        .getConnection("jdbc:postgresql://" + first.postgresAddress() + "/default");
                Connection other = DriverManager
                        .getConnection("jdbc:postgresql://" + second.postgresAddress() + "/default")) {
            assertEquals("f", text(other, "SELECT pg_terminate_backend(" + text(one, "SELECT pg_backend_pid()") + ")"));
        }
    }

    @Test
    void aJoinListsColumnsInTheirOrder() throws SQLException {
        try (Connection ada = SERVER.connect("ada")) {
            assertEquals(List.of("mount", "parent", "name", "inode", "type"), ClientServer.rows(ada, """
                    SELECT attname FROM pg_class AS cls JOIN pg_attribute AS attr ON cls.oid = attr.attrelid
                    JOIN pg_type AS typ ON attr.atttypid = typ.oid
                    WHERE attr.attnum >= 0 AND cls.oid = ?::regclass::oid""", "nokv.dentries"));
        }
    }
}
