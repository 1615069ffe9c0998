package io.nokv.sql.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.exec.NamespaceUnderTest;
import io.nokv.fsmeta.exec.TestStore;
import io.nokv.sql.api.Column;
import io.nokv.sql.api.PreparedSql;
import io.nokv.sql.api.SqlCatalog;
import io.nokv.sql.api.SqlEngine;
import io.nokv.sql.api.SqlSession;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.expr.JdbcType;
import io.nokv.testing.Tier;
import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** Where a SQL engine on Calcite usually goes wrong, one story each. */
@Tag(Tier.SYSTEM_CASES)
@ParameterizedClass
@EnumSource(value = TestStore.class, mode = EnumSource.Mode.EXCLUDE, names = "KV") // REGIONS is the same store, with more of it
final class TrapsTest {
    private final SqlUnderTest sql;

    TrapsTest(TestStore store) {
        sql = SqlUnderTest.open(store);
    }

    @AfterEach
    void close() {
        sql.close();
    }

    private void files(int count) {
        for (int i = 0; i < count; i++) {
            sql.fs.file(NamespaceUnderTest.ROOT, String.format("f%04d", i), i);
        }
    }

    @Test
    @Tag(Tier.INTEGRATION)
    void anInListOfThousandsIsABatchOfKeys() {
        files(50);
        String list = IntStream.range(0, 5000).mapToObj(i -> String.format("'f%04d'", i * 7))
                .collect(Collectors.joining(", "));
        String query = "SELECT name FROM entries WHERE mount = 'm' AND parent = 16777216 AND name IN (" + list + ")";
        assertTrue(sql.explain(query).getFirst().startsWith("MultiGet entries"));
        assertEquals(List.of("f0000", "f0007", "f0014", "f0021", "f0028", "f0035", "f0042", "f0049"), sql.lines(query));
        String parameters = IntStream.range(0, 300).mapToObj(_ -> "?").collect(Collectors.joining(", "));
        Object[] values = IntStream.range(0, 300).mapToObj(i -> "f00" + i).toArray();
        assertEquals(40, sql.rows("SELECT name FROM entries WHERE mount = 'm' AND parent = 16777216 AND name IN ("
                + parameters + ")", values).size());
        String inodes = IntStream.range(0, 2000).mapToObj(i -> String.valueOf(16777216L + 2 * i))
                .collect(Collectors.joining(", "));
        assertEquals(26, sql.rows("SELECT inode FROM inodes WHERE mount = 'm' AND inode IN (" + inodes + ")").size());
    }

    @Test
    void limitAndOffsetTakeAnyNumber() {
        files(10);
        for (Object two : List.<Object>of(2, 2L, (short) 2, 2.0, new BigDecimal("2"))) {
            assertEquals(List.of("f0002", "f0003"),
                    sql.lines("SELECT name FROM entries ORDER BY name OFFSET ? ROWS FETCH NEXT ? ROWS ONLY", two, two));
        }
        assertEquals("22023", sql.state("SELECT name FROM entries LIMIT ?", -1));
        assertEquals("22023", sql.state("SELECT name FROM entries LIMIT ?", (Object) null));
    }

    @Test
    void parametersHaveTypesAndNullMatchesNothing() {
        files(3);
        PreparedSql prepared = sql.session
                .prepare("SELECT size FROM entries WHERE mount = ? AND parent = ? AND name = ? AND mtime < ?");
        assertEquals(List.of(Column.Type.VARCHAR, Column.Type.BIGINT, Column.Type.VARCHAR, Column.Type.TIMESTAMP),
                prepared.parameters());
        String get = "SELECT size FROM entries WHERE mount = ? AND parent = ? AND name = ?";
        assertEquals(2L, sql.value(get, "m", 16777216, "f0002"));
        assertEquals(2L, sql.value(get, "m", "16777216", "f0002"));
        assertEquals(List.of(), sql.rows(get, "m", null, "f0002"));
        assertEquals(List.of(), sql.rows(get, null, 16777216L, "f0002"));
        assertEquals("22P02", sql.state(get, "m", "many", "f0002"));
        assertEquals("22023", sql.state(get, "m"));
        assertEquals(List.of(), sql.rows("SELECT 1 FROM entries WHERE size IN (?, ?)", null, null));
    }

    /** The validator visits the conditions of a CASE before its results. */
    @Test
    void parametersOfACaseAreInTheOrderOfItsText() {
        String query = "SELECT CASE WHEN CAST(? AS BOOLEAN) THEN CAST(? AS INTEGER) WHEN ? = 'a' THEN ? ELSE 7 END";
        assertEquals(5, sql.value(query, true, 5, "b", 6));
        assertEquals(6, sql.value(query, false, 5, "a", 6));
    }

    @Test
    void aParameterIsACondition() {
        files(2);
        for (String condition : List.of("?", "CAST(? AS BOOLEAN)", "TRUE AND CAST(? AS BOOLEAN)", "? AND ?::boolean")) {
            Object[] yes = condition.chars().filter(c -> c == '?').mapToObj(_ -> true).toArray();
            assertEquals(List.of("2"), sql.lines("SELECT count(*) FROM entries WHERE " + condition, yes), condition);
        }
    }

    @Test
    void parametersGetTheirTypesFromWhatStandsBesideThem() {
        files(2);
        assertEquals(List.of("f0000x", "f0001x"), sql.lines("SELECT name || ? FROM entries ORDER BY 1", "x"));
        assertEquals(List.of("f0000", "f0001"),
                sql.lines("SELECT COALESCE(?, name) FROM entries ORDER BY 1", (Object) null));
        assertEquals(List.of("2"), sql.lines("SELECT count(*) FROM entries WHERE size + ? > ?", 5, 4L));
        assertEquals(List.of("a|7"), sql.lines("SELECT ? || '', ? * 7", "a", 1));
        assertEquals(List.of("a|7"), sql.lines("WITH w AS (SELECT 7 AS x) SELECT ?, x FROM w ORDER BY 1", "a"));
        assertEquals(List.of("7|true"), sql.lines("SELECT ? AS a, ?", 7, true));
        assertEquals(List.of("f0001"),
                sql.lines("SELECT name FROM entries WHERE parent = INODE_OF(?) AND name LIKE ?", "/", "%1"));
        assertEquals(1,
                sql.update("INSERT INTO entries (parent, name, size) VALUES (INODE_OF(?), ?, ? + 1)", "/", "new", 4));
        assertEquals(1,
                sql.update("INSERT INTO entries (parent, name) VALUES (INODE_OF(?), lower(?) || ?)", "/", "NEW", "2"));
        assertEquals(List.of("new|5", "new2|0"),
                sql.lines("SELECT name, size FROM entries WHERE name LIKE 'new%' ORDER BY 1"));
        assertEquals(List.of("new"),
                sql.lines("SELECT CASE WHEN size > ? THEN name ELSE ? END FROM entries WHERE name = ?", 1, "z", "new"));
    }

    /** As in PostgreSQL; Spark's option "query" and others ask so. */
    @Test
    void columnsOfSubqueriesAreCalledAsAResultCallsThem() {
        files(2);
        assertEquals(List.of("2"), sql.lines("SELECT count FROM (SELECT count(*) FROM entries) t"));
        assertEquals(List.of("x|1"), sql.lines("SELECT t.\"column2\", column1 FROM (SELECT 1, 'x') t"));
        assertEquals(List.of("b"), sql.lines("SELECT column2 FROM (VALUES (1, 'a'), (2, 'b')) t WHERE column1 = 2"));
        assertEquals(List.of("2|1"), sql.lines("WITH w AS (SELECT count(*) FROM entries), v AS (VALUES (1)) "
                + "SELECT count, column1 FROM w, v"));
        assertEquals(List.of("F0001"), sql.lines("SELECT max FROM (SELECT max(upper(name)) FROM entries GROUP BY size "
                + "UNION SELECT 'A') u WHERE max > 'F0000'"));
        assertEquals(List.of("F0000|f0000"),
                sql.lines("SELECT upper, name FROM (SELECT *, upper(name), CAST(size AS VARCHAR) FROM entries) e "
                        + "WHERE size = 0 ORDER BY name LIMIT 1"));
        assertEquals(List.of("0|1"), sql.lines("SELECT * FROM (SELECT CAST(size AS VARCHAR), size + 1 FROM entries "
                + "GROUP BY size) t ORDER BY 1 LIMIT 1"));
        assertEquals(List.of("f0000|f0001"), sql.lines("SELECT e.name, l.max FROM entries e, LATERAL (SELECT max(name) "
                + "FROM entries WHERE name >= e.name) l ORDER BY 1 LIMIT 1"));
    }

    @Test
    void jdbcEscapesArePlainSql() {
        files(2);
        assertEquals(List.of("ABC|2|3|  x|3"),
                sql.lines("SELECT {fn UCASE('abc')}, {fn locate('b', {fn lcase('ABC')})}, "
                        + "{fn LOCATE('b', 'bcb', 2)}, {fn CONCAT({fn SPACE(2)}, 'x')}, {fn CONVERT('3', SQL_INTEGER)}"));
        assertEquals(List.of("2"),
                sql.lines("SELECT count(*) FROM {oj entries e LEFT OUTER JOIN inodes i ON e.inode = i.inode} "
                        + "WHERE e.name LIKE 'f!_%' {escape '!'} OR e.name LIKE 'f%' {limit 5}"));
        assertEquals(List.of("m|{fn x}"), sql.lines("SELECT {fn DATABASE()}, '{fn x}'"));
        for (String wrong : List.of("SELECT {fn", "SELECT {fn LOCATE('a')}", "SELECT {fn SPACE}", "SELECT {",
                "SELECT }",
                "SELECT {call x()}", "SELECT {fn CONVERT(1)}", "SELECT {fn CONVERT('a', nothing)}",
                "SELECT CONVERT('a', x)")) {
            assertFalse(sql.failure(wrong).sqlState().equals("XX000"), wrong);
        }
    }

    @Test
    void aPlanIsMadeOnceAndServesEveryValue() {
        files(5);
        PreparedSql first = sql.session.prepare("SELECT size FROM entries WHERE name = ?");
        PreparedSql second = sql.openSession().prepare("SELECT size FROM entries WHERE name = ?");
        assertTrue(((Prepared) first).plan() == ((Prepared) second).plan());
        for (int i = 0; i < 5; i++) {
            assertEquals((long) i, sql.value("SELECT size FROM entries WHERE name = ?", "f000" + i));
        }
    }

    @Test
    void identifiersMatchWithoutRegardToCase() {
        files(1);
        for (String query : List.of("select NAME from ENTRIES", "SELECT Name FROM Entries",
                "SELECT \"name\" FROM \"entries\"", "SELECT \"NAME\" FROM \"NOKV\".\"ENTRIES\"",
                "SELECT e.name FROM nokv.entries AS E")) {
            assertEquals(List.of("f0000"), sql.lines(query), query);
        }
        assertEquals(List.of("name", "total"), sql.columns("SELECT NAME, size AS Total FROM entries"));
        assertEquals(List.of("Total"), sql.columns("SELECT size AS \"Total\" FROM entries"));
    }

    @Test
    void columnsWithoutANameHaveAReadableOne() {
        assertEquals(List.of("count", "max", "column3", "upper", "size", "varchar", "case", "max_8", "row_number"),
                sql.columns(
                        "SELECT count(*), max(size), 1 + 1, upper('a'), min(size)::text AS size, 7::text, CASE WHEN TRUE THEN 1 END, max(mode), "
                                + "row_number() OVER (ORDER BY count(*)) FROM entries"));
        assertEquals(List.of("min", "count"), sql.columns(
                "WITH t AS (SELECT 1 AS a) SELECT min(a), count(*) FROM t UNION SELECT 1, 2 ORDER BY 1 LIMIT 1"));
        assertEquals(List.of("name", "column2"),
                sql.columns("SELECT * FROM (SELECT name, 1 + 1 FROM entries) t"));
        assertEquals(List.of("translate"), sql.columns("SELECT translate('abc', 'a', 'x')"));
    }

    @Test
    void columnsCarryBareTypesAndTheirTable() {
        List<Column> columns = sql.session
                .prepare("SELECT name, inode, mtime, mode, name_bytes, size * 1.5 AS x, NULL AS n FROM entries")
                .columns();
        assertEquals(
                List.of(Column.Type.VARCHAR, Column.Type.BIGINT, Column.Type.TIMESTAMP, Column.Type.INTEGER,
                        Column.Type.VARBINARY, Column.Type.DECIMAL, Column.Type.NULL),
                columns.stream().map(Column::type).toList());
        assertEquals("entries", columns.getFirst().table());
        assertFalse(columns.getFirst().nullable());
        assertEquals(3, columns.get(2).precision());
    }

    @Test
    void textIsUtf8Everywhere() {
        sql.fs.file(NamespaceUnderTest.ROOT, "Ünïcode-日本-\uD83D\uDE00");
        String get = "SELECT name FROM entries WHERE mount = 'm' AND parent = 16777216 AND name = ";
        assertEquals(List.of("Ünïcode-日本-\uD83D\uDE00"), sql.lines(get + "'Ünïcode-日本-\uD83D\uDE00'"));
        assertEquals(1, sql.rows(get + "U&'\\00DCn\\00EFcode-\\65E5\\672C-\\D83D\\DE00'").size());
        assertEquals(1, sql.rows(get + "?", "Ünïcode-日本-\uD83D\uDE00").size());
        assertEquals(1, sql.rows("SELECT 1 FROM entries WHERE name LIKE 'Ünï%' AND name > '\uFFFD'"
                + " OR name LIKE '%\uD83D\uDE00'").size());
    }

    @Test
    void halfACharacterIsNoName() {
        sql.fs.file(NamespaceUnderTest.ROOT, "?");
        String get = "SELECT name FROM entries WHERE mount = 'm' AND parent = 16777216 AND name = ?";
        assertEquals(List.of("?"), sql.lines(get, "?"));
        assertEquals(List.of(), sql.lines(get, "\uD83D"), "Java writes it as '?' in UTF-8");
        assertEquals("NSNAM", sql.state("INSERT INTO dentries (parent, name) VALUES (16777216, ?)", "a\uDE00b"));
        assertEquals(1L, sql.value("SELECT count(*) FROM dentries"));
    }

    @Test
    void aStatementHasLimits() {
        assertEquals("54000", sql.state("SELECT '" + "x".repeat(1 << 20) + "'"));
        assertEquals(1, sql.rows("SELECT " + "(".repeat(200) + "1" + ")".repeat(200)).size());
        assertEquals("54001", sql.state("SELECT " + "(".repeat(201) + "1" + ")".repeat(201)));
        assertEquals("54001", sql.state("SELECT " + "1 + ".repeat(20_000) + "1"));
        assertEquals("54001", sql.state("SELECT " + "NOT ".repeat(20_000) + "TRUE"));
    }

    @Test
    @Tag(Tier.INTEGRATION)
    void longChainsOfOrAreNoDeepTrees() {
        files(20);
        String chain = IntStream.range(0, 3000).mapToObj(i -> "(size = " + i * 3 + " AND uid = 0)")
                .collect(Collectors.joining(" OR "));
        assertEquals(7L, sql.value("SELECT count(*) FROM entries WHERE " + chain));
    }

    @Test
    @Tag(Tier.INTEGRATION)
    void sortsGroupsAndJoinsHaveABudget() {
        files(3);
        String many = IntStream.range(0, 70).mapToObj(i -> "(" + i + ")").collect(Collectors.joining(", "));
        String huge = "(SELECT c.i || repeat('x', 1000) AS t FROM (VALUES " + many + ") a(i), (VALUES " + many
                + ") b(i), (VALUES " + many + ") c(i))";
        try (NokvSqlEngine diskless = NokvSqlEngine.open(sql.fs.namespace(), sql.ports, Long.MAX_VALUE, 0, null);
                SqlSession session = diskless.open(new SqlEngine.SessionOptions(NamespaceUnderTest.MOUNT, ""))) {
            assertEquals("53400", sql.failure(session, "SELECT t, row_number() OVER () FROM " + huge).sqlState());
            assertEquals("53400",
                    sql.failure(session, "SELECT t, row_number() OVER (PARTITION BY t) FROM " + huge).sqlState());
            assertEquals("53400", sql.failure(session, "SELECT * FROM " + huge + " ORDER BY t").sqlState());
        }
        assertEquals(1, sql.rows("SELECT * FROM " + huge + " ORDER BY t LIMIT 1").size());
        assertEquals(343_000L, sql.value("SELECT count(*) FROM " + huge));
    }

    @Test
    void aLimitStopsTheScan() {
        files(2000);
        assertEquals(3, sql.rows("SELECT name FROM entries WHERE mount = 'm' LIMIT 3").size());
        assertEquals(List.of("Limit fetch 3", "  PrefixScan entries key[mount = 'm'] columns(name)"),
                sql.explain("SELECT name FROM entries WHERE mount = 'm' LIMIT 3"));
        assertEquals(2000, sql.rows("SELECT name FROM entries").size());
        assertEquals(List.of("f1999", "f1998"), sql.lines("SELECT name FROM entries ORDER BY size DESC LIMIT 2"));
    }

    @Test
    void lookupsWorkInManyBatches() {
        files(3000);
        assertEquals(3000, sql.rows("SELECT d.name, i.size FROM dentries d JOIN inodes i ON i.mount = d.mount AND"
                + " i.inode = d.inode WHERE d.mount = 'm' AND d.parent = 16777216").size());
        assertEquals(4498500L,
                sql.value("SELECT sum(i.size)::bigint FROM dentries d JOIN inodes i ON i.mount = d.mount AND"
                        + " i.inode = d.inode WHERE d.mount = 'm' AND d.parent = 16777216"));
    }

    @Test
    void everyStateIsFiveCharactersAndNoneIsSuccess() {
        for (SqlState state : SqlState.values()) {
            assertTrue(state.code().matches("[0-9A-Z]{5}"), state.name());
            assertFalse(state.code().startsWith("00"), state.name());
        }
        for (Reason reason : Reason.values()) {
            assertFalse(SqlState.of(reason).code().isEmpty());
        }
    }

    @Test
    void messagesCarryNoClassNames() {
        List<String> wrong = List.of("SELEC 1", "SELECT nope(1)", "SELECT * FROM nope", "SELECT 1/0",
                "SELECT cast('x' AS INT)",
                "SELECT * FROM READDIRPLUS('/nope')", "SELECT name FROM entries GROUP BY size", "SELECT ? + ?",
                "SELECT * FROM SUBTREE('/', 'x')", "INSERT INTO entries (parent, name) VALUES (5, 'x')",
                "SELECT '\u0000", "SELECT \uD800", "", ";", "--", "/*",
                "SELECT 1 FROM entries WHERE name LIKE 'a' ESCAPE 'ab'");
        for (String statement : wrong) {
            String message = sql.failure(statement).getMessage();
            assertFalse(message.matches("(?s).*(calcite|Exception|io\\.nokv|java\\.|\\tat ).*"),
                    statement + ": " + message);
            assertFalse(sql.failure(statement).sqlState().equals("XX000"), statement + ": " + message);
        }
    }

    private static List<String> values(List<List<Object>> rows, int column) {
        return rows.stream().map(row -> (String) row.get(column)).toList();
    }

    @Test
    void namePatternsAreThoseOfJdbc() {
        SqlCatalog catalog = sql.session.catalog();
        Map.of("DENT%", List.of("dentries"), "%t_i%es", List.of("dentries", "entries", "kept_attributes"),
                "open\\_files", List.of("open_files"), "fil\\_s", List.of(), "", List.of(), "files\\", List.of(),
                "%e".repeat(50), List.of())
                .forEach((pattern, names) -> assertEquals(names, values(catalog.tables(null, pattern, null), 2),
                        pattern));
    }

    @Test
    void theCatalogNamesTablesKeysAndFunctions() {
        try (SqlUnderTest own = SqlUnderTest.open(TestStore.KV)) {
            SqlCatalog catalog = own.session.catalog();
            assertEquals(List.of("ALL_MOUNTS", "NOKV", "PUBLIC"), values(catalog.schemas(null), 0));
            List<String> tables = values(catalog.tables(null, null, null), 2);
            assertEquals(
                    Set.of("mounts", "dentries", "inodes", "entries", "files", "xattrs", "contents", "extents",
                            "indexes",
                            "quotas",
                            "owner_quotas", "snapshots", "subtrees", "sessions", "open_files", "locks", "changes",
                            "journals", "consumers", "sources", "set_aside_changes", "imports", "unread_directories",
                            "kept_attributes", "nodes", "regions",
                            "stores", "root_events", "transaction_locks"),
                    Set.copyOf(tables));
            for (String table : tables) {
                List<List<Object>> columns = catalog.columns(null, table, null);
                assertEquals(values(columns, 3), own.columns("SELECT * FROM " + table));
                assertEquals(values(columns, 5), own.session.prepare("SELECT * FROM " + table).columns().stream()
                        .map(column -> JdbcType.of(column.type()).name()).toList());
                catalog.primaryKeys(null, table)
                        .forEach(key -> assertEquals(key.get(3), columns.get((Short) key.get(4) - 1).get(3)));
            }
            assertEquals(List.of("mount", "parent", "name"), values(catalog.indexes(null, "entries", true), 8));
            List<String> functions = values(catalog.functions(null, null), 2);
            assertTrue(functions.containsAll(List.of("READDIRPLUS", "SUBTREE", "DU", "PATH_OF", "INODE_OF")));
        }
    }

    @Test
    void anUnknownMountIsRefusedAndWarmUpWorks() {
        sql.engine.warmUp();
        var options = new io.nokv.sql.api.SqlEngine.SessionOptions("none", "");
        assertEquals("NSMNT",
                assertThrows(io.nokv.sql.api.SqlFailure.class, () -> sql.engine.open(options)).sqlState());
    }

    @Test
    void nothingThatCalciteCouldLoadIsOnTheClassPath() {
        for (String name : List.of("org.apache.commons.dbcp2.BasicDataSource", "com.google.uzaygezen.core.Content",
                "com.yahoo.sketches.hll.HllSketch", "org.pentaho.aggdes.model.Aggregate",
                "org.locationtech.proj4j.CRSFactory", "com.fasterxml.jackson.dataformat.yaml.YAMLFactory")) {
            assertThrows(ClassNotFoundException.class, () -> Class.forName(name), name);
        }
        assertEquals(1, sql.rows("SELECT 1").size());
    }

    @Test
    void unknownTypesAreNoObjects() {
        for (String type : List.of("nope", "nokv.nope", "a.b.nope")) {
            assertEquals("42704", sql.state("SELECT CAST(1 AS " + type + ")"), type);
        }
    }
}
