package io.nokv.sql.parse.syntax;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.parse.ParsedStatement;
import java.util.List;
import java.util.Set;
import org.apache.calcite.sql.parser.SqlParser;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Syntax errors, unsupported constructs, and words as names. */
class StatementParserTest {
    /** The words that PostgreSQL reserves and NoKV does not list in {@link Keywords#RESERVED}, where an expression starts. */
    private static final Set<String> NOT_COLUMNS = Set.of("ALL", "NOT");

    private static SqlFailure failure(String sql) {
        return assertThrows(SqlFailure.class, () -> StatementParser.parse(sql), sql);
    }

    private static String tree(String sql) {
        return ((ParsedStatement.Planned) StatementParser.parse(sql)).tree().toString();
    }

    @ParameterizedTest
    @CsvSource(delimiterString = " => ", quoteCharacter = '`', textBlock = """
            SELEC 1 => at or near "SELEC": expected a statement (line 1, column 1)
            SELECT a, FROM t => at or near "FROM": expected an expression (line 1, column 11)
            SELECT a FROM t WHERE => at end of input: expected an expression (line 1, column 22)
            SELECT a FROM t WHERE b = AND c = 1 => at or near "AND": expected an expression (line 1, column 27)
            SELECT f(a b) => at or near "b": expected an operator, "," or ")" (line 1, column 12)
            SELECT a FROM t JOIN u => at end of input: expected AS, JOIN, ON or USING (line 1, column 23)
            SELECT a FROM t ORDER a => at or near "a": expected BY (line 1, column 23)
            SELECT CAST(a AS) => at or near ")": expected a type name (line 1, column 17)
            DELETE FROM t RETURNING => at end of input: expected an expression (line 1, column 24)
            UPDATE t SET a 1 => at or near "1": expected "=" (line 1, column 16)
            SET a 1 => at or near "1": expected TO or "=" (line 1, column 7)
            COPY t INTO STDOUT => at or near "INTO": expected "(", FROM or TO (line 1, column 8)
            """)
    void aSyntaxErrorNamesThePositionAndWhatWasExpected(String sql, String message) {
        SqlFailure failure = failure(sql);
        assertEquals("42601 syntax error " + message, failure.sqlState() + " " + failure.getMessage());
    }

    @Test
    void positionsCountCommentsAndMultilineStrings() {
        assertEquals("syntax error at or near \")\": expected an expression (line 3, column 9)",
                failure("SELECT /* a\n */ $$b\nc$$ || ()").getMessage());
    }

    @ParameterizedTest
    @CsvSource(delimiterString = " => ", quoteCharacter = '`', textBlock = """
            DROP MATERIALIZED VIEW v => DROP MATERIALIZED VIEW
            CREATE USER MAPPING FOR a SERVER s => CREATE USER MAPPING
            ALTER INDEX i SET TABLESPACE j => this form of ALTER INDEX
            NOTIFY c => NOTIFY
            PREPARE TRANSACTION 'a' => PREPARE TRANSACTION
            DELETE FROM t WHERE CURRENT OF c => WHERE CURRENT OF
            SELECT * FROM ROWS FROM (f(), g()) => ROWS FROM
            SELECT * FROM f() AS x (a int) => a column definition list
            SELECT a COLLATE "de_DE" => COLLATE "de_DE"
            SELECT a::inet => type inet
            SELECT B'01' => a bit string
            SELECT xmlelement(NAME a) => XMLELEMENT
            SELECT a IS NOT NFC NORMALIZED => IS NORMALIZED
            SELECT f(VARIADIC a) => VARIADIC
            """)
    void aConstructThatOnlyPostgresHasIsNamed(String sql, String construct) {
        SqlFailure failure = failure(sql);
        assertEquals("0A000 " + construct + " is not supported",
                failure.sqlState() + " " + failure.getMessage().replaceFirst(" \\(line.*", ""));
    }

    @ParameterizedTest
    @CsvSource(delimiterString = " => ", quoteCharacter = '`', textBlock = """
            SELECT a=?, ?||'x', ?-1, a<-?, a->>? => SELECT a = ?, (?) || 'x', (?) - 1, a < (-(?)), a ->> (?)
            SELECT a??'k', a??|b, a ? ? => SELECT a ? 'k', a ?| b, a ? (?)
            SELECT a%-1, a!=-1, a*-/* */b--c => SELECT a % (-1), a <> (-1), a * (-b)
            SELECT E'a\\'b', $x$a'b$x$, U&'\\0061''b', N'a''b' => SELECT 'a''b', 'a''b', 'a''b', 'a''b'
            SELECT 0x1F, 0o17, 0b11, 1_000 => SELECT 31, 15, 3, 1000
            SELECT pg_catalog.f(a), a OPERATOR(pg_catalog.+) 1, a::pg_catalog.int4 => SELECT f(a), a + 1, CAST(a AS integer)
            """)
    void spellingsHaveOneTree(String sql, String plain) {
        assertEquals(tree(plain), tree(sql));
    }

    @Test
    void aCommentEndsWithItsLine() {
        for (String end : List.of("\n", "\r\n", "\r")) {
            assertEquals(tree("SELECT 1"), tree("SELECT 1; -- it's" + end + "--;" + end));
            assertEquals("42601", failure("SELECT 1; -- one" + end + "SELECT 2").sqlState());
        }
    }

    @Test
    void numberedParametersKeepTheirNumbers() {
        ParsedStatement.Planned update = (ParsedStatement.Planned) StatementParser
                .parse("UPDATE t SET a = $3 WHERE b = $1 OR c = $1 RETURNING $4");
        assertEquals("{0, 2, 3}", update.parameters().toString());
        assertEquals("42601", failure("SELECT $1, ?").sqlState());
        assertEquals("42P02", failure("SELECT $0").sqlState());
        assertEquals("42P02", failure("SELECT $65536").sqlState());
    }

    @Test
    void everyUnreservedKeywordOfTheStandardIsAName() {
        for (String word : SqlParser.create("").getMetadata().getTokens()) {
            if (!word.matches("[A-Z_]+")) {
                continue;
            }
            tree("SELECT count(*) AS W, t.W FROM s.W AS W ORDER BY t.W DESC".replaceAll("\\bW\\b", word));
            if (!Keywords.RESERVED.contains(word) && !NOT_COLUMNS.contains(word)) {
                tree("SELECT W, max(W) FROM t WHERE b > W AND (W IS NULL) GROUP BY W ORDER BY W, 1"
                        .replaceAll("\\bW\\b", word));
            }
        }
    }
}
