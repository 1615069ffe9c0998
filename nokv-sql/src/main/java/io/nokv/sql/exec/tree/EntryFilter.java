package io.nokv.sql.exec.tree;

import io.nokv.sql.exec.column.BlockConditions.Condition;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The conditions of a tree walk that can be checked on entries, before their paths are built.
 *
 * @param cheap conditions that need no row and cannot fail; the walk still checks all conditions on the rows that pass
 * @param complete the equivalent of all conditions, or null if some of them need the path or more than the entry
 */
public record EntryFilter(List<Condition> cheap, @Nullable List<Condition> complete) {
    public static final EntryFilter UNKNOWN = new EntryFilter(List.of(), null);
}
