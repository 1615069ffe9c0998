package io.nokv.sql.catalog;

import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.calcite.jdbc.CalciteSchema;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.rel.type.RelDataTypeFactory;
import org.apache.calcite.schema.Statistic;
import org.apache.calcite.schema.Statistics;
import org.apache.calcite.schema.Table;
import org.apache.calcite.schema.TemporalTable;
import org.apache.calcite.schema.impl.AbstractSchema;
import org.apache.calcite.schema.impl.AbstractTable;
import org.apache.calcite.sql.SqlOperator;
import org.apache.calcite.util.ImmutableBitSet;

/** The catalog in the two forms that others want. */
public final class Catalog {
    /** The default schema: its tables mean the session's mount unless a condition names another one. */
    public static final String SCHEMA = "NOKV";

    /** The same tables, with the rows of every mount. */
    public static final String ALL_MOUNTS = "ALL_MOUNTS";

    /** The schema of users' tables and views. */
    public static final String PUBLIC = "PUBLIC";
    /** The placeholder that pg_dump finds for the relations that its user cannot see. It cannot be locked, so a dump that would omit them fails. */
    public static final String HIDDEN_RELATIONS = "nokv_hidden_relations";

    /** The tables through which SQL changes files. */
    private static final List<String> FILE_TABLES = List.of("files", "entries", "dentries", "inodes", "xattrs");

    private Catalog() {}

    /** Returns whether a schema has the permanent tables and stored views. PostgreSQL's tools call it {@code public}. */
    public static boolean isStoredSchema(String schema) {
        return schema.equalsIgnoreCase(SCHEMA) || schema.equalsIgnoreCase(PUBLIC);
    }

    /** @param operators of the table functions. For Calcite: a root with four schemas; no functions, nothing that could load a class by name. */
    public static CalciteSchema forCalcite(Function<TableFunction, ? extends SqlOperator> operators) {
        CalciteSchema root = CalciteSchema.createRootSchema(false, false);
        Map<String, Table> ofPostgres = systemTables(SystemTable.PG_CATALOG);
        root.add(SCHEMA, withPostgres(ofPostgres, tables(true, operators)));
        root.add(ALL_MOUNTS, schema(tables(false, operators)));
        root.add(SystemTable.INFORMATION_SCHEMA, schema(systemTables(SystemTable.INFORMATION_SCHEMA)));
        root.add(SystemTable.PG_CATALOG, schema(ofPostgres));
        return root;
    }

    /** Returns a root with the schemas of {@code shared}, and those of the tables that users have defined. */
    public static CalciteSchema with(Map<String, CalciteSchema> shared, Collection<TableDefinition> defined,
            List<TableDefinition.Relation> returned) {
        Map<String, Map<String, Table>> schemas = new TreeMap<>();
        for (TableDefinition.Form form : TableDefinition.Form.values()) {
            schemas.put(form.schema(), new TreeMap<>());
            if (form != TableDefinition.Form.RETURNED) {
                defined.forEach(table -> schemas.computeIfAbsent(form.schema(table), _ -> new TreeMap<>())
                        .put(table.name(), new TableDefinition.Relation(table, form, null)));
            }
        }
        returned.forEach(relation -> schemas.computeIfAbsent(relation.form().schema(), _ -> new TreeMap<>())
                .put(relation.table().name(), relation));
        CalciteSchema root = CalciteSchema.createRootSchema(false, false);
        shared.forEach((name, schema) -> root.add(name, schema.schema));
        schemas.forEach((name, tables) -> root.add(name, schema(tables)));
        return root;
    }

    private static Map<String, Table> systemTables(String schema) {
        Map<String, Table> tables = new TreeMap<>();
        SystemTable.all().stream().filter(table -> table.schema().equals(schema))
                .forEach(table -> tables.put(table.name(), table));
        return tables;
    }

    /** Its tables are found without their schema too, as in PostgreSQL. */
    private static AbstractSchema withPostgres(Map<String, Table> ofPostgres, Map<String, Table> ours) {
        Map<String, Table> tables = new TreeMap<>(ofPostgres);
        tables.putAll(ours);
        return schema(tables);
    }

    private static Map<String, Table> tables(boolean ofSession,
            Function<TableFunction, ? extends SqlOperator> operators) {
        Map<String, Table> tables = new TreeMap<>();
        for (NamespaceTable table : NamespaceTable.values()) {
            // The table of all mounts lists all mounts.
            tables.put(table.tableName(), new CatalogTable(table, ofSession && table != NamespaceTable.MOUNTS));
        }
        for (TableFunction view : TableFunction.views()) {
            tables.put(SystemView.name(view), SystemView.of(view, operators));
        }
        return tables;
    }

    private static AbstractSchema schema(Map<String, Table> tables) {
        return new FixedSchema(tables);
    }

    /** Whether there is such a table or view; case does not matter. */
    public static boolean has(String schema, String table) {
        boolean ours = schema.equalsIgnoreCase(SCHEMA) || schema.equalsIgnoreCase(ALL_MOUNTS);
        return SystemTable.find(schema.equalsIgnoreCase(SCHEMA) ? null : schema, table) != null
                || (ours && names().anyMatch(table::equalsIgnoreCase));
    }

    /** Returns the names of the built-in tables and views. */
    public static Stream<String> names() {
        return Stream.concat(Arrays.stream(NamespaceTable.values()).map(NamespaceTable::tableName),
                TableFunction.views().stream().map(SystemView::name));
    }

    /** Returns whether no stored view can have this name, because a built-in table or view has it. */
    public static boolean isReserved(String schema, String table) {
        return has(schema, table) && !(schema.equalsIgnoreCase(SCHEMA) && Arrays.stream(NamespaceTable.values())
                .anyMatch(each -> each.yieldsToViews() && each.tableName().equalsIgnoreCase(table)));
    }

    /** Returns whether a name is that of a built-in table that {@linkplain NamespaceTable#yieldsToTables yields to users' tables}. */
    public static boolean yields(String table) {
        return Arrays.stream(NamespaceTable.values())
                .anyMatch(each -> each.yieldsToTables() && each.tableName().equalsIgnoreCase(table));
    }

    /** Returns whether no permanent table or stored view can have this name. */
    public static boolean isProtected(String table) {
        return FILE_TABLES.stream().anyMatch(table::equalsIgnoreCase) || SystemTable.find(null, table) != null;
    }

    /** Returns whether a built-in table has this name, and a user's relation can have it too. */
    public static boolean isShareable(String table) {
        return has(SCHEMA, table) && !isProtected(table);
    }

    /** A table as Calcite sees it; every table can be read AS OF. */
    public static final class CatalogTable extends AbstractTable implements TemporalTable {
        private final NamespaceTable table;
        private final boolean ofSession;
        /** Each dialect has its own factory. */
        private final Map<RelDataTypeFactory, RelDataType> rowTypes = new ConcurrentHashMap<>();

        CatalogTable(NamespaceTable table, boolean ofSession) {
            this.table = table;
            this.ofSession = ofSession;
        }

        /** Whether only the rows of the session's mount are read. */
        public boolean isOfSession() {
            return ofSession;
        }

        public NamespaceTable table() {
            return table;
        }

        @Override
        public RelDataType getRowType(RelDataTypeFactory types) {
            return rowTypes.computeIfAbsent(types, this::rowType);
        }

        private RelDataType rowType(RelDataTypeFactory types) {
            RelDataTypeFactory.Builder row = types.builder();
            for (TableColumn column : table.columns()) {
                row.add(column.fieldName(), column.type(types));
            }
            return row.build();
        }

        @Override
        public Statistic getStatistic() {
            return Statistics.of(table.estimatedRows(), List.of(ImmutableBitSet.range(table.keyColumns())));
        }

        @Override
        public String getSysStartFieldName() {
            return "version";
        }

        @Override
        public String getSysEndFieldName() {
            return "version";
        }
    }
}
