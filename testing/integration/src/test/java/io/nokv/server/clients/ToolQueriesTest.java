package io.nokv.server.clients;

import static io.nokv.server.clients.ClientServer.columns;
import static io.nokv.server.clients.ClientServer.execute;
import static io.nokv.server.clients.ClientServer.rows;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.testing.Tier;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Queries with the tables, functions and syntax that Metabase, Grafana and DBeaver use. The programs themselves are not run. */
@Tag(Tier.SYSTEM)
class ToolQueriesTest {
    @RegisterExtension
    static final ClientServer SERVER = new ClientServer();

    private Connection connection;

    @BeforeEach
    void connect() throws SQLException {
        connection = SERVER.connect("ada");
    }

    @AfterEach
    void disconnect() throws SQLException {
        connection.close();
    }

    private void check(String expected, String query, Object... parameters) throws SQLException {
        assertEquals(expected, String.join(", ", rows(connection, query, parameters)), query);
    }

    /** Returns some columns of a query that has one bigint parameter. */
    private List<String> some(String query, long parameter, String... names) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(query)) {
            statement.setLong(1, parameter);
            return columns(statement.executeQuery(), names);
        }
    }

    @Test
    void metabaseSynchronizesTheSchema() throws SQLException {
        connection.setReadOnly(true);
        connection.setTransactionIsolation(Connection.TRANSACTION_READ_UNCOMMITTED);
        execute(connection, "SET SESSION TIMEZONE TO 'UTC'", "SET ROLE NONE");
        check("UTC", "show timezone;");
        check("", "SELECT typname FROM pg_type WHERE oid IN (SELECT DISTINCT enumtypid FROM pg_enum)");
        check("nokv|mounts|TABLE|t|null",
                """
                        SELECT "s"."nspname" AS "schema", "r"."relname" AS "name", CASE "r"."relkind" WHEN 'r' THEN 'TABLE' ELSE NULL END AS "type",
                            "note"."description" IS NOT NULL, NULLIF("counts"."n_live_tup", ?) AS "rows"
                        FROM "pg_catalog"."pg_class" AS "r" INNER JOIN "pg_catalog"."pg_namespace" AS "s" ON "s"."oid" = "r"."relnamespace"
                        LEFT JOIN "pg_description" AS "note" ON "note"."objoid" = "r"."oid" AND "note"."objsubid" = 0 AND "note"."classoid" = 'pg_class'::regclass
                        LEFT JOIN "pg_stat_user_tables" AS "counts" ON "counts"."schemaname" = "s"."nspname" AND "counts"."relname" = "r"."relname"
                        WHERE "s"."nspname" !~ ? AND r.relkind in ('r', 'v') AND "s"."nspname" IN (?) AND "r"."relname" IN (?)
                        ORDER BY "type" ASC, "schema" ASC""",
                0, "^pg_", "nokv", "mounts");
        check("null|entries|t|t, null|nodes|f|f, null|snapshots|t|f",
                """
                        with rights as (select NULL as role, o.name as table,
                                pg_catalog.has_any_column_privilege(current_user, '"' || replace(o.schemaname, '"', '""') || '"."' || o.name || '"', 'select') as select,
                                pg_catalog.has_table_privilege(current_user, o.schemaname || '.' || o.name, 'delete') as delete
                            from (select schemaname, tablename as name from pg_tables union select schemaname, viewname from pg_views
                                union select schemaname, matviewname from pg_matviews) o
                            where o.schemaname = 'nokv' and pg_catalog.has_schema_privilege(current_user, o.schemaname, 'usage'))
                        select r.* from rights r where r.table in ('entries', 'nodes', 'snapshots') order by 2""");
        check("mount|varchar|0|t|Mount name|t|f, state|varchar|3|f|ACTIVE or RETIRED|t|f",
                """
                        SELECT c.column_name, CASE WHEN c.udt_schema IN ('public', 'pg_catalog') THEN FORMAT('%s', c.udt_name) END, c.ordinal_position - 1 AS "position",
                            k.column_name IS NOT NULL AS "pk??",
                            COL_DESCRIPTION(CAST(CAST(FORMAT('%I.%I', CAST(c.table_schema AS TEXT), CAST(c.table_name AS TEXT)) AS REGCLASS) AS OID), c.ordinal_position),
                            (column_default IS NULL OR LOWER(column_default) = 'null') AND is_nullable = 'NO' AND is_identity = 'NO', is_generated = 'ALWAYS'
                        FROM information_schema.columns c LEFT JOIN (SELECT u.table_schema, u.table_name, u.column_name
                            FROM information_schema.table_constraints t JOIN information_schema.key_column_usage u
                            ON (t.constraint_name = u.constraint_name AND t.table_schema = u.table_schema) WHERE t.constraint_type = 'PRIMARY KEY') k
                            ON k.table_schema = c.table_schema AND k.table_name = c.table_name AND k.column_name = c.column_name
                        WHERE c.table_schema IN (?) AND c.table_name IN (?) AND c.ordinal_position IN (1, 4)
                        UNION ALL SELECT a.attname, FORMAT('%s', t.typname), a.attnum - 1, FALSE, NULL, FALSE, FALSE
                        FROM pg_class r JOIN pg_attribute a ON a.attrelid = r.oid JOIN pg_type t ON t.oid = a.atttypid WHERE r.relkind = 'm'
                        ORDER BY "position" ASC""",
                "nokv", "mounts");
        check("mount, name, parent",
                """
                        SELECT a.attname FROM pg_constraint k JOIN pg_attribute a ON a.attrelid = k.conrelid
                        WHERE k.contype = 'p'::char AND a.attnum = ANY(k.conkey) AND k.conrelid = 'entries'::regclass ORDER BY 1""");
        check("mount",
                """
                        SELECT TRIM(BOTH '"' FROM PG_CATALOG.PG_GET_INDEXDEF(k.index, k.pos, FALSE))
                        FROM (SELECT indexrelid AS index, (INFORMATION_SCHEMA._PG_EXPANDARRAY(indkey)).n AS pos FROM pg_index
                            WHERE PG_CATALOG.PG_GET_EXPR(indpred, indrelid) IS NULL AND indrelid = 'xattrs'::regclass) AS k WHERE k.pos = 1""");
    }

    @Test
    void metabaseSamplesAndSummarizes() throws SQLException {
        execute(connection, "SET SESSION TIMEZONE TO 'UTC'");
        check("", "SELECT TRUE AS \"_\" FROM \"nokv\".\"entries\" WHERE 1 <> 1 LIMIT 0");
        check("c|300",
                """
                        SELECT "source"."sample" AS "sample", "source"."size" AS "size" FROM (SELECT SUBSTRING("nokv"."entries"."name", 1, 1234) AS "sample",
                            "nokv"."entries"."size" AS "size" FROM "nokv"."entries") AS "source" WHERE "source"."size" > 20 LIMIT 10000""");
        check("2026-02-01 00:00:00+00|1|20, 2026-03-01 00:00:00+00|1|300",
                """
                        -- Metabase:: userID: 1
                        SELECT DATE_TRUNC('month', "nokv"."entries"."mtime") AS "mtime", COUNT(*) AS "count", SUM("nokv"."entries"."size") AS "sum"
                        FROM "nokv"."entries" WHERE "nokv"."entries"."size" > 1 AND "nokv"."entries"."mtime" < CAST((NOW() + INTERVAL '100 year') AS date)
                        GROUP BY DATE_TRUNC('month', "nokv"."entries"."mtime") ORDER BY DATE_TRUNC('month', "nokv"."entries"."mtime") ASC""");
        check("2026-02-01 00:00:00+00|2|2.5",
                """
                        SELECT CAST(DATE_TRUNC('week', (mtime + INTERVAL '1 day')) AS date)::timestamptz + INTERVAL '-1 day',
                            CAST(extract(dow from mtime) AS integer) + 1, CAST(size AS DOUBLE PRECISION) / NULLIF(CAST(8 AS DOUBLE PRECISION), 0.0)
                        FROM entries WHERE LOWER(name) LIKE ?""",
                "b%");
    }

    @Test
    void grafanaFindsTablesAndDrawsSeries() throws SQLException {
        String inPath = """
                quote_ident(table_schema) IN (SELECT CASE WHEN trim(p[n]) = '"$user"' THEN user ELSE trim(p[n]) END
                    FROM generate_series(array_lower(string_to_array(current_setting('search_path'), ','), 1),
                        array_upper(string_to_array(current_setting('search_path'), ','), 1)) as n,
                    string_to_array(current_setting('search_path'), ',') p)""";
        check("1500", "SELECT current_setting('server_version_num')::int/100 as version");
        check("", "SELECT extversion FROM pg_extension WHERE extname = 'timescaledb'");
        check("mounts, all_mounts.mounts", "SELECT CASE WHEN " + inPath + " THEN quote_ident(table_name)"
                + " ELSE quote_ident(table_schema) || '.' || quote_ident(table_name) END AS \"table\" FROM information_schema.tables"
                + " WHERE table_name = 'mounts' ORDER BY CASE WHEN " + inPath + " THEN 0 ELSE 1 END, 1");
        for (String table : List.of("'mounts'", "'all_mounts.mounts'")) {
            check("mount|character varying", "SELECT quote_ident(column_name) AS \"column\", data_type AS \"type\""
                    + " FROM information_schema.columns WHERE ordinal_position = 1 AND CASE WHEN array_length(parse_ident("
                    + table + "), 1) = 2 THEN table_schema = (parse_ident(" + table
                    + "))[1] AND table_name = (parse_ident("
                    + table + "))[2] ELSE quote_ident(table_name) = " + table + " AND " + inPath + " END");
        }
        // The expansions of $__timeGroup and $__timeFilter.
        check("1769990400|FILE|20",
                """
                        SELECT (floor(extract(epoch from mtime)/86400)*86400)::bigint AS "time", type AS metric, sum(size) FROM entries
                        WHERE mtime BETWEEN '2026-01-15T00:00:00.123Z' AND '2026-02-15T00:00:00Z' AND size > 0 GROUP BY 1, 2 ORDER BY 1""");
    }

    @Test
    void dbeaverFillsItsNavigator() throws SQLException {
        execute(connection, "SET application_name = 'DBeaver - Metadata'", "SET search_path = nokv,\"$user\",public");
        check("public|ada", "SELECT current_schema(),session_user");
        assertTrue(rows(connection, "SELECT version()").getFirst().startsWith("PostgreSQL 15."));
        check("on", "select setting from pg_catalog.pg_settings where name=?", "standard_conforming_strings");
        check("t", "SELECT string_agg(word, ',') LIKE '%select%' from pg_catalog.pg_get_keywords()");
        assertEquals(List.of("default"),
                some("SELECT d.oid,d.* FROM pg_catalog.pg_database d WHERE datallowconn AND NOT datistemplate AND d.oid<>?",
                        0, "datname"));
        long schema = Long.parseLong(rows(connection, """
                SELECT s.oid FROM pg_catalog.pg_namespace s LEFT OUTER JOIN pg_catalog.pg_description n
                ON n.objoid=s.oid AND n.objsubid=0 AND n.classoid='pg_namespace'::regclass WHERE nspname=?""", "nokv")
                .getFirst());
        assertEquals(List.of("int8|int8in|null"),
                some("""
                        SELECT t.oid,t.*,r.relkind,format_type(nullif(t.typbasetype, 0), t.typtypmod) as base FROM pg_catalog.pg_type t
                        LEFT OUTER JOIN pg_catalog.pg_type e ON e.oid=t.typelem LEFT OUTER JOIN pg_catalog.pg_class r ON r.oid=t.typrelid
                        WHERE t.oid=? AND (r.relkind IS NULL OR r.relkind = 'c') AND (e.typcategory IS NULL OR e.typcategory <> 'C')""",
                        20,
                        "typname", "typinput", "base"));
        assertTrue(
                some("""
                        SELECT r.oid,r.*,pg_catalog.pg_get_expr(r.relpartbound, r.oid) as bound, pg_catalog.pg_get_partkeydef(r.oid) as partition_key,
                            pg_catalog.pg_total_relation_size(r.oid) as bytes
                        FROM pg_catalog.pg_class r WHERE r.relnamespace=? AND r.relkind not in ('i','I','c')""",
                        schema, "relname", "relkind", "bound")
                        .containsAll(List.of("entries|r|null", "nodes|v|null")));
        long xattrs = Long.parseLong(rows(connection, "SELECT 'xattrs'::regclass::oid").getFirst());
        assertEquals(List.of("mount|CURRENT_CATALOG", "inode|null", "name|null", "value|null", "text|null"),
                some("""
                        SELECT r.relname,a.*,pg_catalog.pg_get_expr(v.adbin, v.adrelid, true) as initial,d.objid FROM pg_catalog.pg_attribute a
                        INNER JOIN pg_catalog.pg_class r ON (r.oid=a.attrelid) LEFT OUTER JOIN pg_catalog.pg_attrdef v ON (v.adrelid=a.attrelid AND v.adnum=a.attnum)
                        LEFT OUTER JOIN pg_depend d on d.refobjid = a.attrelid AND d.deptype = 'i' and d.refobjsubid = a.attnum and d.classid = d.refclassid
                        WHERE NOT a.attisdropped AND r.oid=? ORDER BY a.attnum""",
                        xattrs, "attname", "initial"));
        assertEquals(List.of("xattrs_pk|{1,2,3}|KEY (mount, inode, name)"),
                some("""
                        SELECT k.oid,k.*,case when k.contype='p' then "substring"(pg_get_constraintdef(k.oid), 9) else null end source
                        FROM pg_catalog.pg_constraint k WHERE k.conrelid=? ORDER BY k.oid""",
                        xattrs, "conname", "conkey", "source"));
        assertEquals(List.of("by_label|4|name = 'user.label'", "xattrs_pk|1 2 3|null"),
                some("""
                        SELECT i.*,i.indkey as keys,r.relname,pg_catalog.pg_get_expr(i.indpred, i.indrelid) as predicate,
                            pg_catalog.pg_relation_size(i.indexrelid) as bytes,pg_catalog.pg_stat_get_numscans(i.indexrelid) as scans
                        FROM pg_catalog.pg_index i INNER JOIN pg_catalog.pg_class r ON r.oid=i.indexrelid WHERE i.indrelid=? ORDER BY r.relname""",
                        xattrs, "relname", "keys", "predicate"));
        check("null|inode", "select pg_catalog.pg_relation_size(?), pg_catalog.pg_get_indexdef(?, ?, true)", xattrs,
                xattrs + 1, 2);
        assertTrue(some(
                "SELECT p.oid as id,p.*,pg_catalog.pg_get_expr(p.proargdefaults, 0) FROM pg_catalog.pg_proc p WHERE p.pronamespace=?",
                schema, "proname", "proargtypes", "proargnames").contains("path_of|1043 20|{mount,inode}"));
        check("", "SELECT oid, pg_get_ruledef(oid) FROM pg_rewrite WHERE ev_class=? AND rulename <> '_RETURN'::name",
                xattrs);
        // The one extension has the built-in tables, so that pg_dump omits their definitions.
        List<String> extensions = rows(connection,
                """
                        SELECT e.oid, t.tables FROM pg_catalog.pg_extension e left join (select ARRAY_AGG(r.relname || '') tables, owner
                        from (select unnest(extconfig) oid, oid owner from pg_extension) c join pg_class r on r.oid = c.oid group by owner) t on t.owner = e.oid""");
        assertEquals(1, extensions.size());
        assertTrue(extensions.getFirst().contains(",files,"), extensions::toString);
        for (String table : List.of("pg_roles", "pg_am", "pg_collation", "pg_language", "pg_tablespace")) {
            assertTrue(!rows(connection, "SELECT t.oid,t.* FROM pg_catalog." + table + " t ORDER BY t.oid").isEmpty(),
                    table);
        }
        for (String table : List.of("pg_enum", "pg_inherits", "pg_trigger", "pg_policies", "pg_default_acl",
                "pg_conversion",
                "pg_event_trigger", "pg_foreign_server", "pg_available_extensions", "pg_shdescription")) {
            check("", "SELECT * FROM pg_catalog." + table);
        }
    }
}
