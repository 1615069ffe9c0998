package io.nokv.sql.avatica;

import io.nokv.sql.api.Column;
import io.nokv.sql.api.SqlCatalog;
import io.nokv.sql.api.SqlSession;
import io.nokv.sql.catalog.SystemColumnList;
import java.sql.DatabaseMetaData;
import java.sql.PseudoColumnUsage;
import java.sql.Types;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.calcite.avatica.ColumnMetaData;
import org.apache.calcite.avatica.Meta;
import org.apache.calcite.avatica.MetaImpl;

/** The answers of DatabaseMetaData, built from a {@link SqlCatalog}. Columns and order are those of the JDBC API. */
final class MetadataRows {
    /** Columns and rows of one answer. */
    record Answer(List<ColumnMetaData> columns, List<Object> rows) {}

    private static final List<Column.Type> LISTED_TYPES = List.of(Column.Type.VARBINARY, Column.Type.BIGINT,
            Column.Type.DECIMAL, Column.Type.INTEGER, Column.Type.DOUBLE, Column.Type.VARCHAR, Column.Type.BOOLEAN,
            Column.Type.DATE, Column.Type.TIME, Column.Type.TIMESTAMP);

    private final SqlCatalog catalog;

    MetadataRows(SqlCatalog catalog) {
        this.catalog = catalog;
    }

    /** Pairs of name and class. */
    private static List<ColumnMetaData> columns(Object... namesAndClasses) {
        List<ColumnMetaData> out = new ArrayList<>();
        for (int i = 0; i < namesAndClasses.length; i += 2) {
            Class<?> type = (Class<?>) namesAndClasses[i + 1];
            out.add(MetaImpl.columnMetaData((String) namesAndClasses[i], i / 2, type, !type.isPrimitive()));
        }
        return out;
    }

    private static Object row(Object... values) {
        return Arrays.asList(values);
    }

    private boolean ours(Meta.Pat schema) {
        return Like.matches(schema, catalog.searchPath().getLast());
    }

    /** A table in one of the schemas that have it. */
    private record Found(String schema, SqlCatalog.Table table) {}

    /** In the order of their names. */
    private List<String> schemaNames(Meta.Pat pattern) {
        return Stream.concat(Stream.of(catalog.schema()), catalog.twins().stream())
                .filter(name -> Like.matches(pattern, name)).sorted().toList();
    }

    /**
     * Without a schema, those that a name without one means: a program that looks for the columns of a table finds each
     * once.
     */
    private List<Found> tables(Meta.Pat schema, Meta.Pat name) {
        return (schema.s == null ? inSearchPath() : in(schemaNames(schema)))
                .filter(found -> Like.matches(name, found.table().name())).toList();
    }

    private Stream<Found> in(List<String> schemas) {
        return schemas.stream().flatMap(s -> catalog.tablesIn(s).stream()
                .sorted(Comparator.comparing(SqlCatalog.Table::name)).map(t -> new Found(s, t)));
    }

    /** Omits the built-in tables that a user's relation hides. */
    private Stream<Found> inSearchPath() {
        return in(catalog.searchPath()).filter(found -> found.schema().equals(catalog.schema())
                || catalog.defined().stream().noneMatch(own -> own.name().equalsIgnoreCase(found.table().name())));
    }

    private List<Found> table(String schema, String name) {
        return (schema == null || schema.isEmpty()
                ? inSearchPath()
                : in(schemaNames(Meta.Pat.of(null)).stream().filter(schema::equalsIgnoreCase).toList()))
                .filter(found -> found.table().name().equalsIgnoreCase(name)).toList();
    }

    Answer catalogs() {
        return new Answer(columns("TABLE_CAT", String.class), List.of());
    }

    Answer schemas(Meta.Pat pattern) {
        return new Answer(columns("TABLE_SCHEM", String.class, "TABLE_CATALOG", String.class),
                schemaNames(pattern).stream().map(name -> row(name, null)).toList());
    }

    Answer tableTypes() {
        List<Object> rows = new ArrayList<>();
        inSearchPath().map(found -> found.table().type()).distinct().sorted().forEach(t -> rows.add(row(t)));
        return new Answer(columns("TABLE_TYPE", String.class), rows);
    }

    /** @param types null for all */
    Answer tables(Meta.Pat schema, Meta.Pat name, List<String> types) {
        List<Object> rows = new ArrayList<>();
        tables(schema, name).stream().filter(f -> types == null || types.isEmpty() || types.contains(f.table().type()))
                .sorted(Comparator.comparing(f -> f.table().type()))
                .forEach(f -> rows.add(row(null, f.schema(), f.table().name(), f.table().type(), f.table().remarks(),
                        null, null, null, null, null)));
        return new Answer(columns("TABLE_CAT", String.class, "TABLE_SCHEM", String.class, "TABLE_NAME", String.class,
                "TABLE_TYPE", String.class, "REMARKS", String.class, "TYPE_CAT", String.class, "TYPE_SCHEM",
                String.class, "TYPE_NAME", String.class, "SELF_REFERENCING_COL_NAME", String.class, "REF_GENERATION",
                String.class), rows);
    }

    Answer columns(Meta.Pat schema, Meta.Pat table, Meta.Pat name) {
        List<Object> rows = new ArrayList<>();
        for (Found found : tables(schema, table)) {
            SqlCatalog.Table t = found.table();
            int ordinal = 0;
            for (Column c : t.columns()) {
                ordinal++;
                if (Like.matches(name, c.label())) {
                    rows.add(columnRow(found.schema(), t, c, ordinal));
                }
            }
        }
        return new Answer(columns("TABLE_CAT", String.class, "TABLE_SCHEM", String.class, "TABLE_NAME", String.class,
                "COLUMN_NAME", String.class, "DATA_TYPE", int.class, "TYPE_NAME", String.class, "COLUMN_SIZE",
                Integer.class, "BUFFER_LENGTH", Integer.class, "DECIMAL_DIGITS", Integer.class, "NUM_PREC_RADIX",
                Integer.class, "NULLABLE", int.class, "REMARKS", String.class, "COLUMN_DEF", String.class,
                "SQL_DATA_TYPE", Integer.class, "SQL_DATETIME_SUB", Integer.class, "CHAR_OCTET_LENGTH", Integer.class,
                "ORDINAL_POSITION", int.class, "IS_NULLABLE", String.class, "SCOPE_CATALOG", String.class,
                "SCOPE_SCHEMA", String.class, "SCOPE_TABLE", String.class, "SOURCE_DATA_TYPE", Short.class,
                "IS_AUTOINCREMENT", String.class, "IS_GENERATEDCOLUMN", String.class), rows);
    }

    /** Returns the system columns. A user's relation has none, even if it has the name of one in {@code builtIn}. */
    Answer pseudoColumns(Meta.Pat schema, Meta.Pat table, Meta.Pat name, SqlCatalog builtIn) {
        List<Object> rows = new ArrayList<>();
        tables(schema, table).stream().filter(found -> builtIn.tables().contains(found.table()))
                .forEach(found -> SystemColumnList.of(found.table().name()).stream()
                        .filter(c -> Like.matches(name, c.label())).sorted(Comparator.comparing(Column::label))
                        .forEach(c -> rows.add(row(null, found.schema(), found.table().name(), c.label(),
                                WireTypes.jdbcType(c.type()), WireTypes.columnSize(c), null, null,
                                PseudoColumnUsage.USAGE_UNKNOWN.name(), c.remarks(), null, c.nullable() ? "YES" : "NO",
                                WireTypes.typeName(c.type())))));
        return new Answer(columns("TABLE_CAT", String.class, "TABLE_SCHEM", String.class, "TABLE_NAME", String.class,
                "COLUMN_NAME", String.class, "DATA_TYPE", int.class, "COLUMN_SIZE", Integer.class, "DECIMAL_DIGITS",
                Integer.class, "NUM_PREC_RADIX", Integer.class, "COLUMN_USAGE", String.class, "REMARKS", String.class,
                "CHAR_OCTET_LENGTH", Integer.class, "IS_NULLABLE", String.class, "TYPE_NAME", String.class), rows);
    }

    /** Returns the fields of the driver's {@code SessionStatus}. It reads nothing from the database, and starts no transaction. */
    static Answer status(SqlSession session) {
        return new Answer(
                columns("AUTO_COMMIT", boolean.class, "IN_TRANSACTION", boolean.class, "HAS_OBJECTS", boolean.class,
                        "ZONE", String.class, "SETTINGS", String.class),
                List.of(row(session.autoCommit(), session.inTransaction(), session.holdsLocks() || session.hasObjects(),
                        session.zone().getId(),
                        session.autoCommit() + " " + session.readOnly() + " " + new TreeMap<>(session.settings()))));
    }

    static <T> Answer value(Class<T> type, T value) {
        return new Answer(columns("VALUE", type), List.of(row(value)));
    }

    private static Object columnRow(String schema, SqlCatalog.Table t, Column c, int ordinal) {
        boolean sized = c.type() == Column.Type.VARCHAR || c.type() == Column.Type.VARBINARY;
        Integer digits = switch (c.type()) {
            case INTEGER, BIGINT -> 0;
            case DECIMAL -> c.scale();
            case TIMESTAMP -> c.precision();
            case LOCAL_TIMESTAMP, TIME -> c.precision() > 0 ? (Integer) c.precision() : null;
            default -> null;
        };
        Integer radix = switch (c.type()) {
            case INTEGER, BIGINT, DECIMAL, DOUBLE -> 10;
            default -> null;
        };
        int size = WireTypes.columnSize(c);
        SqlCatalog.Definition own = t.definition();
        boolean isPadded = c.type() == Column.Type.CHAR && c.precision() > 0;
        return row(null, schema, t.name(), c.label(),
                isPadded
                        ? Types.CHAR
                        : own != null && c.type().element() != null ? Types.ARRAY : WireTypes.jdbcType(c.type()),
                isPadded ? "CHAR" : WireTypes.typeName(c.type()), size, null, digits, radix,
                c.nullable() ? DatabaseMetaData.columnNullable : DatabaseMetaData.columnNoNulls, c.remarks(),
                own == null ? null : own.defaults().get(c.label()),
                null, null, sized ? (Integer) size : null, ordinal, c.nullable() ? "YES" : "NO", null, null, null,
                null, own != null && own.numbered().contains(c.label()) ? "YES" : "NO", "NO");
    }

    Answer primaryKeys(String schema, String name) {
        List<Object> rows = new ArrayList<>();
        for (Found found : table(schema, name)) {
            SqlCatalog.Table t = found.table();
            List<String> byName = t.primaryKey().stream().sorted().toList();
            for (String column : byName) {
                rows.add(row(null, found.schema(), t.name(), column, (short) (t.primaryKey().indexOf(column) + 1),
                        t.keyName()));
            }
        }
        return new Answer(columns("TABLE_CAT", String.class, "TABLE_SCHEM", String.class, "TABLE_NAME", String.class,
                "COLUMN_NAME", String.class, "KEY_SEQ", short.class, "PK_NAME", String.class), rows);
    }

    /** Lists the columns of the foreign keys between two tables. A null name means any table. */
    Answer foreignKeys(String schema, String parent, String child) {
        List<List<Object>> rows = new ArrayList<>();
        for (Found found : child != null
                ? table(schema, child)
                : tables(Meta.Pat.of("".equals(schema) ? null : schema), Meta.Pat.of(null))) {
            SqlCatalog.Table t = found.table();
            for (SqlCatalog.Reference key : t.definition() == null
                    ? List.<SqlCatalog.Reference>of()
                    : t.definition().references()) {
                for (int i = 0; i < key.columns().size()
                        && (parent == null || parent.equalsIgnoreCase(key.parent())); i++) {
                    rows.add(Arrays.asList(null, found.schema(), key.parent(), key.parentColumns().get(i), null,
                            found.schema(), t.name(), key.columns().get(i), (short) (i + 1),
                            (short) key.updateRule(), (short) key.deleteRule(), key.name(), key.parentKey(),
                            (short) key.deferrability()));
                }
            }
        }
        rows.sort(Comparator.comparing(row -> (String) row.get(2)));
        return new Answer(columns("PKTABLE_CAT", String.class, "PKTABLE_SCHEM", String.class, "PKTABLE_NAME",
                String.class, "PKCOLUMN_NAME", String.class,
                "FKTABLE_CAT", String.class, "FKTABLE_SCHEM", String.class, "FKTABLE_NAME", String.class,
                "FKCOLUMN_NAME", String.class, "KEY_SEQ", short.class,
                "UPDATE_RULE", short.class, "DELETE_RULE", short.class, "FK_NAME", String.class, "PK_NAME",
                String.class, "DEFERRABILITY", short.class), new ArrayList<>(rows));
    }

    /** Lists the primary key, and then the unique indexes before the others. {@code ofBuiltIn} are the indexes of the built-in tables. */
    Answer indexInfo(String schema, String name, boolean onlyUnique, List<SqlCatalog.Index> ofBuiltIn) {
        List<Object> rows = new ArrayList<>();
        for (Found found : table(schema, name)) {
            SqlCatalog.Table t = found.table();
            short ordinal = 0;
            for (String column : t.primaryKey()) {
                rows.add(row(null, found.schema(), t.name(), false, null, t.keyName(),
                        DatabaseMetaData.tableIndexOther, ++ordinal, column, "A", 0L, 0L, null));
            }
            (t.definition() == null ? ofBuiltIn : t.definition().indexes()).stream()
                    .filter(index -> index.table().equals(t.name()) && (index.unique() || !onlyUnique))
                    .sorted(Comparator.comparing((SqlCatalog.Index index) -> !index.unique())
                            .thenComparing(SqlCatalog.Index::name))
                    .forEach(index -> rows.add(row(null, found.schema(), t.name(), !index.unique(), null, index.name(),
                            DatabaseMetaData.tableIndexOther, (short) index.position(), index.column(),
                            index.descending() ? "D" : "A", 0L, 0L,
                            index.condition())));
        }
        return new Answer(columns("TABLE_CAT", String.class, "TABLE_SCHEM", String.class, "TABLE_NAME", String.class,
                "NON_UNIQUE", boolean.class, "INDEX_QUALIFIER", String.class, "INDEX_NAME", String.class, "TYPE",
                short.class, "ORDINAL_POSITION", short.class, "COLUMN_NAME", String.class, "ASC_OR_DESC",
                String.class, "CARDINALITY", long.class, "PAGES", long.class, "FILTER_CONDITION", String.class), rows);
    }

    Answer functions(Meta.Pat schema, Meta.Pat name) {
        List<Object> rows = new ArrayList<>();
        if (ours(schema)) {
            catalog.functions().stream().filter(f -> Like.matches(name, f.name()))
                    .sorted(Comparator.comparing(SqlCatalog.Function::name)).forEach(f -> {
                        int kind = f.table()
                                ? DatabaseMetaData.functionReturnsTable
                                : DatabaseMetaData.functionNoTable;
                        rows.add(row(null, catalog.searchPath().getLast(), f.name(), f.signature() + ": " + f.remarks(),
                                (short) kind, f.name()));
                    });
        }
        return new Answer(columns("FUNCTION_CAT", String.class, "FUNCTION_SCHEM", String.class, "FUNCTION_NAME",
                String.class, "REMARKS", String.class, "FUNCTION_TYPE", short.class, "SPECIFIC_NAME", String.class),
                rows);
    }

    static Answer typeInfo() {
        List<Object> rows = new ArrayList<>();
        for (Column.Type type : LISTED_TYPES) {
            boolean text = type == Column.Type.VARCHAR;
            boolean quoted = switch (type) {
                case VARCHAR, DATE, TIME, TIMESTAMP, VARBINARY -> true;
                default -> false;
            };
            String prefix = switch (type) {
                case VARBINARY -> "X'";
                case DATE, TIME, TIMESTAMP -> type.name() + " '";
                case VARCHAR -> "'";
                default -> null;
            };
            boolean number = switch (type) {
                case INTEGER, BIGINT, DOUBLE, DECIMAL -> true;
                default -> false;
            };
            Column example = new Column("", "", type, type == Column.Type.TIMESTAMP ? 3 : 0, 0, true, "");
            rows.add(row(WireTypes.typeName(type), WireTypes.jdbcType(type), WireTypes.columnSize(example), prefix,
                    quoted ? "'" : null, null, (short) DatabaseMetaData.typeNullable, text,
                    (short) DatabaseMetaData.typeSearchable, !number, false, false,
                    type.name().toLowerCase(Locale.ROOT), (short) 0,
                    (short) (type == Column.Type.DECIMAL ? 38 : type == Column.Type.TIMESTAMP ? 3 : 0), null, null,
                    number ? (Integer) 10 : null));
        }
        return new Answer(columns("TYPE_NAME", String.class, "DATA_TYPE", int.class, "PRECISION", Integer.class,
                "LITERAL_PREFIX", String.class, "LITERAL_SUFFIX", String.class, "CREATE_PARAMS", String.class,
                "NULLABLE", short.class, "CASE_SENSITIVE", boolean.class, "SEARCHABLE", short.class,
                "UNSIGNED_ATTRIBUTE", boolean.class, "FIXED_PREC_SCALE", boolean.class, "AUTO_INCREMENT",
                boolean.class, "LOCAL_TYPE_NAME", String.class, "MINIMUM_SCALE", Short.class, "MAXIMUM_SCALE",
                Short.class, "SQL_DATA_TYPE", Integer.class, "SQL_DATETIME_SUB", Integer.class, "NUM_PREC_RADIX",
                Integer.class), rows);
    }
}
