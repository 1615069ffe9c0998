package io.nokv.sql.catalog;

import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.StoredTable;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The permanent tables that a view of the namespace shows to its user. A mount that the user cannot see has none. */
public final class StoredTables {
    private StoredTables() {}

    /** Returns the tables, sequences and types of a mount, by name. */
    public static List<TableDefinition> all(NamespaceView view, String mount) {
        List<StoredTable> all = unlessHidden(() -> view.tables(mount).list());
        return all == null ? List.of() : all.stream().map(table -> DefinitionCodec.decode(mount, table)).toList();
    }

    /** Returns the table with a lower-case name, or null. */
    public static @Nullable StoredTable find(NamespaceView view, String mount, String name) {
        return unlessHidden(() -> view.tables(mount).find(name));
    }

    /** Returns the table that has an index or a sequence with a lower-case name, or null. */
    public static @Nullable TableDefinition findByOtherName(NamespaceView view, String mount, String name) {
        StoredTable table = unlessHidden(() -> view.tables(mount).findByOtherName(name));
        return table == null ? null : DefinitionCodec.decode(mount, table);
    }

    /** Returns the definition of a kind with a lower-case name, or null. */
    public static @Nullable TableDefinition find(NamespaceView view, String mount, String name,
            TableDefinition.Kind kind) {
        StoredTable stored = find(view, mount, name);
        TableDefinition found = stored == null ? null : DefinitionCodec.decode(mount, stored);
        return found != null && found.kind() == kind ? found : null;
    }

    /** Returns the definition that holds the sequence with a lower-case name, or null. */
    public static @Nullable TableDefinition ofSequence(NamespaceView view, String mount, String name) {
        TableDefinition table = findByOtherName(view, mount, name);
        return table != null && table.columnOfSequence(name) >= 0
                ? table
                : find(view, mount, name, TableDefinition.Kind.SEQUENCE);
    }

    /** Returns the latest state of a column's sequence. The values that nodes have reserved count as used. */
    public static SequenceDefinition.Position position(NamespaceView view, TableDefinition table, int column) {
        TableDefinition.Stored stored = Objects.requireNonNull(table.stored());
        return Objects.requireNonNull(table.fields().get(column).sequence()).positionAfter(
                view.tables(stored.mount()).latestReservedValues(stored.table(), table.counterOf(column)));
    }

    private static <T> @Nullable T unlessHidden(Supplier<@Nullable T> read) {
        try {
            return read.get();
        } catch (NamespaceException e) {
            if (e.reason() == Reason.MOUNT_NOT_FOUND) {
                return null;
            }
            throw e;
        }
    }
}
