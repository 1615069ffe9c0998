package io.nokv.server.trees;

import io.nokv.fsmeta.api.StoredTable;
import io.nokv.sql.catalog.DefinitionCodec;
import io.nokv.sql.catalog.ForeignKey;
import io.nokv.sql.catalog.References;
import io.nokv.sql.catalog.TableDefinition;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;

/** The foreign keys of tables that are restored into a running database. */
final class RestoredReferences {
    private RestoredReferences() {}

    /** Orders tables so that each parent appears before its children, except within a cycle. */
    static List<StoredTable> parentsFirst(List<StoredTable> tables) {
        Map<String, StoredTable> unvisited = new HashMap<>();
        tables.forEach(table -> unvisited.put(table.name(), table));
        List<StoredTable> ordered = new ArrayList<>();
        Deque<StoredTable> path = new ArrayDeque<>();
        for (StoredTable start : tables) {
            if (unvisited.remove(start.name()) != null) {
                path.push(start);
            }
            while (!path.isEmpty()) {
                references(path.element()).outgoing().stream().map(ForeignKey::parentName)
                        .filter(unvisited::containsKey).findFirst()
                        .ifPresentOrElse(parent -> path.push(Objects.requireNonNull(unvisited.remove(parent))),
                                () -> ordered.add(path.pop()));
            }
        }
        return ordered;
    }

    private static References references(StoredTable table) {
        return DefinitionCodec.hasSections(table.definition())
                ? DefinitionCodec.decode("", table).references()
                : References.NONE;
    }

    /**
     * Returns a table without its foreign keys from and to other tables, whose rows may have changed since the backup.
     *
     * @param omitted receives a description of each such key
     */
    static StoredTable alone(StoredTable stored, Consumer<String> omitted) {
        References all = references(stored);
        References own = new References(
                all.outgoing().stream().filter(key -> key.parentName().equals(stored.name())).toList(),
                all.incoming().stream().filter(incoming -> incoming.child().equals(stored.name())).toList());
        if (own.equals(all)) {
            return stored;
        }
        all.outgoing().stream().filter(key -> !own.outgoing().contains(key))
                .forEach(key -> omitted.accept("the foreign key " + key.name() + " to table " + key.parent()));
        all.incoming().stream().filter(incoming -> !own.incoming().contains(incoming))
                .forEach(incoming -> omitted.accept("a foreign key from table " + incoming.child()));
        TableDefinition table = DefinitionCodec.decode("", stored);
        List<Long> spaces = new ArrayList<>(stored.spaces().subList(0, 1 + table.secondaryIndexes().size()));
        own.guarded().forEach(index -> spaces.add(table.guardSpaceOf(index)));
        return new StoredTable(stored.id(), stored.name(), stored.version(), stored.owner(), stored.grants(), spaces,
                stored.sequences(), stored.otherNames(), DefinitionCodec.encode(table.with(own)));
    }
}
