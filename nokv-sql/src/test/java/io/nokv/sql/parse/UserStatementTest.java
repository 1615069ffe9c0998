package io.nokv.sql.parse;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.nokv.fsmeta.api.Privilege;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.parse.syntax.StatementParser;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Statements about users mean what they mean in PostgreSQL, or are refused. */
class UserStatementTest {
    private static final UserStatement.Places M = new UserStatement.Places(false, List.of("m"));

    @Test
    void eachIsUnderstood() {
        Map<String, UserStatement> expected = Map.ofEntries(
                Map.entry("CREATE USER Ada", new UserStatement.Create("ada", null, false, true)),
                Map.entry("create role \"A b\" with superuser login password 'it''s'; ",
                        new UserStatement.Create("A b", "it's", true, true)),
                Map.entry("-- who\nCREATE USER a ENCRYPTED PASSWORD 'x;y' NOSUPERUSER",
                        new UserStatement.Create("a", "x;y", false, true)),
                Map.entry("ALTER USER a PASSWORD ''", new UserStatement.Alter("a", "", null, null)),
                Map.entry("ALTER USER a NOSUPERUSER", new UserStatement.Alter("a", null, false, null)),
                Map.entry("CREATE ROLE a", new UserStatement.Create("a", null, false, false)),
                Map.entry("CREATE USER a NOLOGIN INHERIT", new UserStatement.Create("a", null, false, false)),
                Map.entry("ALTER ROLE a LOGIN", new UserStatement.Alter("a", null, null, true)),
                Map.entry("GRANT a, \"on\" TO b, c",
                        new UserStatement.Membership(List.of("a", "on"), List.of("b", "c"), true)),
                Map.entry("REVOKE a FROM b", new UserStatement.Membership(List.of("a"), List.of("b"), false)),
                Map.entry("DROP OWNED BY a, b CASCADE", new UserStatement.DropOwned(List.of("a", "b"))),
                Map.entry("GRANT SELECT ON SUBTREE '/a' TO b", new UserStatement.Grant(Privilege.READ,
                        new UserStatement.Places(true, List.of("/a")), List.of("b"))),
                Map.entry("DROP USER a, b", new UserStatement.Drop(List.of("a", "b"), false)),
                Map.entry("DROP ROLE IF EXISTS a", new UserStatement.Drop(List.of("a"), true)),
                Map.entry("GRANT SELECT ON MOUNT m TO a",
                        new UserStatement.Grant(Privilege.READ, M, List.of("a"))),
                Map.entry("GRANT ALL PRIVILEGES ON MOUNT m, \"N-1\" TO a, b",
                        new UserStatement.Grant(Privilege.WRITE, new UserStatement.Places(false, List.of("m", "N-1")),
                                List.of("a", "b"))),
                Map.entry("GRANT DELETE, INSERT, SELECT, UPDATE ON MOUNT m TO a",
                        new UserStatement.Grant(Privilege.WRITE, M, List.of("a"))),
                Map.entry("GRANT SELECT ON DIRECTORY '/a b', 'm:/c' TO a", new UserStatement.Grant(Privilege.READ,
                        new UserStatement.Places(true, List.of("/a b", "m:/c")), List.of("a"))),
                Map.entry("REVOKE ALL ON MOUNT m FROM a", new UserStatement.Revoke(null, M, List.of("a"))),
                Map.entry("REVOKE SELECT ON MOUNT m FROM a", new UserStatement.Revoke(null, M, List.of("a"))),
                Map.entry("REVOKE INSERT, UPDATE, DELETE ON MOUNT m FROM a",
                        new UserStatement.Revoke(Privilege.READ, M, List.of("a"))));
        expected.forEach((sql, statement) -> assertEquals(statement, StatementParser.definition(sql), sql));
    }

    @Test
    void othersAreLeftAlone() {
        for (String sql : List.of("SELECT 1", "  SELECT 1", "", "  ", "DELETE FROM entries",
                "-- GRANT\nSELECT 1", "(SELECT 1)", "COMMIT")) {
            assertNull(StatementParser.definition(sql), sql);
        }
        assertNull(StatementParser.definition(null));
    }

    @Test
    void whatIsNotUnderstoodIsRefusedWithoutThePassword() {
        Map<String, String> states = Map.ofEntries(Map.entry("CREATE USER", "42601"),
                Map.entry("CREATE USER a PASSWORD", "42601"), Map.entry("CREATE USER a PASSWORD hidden", "42601"),
                Map.entry("CREATE USER a 'hidden'", "42601"),
                Map.entry("CREATE USER a PASSWORD 'hidden' CREATEDB", "0A000"),
                Map.entry("CREATE USER a PASSWORD 'hidden' VALID UNTIL '2030-01-01'", "0A000"),
                Map.entry("ALTER USER a RENAME TO b", "0A000"), Map.entry("DROP USER a b", "42601"),
                Map.entry("GRANT INSERT ON MOUNT m TO a", "0A000"),
                Map.entry("GRANT a TO b WITH ADMIN OPTION", "0A000"), Map.entry("GRANT SELECT TO b FROM c", "42601"),
                Map.entry("REVOKE ADMIN OPTION FOR a FROM b", "0A000"),
                Map.entry("GRANT SELECT ON MOUNT m TO a WITH GRANT OPTION", "0A000"),
                Map.entry("REVOKE INSERT ON MOUNT m FROM a", "0A000"), Map.entry("GRANT", "42601"),
                Map.entry("DROP USER a; DROP USER b", "42601"));
        states.forEach((sql, state) -> {
            SqlFailure refused = assertThrows(SqlFailure.class, () -> StatementParser.definition(sql), sql);
            assertEquals(state, refused.sqlState(), sql);
            assertFalse(refused.getMessage().contains("hidden"), refused.getMessage());
        });
    }
}
