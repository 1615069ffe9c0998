package io.nokv.server.ways;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.testing.Tier;
import java.nio.file.Path;
import java.sql.CallableStatement;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What DatabaseMetaData says of SQL is what SQL does: each capability has a statement that needs it. */
@Tag(Tier.CLUSTER)
class CapabilitiesTest {
    /** Functions of the JDBC specification, as an escape calls them. */
    private static final Map<String, List<String>> FUNCTIONS = Map.of("getNumericFunctions",
            List.of("ABS(1)", "ACOS(1)", "ASIN(1)", "ATAN(1)", "ATAN2(1, 2)", "CEILING(1)", "COS(1)", "COT(1)",
                    "DEGREES(1)", "EXP(1)", "FLOOR(1)", "LOG(1)", "LOG10(1)", "MOD(1, 2)", "PI()", "POWER(1, 2)",
                    "RADIANS(1)", "RAND(1)", "ROUND(1, 2)", "SIGN(1)", "SIN(1)", "SQRT(1)", "TAN(1)",
                    "TRUNCATE(1, 2)"),
            "getStringFunctions",
            List.of("ASCII('a')", "CHAR(65)", "CHAR_LENGTH('a')", "CHARACTER_LENGTH('a')", "CONCAT('a', 'b')",
                    "DIFFERENCE('a', 'b')", "INSERT('a', 1, 1, 'b')", "LCASE('a')", "LEFT('a', 1)", "LENGTH('a')",
                    "LOCATE('a', 'b')", "LTRIM('a')", "OCTET_LENGTH('a')", "POSITION('a' IN 'b')", "REPEAT('a', 1)",
                    "REPLACE('a', 'b', 'c')", "RIGHT('a', 1)", "RTRIM('a')", "SOUNDEX('a')", "SPACE(1)",
                    "SUBSTRING('a', 1, 1)", "UCASE('a')"),
            "getTimeDateFunctions",
            List.of("CURRENT_DATE()", "CURRENT_TIME()", "CURRENT_TIMESTAMP()", "CURDATE()", "CURTIME()",
                    "DAYNAME(DATE '2026-02-02')", "DAYOFMONTH(DATE '2026-02-02')", "DAYOFWEEK(DATE '2026-02-02')",
                    "DAYOFYEAR(DATE '2026-02-02')", "EXTRACT(YEAR FROM DATE '2026-02-02')", "HOUR(NOW())",
                    "MINUTE(NOW())", "MONTH(DATE '2026-02-02')", "MONTHNAME(DATE '2026-02-02')", "NOW()",
                    "QUARTER(DATE '2026-02-02')", "SECOND(NOW())", "TIMESTAMPADD(SQL_TSI_DAY, 1, NOW())",
                    "TIMESTAMPDIFF(SQL_TSI_DAY, NOW(), NOW())", "WEEK(DATE '2026-02-02')",
                    "YEAR(DATE '2026-02-02')"),
            "getSystemFunctions", List.of("DATABASE()", "IFNULL(NULL, 1)", "USER()"));

    private static final Map<String, String> STATEMENTS = Map.ofEntries(
            Map.entry("supportsColumnAliasing", "SELECT 1 AS a"),
            Map.entry("supportsTableCorrelationNames", "SELECT e.name FROM entries e"),
            Map.entry("supportsExpressionsInOrderBy", "SELECT name FROM entries ORDER BY size + 1"),
            Map.entry("supportsOrderByUnrelated", "SELECT name FROM entries ORDER BY size"),
            Map.entry("supportsGroupBy", "SELECT type FROM entries GROUP BY type"),
            Map.entry("supportsGroupByUnrelated", "SELECT count(*) FROM entries GROUP BY type"),
            Map.entry("supportsGroupByBeyondSelect", "SELECT type FROM entries GROUP BY type, size"),
            Map.entry("supportsLikeEscapeClause", "SELECT 1 FROM entries WHERE name LIKE 'a!%' ESCAPE '!'"),
            Map.entry("supportsOuterJoins", "SELECT 1 FROM entries a LEFT JOIN inodes b ON a.inode = b.inode"),
            Map.entry("supportsFullOuterJoins", "SELECT 1 FROM entries a FULL JOIN inodes b ON a.inode = b.inode"),
            Map.entry("supportsLimitedOuterJoins",
                    "SELECT 1 FROM {oj entries a LEFT OUTER JOIN inodes b ON a.inode = b.inode}"),
            Map.entry("supportsSubqueriesInComparisons",
                    "SELECT 1 FROM entries WHERE size = (SELECT max(size) FROM entries)"),
            Map.entry("supportsSubqueriesInExists", "SELECT 1 WHERE EXISTS (SELECT 1 FROM entries)"),
            Map.entry("supportsSubqueriesInIns", "SELECT 1 WHERE 1 IN (SELECT size FROM entries)"),
            Map.entry("supportsSubqueriesInQuantifieds", "SELECT 1 WHERE 1 < ANY (SELECT size FROM entries)"),
            Map.entry("supportsCorrelatedSubqueries",
                    "SELECT 1 FROM entries e WHERE EXISTS (SELECT 1 FROM inodes i WHERE i.inode = e.inode)"),
            Map.entry("supportsUnion", "SELECT 1 UNION SELECT 2"),
            Map.entry("supportsUnionAll", "SELECT 1 UNION ALL SELECT 2"),
            Map.entry("supportsSelectForUpdate", "SELECT name FROM entries FOR UPDATE"),
            Map.entry("supportsSchemasInDataManipulation", "SELECT 1 FROM nokv.entries"),
            // As in PostgreSQL, a name may start with the current database, but cannot select another one.
            Map.entry("supportsCatalogsInDataManipulation", "SELECT 1 FROM second.nokv.entries"),
            Map.entry("supportsCatalogsInTableDefinitions", "CREATE TABLE second.nokv.t (a INTEGER)"),
            Map.entry("supportsSavepoints", "SAVEPOINT s"),
            Map.entry("supportsAlterTableWithAddColumn", "ALTER TABLE altered ADD COLUMN a INTEGER"),
            Map.entry("supportsAlterTableWithDropColumn", "ALTER TABLE altered DROP COLUMN size"),
            Map.entry("supportsPositionedDelete", "DELETE FROM entries WHERE CURRENT OF c"),
            Map.entry("supportsPositionedUpdate", "UPDATE entries SET size = 1 WHERE CURRENT OF c"));

    @TempDir
    Path directory;

    private static boolean works(Statement s, String sql) {
        try {
            s.execute(sql);
            return true;
        } catch (SQLException e) {
            return false;
        }
    }

    private static Object ask(DatabaseMetaData m, String method) throws ReflectiveOperationException {
        return DatabaseMetaData.class.getMethod(method).invoke(m);
    }

    @Test
    void capabilitiesAreThoseOfTheStatements() throws Exception {
        try (OpenWay open = Way.MEMORY.open(directory);
                Connection c = open.connect();
                Statement s = c.createStatement()) {
            s.execute("CREATE TABLE nokv.altered (k INTEGER, size BIGINT)");
            s.execute("INSERT INTO mounts (mount) VALUES ('second')");
            Map<String, Boolean> told = new TreeMap<>();
            Map<String, Boolean> found = new TreeMap<>();
            for (Map.Entry<String, String> entry : STATEMENTS.entrySet()) {
                told.put(entry.getKey(), (Boolean) ask(c.getMetaData(), entry.getKey()));
                // SAVEPOINT needs a transaction.
                c.setAutoCommit(!entry.getKey().equals("supportsSavepoints"));
                found.put(entry.getKey(), works(s, entry.getValue()));
            }
            assertEquals(lines(found), lines(told));
            try (CallableStatement call = c.prepareCall("{call du('/')}")) {
                assertTrue(call.execute() && c.getMetaData().supportsStoredProcedures());
            }
            assertTrue(c.getMetaData().supportsSchemasInTableDefinitions());
            // Whether a table may not be its own correlation name.
            assertEquals(!works(s, "SELECT 1 FROM entries entries"),
                    c.getMetaData().supportsDifferentTableCorrelationNames());
        }
    }

    private static String lines(Map<String, Boolean> capabilities) {
        return capabilities.entrySet().stream().map(Object::toString).collect(Collectors.joining("\n"));
    }

    /** As in pgJDBC, every column is writable, so tools decide by the table which ones they offer to edit. */
    @Test
    void onlyColumnsOfTablesHaveATable() throws Exception {
        try (OpenWay open = Way.MEMORY.open(directory);
                Connection c = open.connect();
                Statement s = c.createStatement()) {
            ResultSetMetaData m = s.executeQuery("SELECT size AS bytes, size + 1 FROM entries").getMetaData();
            assertEquals("entries", m.getTableName(1));
            assertEquals("", m.getTableName(2));
            assertEquals(List.of(true, false, true, false),
                    List.of(m.isWritable(1), m.isReadOnly(1), m.isWritable(2), m.isReadOnly(2)));
            assertEquals("", c.getMetaData().getUserName());
        }
    }

    @Test
    void functionsAreThoseThatEscapesCall() throws Exception {
        try (OpenWay open = Way.MEMORY.open(directory);
                Connection c = open.connect();
                Statement s = c.createStatement()) {
            for (Map.Entry<String, List<String>> kind : FUNCTIONS.entrySet()) {
                String working = kind.getValue().stream().filter(call -> works(s, "SELECT {fn " + call + "}"))
                        .map(call -> call.replaceFirst("\\(.*", "")).sorted().collect(Collectors.joining(","));
                String told = Arrays.stream(((String) ask(c.getMetaData(), kind.getKey())).split(",")).sorted()
                        .collect(Collectors.joining(","));
                assertEquals(working, told, kind.getKey());
            }
        }
    }
}
