package io.nokv.sql.engine;

import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.sql.api.Column;
import io.nokv.sql.api.SqlCatalog;
import io.nokv.sql.catalog.ForeignKey;
import io.nokv.sql.catalog.IndexDefinition;
import io.nokv.sql.catalog.References;
import io.nokv.sql.catalog.StoredViewDefinitions;
import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.catalog.TempDefinitions;
import io.nokv.sql.catalog.ViewDefinition;
import io.nokv.sql.error.SqlErrors;
import io.nokv.sql.pgcatalog.PredicateText;
import java.sql.DatabaseMetaData;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The relations and indexes that one session sees, as drivers describe them. */
record SessionCatalog(StoredViewDefinitions views, TempTables temporary) {
    SqlCatalog extend(SqlCatalog builtIn, Supplier<List<TableDefinition>> permanent) {
        TempDefinitions own = temporary.current().definitions();
        List<SqlCatalog.Table> tables = new ArrayList<>();
        own.tables().values().forEach(table -> tables.add(shown(table, Map.of())));
        own.views().values().forEach(view -> tables.add(view.shown()));
        try {
            Stream.concat(builtIn.tablesIn(builtIn.schema()).stream(), views.all().stream().map(ViewDefinition::shown))
                    .filter(table -> !own.has(table.name())).forEach(tables::add);
            List<TableDefinition> stored = permanent.get();
            Map<References.Incoming, String> keys = new HashMap<>();
            stored.forEach(parent -> parent.references().incoming()
                    .forEach(incoming -> keys.put(incoming, parent.index(incoming.index()).name())));
            stored.stream().filter(table -> !own.has(table.name())).map(table -> shown(table, keys))
                    .forEach(tables::add);
        } catch (NamespaceException e) {
            throw SqlErrors.of(e);
        }
        return builtIn.separatesSchemas()
                ? new SqlCatalog(builtIn.schema(), builtIn.twins(), builtIn.tables(), builtIn.functions(), tables)
                : new SqlCatalog(builtIn.schema(), builtIn.twins(), tables, builtIn.functions());
    }

    /** @param keys the name of the key that each foreign key refers to */
    private static SqlCatalog.Table shown(TableDefinition table, Map<References.Incoming, String> keys) {
        List<Column> columns = new ArrayList<>();
        Map<String, String> defaults = new HashMap<>();
        Set<String> numbered = new HashSet<>();
        for (TableDefinition.Field field : table.fields()) {
            columns.add(table.columns().get(columns.size()).shown(table.label()).withLabel(field.label()));
            if (field.initial() != null && field.identity() == TableDefinition.Identity.NONE) {
                defaults.put(field.label(), field.initial());
            }
            if (field.sequence() != null) {
                numbered.add(field.label());
            }
        }
        List<SqlCatalog.Index> indexes = new ArrayList<>();
        for (TableDefinition.Index index : table.secondaryIndexes()) {
            int position = 0;
            for (int column : index.columns()) {
                indexes.add(
                        new SqlCatalog.Index(index.name(), table.label(), columns.get(column).label(),
                                PredicateText.of(table, index), ++position, index.descending().contains(column),
                                index.unique()));
            }
        }
        TableDefinition.Index key = table.primaryKey();
        return new SqlCatalog.Table(table.label(), table.isTemporary() ? SqlCatalog.TEMPORARY_TABLE : "TABLE",
                table.comment(), columns,
                key == null ? List.of() : key.columns().stream().map(column -> columns.get(column).label()).toList(),
                new SqlCatalog.Definition(key == null ? "" : key.name(), defaults, numbered, indexes,
                        table.references().outgoing().stream().map(each -> reference(table, each, keys)).toList()));
    }

    private static SqlCatalog.Reference reference(TableDefinition table, ForeignKey key,
            Map<References.Incoming, String> keys) {
        ForeignKey.Rules rules = key.rules();
        return new SqlCatalog.Reference(key.name(),
                key.columns().stream().map(column -> table.fields().get(column).label()).toList(), key.parent(),
                key.parentColumns(),
                keys.get(References.Incoming.of(table.name(), key)), rule(rules.onUpdate()), rule(rules.onDelete()),
                rules.initiallyDeferred()
                        ? DatabaseMetaData.importedKeyInitiallyDeferred
                        : rules.deferrable()
                                ? DatabaseMetaData.importedKeyInitiallyImmediate
                                : DatabaseMetaData.importedKeyNotDeferrable);
    }

    private static int rule(ForeignKey.Action action) {
        return switch (action) {
            case NO_ACTION -> DatabaseMetaData.importedKeyNoAction;
            case RESTRICT -> DatabaseMetaData.importedKeyRestrict;
            case CASCADE -> DatabaseMetaData.importedKeyCascade;
            case SET_NULL -> DatabaseMetaData.importedKeySetNull;
        };
    }

    /** Returns the indexes of the built-in tables. */
    List<SqlCatalog.Index> indexes() {
        try (NamespaceView view = views.namespace().view(0)) {
            List<SqlCatalog.Index> columns = new ArrayList<>();
            for (IndexDefinition index : IndexDefinition.of(view, views.mount())) {
                String condition = index.attribute() == null
                        ? null
                        : "name = '" + index.attribute().replace("'", "''") + "'";
                for (int i = 0; i < index.keys().size(); i++) {
                    IndexDefinition.Key key = index.keys().get(i);
                    columns.add(new SqlCatalog.Index(index.name(), index.table(), key.column(), condition, i + 1,
                            key.descending()));
                }
            }
            return columns;
        } catch (RuntimeException e) {
            throw SqlErrors.of(e);
        }
    }
}
