package io.nokv.sql.change;

import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.exec.Operator;
import io.nokv.sql.parse.Change;
import org.jspecify.annotations.Nullable;

/**
 * One of the changes of a statement, or its main query. The parts of a statement are listed in the order in which they run.
 *
 * @param change null for the main query
 * @param query finds the rows
 * @param returning the query of one changed row; null without RETURNING
 * @param isMain false for an item of WITH
 * @param result the table from which later parts read the returned rows; null if there are none
 */
public record ChangePart(@Nullable Change change, Operator query, @Nullable Operator returning, boolean isMain,
        TableDefinition.@Nullable Relation result) {
    /** Returns whether it changes a table other than a temporary one. */
    public boolean changesNamespace() {
        return change != null && change.table() != null;
    }
}
