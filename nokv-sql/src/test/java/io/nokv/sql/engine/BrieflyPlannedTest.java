package io.nokv.sql.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.fsmeta.exec.TestStore;
import io.nokv.testing.Tier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which statements may run where others wait for their end: those that nothing makes long, whatever their parameters. */
class BrieflyPlannedTest {
    private static boolean isBrief(String sql) {
        try (SqlUnderTest under = SqlUnderTest.open(TestStore.REFERENCE)) {
            under.update("CREATE TABLE t (id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY, a text)");
            under.update("CREATE TABLE u (id uuid PRIMARY KEY DEFAULT gen_random_uuid(), n serial, a text,"
                    + " at timestamptz DEFAULT now())");
            return under.session.prepare(sql).isBrief();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"SELECT size, mode FROM entries WHERE mount = ? AND parent = ? AND name = ?",
            "SELECT * FROM inodes WHERE mount = 'm' AND inode = ? AND size > ? + 1",
            "INSERT INTO entries (mount, parent, name, type, mode) VALUES (?, ?, ?, 'FILE', 420)",
            "UPDATE entries SET mode = ? WHERE mount = 'm' AND parent = ? AND name = ?",
            "DELETE FROM entries WHERE mount = 'm' AND parent = ? AND name = ?"})
    void pointQueriesAndChangesOfOneName(String sql) {
        assertEquals(true, isBrief(sql));
    }

    @ParameterizedTest
    @ValueSource(strings = {"SELECT name FROM entries", "SELECT name FROM dentries WHERE parent = 1",
            "SELECT count(*) FROM entries WHERE mount = 'm' AND parent = 1 AND name = 'a'",
            "SELECT name LIKE ? FROM entries WHERE mount = 'm' AND parent = 1 AND name = 'a'",
            "SELECT repeat(name, CAST(? AS INTEGER)) FROM entries WHERE mount = 'm' AND parent = 1 AND name = 'a'",
            "SELECT (SELECT count(*) FROM inodes) FROM entries WHERE mount = 'm' AND parent = 1 AND name = 'a'",
            "SELECT 1 FROM (VALUES 1, 2) a, (VALUES 1, 2) b", "SELECT * FROM TABLE(SUBTREE('/'))",
            "INSERT INTO entries (parent, name) SELECT parent, name || 'x' FROM entries",
            "DELETE FROM entries WHERE parent = 1"})
    @Tag(Tier.INTEGRATION)
    void everythingElseMayTakeLong(String sql) {
        assertEquals(false, isBrief(sql));
    }

    @ParameterizedTest
    @ValueSource(strings = {"INSERT INTO t (a) VALUES (?)", "INSERT INTO t (a) VALUES (?) RETURNING id",
            "INSERT INTO u (a) VALUES (?) RETURNING *", "UPDATE t SET a = ? WHERE id = ? RETURNING id + 1, a",
            "DELETE FROM t WHERE id = ? RETURNING *"})
    void changesOfFewRowsMayDrawKeysAndReturnColumns(String sql) {
        assertEquals(true, isBrief(sql));
    }

    @ParameterizedTest
    @ValueSource(strings = {"SELECT nextval('u_n_seq')", "INSERT INTO t (a) SELECT name FROM entries RETURNING id",
            "INSERT INTO t (a) VALUES (CAST(pg_sleep(1) AS text))", "DELETE FROM t RETURNING id",
            "INSERT INTO t (a) VALUES (?) RETURNING repeat(a, 100000000)"})
    void otherDrawsAndReturnedValuesMayTakeLong(String sql) {
        assertEquals(false, isBrief(sql));
    }

    @Test
    void whatControlsTransactionsMayTakeLongForItCommits() {
        assertEquals(false, isBrief("COMMIT"));
    }
}
