package io.nokv.sql.catalog;

import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.StoredTable;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The permanent tables that a view of the namespace shows to its user. A mount that the user cannot see has none. */
public final class StoredTables {
    private StoredTables() {}

    /** Returns the tables of a mount, by name. */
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
