package io.nokv.sql.pgcatalog;

import io.nokv.sql.api.Column;
import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.catalog.TableDefinition.Form;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The catalog's numbers for the columns that a statement reads. It reads nothing from the database.
 *
 * @param tables the users' tables that the statement can name
 */
public record ColumnOrigins(List<TableDefinition> tables) {
    /**
     * Returns the column with a qualified name of the planner, or null if the catalog lacks it.
     *
     * @param name the schema, the table and the column
     */
    public Column.@Nullable Origin find(List<String> name) {
        if (name.size() != 3) {
            return null;
        }
        for (TableDefinition table : tables) {
            if (table.name().equals(name.get(1)) && Stream.of(Form.ROWS, Form.NUMBERED, Form.CURRENT)
                    .anyMatch(form -> form.schema(table).equals(name.getFirst()))) {
                return ofUsersTable(table, table.columnNames().indexOf(name.getLast().toLowerCase(Locale.ROOT)));
            }
        }
        return Schema.named(name.getFirst()).flatMap(schema -> Relations.findBuiltIn(schema, name.get(1)))
                .map(table -> ofBuiltInTable(table, name.getLast())).orElse(null);
    }

    private Column.@Nullable Origin ofUsersTable(TableDefinition table, int index) {
        if (index < 0) {
            return null;
        }
        TableDefinition.Field field = table.fields().get(index);
        Schema schema = table.isTemporary() ? Schema.PG_TEMP : Schema.PUBLIC;
        return new Column.Origin(Relations.expectedOid(schema, table.name()), table.label(), index + 1, field.label(),
                field.sequence() != null);
    }

    private static Column.@Nullable Origin ofBuiltInTable(Relation table, String column) {
        for (int i = 0; i < table.columns().size(); i++) {
            String name = table.columns().get(i).name();
            if (name.equalsIgnoreCase(column)) {
                return new Column.Origin(table.oid(), table.name(), i + 1, name, false);
            }
        }
        return null;
    }
}
