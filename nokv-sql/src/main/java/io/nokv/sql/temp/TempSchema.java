package io.nokv.sql.temp;

import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.catalog.TempDefinitions;
import io.nokv.sql.catalog.ViewDefinition;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The temporary tables, views and sequences of a session at one moment. Immutable. */
public record TempSchema(TempDefinitions definitions, Map<String, TempRows> tables,
        Map<String, TempSequence> sequences) {
    public static final TempSchema EMPTY = new TempSchema(TempDefinitions.NONE, Map.of(), Map.of());

    /** Returns the rows of a table that exists. */
    public TempRows rows(String table) {
        return Objects.requireNonNull(tables.get(table), table);
    }

    /** Adds or replaces a table. */
    public TempSchema with(TempRows rows) {
        TableDefinition table = rows.table();
        return new TempSchema(table.equals(definitions.tables().get(table.name()))
                ? definitions
                : new TempDefinitions(changed(definitions.tables(), table.name(), table), definitions.views()),
                changed(tables, table.name(), rows), sequences);
    }

    /** Adds or replaces a view. */
    public TempSchema with(ViewDefinition view) {
        return new TempSchema(
                new TempDefinitions(definitions.tables(), changed(definitions.views(), view.name(), view)), tables,
                sequences);
    }

    /** Adds or replaces a sequence. */
    public TempSchema with(TempSequence sequence) {
        return new TempSchema(definitions, tables, changed(sequences, sequence.definition().name(), sequence));
    }

    /** Returns the sequences of a table's serial and identity columns. */
    public List<TempSequence> sequencesOf(String table) {
        return sequences.values().stream().filter(each -> table.equals(each.definition().owner())).toList();
    }

    /** Removes a view, a sequence, or a table with its sequences. */
    public TempSchema without(String name) {
        Map<String, TempSequence> others = new TreeMap<>(sequences);
        others.remove(name);
        others.values().removeAll(sequencesOf(name));
        return new TempSchema(
                new TempDefinitions(changed(definitions.tables(), name, null),
                        changed(definitions.views(), name, null)),
                changed(tables, name, null), Collections.unmodifiableMap(others));
    }

    private static <T> Map<String, T> changed(Map<String, T> map, String key, @Nullable T value) {
        Map<String, T> copy = new TreeMap<>(map);
        copy.compute(key, (_, _) -> value);
        return Collections.unmodifiableMap(copy);
    }
}
