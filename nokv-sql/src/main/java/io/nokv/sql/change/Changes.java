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
import io.nokv.sql.scratch.RowSet;
import java.util.Arrays;
import java.util.BitSet;
import java.util.function.ToLongBiFunction;

/** Runs a change: reads what to change, then changes it. */
public final class Changes {
    private Changes() {}

    /** Whether the change is a part of transactions; mounts, quotas and sessions change at once and alone. */
    public static boolean isTransactional(Change change) {
        return change.table() == null || !change.table().changesAtOnce();
    }

    /**
     * @param count of the rows that were changed
     * @param returned empty without a RETURNING; the caller closes it
     */
    public record Done(long count, Cursor returned) {}

    /**
     * Applies all rows to the transaction, or throws; then the caller undoes what was applied.
     *
     * @param returning null, or the query of one row by its key, which the last parameters are
     */
    public static Done apply(Change change, Operator query, Operator returning, Execution execution, NamespaceTxn txn,
            Clock clock) {
        try (StatementRows all = new StatementRows(execution);
                ReturnedRows returned = new ReturnedRows(returning, execution)) {
            read(change, query, execution, all);
            long count = applyAll(change, all, execution, (part, rows) -> part.table() == NamespaceTable.XATTRS
                    ? new XattrChanges(part, rows, txn, execution.mount(), returned).apply()
                    : new EntryChanges(part, rows, txn, execution.mount(), clock, returned).apply());
            return new Done(count, returned.finish());
        }
    }

    /** For a change that is no part of transactions. */
    public static long applyToRegistry(Change change, Operator query, Execution execution, LocalNamespace namespace) {
        try (StatementRows all = new StatementRows(execution)) {
            read(change, query, execution, all);
            return applyAll(change, all, execution,
                    (part, rows) -> new RegistryChanges(part, rows, namespace, execution.mount()).apply());
        }
    }

    /** Applies the rows, and returns how many were changed. ON CONFLICT DO UPDATE is applied as an INSERT and an UPDATE. */
    private static long applyAll(Change change, StatementRows rows, Execution execution,
            ToLongBiFunction<Change, ChangeRows> apply) {
        Change update = change.conflict() == null ? null : change.conflict().update();
        if (update == null) {
            return apply.applyAsLong(change, new ChangeRows(change, rows, _ -> true, 0, execution));
        }
        int offset = change.given().size();
        int[] key = change.conflict().key().stream().mapToInt(change.given()::indexOf).filter(at -> at >= 0).toArray();
        BitSet inserted = new BitSet();
        BitSet updated = new BitSet();
        try (RowSet affected = new RowSet(execution.terms().workspace().scratch())) {
            for (int number = 0; number < rows.size(); number++) {
                execution.tick();
                Object[] row = rows.get(number);
                Object[] proposed = Arrays.stream(key).mapToObj(at -> row[at]).toArray();
                boolean isNew = row[offset] == null;
                boolean applies = isNew || Boolean.TRUE.equals(row[row.length - 1]);
                if (applies ? !affected.add(proposed) : affected.contains(proposed)) {
                    throw affectedTwice();
                }
                (isNew ? inserted : updated).set(number, applies);
            }
        }
        return apply.applyAsLong(change, new ChangeRows(change, rows, inserted::get, 0, execution))
                + apply.applyAsLong(update, new ChangeRows(update, rows, updated::get, offset, execution));
    }

    static SqlFailure affectedTwice() {
        return SqlState.CARDINALITY_VIOLATION.failure(
                "ON CONFLICT DO UPDATE cannot affect a row a second time; remove the duplicate keys from the inserted rows");
    }

    /** Reads all rows before anything changes. Of the rows that a join finds several times, it keeps the first. */
    private static void read(Change change, Operator query, Execution execution, StatementRows into) {
        try (Cursor cursor = query.open(execution);
                RowSet found = new RowSet(execution.terms().workspace().scratch())) {
            for (Object[] row = cursor.next(); row != null; row = cursor.next()) {
                if (!change.joined() || found.add(Arrays.copyOf(row, change.known().size()))) {
                    into.add(row);
                }
            }
        }
    }
}
