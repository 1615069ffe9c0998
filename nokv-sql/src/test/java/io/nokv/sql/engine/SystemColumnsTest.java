package io.nokv.sql.engine;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.fsmeta.exec.TestStore;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** The resolution of system columns, with {@code changes.changed_fields} as the example. */
class SystemColumnsTest {
    private static final int ORDINARY_COLUMNS = 37;

    private final SqlUnderTest sql = SqlUnderTest.open(TestStore.KV);
    private long start;

    @BeforeEach
    void changeOneFile() {
        sql.fs.file(ROOT, "f");
        start = sql.fs.namespace().journals().set(MOUNT, 0, 0).completeAfter();
        sql.update("UPDATE files SET size = 5, mode = 0 WHERE path = '/f'");
    }

    @AfterEach
    void close() {
        sql.close();
    }

    private Executable returns(String expected, String query) {
        return () -> assertEquals(expected, String.join(" ", sql.lines(query)), query);
    }

    private Executable hasColumns(int count, String query) {
        return returns(Integer.toString(count),
                "SELECT count(*) FROM (SELECT jsonb_object_keys(to_jsonb(q)) FROM (" + query + ") q) k");
    }

    @Test
    void aNameResolvesInEveryClause() {
        assertAll(returns("size", "SELECT changed_fields[1] FROM changes"),
                returns("mode", "SELECT c.CHANGED_FIELDS[2] FROM CHANGES_AFTER(" + start + ") c"),
                returns("/f", "SELECT path FROM changes WHERE 'mode' = ANY(changed_fields) ORDER BY changed_fields"),
                returns("1", "SELECT count(*) FROM changes GROUP BY changed_fields"),
                returns("5", "SELECT f.size FROM files f JOIN changes c ON f.path = c.path"
                        + " AND cardinality(changed_fields) = 2"),
                returns("size", "SELECT changed_fields[1] FROM (SELECT *, changed_fields FROM changes) c"),
                returns("mode size", "SELECT unnest(changed_fields) FROM changes ORDER BY 1"));
    }

    @Test
    void anyOtherColumnOfTheSameNameTakesPrecedence() {
        assertAll(returns("7", "SELECT changed_fields FROM changes, (VALUES (7)) v(changed_fields)"),
                returns("7", "SELECT (SELECT changed_fields FROM (VALUES (7)) v(changed_fields)) FROM changes"),
                returns("5", "SELECT size AS changed_fields FROM changes ORDER BY changed_fields"));
    }

    private void createPending() {
        sql.update("UPDATE files SET location = 's3://b/f', etag = 'a' WHERE path = '/f'");
        sql.update("CREATE TABLE pending (id int, etag text, checksum text)");
        sql.update("INSERT INTO pending VALUES (1, 'a', 'x'), (2, 'b', 'y')");
    }

    @Test
    void aSubqueryReadsItsOwnSystemColumn() {
        createPending();
        for (String compared : List.of("etag IN (SELECT etag", "etag IN (SELECT lower(etag)",
                "etag IN (SELECT etag::text AS e")) {
            assertAll(returns("1",
                    "SELECT id FROM pending WHERE " + compared + " FROM files f WHERE f.etag IS NOT NULL)"));
        }
        assertAll(returns("true true", "SELECT (SELECT bool_or(f.etag = etag) FROM files f) FROM pending ORDER BY id"),
                returns("1", "SELECT id FROM pending WHERE etag IN (SELECT files.etag FROM files)"),
                returns("1", "SELECT id FROM pending WHERE EXISTS (SELECT FROM files f WHERE etag = pending.etag)"),
                returns("1", "SELECT id FROM pending JOIN files f ON f.etag = etag"));
    }

    @Test
    void theRuleHoldsForEverySystemColumn() {
        sql.update("CREATE TABLE pending (source_path text, creator text)");
        sql.update("INSERT INTO pending VALUES ('/never/imported', 'ada')");
        for (String condition : List.of("source_path IN (SELECT source_path FROM files)",
                "creator IN (SELECT lower(creator) FROM files)",
                "creator = ANY (SELECT creator FROM files ORDER BY 1 LIMIT 5)",
                "creator = ANY (SELECT 'x' UNION SELECT creator FROM files)")) {
            assertEquals(0, sql.update("DELETE FROM pending WHERE " + condition), condition);
        }
        assertAll(returns("0", "SELECT count(*) FROM pending WHERE source_path IN (SELECT f.source_path FROM files f)"),
                returns("0",
                        "SELECT count(*) FROM pending WHERE 'f' IN (SELECT name FROM files WHERE creator = 'ada')"),
                returns("true", "SELECT (SELECT creator FROM files) IS DISTINCT FROM 'ada' FROM pending"));
    }

    @Test
    void usingMergesASystemColumn() {
        createPending();
        assertAll(returns("1|/f|a|s3://b/f|false",
                "SELECT id, path, etag, location, is_unread FROM pending JOIN files USING (etag)"),
                returns("a|/f b|NULL", "SELECT etag, f.path FROM files f FULL JOIN pending USING (etag) ORDER BY 1"),
                returns("a", "SELECT etag FROM files a JOIN nokv.files b USING (etag, size, is_unread)"),
                returns("1", "SELECT id FROM mounts JOIN files ON true JOIN pending USING (etag)"),
                returns("2", "SELECT count(*) FROM pending p CROSS JOIN files JOIN pending q USING (etag)"),
                hasColumns(sql.columns("SELECT * FROM files").size() + 3,
                        "SELECT * FROM pending JOIN files USING (etag)"));
    }

    @Test
    void starsWholeRowsAndColumnListsOmitIt() {
        String names = IntStream.rangeClosed(1, ORDINARY_COLUMNS).mapToObj(i -> "c" + i)
                .collect(Collectors.joining(", "));
        assertAll(hasColumns(ORDINARY_COLUMNS, "SELECT * FROM changes ORDER BY 2"),
                hasColumns(ORDINARY_COLUMNS, "SELECT DISTINCT c.* FROM CHANGES_AFTER(" + start + ") c"),
                hasColumns(ORDINARY_COLUMNS + 1, "SELECT * FROM changes JOIN (VALUES (5, 1)) v(size, x) USING (size)"),
                hasColumns(ORDINARY_COLUMNS + 1, "SELECT id, * FROM changes"),
                returns("" + ORDINARY_COLUMNS,
                        "SELECT count(*) FROM (SELECT jsonb_object_keys(to_jsonb(c)) FROM changes c) k"),
                returns("UPDATE", "SELECT c5 FROM changes AS c(" + names + ")"),
                returns("UPDATE", "SELECT c5 FROM CHANGES_AFTER(" + start + ") AS c(" + names + ")"),
                returns("0", "SELECT count(*) FROM information_schema.columns WHERE column_name LIKE '%changed_f%'"));
    }
}
