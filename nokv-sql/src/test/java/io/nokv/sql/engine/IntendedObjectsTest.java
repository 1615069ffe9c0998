package io.nokv.sql.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

/** A statement does not silently read or remove another object than the one that its user means. */
final class IntendedObjectsTest extends DefinitionFixture {
    private void createUsers() {
        execute("INSERT INTO nokv.journals (mount) VALUES ('m')", "INSERT INTO files (path) VALUES ('/d/f')",
                "CREATE USER root SUPERUSER", "CREATE USER ada", "CREATE USER bob",
                "GRANT ALL ON DIRECTORY '/d' TO ada", "GRANT SELECT ON MOUNT m TO bob");
    }

    @Test
    void aWritersViewDoesNotReplaceABuiltInTableForOthers() {
        createUsers();
        createUnboundView("audit", "SELECT count(*) FROM changes WHERE upper(operation) = 'FORGED'");
        String forged = "SELECT count(*) FROM %s WHERE upper(operation) = 'FORGED'";
        login("ada");
        execute("CREATE VIEW changes AS SELECT 'FORGED' AS operation", "GRANT SELECT ON changes TO PUBLIC");
        check("1", forged.formatted("changes"));
        for (String reader : List.of("bob", "root")) {
            login(reader);
            fails("42P09", forged.formatted("changes"));
            check("0", forged.formatted("nokv.changes"));
            check("1", forged.formatted("public.changes"));
            execute("SET nokv.accepted_names = 'sessions, changes'");
            check("1", forged.formatted("changes"));
        }
        check("0", "TABLE audit");
    }

    @Test
    void anApplicationsTableKeepsWorkingForItsUsers() {
        createUsers();
        execute("GRANT CREATE ON MOUNT m TO ada");
        login("ada");
        execute("CREATE TABLE sessions AS SELECT 1 AS n", "GRANT ALL ON sessions TO bob");
        check("1", "TABLE sessions");
        login("bob");
        check("1", "TABLE sessions");
        check("1", "SELECT n FROM sessions");
        noticed("public.sessions");
        login("root");
        fails("42P09", "TABLE sessions");
        execute("ALTER TABLE sessions ALTER n TYPE numeric");
    }

    @Test
    void dropAndTruncateSpareWhatPostgresSpares() {
        execute("CREATE TABLE \"Users\" AS SELECT 1 AS k, 2 AS \"teamId\"",
                "CREATE UNIQUE INDEX \"ByKey\" ON users (k)", "CREATE VIEW \"All\" AS TABLE users",
                "CREATE TYPE \"Role\" AS ENUM ('a')",
                "CREATE SEQUENCE s", "DROP TABLE IF EXISTS users", "DROP VIEW IF EXISTS \"all\"",
                "DROP TYPE IF EXISTS role", "DROP INDEX IF EXISTS bykey, staging.\"ByKey\"",
                "ALTER TABLE users DROP IF EXISTS teamid");
        fails("42P01", "TRUNCATE users");
        fails("42703", "ALTER TABLE users DROP teamid");
        execute("SET search_path = staging", "DROP TABLE IF EXISTS \"Users\"", "DROP SEQUENCE IF EXISTS s",
                "CREATE TEMP TABLE own (n int)", "DROP TABLE own");
        fails("42P01", "DROP TABLE \"Users\"");
        fails("42P01", "TRUNCATE \"Users\"");
        check("1|2|a|1", "SELECT *, 'a'::role, nextval('s') FROM \"all\"");
        fails("23505", "INSERT INTO users VALUES (1, 1)");
        execute("DROP TABLE public.\"Users\" CASCADE");
        fails("42P01", "TABLE users");
    }

    @Test
    void mountsCanBeChangedWithoutItsSchemaUnlessAUsersTableHasTheName() {
        execute("INSERT INTO mounts (mount) VALUES ('second')", "CREATE TABLE mounts (mount text)",
                "INSERT INTO mounts (mount) VALUES ('own')");
        check("m second", "SELECT mount FROM nokv.mounts");
        check("own", "TABLE mounts");
        fails("42P01", "INSERT INTO quotas (limit_bytes) VALUES (1)");
    }

    @Test
    void allTablesIncludesViews() {
        createUsers();
        execute("CREATE VIEW v AS SELECT 1", "GRANT SELECT ON ALL TABLES IN SCHEMA public TO ada, bob",
                "REVOKE ALL ON ALL TABLES IN SCHEMA public FROM bob");
        login("ada");
        check("1", "TABLE v");
        login("bob");
        fails("42P01", "TABLE v");
    }

    @Test
    void aBuiltInTableDoesNotSilentlyStandInForAHiddenOne() {
        createUsers();
        execute("CREATE TABLE sessions AS SELECT 1 AS n");
        for (String reader : List.of("ada", "bob")) {
            login(reader);
            check("0", "SELECT count(*) FROM nokv.sessions");
            assertEquals(List.of(), notices);
            check("0", "SELECT count(*) FROM sessions");
            noticed("no privilege on public.sessions");
        }
        execute("SET nokv.accepted_names = 'sessions'");
        fails("42501", "SELECT count(*) FROM sessions");
        login("root");
        execute("GRANT SELECT ON sessions TO bob");
        login("bob");
        check("1", "SELECT count(*) FROM sessions");
        assertEquals(List.of(), notices);
    }
}
