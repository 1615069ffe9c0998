package io.nokv.sql.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.exec.TestStore;
import io.nokv.sql.type.Dialect;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The meaning of a backslash in LIKE for the definitions that PostgreSQL's clients have stored without a chosen dialect. */
final class LikeEscapesTest {
    private static final List<String> NAMES = List.of("a%b", "a\\x5c_b", "a\\x5cb", "a\\xff", "a_b", "axb");
    private static SqlUnderTest sql;

    @BeforeAll
    static void start() {
        sql = SqlUnderTest.open(TestStore.KV);
        NAMES.forEach(name -> sql.update("INSERT INTO files (path, type, size) VALUES (?, 'FILE', 1)",
                "/s/" + name + "/" + name));
        sql.update("INSERT INTO files (path, type) SELECT '/other/' || i, 'FIFO' FROM generate_series(1, 300) i");
        sql.update("CREATE INDEX by_name ON entries (name)");
    }

    @AfterAll
    static void stop() {
        sql.close();
    }

    private static List<String> names(String query, Object... parameters) {
        return sql.rowsIn(Dialect.NOKV_WITH_LIKE_ESCAPES, query, parameters).stream().map(SqlUnderTest::line).sorted()
                .toList();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            a\\_b      | a_b
            a\\%b      | a%b
            a_b        | a%b a_b axb
            a\\_%      | a_b
            a\\%%      | a%b
            %\\_b      | a\\x5c_b a_b
            a\\x5cb    | a\\x5cb
            a\\\\x5cb  | a\\x5cb
            a\\x5c\\_b | a\\x5c_b
            a\\\\%     | a\\x5c_b a\\x5cb a\\xff
            a\\x%      | a\\x5c_b a\\x5cb a\\xff
            a\\xb      | ''
            a\\        | ''
            """)
    void everyFormAndAccessPathAgrees(String pattern, String matches) {
        List<String> expected = Stream.of(matches.split(" ")).filter(name -> !name.isEmpty()).toList();
        String files = "SELECT name FROM files WHERE type = 'FILE' AND ";
        for (String condition : List.of("name LIKE ?", "upper(name) ILIKE ?", "name ~~ ?", "NOT (name NOT LIKE ?)",
                "(name NOT ILIKE ?) IS FALSE", "name LIKE ANY (ARRAY[?::text])",
                "NOT name NOT ILIKE ALL (ARRAY[?::text])",
                "name LIKE substr(name, 1, 0) || ?", "path LIKE '/s/' || ? || '/%'")) {
            assertEquals(expected, names(files + condition, pattern), condition);
            assertEquals(expected, names(files + condition.replace("?", "'" + pattern + "'")), condition);
        }
        for (String query : List.of("SELECT name FROM entries WHERE type = 'FILE' AND name LIKE '#'",
                "SELECT name FROM entries WHERE parent = INODE_OF('/s') AND name LIKE '#'",
                "SELECT name FROM READDIRPLUS('/s') WHERE name LIKE '#'", files + "path LIKE '/s/#/%'")) {
            assertEquals(expected, names(query.replace("#", pattern)), query);
        }
        assertEquals(List.of(Integer.toString(NAMES.size() - expected.size())),
                names("SELECT count(*) FROM files WHERE type = 'FILE' AND path NOT LIKE ?",
                        "/s/" + pattern + "/%"));
    }

    @Test
    void anEscapedPrefixStillLimitsTheScan() {
        String count = "SELECT count(*), sum(size) FROM files WHERE path LIKE ";
        assertEquals(List.of("1|1"), names(count + "'/s/a\\_b/%'"));
        assertEquals(List.of("1|1"), names(count + "?", "/s/a\\_b/%"));
        String plan = names("EXPLAIN SELECT size FROM entries WHERE name LIKE 'a\\_%'").toString();
        assertTrue(plan.contains("by_name"), plan);
    }

    @Test
    void aViewKeepsItsEscapes() {
        String query = "SELECT name FROM READDIRPLUS('/s') WHERE name LIKE 'a\\%'";
        sql.update("CREATE VIEW plain AS /* nokv.dialect=nokv */ " + query);
        sql.update("CREATE VIEW escaped AS /* nokv.dialect=nokv_with_like_escapes */ " + query);
        assertEquals(List.of("a\\x5c_b", "a\\x5cb", "a\\xff"), sql.lines("TABLE plain ORDER BY 1"));
        assertEquals(List.of(), sql.lines("TABLE escaped"));
    }

    @Test
    void anExplicitEscapeDecidesAlone() {
        assertEquals(List.of("true|false|NULL"),
                names("SELECT 'a\\b' LIKE 'a\\_' ESCAPE '', 'a\\b' LIKE 'a\\b' ESCAPE '\\', 'a' LIKE NULL"));
    }
}
