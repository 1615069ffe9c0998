package io.nokv.sql.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.nokv.fsmeta.exec.NamespaceUnderTest;
import io.nokv.fsmeta.exec.TestStore;
import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ExplainAnalyzeTest {
    private final SqlUnderTest sql = SqlUnderTest.open(TestStore.REFERENCE);

    @BeforeEach
    void tree() {
        for (int i = 0; i < 10; i++) {
            sql.fs.file(NamespaceUnderTest.ROOT, "f" + i, i);
        }
    }

    @AfterEach
    void close() {
        sql.close();
    }

    private JsonNode plan(String query) throws IOException {
        return new ObjectMapper().readTree((String) sql.value("EXPLAIN (ANALYZE true, BUFFERS, FORMAT JSON) " + query))
                .at("/0/Plan");
    }

    @Test
    void eachOperatorTellsItsRowsOfThisRun() throws IOException {
        for (int run = 0; run < 2; run++) {
            JsonNode top = plan(
                    "SELECT name, size FROM entries WHERE size >= 4 AND name <> '\"' ORDER BY size DESC LIMIT 2");
            assertEquals("TopN 2 6", top.get("Node Type").asText() + " " + top.get("Actual Rows").asInt() + " "
                    + top.at("/Plans/0/Actual Rows").asInt());
            assertTrue(top.get("Peak Memory Bytes").asLong() > 0 && top.has("Actual Total Time"), top::toString);
        }
        assertTrue(sql.value("EXPLAIN (ANALYZE, TIMING OFF) SELECT name FROM entries").toString()
                .endsWith(" (rows=10 loops=1 bytes=0)"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"SELECT mod(size, 3) m, count(*) c FROM entries GROUP BY 1",
            "SELECT a.name FROM entries a JOIN entries b ON a.size = b.size + 1",
            "SELECT e.name FROM entries e JOIN inodes i ON i.inode = e.inode",
            "SELECT inode FROM xattrs WHERE name = 'user.a' AND text = 'x' UNION ALL SELECT 1",
            "SELECT name, (SELECT count(*) FROM entries b WHERE b.size < a.size) c FROM entries a",
            "SELECT rank() OVER (ORDER BY size) r FROM TABLE(SUBTREE('/'))"})
    void theTopOperatorGivesTheRowsOfTheQuery(String query) throws IOException {
        assertEquals(sql.value("SELECT count(*) FROM (" + query + ") q"), plan(query).get("Actual Rows").asLong());
    }

    @Test
    void aChangeIsNotRun() {
        assertEquals("0A000", sql.state("EXPLAIN ANALYZE DELETE FROM entries"));
        assertEquals(10L, sql.value("SELECT count(*) FROM entries"));
    }
}
