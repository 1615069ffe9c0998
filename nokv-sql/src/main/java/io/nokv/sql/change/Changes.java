package io.nokv.sql.change;

import io.nokv.base.port.Clock;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.NamespaceTxn;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.catalog.NamespaceTable;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.exec.Cursor;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.Operator;
import io.nokv.sql.parse.Change;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.ToLongBiFunction;

/** Runs a change: reads what to change, then changes it. */
public final class Changes {
    /** Rows that one statement changes at most. */
    public static final int MAX_ROWS = 10_000;

    private Changes() {}

    /** Whether the change is a part of transactions; mounts, quotas and sessions change at once and alone. */
    public static boolean isTransactional(Change change) {
        return change.table() == null || !change.table().changesAtOnce();
    }

    /**
     * @param count of the rows that were changed
     * @param returned empty without a RETURNING
     */
    public record Done(long count, List<Object[]> returned) {}

    /**
     * Applies all rows to the transaction, or throws; then the caller undoes what was applied.
     *
     * @param returning null, or the query of one row by its key, which the last parameters are
     */
    public static Done apply(Change change, Operator query, Operator returning, Execution execution, NamespaceTxn txn,
            Clock clock) {
        ReturnedRows returned = new ReturnedRows(returning, execution);
        List<Object[]> all = read(change, query, execution);
        long count = applyAll(change, all, (part, rows) -> part.table() == NamespaceTable.XATTRS
                ? new XattrChanges(part, rows, txn, execution.mount(), returned).apply()
                : new EntryChanges(part, rows, txn, execution.mount(), clock, returned).apply());
        return new Done(count, returned.finish(all));
    }

    /** For a change that is no part of transactions. */
    public static long applyToRegistry(Change change, Operator query, Execution execution, LocalNamespace namespace) {
        return applyAll(change, read(change, query, execution),
                (part, rows) -> new RegistryChanges(part, rows, namespace, execution.mount()).apply());
    }

    /** Applies the rows, and returns how many were changed. ON CONFLICT DO UPDATE is applied as an INSERT and an UPDATE. */
    private static long applyAll(Change change, List<Object[]> rows, ToLongBiFunction<Change, ChangeRows> apply) {
        Change update = change.conflict() == null ? null : change.conflict().update();
        if (update == null) {
            return apply.applyAsLong(change, new ChangeRows(change, rows, 0));
        }
        int offset = change.given().size();
        int[] key = change.conflict().key().stream().mapToInt(change.given()::indexOf).filter(at -> at >= 0).toArray();
        Set<List<Object>> affected = new HashSet<>();
        List<Object[]> inserted = new ArrayList<>();
        List<Object[]> updated = new ArrayList<>();
        for (Object[] row : rows) {
            List<Object> proposed = Arrays.stream(key).mapToObj(at -> row[at]).toList();
            boolean isNew = row[offset] == null;
            if (affected.contains(proposed)) {
                throw affectedTwice();
            }
            if (isNew || Boolean.TRUE.equals(row[row.length - 1])) {
                affected.add(proposed);
                (isNew ? inserted : updated).add(row);
            }
        }
        return apply.applyAsLong(change, new ChangeRows(change, inserted, 0))
                + apply.applyAsLong(update, new ChangeRows(update, updated, offset));
    }

    static SqlFailure affectedTwice() {
        return SqlState.CARDINALITY_VIOLATION.failure(
                "ON CONFLICT DO UPDATE cannot affect a row a second time; remove the duplicate keys from the inserted rows");
    }

    private static List<Object[]> read(Change change, Operator query, Execution execution) {
        try (Cursor cursor = query.open(execution)) {
            return ChangeRows.read(change, cursor, execution.budget());
        }
    }
}
