package io.nokv.server.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.server.database.Database;
import io.nokv.server.database.DatabaseOptions;
import io.nokv.sql.api.SqlEngine.SessionOptions;
import java.nio.file.Path;
import java.time.ZoneOffset;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The list of slow statements. */
class StatementsTest {
    private static final SessionOptions ADA = new SessionOptions("default", "pool", "ada", ZoneOffset.UTC);

    @TempDir
    private Path directory;

    @Test
    void slowOnesAreKeptWithTheirPlans() {
        try (Database database = Database.open(directory, DatabaseOptions.defaults())) {
            Statements statements = new Statements(database.sql(), 10);
            statements.ended("SELECT 1", ADA, 9_999_999, null);
            assertEquals(List.of(), statements.slow(_ -> true));
            for (int i = 0; i < 200; i++) {
                statements.ended("SELECT " + i, ADA, 10_000_000, null);
            }
            statements.ended("CREATE USER eve PASSWORD 'secret'", ADA, 20_000_000, null);
            statements.ended("SELECT size FROM entries WHERE parent = ? AND name = ?", ADA, 30_000_000, null);

            List<Statements.Shown> slow = statements.slow(_ -> true);
            assertEquals(100, slow.size());
            assertEquals(0.03, slow.getFirst().seconds());
            assertEquals("ada", slow.getFirst().user());
            assertEquals("CREATE USER eve PASSWORD ...", slow.get(1).sql());
            assertEquals("SELECT 199", slow.get(2).sql());
            assertEquals(List.of(), statements.slow(user -> user.equals("eve")));

            String plan = String.join("\n", statements.plan(slow.getFirst().id(), "ada"::equals));
            assertTrue(plan.contains("entries") && !plan.contains("This statement has no plan"), plan);
            assertNull(statements.plan(slow.getFirst().id(), "eve"::equals));
            assertTrue(
                    statements.plan(slow.get(1).id(), _ -> true).getFirst().startsWith("This statement has no plan"));
            assertNull(statements.plan(-1, _ -> true));
        }
    }
}
