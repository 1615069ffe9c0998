package io.nokv.sql.catalog;

import java.util.Map;
import java.util.Optional;

/** The temporary tables and views of a session, by lower-case name. Sessions with equal definitions share their plans. */
public record TempDefinitions(Map<String, TableDefinition> tables, Map<String, ViewDefinition> views) {
    public static final TempDefinitions NONE = new TempDefinitions(Map.of(), Map.of());

    public boolean has(String name) {
        return tables.containsKey(name) || views.containsKey(name);
    }

    /** Returns the table that has an index with this name. */
    public Optional<TableDefinition> tableOfIndex(String index) {
        return tables.values().stream()
                .filter(table -> table.indexes().stream().anyMatch(each -> each.name().equalsIgnoreCase(index)))
                .findFirst();
    }
}
