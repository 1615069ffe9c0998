package io.nokv.sql.exec.tree;

import io.nokv.fsmeta.api.EntryBlock.Field;
import io.nokv.sql.catalog.NamespaceTable;
import io.nokv.sql.exec.column.BlockConditions;
import io.nokv.sql.exec.column.BlockReader;
import java.util.List;
import java.util.Set;

/** The columns of the table {@code files} that an operator reads, and the fields of entries that they need. */
public final class FileColumns {
    private final BlockReader reader;
    private final boolean hasTarget;

    /** @param columns indexes into the table's columns; -1 for a field that stays NULL */
    public FileColumns(int[] columns) {
        reader = new BlockReader(NamespaceTable.FILES.columns(), columns).withInodes();
        hasTarget = names().contains("target");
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

    boolean hasTarget() {
        return hasTarget;
    }

    boolean areOfEntry() {
        return names().stream().allMatch(BlockConditions::isOfEntry);
    }
}
