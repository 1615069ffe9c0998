package io.nokv.server.doctor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.runtime.InstalledPostgres;
import io.nokv.fsmeta.runtime.PgBouncer;
import io.nokv.kv.postgres.PostgresAddress;
import io.nokv.server.cli.CapturedRun;
import io.nokv.server.process.ClassArchive;
import io.nokv.testing.Await;
import io.nokv.testing.ChildProcess;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code nokv doctor --store} against databases that work, and against those that must fail. */
@Tag(Tier.SYSTEM)
class StoreCheckTest {
    private static final String PASSED = "can store a namespace, also with --store-active";

    private final InstalledPostgres postgres = InstalledPostgres.shared();
    private final PostgresAddress address = postgres.database();

    @TempDir
    private Path directory;

    private List<String> arguments(String url) {
        return List.of("doctor", "--store", url, "--data", directory.resolve("data").toString(), "--jdbc-port", "0",
                "--grpc-port", "0", "--http-port", "0", "--postgres-port", "0");
    }

    private void expect(String url, int code, String... texts) {
        CapturedRun run = CapturedRun.of(arguments(url).toArray(String[]::new));
        for (String text : texts) {
            assertTrue(run.out().contains(text), text + " is missing in:\n" + run.out() + run.err());
        }
        assertEquals(code, run.code(), run.out());
    }

    private void execute(String sql) throws SQLException {
        postgres.execute(address.database(), sql);
    }

    private List<String> schemas() throws SQLException {
        List<String> names = new ArrayList<>();
        try (Connection connection = postgres.connect(address.database());
                Statement statement = connection.createStatement();
                ResultSet rows = statement
                        .executeQuery("SELECT nspname FROM pg_namespace WHERE nspname LIKE 'nokv%' ORDER BY 1")) {
            while (rows.next()) {
                names.add(rows.getString(1));
            }
        }
        return names;
    }

    /** Creates a user with no privileges, and returns its URL. */
    private String urlOfNewUser() throws SQLException {
        execute("CREATE USER " + address.database());
        return address.toString().replace("//postgres@", "//" + address.database() + "@");
    }

    /** Any statement that names the schema nokv would fail, because the user has no privilege on it. */
    @Test
    void postgresPassesWithoutAccessToTheSchemaNokv() throws SQLException {
        String url = urlOfNewUser();
        execute("CREATE SCHEMA nokv; GRANT CREATE ON DATABASE " + address.database() + " TO " + address.database());
        expect(url, 0, "ok       store: PostgreSQL ", "warning  store: fsync is off", PASSED);
        assertEquals(List.of("nokv"), schemas());
    }

    @Test
    @Tag(Tier.SLOW)
    void postgresPassesThroughPgBouncer() throws Exception {
        try (PgBouncer pooler = PgBouncer.start(postgres, directory, 6)) {
            expect("postgresql://postgres@127.0.0.1:" + pooler.port() + "/" + address.database(), 0, PASSED);
        }
        assertEquals(List.of(), schemas());
    }

    @Test
    void aReadOnlyDatabaseFails() throws SQLException {
        execute("ALTER DATABASE " + address.database() + " SET default_transaction_read_only = on");
        expect(address.toString(), 1, "problem  store: the database is read-only", "could not be tested");
    }

    @Test
    void aUserWhoCannotCreateASchemaFails() throws SQLException {
        expect(urlOfNewUser(), 1, "permission denied for database", "grant the user CREATE", "could not be tested");
    }

    @Test
    void aMissingDatabaseFails() {
        expect(address + "_missing", 1, "does not exist", "could not be tested");
    }

    /** Makes the database silently ignore the inserts into a table of every new store. */
    private void ignoreInserts(String table) throws SQLException {
        execute("""
                CREATE FUNCTION ignore_row() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NULL; END';
                CREATE FUNCTION break_table() RETURNS event_trigger LANGUAGE plpgsql AS $$ DECLARE name text; BEGIN
                FOR name IN SELECT object_identity FROM pg_event_trigger_ddl_commands() WHERE object_identity LIKE '%.TABLE_NAME' LOOP
                EXECUTE 'CREATE TRIGGER broken BEFORE INSERT ON ' || name || ' FOR EACH ROW EXECUTE FUNCTION ignore_row()';
                END LOOP; END $$;
                CREATE EVENT TRIGGER broken ON ddl_command_end WHEN TAG IN ('CREATE TABLE') EXECUTE FUNCTION break_table()"""
                .replace("TABLE_NAME", table));
    }

    @Test
    void aDatabaseThatLosesOldVersionsFails() throws SQLException {
        ignoreInserts("past");
        expect(address.toString(), 1, "problem  store: one server failed the check of snapshot reads", "did not pass");
        assertEquals(List.of(), schemas());
    }

    @Test
    @Tag(Tier.SLOW)
    void aDatabaseThatLosesTheChangeLogFails() throws SQLException {
        ignoreInserts("changes");
        expect(address.toString(), 1, "one server failed the check of the change log: the log lacks commits");
    }

    /** Starts the command, and returns when it has created its tables. */
    private ChildProcess start() throws IOException {
        ChildProcess process = new ChildProcess(ClassArchive.nokv().command(arguments(address.toString())),
                directory.resolve("log"));
        Await.until("the scratch schema", () -> !process.isAlive()
                || postgres.count(address.database(), "SELECT count(*) FROM pg_tables WHERE tablename = 'rows'") > 0);
        return process;
    }

    @Test
    @Tag(Tier.SLOW)
    void aSignalDropsTheSchemaAndTheNextRunDropsThatOfAKilledOne() throws Exception {
        assertEquals(143, start().terminate());
        assertEquals(List.of(), schemas());

        start().kill();
        String abandoned = schemas().getFirst();
        String running = "nokv_doctor_0123456789abcdef";
        execute("UPDATE " + abandoned + ".scratch_lease SET until = now(); CREATE SCHEMA nokv_doctor_notes;"
                + " CREATE SCHEMA " + running + "; CREATE TABLE " + running
                + ".scratch_lease AS SELECT 1 AS id, now() + interval '1 hour' AS until");
        expect(address.toString(), 0, "dropped the schema " + abandoned, PASSED);
        assertEquals(List.of(running, "nokv_doctor_notes"), schemas());
    }
}
