package io.nokv.sql.change;

import io.nokv.base.port.Clock;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.NamespaceTxn;
import io.nokv.fsmeta.api.NamespaceView;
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
import java.util.List;
import java.util.function.ToLongBiFunction;
import org.jspecify.annotations.Nullable;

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
        return apply(change, query, returning, execution, txn, clock, null);
    }

    /**
     * The query reads the view of the execution, and RETURNING reads the transaction.
     *
     * @param affected the rows that other parts of the statement have changed; null if it has no others
     */
    static Done apply(Change change, Operator query, @Nullable Operator returning, Execution execution,
            NamespaceTxn txn,
            Clock clock, @Nullable AffectedRows affected) {
        NamespaceView before = execution.views().current();
        try (StatementRows all = new StatementRows(execution);
                ReturnedRows returned = new ReturnedRows(returning, execution)) {
            read(change, query, execution, all, affected);
            execution.views().readFrom(txn);
            if (change.joined() || change.verb() == Change.Verb.MERGE) {
                returned.readJoinedColumnsWith(number -> change.joinedColumns(Arrays.asList(all.get(number))));
            }
            long count = applyAll(change, all, execution, affected, (part, rows) -> {
                returned.setVerb(part.verb());
                return part.table() == NamespaceTable.XATTRS
                        ? new XattrChanges(part, rows, txn, execution.mount(), returned).apply()
                        : new EntryChanges(part, rows, txn, execution.mount(), clock, returned).apply();
            });
            return new Done(count, returned.finish());
        } finally {
            execution.views().readFrom(before);
        }
    }

    /** Runs a change that is no part of transactions. After 40001, the caller may run it again at a later version with the same {@code progress}. */
    public static long applyToRegistry(Change change, Operator query, Execution execution, LocalNamespace namespace,
            QuotaProgress progress) {
        long earlier = progress.beginAttempt();
        boolean upserts = change.verb() == Change.Verb.MERGE
                || (change.conflict() != null && change.conflict().update() != null);
        try (StatementRows all = new StatementRows(execution)) {
            read(change, query, execution, all, null);
            return earlier + applyAll(change, all, execution, null, (part, rows) -> new RegistryChanges(part, rows,
                    namespace, execution.mount(), progress, upserts).apply());
        }
    }

    /** Applies the rows, and returns how many were changed. */
    private static long applyAll(Change change, StatementRows rows, Execution execution,
            @Nullable AffectedRows affected, ToLongBiFunction<Change, ChangeRows> apply) {
        if (change.verb() == Change.Verb.MERGE) {
            return merge(change, rows, execution, affected, apply);
        }
        return change.conflict() != null && change.conflict().update() != null
                ? upsert(change, rows, execution, affected, apply)
                : apply.applyAsLong(change,
                        new ChangeRows(change, rows, _ -> true, 0, change.known().size(), execution));
    }

    /** Applies ON CONFLICT DO UPDATE as an INSERT and an UPDATE. */
    private static long upsert(Change change, StatementRows rows, Execution execution, @Nullable AffectedRows others,
            ToLongBiFunction<Change, ChangeRows> apply) {
        Change update = change.conflict().update();
        int offset = change.given().size();
        int[] key = change.conflict().key().stream().mapToInt(change.given()::indexOf).filter(at -> at >= 0).toArray();
        BitSet inserted = new BitSet();
        BitSet updated = new BitSet();
        try (RowSet affected = new RowSet(execution.terms().workspace().scratch())) {
            for (int number = 0; number < rows.size(); number++) {
                execution.tick();
                Object[] row = rows.get(number);
                Object[] proposed = Arrays.stream(key).mapToObj(at -> row[at]).toArray();
                boolean isNew = row[offset] == null || (others != null && others.isDeleted(update, row, offset));
                boolean applies = isNew || Boolean.TRUE.equals(row[row.length - 1]);
                if ((applies ? !affected.add(proposed) : affected.contains(proposed))
                        || (applies && !isNew && others != null && !others.add(update, row, offset))) {
                    throw affectedTwice();
                }
                (isNew ? inserted : updated).set(number, applies);
                if (!applies) {
                    BatchPortion.skipped(execution, number);
                }
            }
        }
        return apply.applyAsLong(change, new ChangeRows(change, rows, inserted::get, 0, 0, execution))
                + apply.applyAsLong(update,
                        new ChangeRows(update, rows, updated::get, offset, offset + update.known().size(), execution));
    }

    /** Applies the actions of a MERGE one after the other, each to all of its rows. */
    private static long merge(Change change, StatementRows rows, Execution execution, @Nullable AffectedRows others,
            ToLongBiFunction<Change, ChangeRows> apply) {
        List<BitSet> selected = change.actions().stream().map(_ -> new BitSet()).toList();
        try (AffectedRows own = new AffectedRows(execution)) {
            for (int number = 0; number < rows.size(); number++) {
                execution.tick();
                Object[] row = rows.get(number);
                int index = ((Number) row[row.length - 1]).intValue();
                Change action = change.actions().get(index).change();
                if (action.verb() != Change.Verb.INSERT && !(others == null ? own : others).add(action, row, 0)) {
                    throw mergedTwice();
                }
                selected.get(index).set(number);
            }
        }
        long count = 0;
        for (int i = 0; i < selected.size(); i++) {
            Change.Action action = change.actions().get(i);
            count += apply.applyAsLong(action.change(),
                    new ChangeRows(action.change(), rows, selected.get(i)::get, 0, action.offset(), execution));
        }
        return count;
    }

    static SqlFailure affectedTwice() {
        return SqlState.CARDINALITY_VIOLATION.failure(
                "ON CONFLICT DO UPDATE cannot affect a row a second time; remove the duplicate keys from the inserted rows");
    }

    static SqlFailure mergedTwice() {
        return SqlState.CARDINALITY_VIOLATION.failure("MERGE command cannot affect row a second time; ensure that"
                + " not more than one source row matches any one target row");
    }

    /** Reads all rows before anything changes. Of the rows that a join finds several times, it keeps the first. */
    private static void read(Change change, Operator query, Execution execution, StatementRows into,
            @Nullable AffectedRows affected) {
        try (Cursor cursor = query.open(execution);
                RowSet found = new RowSet(execution.terms().workspace().scratch())) {
            for (Object[] row = cursor.next(); row != null; row = cursor.next()) {
                boolean applies = switch (change.verb()) {
                    case INSERT -> true;
                    case MERGE -> row[row.length - 1] != null;
                    case UPDATE, DELETE -> affected != null
                            ? affected.add(change, row, 0)
                            : !change.joined() || found.add(Arrays.copyOf(row, change.known().size()));
                };
                if (applies) {
                    into.add(row);
                }
            }
        }
    }
}
