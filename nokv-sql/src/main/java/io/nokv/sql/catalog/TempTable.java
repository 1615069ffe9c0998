package io.nokv.sql.catalog;

import io.nokv.sql.api.Column;
import io.nokv.sql.api.SqlCatalog;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.rel.type.RelDataTypeFactory;
import org.apache.calcite.schema.impl.AbstractTable;
import org.apache.calcite.sql.type.SqlTypeName;
import org.jspecify.annotations.Nullable;

/**
 * The definition of a temporary table.
 *
 * @param defaults the text of each default expression, by column name
 * @param generatedAlways the identity columns that a statement cannot assign
 */
public record TempTable(String name, List<TableColumn> columns, Map<String, String> defaults, List<Index> indexes,
        OnCommit onCommit, Set<String> generatedAlways) {
    /** The schema of temporary tables and views. */
    public static final String SCHEMA = "pg_temp";
    /** The extra last column of {@link Form#NUMBERED}. */
    public static final String ROW_NUMBER = "nokv_row_number";

    /** The fate of the table when a transaction commits. */
    public enum OnCommit {
        PRESERVE_ROWS, DELETE_ROWS, DROP
    }

    /**
     * An index or a constraint. Only unique ones are built.
     *
     * @param columns positions in the table, from 0
     */
    public record Index(String name, List<Integer> columns, boolean unique, boolean primary) {}

    /** The ways in which a plan reads the table. Each has a schema in the planner's catalog. */
    public enum Form {
        ROWS(SCHEMA),
        /** The rows with their numbers, by which a change deletes them. */
        NUMBERED("nokv_numbered"),
        /** Only the row that RETURNING is evaluated for. */
        CURRENT("nokv_current"),
        /** The rows that a change in WITH has returned. Such a table exists only within its statement. */
        RETURNED("nokv_returned");

        private final String schema;

        Form(String schema) {
            this.schema = schema;
        }

        public String schema() {
            return schema;
        }
    }

    public List<String> columnNames() {
        return columns.stream().map(TableColumn::name).toList();
    }

    public List<Index> uniqueIndexes() {
        return indexes.stream().filter(Index::unique).toList();
    }

    public TempTable withIndexes(List<Index> others) {
        return new TempTable(name, columns, defaults, List.copyOf(others), onCommit, generatedAlways);
    }

    /** Returns the table as JDBC's metadata describe it. */
    public SqlCatalog.Table shown() {
        return new SqlCatalog.Table(name, SqlCatalog.TEMPORARY_TABLE, "",
                columns.stream().map(column -> column.shown(name)).toList(),
                indexes.stream().filter(Index::primary).flatMap(index -> index.columns.stream())
                        .map(column -> columns.get(column).name()).toList());
    }

    /** One form of a temporary table in the planner's catalog. */
    public static final class Relation extends AbstractTable {
        private final TempTable table;
        private final Form form;

        /** The exact types of the columns, if a query has produced them. */
        private final @Nullable List<RelDataType> computed;

        Relation(TempTable table, Form form, @Nullable List<RelDataType> computed) {
            this.table = table;
            this.form = form;
            this.computed = computed;
        }

        /** Creates the table for the result of a change in WITH. */
        public static Relation returned(String name, List<RelDataType> types) {
            List<TableColumn> columns = IntStream.range(0, types.size())
                    .mapToObj(i -> TableColumn.of("nokv_" + i, Column.Type.NULL, 0, 0, true)).toList();
            return new Relation(new TempTable(name, columns, Map.of(), List.of(), OnCommit.DROP, Set.of()),
                    Form.RETURNED, types);
        }

        public TempTable table() {
            return table;
        }

        public Form form() {
            return form;
        }

        @Override
        public RelDataType getRowType(RelDataTypeFactory types) {
            if (computed != null) {
                return types.createStructType(computed, table.columnNames());
            }
            RelDataTypeFactory.Builder row = types.builder();
            table.columns.forEach(column -> row.add(column.name(), column.type(types)));
            if (form == Form.NUMBERED) {
                row.add(ROW_NUMBER, SqlTypeName.INTEGER);
            }
            return row.build();
        }
    }
}
