package io.nokv.sql.catalog;

import io.nokv.sql.api.Column;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/** The system columns of the built-in tables and views, which {@code *} and the catalogs omit. */
public final class SystemColumnList {
    private SystemColumnList() {}

    /** Returns the system columns of the built-in relation with this lower-case name. */
    public static List<Column> of(String relation) {
        List<TableColumn> columns = new ArrayList<>();
        if (relation.equals(NamespaceTable.FILES.tableName())) {
            columns.addAll(ContentColumn.TARGETS);
            columns.addAll(SourceColumn.ALL);
        }
        Stream.concat(
                Arrays.stream(NamespaceTable.values()).filter(table -> table.tableName().equals(relation))
                        .map(NamespaceTable::columns),
                TableFunction.views().stream().filter(view -> SystemView.name(view).equals(relation))
                        .map(TableFunction::columns))
                .flatMap(List::stream).filter(TableColumn::isSystem).forEach(columns::add);
        return columns.stream().map(column -> column.shown(relation)).toList();
    }
}
