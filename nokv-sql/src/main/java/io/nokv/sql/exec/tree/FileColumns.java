package io.nokv.sql.exec.tree;

import io.nokv.fsmeta.api.EntryBlock.Field;
import io.nokv.sql.catalog.NamespaceTable;
import io.nokv.sql.exec.column.BlockConditions;
import io.nokv.sql.exec.column.BlockReader;
import java.util.List;
import java.util.Set;

/** The columns of the table {@code files} that an operator reads, and the fields of entries that they need. */
public final class FileColumns {
    /** The entries that must be looked up, because blocks lack some of their columns. */
    enum Lookups {
        NONE, SYMLINKS
    }

    private final BlockReader reader;
    private final Lookups lookups;

    /** @param columns indexes into the table's columns; -1 for a field that stays NULL */
    public FileColumns(int[] columns) {
        reader = new BlockReader(NamespaceTable.FILES.columns(), columns).withInodes();
        lookups = names().contains("target") ? Lookups.SYMLINKS : Lookups.NONE;
    }

    List<String> names() {
        return reader.names();
    }

    /** Returns a reader that builds rows from blocks if the columns {@link #areOfEntry}. */
    BlockReader reader() {
        return reader;
    }

    Set<Field> fields() {
        return reader.needed();
    }

    Lookups lookups() {
        return lookups;
    }

    boolean areOfEntry() {
        return names().stream().allMatch(BlockConditions::isOfEntry);
    }
}
