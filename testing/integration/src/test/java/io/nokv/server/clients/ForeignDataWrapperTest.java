package io.nokv.server.clients;

import static io.nokv.server.clients.ClientServer.execute;
import static io.nokv.server.clients.ClientServer.rows;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.nokv.fsmeta.runtime.InstalledPostgres;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A PostgreSQL server that reads and writes NoKV's tables through postgres_fdw. */
@Tag(Tier.SYSTEM)
class ForeignDataWrapperTest {
    @RegisterExtension
    static final ClientServer SERVER = new ClientServer();

    @Test
    void importedTablesAreReadAndWritten() throws Exception {
        try (InstalledPostgres postgres = InstalledPostgres.own();
                Connection local = postgres.connect("postgres");
                Connection nokv = SERVER.connect("ada")) {
            execute(local, "CREATE EXTENSION postgres_fdw",
                    "CREATE SERVER nokv FOREIGN DATA WRAPPER postgres_fdw OPTIONS (host '127.0.0.1', port '"
                            + SERVER.port() + "', dbname 'default', fetch_size '2')",
                    "CREATE USER MAPPING FOR postgres SERVER nokv OPTIONS (user 'ada', password 'secret')",
                    "IMPORT FOREIGN SCHEMA nokv FROM SERVER nokv INTO public", "SET TimeZone = 'UTC'");
            assertEquals(List.of("mount|character varying(1020)|t", "parent|bigint|t"),
                    rows(local, "SELECT attname, format_type(atttypid, atttypmod), attnotnull FROM pg_attribute"
                            + " WHERE attrelid = 'dentries'::regclass AND attnum IN (1, 2) ORDER BY attnum"));
            read(local);
            execute(local, "ALTER SERVER nokv OPTIONS (ADD use_remote_estimate 'true')");
            read(local);
            write(local, rows(nokv, "SELECT INODE_OF('/out')").getFirst());
            assertEquals(List.of("kept|7"),
                    rows(nokv, "SELECT name, size FROM entries WHERE parent = INODE_OF('/out')"));

            execute(local,
                    "CREATE FOREIGN TABLE typo (nickname text) SERVER nokv OPTIONS (schema_name 'nokv', table_name 'entries')");
            assertEquals("42703", assertThrows(SQLException.class, () -> rows(local, "TABLE typo")).getSQLState());
            cancel(postgres, local, nokv);
        }
    }

    private static void read(Connection local) throws SQLException {
        assertEquals(List.of("b|20|2026-02-02 12:30:00+00|\\x62"),
                rows(local, "SELECT name, size, mtime, name_bytes FROM entries"
                        + " WHERE size > ? AND name IN ('a', 'b') AND mtime > '2026-01-15'", 1));
        assertEquals(List.of("FILE|3|321"),
                rows(local, "SELECT type, count(*), sum(size) FROM entries WHERE size > 0 GROUP BY type"));
        assertEquals(List.of("c|300", "b|20"), rows(local,
                "SELECT d.name, i.size FROM dentries d JOIN inodes i USING (mount, inode) ORDER BY 2 DESC LIMIT 2"));
        assertEquals(List.of("c"), rows(local, "SELECT name FROM entries WHERE size = (SELECT max(size) FROM inodes)"));
        // The subquery rewinds its remote cursor for the second outer row.
        assertEquals(List.of("3", "2"), rows(local,
                "SELECT (SELECT count(*) FROM entries WHERE size + 0 * random() > n) FROM (VALUES (0), (1)) t (n)"));
        execute(local, "ANALYZE dentries");
        assertEquals(List.of("5"), rows(local, "SELECT reltuples FROM pg_class WHERE relname = 'dentries'"));
    }

    /** The wrapper inserts into all columns of a foreign table, so that table has only the writable ones. */
    private static void write(Connection local, String out) throws SQLException {
        execute(local, "CREATE FOREIGN TABLE new_files (parent bigint, name text) SERVER nokv"
                + " OPTIONS (schema_name 'nokv', table_name 'entries')", "BEGIN",
                "INSERT INTO new_files VALUES (" + out + ", 'kept'), (" + out + ", 'deleted')", "SAVEPOINT s",
                "INSERT INTO new_files VALUES (" + out + ", 'undone')", "ROLLBACK TO s",
                "UPDATE entries SET size = 7 WHERE name = 'kept'", "DELETE FROM entries WHERE name = 'deleted'",
                "COMMIT");
    }

    private static void cancel(InstalledPostgres postgres, Connection local, Connection nokv) throws Exception {
        String product = "SELECT count(*) FROM attributes a, attributes b, attributes c, attributes d";
        execute(local, "CREATE FOREIGN TABLE attributes (attnum smallint) SERVER nokv"
                + " OPTIONS (schema_name 'pg_catalog', table_name 'pg_attribute')");
        String process = rows(local, "SELECT pg_backend_pid()").getFirst();
        String running = "SELECT 1 FROM pg_stat_activity WHERE application_name = 'postgres_fdw' AND state = 'active'";
        FutureTask<SQLException> endless = new FutureTask<>(
                () -> assertThrows(SQLException.class, () -> rows(local, product)));
        Thread.ofVirtual().start(endless);
        Await.until("the remote statement to run",
                () -> !rows(nokv, running + " AND query LIKE '%pg_attribute%'").isEmpty());
        postgres.execute("postgres", "SELECT pg_cancel_backend(" + process + ")");
        assertEquals("57014", endless.get().getSQLState());
        Await.until("the remote statement to end", () -> rows(nokv, running).isEmpty());
        assertEquals(List.of("1"), rows(local, "SELECT count(*) FROM mounts"));
    }
}
