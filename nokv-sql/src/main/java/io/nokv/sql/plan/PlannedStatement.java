package io.nokv.sql.plan;

import io.nokv.sql.api.Column;
import io.nokv.sql.change.ChangePart;
import io.nokv.sql.exec.Operator;
import io.nokv.sql.exec.OuterSlots;
import io.nokv.sql.exec.RowOperators;
import io.nokv.sql.exec.StatementFragments;
import io.nokv.sql.parse.Change;
import java.util.List;
import java.util.function.Predicate;

/**
 * A statement ready to run. Immutable; shared by all sessions.
 *
 * @param columns of the rows; empty unless it is a query or a change with RETURNING
 * @param operator for a change the query of what to change
 * @param change null unless the main statement is one
 * @param parts the main statement and the changes in its WITH clause; empty if nothing is changed
 * @param locks whether it executes a FOR UPDATE or FOR SHARE clause, or claims changes
 * @param claims whether it calls CLAIM_CHANGES, so that it writes even if it changes no table
 * @param publishes whether it calls MERGE_DRAFT or LABEL_COMMIT; see {@link #inBlock}
 * @param isVolatile whether it calls a volatile function, or one with side effects
 * @param callsOnDemand whether it may call a function with an effect after it has returned its first row
 * @param usesPaths whether it changes or locks rows that it may have selected by their paths; see {@link PathUse}
 * @param cheap whether it computes little for each row; see {@link CheapExpressions}
 * @param readsOnlyTables whether all its rows come from permanent tables or from {@code files}
 * @param brief see {@link io.nokv.sql.api.PreparedSql#isBrief}
 * @param padded the positions of the CHAR(n) columns in the result of a query
 */
public record PlannedStatement(String sql, List<Column> columns, List<Column.Type> parameters, Operator operator,
        OuterSlots outerSlots, Change change, boolean brief, boolean locks, boolean claims, boolean publishes,
        boolean isVolatile, boolean callsOnDemand,
        boolean usesPaths, boolean cheap, boolean readsOnlyTables, StatementFragments fragments, List<ChangePart> parts,
        List<Integer> padded) {
    /** Creates a statement whose fragments are added later. */
    PlannedStatement(String sql, List<Column> columns, List<Column.Type> parameters, Operator operator,
            OuterSlots outerSlots, Change change, boolean brief, List<Integer> padded) {
        this(sql, columns, parameters, operator, outerSlots, change, brief, false, false, false, false, false, false,
                false, false, null,
                List.of(), padded);
    }

    PlannedStatement with(StatementFragments all, boolean locksRows, boolean claimsChanges, boolean mergesOrLabels,
            boolean callsVolatile, boolean callsLate,
            boolean byPaths, boolean isCheap, boolean ofTables, List<ChangePart> changes) {
        return new PlannedStatement(sql, columns, parameters, operator, outerSlots, change, brief, locksRows,
                claimsChanges, mergesOrLabels, callsVolatile, callsLate, byPaths, isCheap, ofTables, all, changes,
                padded);
    }

    /** Returns the plan for a transaction block. There, a statement that publishes writes to the transaction, as one that claims does. */
    public PlannedStatement inBlock() {
        return publishes
                ? with(fragments, locks, true, true, isVolatile, callsOnDemand, usesPaths, cheap, readsOnlyTables,
                        parts)
                : this;
    }

    /** Returns an INSERT of the rows that this one computes for each array of parameters. Its query must read no table. */
    public PlannedStatement forEachRow(List<Object[]> rows) {
        ChangePart one = parts.getFirst();
        return withQuery(RowOperators.unionAll(rows.stream().<Operator>map(values -> execution -> {
            System.arraycopy(values, 0, execution.parameters(), 0, values.length);
            return one.query().open(execution);
        }).toList()));
    }

    /** Returns a change without WITH that takes its rows from another query. */
    public PlannedStatement withQuery(Operator all) {
        ChangePart one = parts.getFirst();
        return new PlannedStatement(sql, columns, parameters, all, outerSlots, change, brief, locks, claims, publishes,
                isVolatile, callsOnDemand, usesPaths, cheap, readsOnlyTables, fragments,
                List.of(new ChangePart(change, all, one.returning(), one.checks(), one.isPlainInsert(), one.batchKey(),
                        true, null)),
                padded);
    }

    /** Returns whether the statement or an item of its WITH clause changes a table. */
    public boolean changes() {
        return !parts.isEmpty();
    }

    /** Returns whether a part of the statement satisfies a condition. */
    public boolean hasPart(Predicate<ChangePart> condition) {
        return ChangePart.any(parts, condition);
    }
}
