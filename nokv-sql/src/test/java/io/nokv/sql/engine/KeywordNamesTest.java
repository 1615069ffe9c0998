package io.nokv.sql.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.fsmeta.exec.TestStore;
import io.nokv.sql.catalog.Catalog;
import io.nokv.testing.SourceTree;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.apache.calcite.sql.fun.SqlStdOperatorTable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests of keywords, function names and built-in names as identifiers, also in the SQL that the server stores or generates. */
@Tag(Tier.INTEGRATION)
final class KeywordNamesTest {
    private static final int COLUMNS_PER_TABLE = 25;
    private static final Pattern KEYWORD = Pattern.compile("\\b[A-Z][A-Z_]+\\b");

    private final SqlUnderTest sql = SqlUnderTest.open(TestStore.KV);

    @AfterEach
    void close() {
        sql.close();
    }

    /** Returns the words that PostgreSQL, Calcite, the function table or the source of the parser has. */
    private Set<String> words() throws IOException {
        Set<String> words = new TreeSet<>(
                sql.lines("SELECT word FROM pg_get_keywords() UNION SELECT lower(proname) FROM pg_proc"));
        StringBuilder text = new StringBuilder(SqlStdOperatorTable.instance().getOperatorList().toString());
        try (Stream<Path> files = Files.list(SourceTree.resolve("nokv-sql/src/main/java/io/nokv/sql/parse/syntax"))) {
            for (Path file : files.toList()) {
                text.append(Files.readString(file));
            }
        }
        KEYWORD.matcher(text).results().forEach(word -> words.add(word.group().toLowerCase(Locale.ROOT)));
        return words;
    }

    /** Returns all words in the long form of the test. The short form takes those that are values by themselves, and a sample of the others. */
    private List<String> chosenWords() throws IOException {
        return words().stream().filter(word -> word.matches("pi|unknown|null|true|false|.*user|current_.*|local.*")
                || word.hashCode() % Tier.size(12, 1) == 0).toList();
    }

    /** Repeats a template for each word, which replaces {@code #}. */
    private static String each(List<String> words, String template) {
        return words.stream().map(word -> template.replace("#", word)).collect(Collectors.joining(", "));
    }

    @Test
    void everyWordNamesAColumn() throws IOException {
        for (List<String> words : chosenWords().stream().gather(Gatherers.windowFixed(COLUMNS_PER_TABLE)).toList()) {
            List<String> row = List.of(String.join("|", words));
            List<String> spelled = sql.lines("SELECT quote_ident(w) FROM unnest(ARRAY[" + each(words, "'#'") + "]) w");
            // A check loses its qualifier when it is stored.
            sql.update("CREATE TABLE t (k0 int, " + each(words, "\"#\" text CHECK ((t.# = '#') IS TRUE)") + ")");
            sql.update("INSERT INTO t VALUES (1, " + each(words, "'#'") + ")");
            sql.update("ALTER TABLE t ALTER k0 TYPE bigint, DROP k0");
            sql.update("CREATE VIEW v AS SELECT * FROM t TABLESAMPLE BERNOULLI (100)");
            assertEquals(row, sql.lines("TABLE v"));
            assertEquals(row, sql.lines("UPDATE t SET " + each(spelled, "# = #") + " RETURNING " + each(spelled, "#")));
            assertEquals(row, sql.lines("SELECT " + each(spelled, "#") + " FROM t GROUP BY " + each(spelled, "#")));
            sql.update("DROP VIEW v");
            sql.update("DROP TABLE t");
        }
    }

    @Test
    void aRewriteAndADeletionReadTheColumns() {
        sql.update("CREATE TABLE t (k int, \"user\" text, pi text)");
        sql.update("INSERT INTO t VALUES (1, 'ada', 'Curie')");
        sql.update("ALTER TABLE t ALTER k TYPE bigint");
        assertEquals(0, sql.update("DELETE FROM t WHERE \"user\" <> 'ada'"));
        assertEquals(List.of("1|ada|Curie|tester"), sql.lines("SELECT *, user FROM t"));
    }

    @Test
    void aLaterColumnDoesNotCaptureTheConstantsOfADefinition() {
        sql.update("CREATE TABLE t (a int DEFAULT pi CHECK (a < pi), b boolean DEFAULT unknown)");
        sql.update("INSERT INTO t VALUES (1, true)");
        assertEquals(List.of(Math.PI + "|NULL"), sql.lines("SELECT pi, unknown FROM t ORDER BY b AND unknown"));
        assertEquals(List.of("pi", "column2", "column3"), sql.columns("SELECT pi, unknown, 1 + 1"));
        sql.update("ALTER TABLE t ADD pi int DEFAULT 0, ADD unknown boolean DEFAULT true");
        sql.update("ALTER TABLE t ADD c int DEFAULT pi, ALTER a TYPE bigint");
        assertEquals(List.of("3|NULL|0|true|3"), sql.lines("UPDATE t SET a = DEFAULT, b = DEFAULT RETURNING *"));
    }

    @Test
    void aBuiltInTableIsNotTakenForTheUsersOwn() {
        try (SqlUnderTest own = SqlUnderTest.open(TestStore.KV)) {
            own.update("CREATE TABLE t (k int)");
            for (String name : own.lines("SELECT relname FROM pg_class WHERE relnamespace = 'nokv'::regnamespace"
                    + " AND relkind IN ('r', 'v') UNION VALUES ('public.files'), ('\"Files\"')")) {
                if (Catalog.isShareable(name)) {
                    own.update("CREATE TABLE IF NOT EXISTS " + name + " (own text)");
                    assertEquals(1, own.update("INSERT INTO " + name + " (own) VALUES ('a')"));
                    continue;
                }
                assertEquals("42P07", own.state("CREATE TABLE IF NOT EXISTS " + name + " (path text)"), name);
                assertEquals("42P07", own.state("CREATE TABLE IF NOT EXISTS " + name + " AS SELECT 1 AS k"), name);
            }
            assertEquals("42P07", own.state("CREATE UNIQUE INDEX IF NOT EXISTS files ON t (k)"));
            assertEquals("42P07", own.state("CREATE OR REPLACE VIEW files AS SELECT 1 AS k"));
            assertEquals("42P07", own.state("ALTER TABLE IF EXISTS t RENAME TO files"));
            assertEquals("0A000", own.state("ALTER TABLE IF EXISTS files ADD IF NOT EXISTS path text"));
            assertEquals("0A000", own.state("DROP TABLE IF EXISTS files"));
            assertEquals(0, own.update("CREATE TABLE IF NOT EXISTS t (other text)"));
        }
    }
}
