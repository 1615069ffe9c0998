package io.nokv.sql.catalog;

import io.nokv.sql.api.SqlCatalog;
import java.util.List;
import java.util.Map;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.rel.type.RelDataTypeFactory;
import org.apache.calcite.schema.impl.AbstractTable;
import org.apache.calcite.sql.type.SqlTypeName;

/**
 * The definition of a temporary table.
 *
 * @param defaults the text of each default expression, by column name
 */
public record TempTable(String name, List<TableColumn> columns, Map<String, String> defaults, List<Index> indexes,
        OnCommit onCommit) {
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
        CURRENT("nokv_current");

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
        return new TempTable(name, columns, defaults, List.copyOf(others), onCommit);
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

        Relation(TempTable table, Form form) {
            this.table = table;
            this.form = form;
        }

        public TempTable table() {
            return table;
        }

        public Form form() {
            return form;
        }

        @Override
        public RelDataType getRowType(RelDataTypeFactory types) {
            RelDataTypeFactory.Builder row = types.builder();
            table.columns.forEach(column -> row.add(column.name(), column.type(types)));
            if (form == Form.NUMBERED) {
                row.add(ROW_NUMBER, SqlTypeName.INTEGER);
            }
            return row.build();
        }
    }
}
