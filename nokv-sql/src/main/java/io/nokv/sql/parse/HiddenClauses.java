package io.nokv.sql.parse;

import java.util.IdentityHashMap;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.SqlNodeList;
import org.apache.calcite.sql.SqlSelect;

/**
 * Takes clauses out of a query while private steps of Calcite's validator run, whose rules differ from NoKV's. The validator calls {@link #restore} in
 * the first method that follows such a step. {@code clauses.iq}, {@code joins.iq} and {@code SystemColumnsTest} fail without this class.
 */
final class HiddenClauses {
    private final IdentityHashMap<SqlSelect, Runnable> restorations = new IdentityHashMap<>();

    /** Calcite rejects outer columns in OFFSET and FETCH, and the operators that carry locking clauses and DISTINCT ON. */
    void hideCounts(SqlSelect select) {
        SqlNode offset = select.getOffset();
        SqlNode fetch = select.getFetch();
        select.setOffset(null);
        select.setFetch(null);
        restorations.put(select, () -> {
            select.setOffset(offset);
            select.setFetch(fetch);
        });
    }

    /** Calcite resolves the names in the aggregate of a scalar subquery too early, and moves the aggregate outward if they are all outer columns. */
    void hideSelectList(SqlSelect select) {
        SqlNodeList items = select.getSelectList();
        select.setSelectList(SqlNodeList.EMPTY);
        restorations.put(select, () -> select.setSelectList(items));
    }

    /** In ORDER BY, Calcite prefers a column of USING to an output column with the same name. */
    static void withoutFrom(SqlSelect select, Runnable validation) {
        SqlNode from = select.getFrom();
        select.setFrom(null);
        try {
            validation.run();
        } finally {
            select.setFrom(from);
        }
    }

    /** Puts the hidden clauses of a query back, if it has any. */
    void restore(SqlSelect select) {
        Runnable restoration = restorations.remove(select);
        if (restoration != null) {
            restoration.run();
        }
    }
}
