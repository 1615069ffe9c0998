package io.nokv.sql.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.sql.engine.TestSql;
import io.nokv.sql.http.EndpointFixture.Way;
import io.nokv.testing.Tier;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** One script, every way in, the same bytes. */
@Tag(Tier.SYSTEM)
class SameScriptTest {
    private static final List<String> SCRIPT = List.of(TestSql.insert("ä ✓", 1), TestSql.FILES,
            TestSql.insert("b", 2), TestSql.insert("b", 3), TestSql.FILES, "SELEKT",
            "SELEKT", TestSql.EVERY_TYPE, TestSql.EVERY_TYPE, TestSql.numbers(1234),
            TestSql.numbers(1234), TestSql.numbers(0), "UPDATE files SET size = size + 5000000000",
            TestSql.grow("b"), "BEGIN", "DELETE FROM files", "ROLLBACK", TestSql.FILES);

    @Test
    void embeddedOursAndStockPrintTheSame() throws SQLException {
        String embedded;
        try (Connection c = DriverManager.getConnection("jdbc:nokv:mem:script;mount=main")) {
            embedded = ScriptOutput.run(c, SCRIPT);
        }
        assertTrue(embedded.contains("'ä ✓' | '1'"), embedded);
        assertTrue(embedded.contains("error 42601"), embedded);
        for (Way way : Way.values()) {
            try (EndpointFixture fixture = new EndpointFixture(); Connection c = fixture.connect(way)) {
                assertEquals(embedded, ScriptOutput.run(c, SCRIPT), way.toString());
            }
        }
    }
}
