package io.nokv.jdbc;

import static io.nokv.jdbc.CatalogQuery.row;

import java.sql.Array;
import java.sql.DatabaseMetaData;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Types;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** pgJDBC's lists of tables, columns, keys and privileges, from queries of pg_catalog. */
final class RelationLists {
    private static final String TABLES = """
            SELECT * FROM (SELECT current_database() AS "TABLE_CAT", nspname AS "TABLE_SCHEM", relname AS "TABLE_NAME",
                CASE nspname WHEN 'pg_catalog' THEN 'SYSTEM ' WHEN 'information_schema' THEN 'SYSTEM '
                    WHEN 'pg_temp' THEN 'TEMPORARY ' ELSE '' END
                || CASE relkind WHEN 'r' THEN 'TABLE' WHEN 'v' THEN 'VIEW' WHEN 'i' THEN 'INDEX' ELSE 'SEQUENCE' END
                    AS "TABLE_TYPE",
                obj_description(c.oid, 'pg_class') AS "REMARKS", '' AS "TYPE_CAT", '' AS "TYPE_SCHEM", '' AS "TYPE_NAME",
                '' AS "SELF_REFERENCING_COL_NAME", '' AS "REF_GENERATION"
                FROM pg_catalog.pg_class c JOIN pg_catalog.pg_namespace n ON n.oid = relnamespace) t
            WHERE true""";
    private static final String OF_COLUMNS = """
             FROM pg_catalog.pg_class c JOIN pg_catalog.pg_namespace n ON n.oid = relnamespace
                JOIN pg_catalog.pg_attribute ON attrelid = c.oid JOIN pg_catalog.pg_type t ON t.oid = atttypid
            """;
    private static final String COLUMNS = """
            SELECT current_database() AS catalog_name, nspname, relname, attname, typname, typtype, atttypmod, attnotnull,
                attnum, attidentity, col_description(c.oid, attnum) AS remarks, pg_get_expr(adbin, adrelid) AS initial
            """
            + OF_COLUMNS + """
                        LEFT JOIN pg_catalog.pg_attrdef ON adrelid = attrelid AND adnum = attnum
                    WHERE relkind IN ('r', 'v')""";
    private static final String COLUMNS_LAYOUT = """
            TABLE_CAT TABLE_SCHEM TABLE_NAME COLUMN_NAME DATA_TYPE:int2 TYPE_NAME COLUMN_SIZE:int4 BUFFER_LENGTH
            DECIMAL_DIGITS:int4 NUM_PREC_RADIX:int4 NULLABLE:int4 REMARKS COLUMN_DEF SQL_DATA_TYPE:int4 SQL_DATETIME_SUB:int4
            CHAR_OCTET_LENGTH:int4 ORDINAL_POSITION:int4 IS_NULLABLE SCOPE_CATALOG SCOPE_SCHEMA SCOPE_TABLE
            SOURCE_DATA_TYPE:int2 IS_AUTOINCREMENT IS_GENERATEDCOLUMN""";
    private static final String OF_PRIMARY_KEYS = OF_COLUMNS + """
                JOIN pg_catalog.pg_constraint ON conrelid = c.oid
            WHERE contype = 'p' AND attnum = ANY (conkey)""";
    static final String ROW_IDENTIFIER_LAYOUT = """
            SCOPE:int2 COLUMN_NAME DATA_TYPE:int2 TYPE_NAME COLUMN_SIZE:int4 BUFFER_LENGTH:int4 DECIMAL_DIGITS:int2
            PSEUDO_COLUMN:int2""";
    private static final String FOREIGN_KEYS = """
            SELECT current_database() AS "PKTABLE_CAT", pn.nspname AS "PKTABLE_SCHEM", p.relname AS "PKTABLE_NAME",
                pa.attname AS "PKCOLUMN_NAME", current_database() AS "FKTABLE_CAT", fn.nspname AS "FKTABLE_SCHEM",
                f.relname AS "FKTABLE_NAME", fa.attname AS "FKCOLUMN_NAME", CAST(k.n AS int) AS "KEY_SEQ",
                strpos('crnad', CAST(confupdtype AS text)) - 1 AS "UPDATE_RULE",
                strpos('crnad', CAST(confdeltype AS text)) - 1 AS "DELETE_RULE",
                conname AS "FK_NAME", i.relname AS "PK_NAME",
                CASE WHEN condeferred THEN 5 WHEN condeferrable THEN 6 ELSE 7 END AS "DEFERRABILITY"
            FROM pg_catalog.pg_constraint CROSS JOIN unnest(conkey, confkey) WITH ORDINALITY k (child, parent, n)
                JOIN pg_catalog.pg_class i ON i.oid = conindid
                JOIN pg_catalog.pg_class p ON p.oid = confrelid JOIN pg_catalog.pg_namespace pn ON pn.oid = p.relnamespace
                JOIN pg_catalog.pg_attribute pa ON pa.attrelid = confrelid AND pa.attnum = k.parent
                JOIN pg_catalog.pg_class f ON f.oid = conrelid JOIN pg_catalog.pg_namespace fn ON fn.oid = f.relnamespace
                JOIN pg_catalog.pg_attribute fa ON fa.attrelid = conrelid AND fa.attnum = k.child
            WHERE contype = 'f'""";
    private static final String INDEXES = """
            SELECT current_database() AS "TABLE_CAT", nspname AS "TABLE_SCHEM", c.relname AS "TABLE_NAME",
                NOT indisunique AS "NON_UNIQUE", CAST(NULL AS text) AS "INDEX_QUALIFIER", i.relname AS "INDEX_NAME",
                3 AS "TYPE", CAST(attnum AS int) AS "ORDINAL_POSITION", attname AS "COLUMN_NAME",
                CASE indoption[attnum - 1] & 1 WHEN 1 THEN 'D' ELSE 'A' END AS "ASC_OR_DESC", i.reltuples AS "CARDINALITY",
                i.relpages AS "PAGES", pg_get_expr(indpred, indrelid) AS "FILTER_CONDITION",
                obj_description(i.oid, 'pg_class') AS "REMARKS"
            FROM pg_catalog.pg_index JOIN pg_catalog.pg_class c ON c.oid = indrelid
                JOIN pg_catalog.pg_namespace n ON n.oid = c.relnamespace JOIN pg_catalog.pg_class i ON i.oid = indexrelid
                JOIN pg_catalog.pg_attribute ON attrelid = indexrelid
            WHERE true""";
    private static final String GRANTS = "SELECT current_database(), nspname, relname, pg_get_userbyid(relowner), relacl";
    /** The privileges by their letters in an ACL item. */
    private static final Map<Character, String> PRIVILEGES = Map.of('a', "INSERT", 'r', "SELECT", 'w', "UPDATE", 'd',
            "DELETE", 'D', "TRUNCATE", 'x', "REFERENCES", 't', "TRIGGER");

    private final NokvConnection connection;

    RelationLists(NokvConnection connection) {
        this.connection = connection;
    }

    private CatalogQuery ofTable(String select, @Nullable String catalog, @Nullable String schema,
            @Nullable String table) {
        return new CatalogQuery(connection, select).andCatalog(catalog).andSchema("nspname = ?", schema)
                .and("c.relname = ?", table);
    }

    private CatalogQuery ofTables(String select, @Nullable String catalog, @Nullable String schemaPattern,
            @Nullable String tablePattern) {
        return new CatalogQuery(connection, select).andCatalog(catalog).andSchema("nspname LIKE ?", schemaPattern)
                .and("relname LIKE ?", tablePattern);
    }

    ResultSet tables(@Nullable String catalog, @Nullable String schemaPattern, @Nullable String tablePattern,
            @Nullable String @Nullable [] types) throws SQLException {
        return new CatalogQuery(connection, TABLES).andCatalog(catalog)
                .andSchema("\"TABLE_SCHEM\" LIKE ?", schemaPattern)
                .and("\"TABLE_NAME\" LIKE ?", tablePattern)
                .and("\"TABLE_TYPE\" = ANY (string_to_array(?, ','))", types == null ? null : String.join(",", types))
                .run("4, 2, 3");
    }

    ResultSet columns(@Nullable String catalog, @Nullable String schemaPattern, @Nullable String tablePattern,
            @Nullable String columnPattern) throws SQLException {
        return CatalogQuery.result(connection, COLUMNS_LAYOUT, ofTables(COLUMNS, catalog, schemaPattern, tablePattern)
                .and("attname LIKE ?", columnPattern).map("nspname, relname, attnum", RelationLists::addColumn));
    }

    private static void addColumn(ResultSet source, List<@Nullable Object[]> rows) throws SQLException {
        TypeTraits type = new TypeTraits(source.getString("typname"), source.getInt("atttypmod"));
        int code = jdbcType(source);
        String initial = source.getString("initial");
        boolean isSerial = initial != null && initial.contains("nextval(");
        boolean isRequired = source.getBoolean("attnotnull");
        boolean hasOctets = code == Types.CHAR || code == Types.VARCHAR || code == Types.BINARY;
        rows.add(row(source.getString("catalog_name"), source.getString("nspname"), source.getString("relname"),
                source.getString("attname"), code, isSerial ? type.serialName() : type.name(), size(type), null,
                code == Types.NUMERIC && type.modifier() == TypeTraits.NO_MODIFIER ? null : type.scale(), 10,
                isRequired ? DatabaseMetaData.columnNoNulls : DatabaseMetaData.columnNullable,
                source.getString("remarks"), initial, null, null, hasOctets ? size(type) : null,
                source.getInt("attnum"),
                isRequired ? "NO" : "YES", null, null, null, null,
                isSerial || !source.getString("attidentity").isEmpty() ? "YES" : "NO", "NO"));
    }

    /** Returns the JDBC type for the columns {@code typname} and {@code typtype} of a row. */
    static int jdbcType(ResultSet source) throws SQLException {
        return source.getString("typtype").equals("e")
                ? Types.VARCHAR
                : TextType.named(source.getString("typname")).jdbcType;
    }

    private static int size(TypeTraits type) {
        return type.precision() == 0 && type.jdbcType() != Types.NUMERIC ? type.displaySize() : type.precision();
    }

    ResultSet primaryKeys(@Nullable String catalog, @Nullable String schema, @Nullable String table)
            throws SQLException {
        return ofTable("""
                SELECT current_database() AS "TABLE_CAT", nspname AS "TABLE_SCHEM", relname AS "TABLE_NAME",
                    attname AS "COLUMN_NAME", array_position(conkey, attnum) AS "KEY_SEQ", conname AS "PK_NAME"
                """ + OF_PRIMARY_KEYS, catalog, schema, table).run("3, 6, 5, c.oid");
    }

    ResultSet rowIdentifier(@Nullable String catalog, @Nullable String schema, @Nullable String table, int scope)
            throws SQLException {
        return CatalogQuery.result(connection, ROW_IDENTIFIER_LAYOUT,
                ofTable("SELECT attname, typname, typtype, atttypmod" + OF_PRIMARY_KEYS, catalog, schema,
                        Objects.requireNonNullElse(table, "")).map("attnum", (source, rows) -> {
                            TypeTraits type = new TypeTraits(source.getString("typname"), source.getInt("atttypmod"));
                            rows.add(row(scope, source.getString("attname"), jdbcType(source), type.name(), size(type),
                                    null, type.scale(), DatabaseMetaData.bestRowNotPseudo));
                        }));
    }

    /** The numbers in the query are the constants {@code importedKey...} of {@link DatabaseMetaData}. */
    ResultSet foreignKeys(@Nullable String parentCatalog, @Nullable String parentSchema, @Nullable String parent,
            @Nullable String childCatalog, @Nullable String childSchema, @Nullable String child) throws SQLException {
        return new CatalogQuery(connection, FOREIGN_KEYS).andCatalog(parentCatalog).andCatalog(childCatalog)
                .andSchema("pn.nspname = ?", parentSchema).andSchema("fn.nspname = ?", childSchema)
                .and("p.relname = ?", parent).and("f.relname = ?", child)
                .run(parent == null ? "2, 3, 12, 9" : "6, 7, 12, 9");
    }

    ResultSet indexes(@Nullable String catalog, @Nullable String schema, @Nullable String table, boolean onlyUnique)
            throws SQLException {
        return ofTable(INDEXES + (onlyUnique ? " AND indisunique" : ""), catalog, schema,
                Objects.requireNonNullElse(table, "")).run("4, 6, 8, c.oid");
    }

    ResultSet tablePrivileges(@Nullable String catalog, @Nullable String schemaPattern, @Nullable String tablePattern)
            throws SQLException {
        String select = GRANTS + " FROM pg_catalog.pg_class c JOIN pg_catalog.pg_namespace n ON n.oid = relnamespace"
                + " WHERE relkind IN ('r', 'v')";
        return CatalogQuery.result(connection,
                "TABLE_CAT TABLE_SCHEM TABLE_NAME GRANTOR GRANTEE PRIVILEGE IS_GRANTABLE",
                ofTables(select, catalog, schemaPattern, tablePattern).map("nspname, relname",
                        (source, rows) -> addGrants(source, List.of(), rows)));
    }

    ResultSet columnPrivileges(@Nullable String catalog, @Nullable String schema, @Nullable String table,
            @Nullable String columnPattern) throws SQLException {
        return CatalogQuery.result(connection,
                "TABLE_CAT TABLE_SCHEM TABLE_NAME COLUMN_NAME GRANTOR GRANTEE PRIVILEGE IS_GRANTABLE",
                ofTable(GRANTS + ", attname" + OF_COLUMNS + "WHERE relkind = 'r'", catalog, schema, table)
                        .and("attname LIKE ?", columnPattern).map("attname, nspname, relname",
                                (source, rows) -> addGrants(source, List.of(source.getString("attname")), rows)));
    }

    /**
     * Adds a row for each privilege and grantee of a relation. The owner of a relation without an ACL has all privileges.
     *
     * @param column empty for the list of tables
     */
    private static void addGrants(ResultSet source, List<String> column, List<@Nullable Object[]> rows)
            throws SQLException {
        String owner = source.getString(4);
        Array acl = source.getArray(5);
        String[] items = acl == null ? new String[]{owner + "=arwdDxt/" + owner} : (String[]) acl.getArray();
        List<String> relation = new ArrayList<>(List.of(source.getString(1), source.getString(2), source.getString(3)));
        relation.addAll(column);
        List<List<String>> grants = new ArrayList<>();
        for (String item : items) {
            // The name of a role has neither separator.
            String[] parts = item.replace("\"", "").split("[=/]", -1);
            for (char letter : parts[1].toCharArray()) {
                grants.add(List.of(parts[2], parts[0].isEmpty() ? "PUBLIC" : parts[0],
                        PRIVILEGES.getOrDefault(letter, "UNKNOWN"), parts[0].equals(owner) ? "YES" : "NO"));
            }
        }
        grants.sort(Comparator.comparing(grant -> grant.get(2)));
        grants.forEach(grant -> rows.add(Stream.concat(relation.stream(), grant.stream()).toArray()));
    }
}
