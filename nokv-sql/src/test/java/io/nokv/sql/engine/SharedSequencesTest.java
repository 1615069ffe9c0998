package io.nokv.sql.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Defaults that call the sequences of other columns, and free ones. */
final class SharedSequencesTest extends DefinitionFixture {
    @BeforeEach
    void createTables() {
        execute("CREATE TABLE live (id serial PRIMARY KEY, name text)", "INSERT INTO live (name) VALUES ('a')",
                "CREATE TABLE stage (LIKE live INCLUDING ALL)");
    }

    @Test
    void aStagingCopyLosesNoRows() {
        execute("INSERT INTO stage (name) VALUES ('b'), ('c')", "INSERT INTO live TABLE stage",
                "INSERT INTO live (name) VALUES ('d') ON CONFLICT DO NOTHING");
        check("1|a 2|b 3|c 4|d", "TABLE live");
        assertEquals(List.of(), notices);
        check("nextval('live_id_seq'::regclass)",
                "SELECT column_default FROM information_schema.columns WHERE table_name = 'stage' AND column_name = 'id'");
        check("2", "SELECT count(*) FROM pg_depend WHERE refobjid = 'live_id_seq'::regclass");
    }

    @Test
    void aDefaultFollowsItsSequence() {
        execute("CREATE SEQUENCE ids START 7",
                "CREATE TABLE t (k int, a bigint DEFAULT nextval('ids'), b text DEFAULT 'n' || nextval('ids'::regclass))",
                "CREATE TEMP SEQUENCE ids", "INSERT INTO t (k) VALUES (1)",
                "ALTER SEQUENCE public.ids RENAME TO numbers",
                "INSERT INTO t (k) VALUES (2)");
        check("1|7|n8 2|9|n10", "TABLE t");
        fails("2BP01", "DROP SEQUENCE numbers");
        execute("DROP SEQUENCE numbers CASCADE");
        check("true", "INSERT INTO t (k) VALUES (3) RETURNING a IS NULL AND b IS NULL");
        fails("42P01", "ALTER TABLE t ALTER a SET DEFAULT nextval('numbers')");
        fails("0A000", "ALTER TABLE t ALTER a SET DEFAULT nextval('live_' || 'id_seq')");
    }

    @Test
    void aCopyReplacesItsOriginal() {
        fails("2BP01", "DROP TABLE live");
        fails("2BP01", "ALTER TABLE live DROP id");
        execute("ALTER SEQUENCE live_id_seq OWNED BY stage.id", "INSERT INTO live (name) VALUES ('b')",
                "INSERT INTO stage TABLE live", "DROP TABLE live", "ALTER TABLE stage RENAME TO live");
        check("true", "INSERT INTO live (name) VALUES ('c') RETURNING id > 2");
        execute("ALTER SEQUENCE live_id_seq OWNED BY NONE", "INSERT INTO live (name) VALUES ('d')");
        check("4", "SELECT count(DISTINCT id) FROM live");
        execute("DROP TABLE live");
        check("true", "SELECT nextval('live_id_seq') > 4");
    }

    @Test
    void theAuthorAndEachWriterNeedTheSequence() {
        execute("CREATE USER root SUPERUSER", "CREATE USER bob", "GRANT ALL ON MOUNT m TO bob",
                "GRANT SELECT ON live TO bob", "GRANT INSERT ON stage TO bob");
        login("bob");
        fails("42501", "CREATE TABLE mine (id int DEFAULT nextval('live_id_seq'))");
        fails("42501", "INSERT INTO stage (name) VALUES ('b')");
    }
}
