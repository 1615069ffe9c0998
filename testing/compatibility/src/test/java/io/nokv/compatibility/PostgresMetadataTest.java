package io.nokv.compatibility;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.testing.Tier;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What PostgreSQL's JDBC driver, and tools over it, ask the catalog. */
@Tag(Tier.SYSTEM)
class PostgresMetadataTest {
    @RegisterExtension
    static final RunningServer SERVER = new RunningServer();

    private interface Question {
        ResultSet ask(DatabaseMetaData metadata) throws SQLException;
    }

    private static List<String> answer(Question question, String... columns) throws SQLException {
        List<String> rows = new ArrayList<>();
        try (Connection c = DriverManager.getConnection(SERVER.postgresUrl());
                ResultSet answer = question.ask(c.getMetaData())) {
            while (answer.next()) {
                StringBuilder row = new StringBuilder();
                for (String column : columns) {
                    row.append(row.isEmpty() ? "" : " ").append(answer.getString(column));
                }
                rows.add(row.toString());
            }
        }
        return rows;
    }

    @Test
    void tablesAndColumnsAreListed() throws SQLException {
        assertEquals(List.of("nokv entries TABLE"),
                answer(m -> m.getTables(null, "nokv", "entr%", new String[]{"TABLE"}),
                        "TABLE_SCHEM", "TABLE_NAME", "TABLE_TYPE"));
        assertEquals(List.of("parent int8 0", "name varchar 0", "inode int8 0"),
                answer(m -> m.getColumns(null, "nokv", "dentries", null), "COLUMN_NAME", "TYPE_NAME", "NULLABLE")
                        .subList(1, 4));
    }

    /** Metabase and others join the two. */
    @Test
    void theInformationSchemaAndTheCatalogNameTheSameSchemas() throws SQLException {
        try (Connection c = DriverManager.getConnection(SERVER.postgresUrl());
                Statement s = c.createStatement();
                ResultSet found = s
                        .executeQuery("SELECT c.column_name, current_schema FROM information_schema.columns c"
                                + " JOIN pg_catalog.pg_namespace n ON n.nspname = c.table_schema"
                                + " JOIN pg_catalog.pg_class r ON r.relnamespace = n.oid AND r.relname = c.table_name"
                                + " WHERE c.table_schema = 'nokv' AND c.table_schema = ANY(current_schemas(true))"
                                + " AND c.table_name = 'dentries' AND c.ordinal_position = 1")) {
            assertTrue(found.next());
            assertEquals("mount public", found.getString(1) + " " + found.getString(2));
        }
    }

    @Test
    void schemasDatabasesAndTypesAreListed() throws SQLException {
        assertEquals(List.of("all_mounts", "information_schema", "nokv", "pg_catalog", "public"),
                answer(DatabaseMetaData::getSchemas, "TABLE_SCHEM"));
        assertEquals(List.of("default"), answer(DatabaseMetaData::getCatalogs, "TABLE_CAT"));
        assertEquals(List.of("int8 -5"), answer(DatabaseMetaData::getTypeInfo, "TYPE_NAME", "DATA_TYPE").stream()
                .filter("int8 -5"::equals).toList());
    }

    @Test
    void keysAndIndexesAreListed() throws SQLException {
        assertEquals(List.of("mount 1 entries_pk", "parent 2 entries_pk", "name 3 entries_pk"),
                answer(m -> m.getPrimaryKeys(null, "nokv", "entries"), "COLUMN_NAME", "KEY_SEQ", "PK_NAME"));
        assertEquals(List.of("entries_pk f 1 mount A", "entries_pk f 2 parent A", "entries_pk f 3 name A"),
                answer(m -> m.getIndexInfo(null, "nokv", "entries", true, false), "INDEX_NAME", "NON_UNIQUE",
                        "ORDINAL_POSITION", "COLUMN_NAME", "ASC_OR_DESC"));
        assertEquals(List.of("mount", "inode"), answer(
                m -> m.getBestRowIdentifier(null, "nokv", "inodes", DatabaseMetaData.bestRowSession, true),
                "COLUMN_NAME"));
        assertEquals(List.of(), answer(m -> m.getImportedKeys(null, "nokv", "entries"), "FK_NAME"));
        try (Connection c = DriverManager.getConnection(SERVER.postgresUrl())) {
            assertTrue(c.getMetaData().getSQLKeywords().contains("limit"));
        }
    }

    private static List<String> values(String query) throws SQLException {
        return answer(m -> m.getConnection().createStatement().executeQuery(query), "v");
    }

    /** The means by which Grafana finds tables and their columns. */
    @Test
    void theSearchPathAndQualifiedNamesAreTakenApart() throws SQLException {
        String path = "string_to_array(current_setting('search_path'), ',')";
        assertEquals(List.of("nokv"), values(
                "SELECT table_schema AS v FROM information_schema.tables WHERE table_name = (parse_ident('x.Entries'))[2]"
                        + " AND table_schema IN (SELECT trim(p[n]) FROM " + path + " p, generate_series(array_lower("
                        + path + ", 1), 9) AS n)"));
        assertEquals(List.of("{a,\"\",NULL} {} {a,b} {\"A. b\",c}"),
                values("SELECT string_to_array('a..x', '.', 'x')::text || ' ' || string_to_array('', '.')::text"
                        + " || ' ' || string_to_array('ab', NULL)::text || ' ' || parse_ident('\"A. b\" . C')::text AS v"));
        assertEquals("22023",
                assertThrows(SQLException.class, () -> values("SELECT parse_ident('a.') AS v")).getSQLState());
    }

    /** The means by which Metabase finds the comments of columns. */
    @Test
    void aComputedNameBecomesTheNumberOfItsTable() throws SQLException {
        assertEquals(List.of("Mount name"),
                values("SELECT col_description(format('%I.%I', table_schema, table_name)::regclass::oid, 1) AS v"
                        + " FROM information_schema.tables WHERE table_schema = 'nokv' AND table_name = 'dentries'"));
    }

    @Test
    void anIntervalMayHaveItsUnitInTheText() throws SQLException {
        assertEquals(List.of("2025-01-26 02:00:30"),
                values("SELECT to_char(timestamp '2026-01-31 00:00:00' + interval '1 month' + INTERVAL '-412 day'"
                        + " + interval '2 Weeks' + interval '2 hours' + interval '30 seconds', 'YYYY-MM-DD HH24:MI:SS') AS v"));
    }
}
