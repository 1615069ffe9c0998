package io.nokv.sql.change;

import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.exec.Operator;
import io.nokv.sql.parse.BatchKey;
import io.nokv.sql.parse.Change;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One of the changes of a statement, or its main query. The parts of a statement are listed in the order in which they run.
 *
 * @param change null for the main query
 * @param query finds the rows
 * @param returning the query of one changed row; null without RETURNING
 * @param checks the query of the CHECK constraints for one row; null if there are none
 * @param isPlainInsert whether it only inserts parameters, literals and defaults, so that its query reads no table and keeps no state
 * @param batchKey null unless the rows of a batch can run as one statement
 * @param isMain false for an item of WITH
 * @param result the table from which later parts read the returned rows; null if there are none
 */
public record ChangePart(@Nullable Change change, Operator query, @Nullable Operator returning,
        @Nullable Operator checks, boolean isPlainInsert, @Nullable BatchKey batchKey, boolean isMain,
        TableDefinition.@Nullable Relation result) {
    /** Creates a main part without RETURNING and CHECK constraints. */
    public ChangePart(@Nullable Change change, Operator query) {
        this(change, query, null, null, false, null, true, null);
    }

    /** Returns whether it changes a temporary table. */
    public boolean changesTemporary() {
        return change != null && change.isTemporary();
    }

    /** Returns whether it changes a table other than a temporary one. */
    public boolean changesNamespace() {
        return change != null && !change.isTemporary();
    }

    /** Returns whether one of some parts satisfies a condition. */
    public static boolean any(List<ChangePart> parts, Predicate<ChangePart> condition) {
        for (ChangePart part : parts) {
            if (condition.test(part)) {
                return true;
            }
        }
        return false;
    }
}
