package io.nokv.sql.engine;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.fsmeta.exec.TestStore;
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
                returns("7", "SELECT (SELECT changed_fields FROM changes) FROM (VALUES (7)) v(changed_fields)"),
                returns("5", "SELECT size AS changed_fields FROM changes ORDER BY changed_fields"));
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
