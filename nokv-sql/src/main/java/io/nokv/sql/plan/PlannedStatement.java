package io.nokv.sql.plan;

import io.nokv.sql.api.Column;
import io.nokv.sql.exec.Operator;
import io.nokv.sql.exec.OuterSlots;
import io.nokv.sql.exec.StatementFragments;
import io.nokv.sql.parse.Change;
import java.util.List;

/**
 * A statement ready to run. Immutable; shared by all sessions.
 *
 * @param columns of the rows; empty unless it is a query or a change with RETURNING
 * @param operator for a change the query of what to change
 * @param change null unless it is one
 * @param returning the query of one changed row by its key, which its last parameters are; null: the change returns nothing
 * @param locks whether it executes a FOR UPDATE or FOR SHARE clause
 * @param usesPaths whether it changes or locks rows that it may have selected by their paths; see {@link PathUse}
 * @param cheap whether it computes little for each row; see {@link CheapExpressions}
 * @param brief see {@link io.nokv.sql.api.PreparedSql#isBrief}
 */
public record PlannedStatement(String sql, List<Column> columns, List<Column.Type> parameters, Operator operator,
        OuterSlots outerSlots, Change change, Operator returning,
        boolean brief, boolean locks, boolean usesPaths, boolean cheap, StatementFragments fragments) {
    /** Creates a statement whose fragments are added later. */
    PlannedStatement(String sql, List<Column> columns, List<Column.Type> parameters, Operator operator,
            OuterSlots outerSlots, Change change,
            Operator returning, boolean brief) {
        this(sql, columns, parameters, operator, outerSlots, change, returning, brief, false, false, false,
                null);
    }

    PlannedStatement with(StatementFragments all, boolean locksRows, boolean byPaths, boolean isCheap) {
        return new PlannedStatement(sql, columns, parameters, operator, outerSlots, change, returning, brief,
                locksRows, byPaths, isCheap, all);
    }
}
