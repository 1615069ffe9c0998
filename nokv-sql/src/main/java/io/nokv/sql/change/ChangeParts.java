package io.nokv.sql.change;

import io.nokv.base.port.Clock;
import io.nokv.fsmeta.api.NamespaceTxn;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.TableWriter;
import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.exec.Cursor;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.Operator;
import io.nokv.sql.exec.scan.TempScan;
import io.nokv.sql.foreignkey.Enforcer;
import io.nokv.sql.foreignkey.LinkedTables;
import io.nokv.sql.lock.StatementLocks;
import io.nokv.sql.lock.WriteLocks;
import io.nokv.sql.parse.Change;
import io.nokv.sql.scratch.RowSet;
import io.nokv.sql.table.RowStore;
import io.nokv.sql.table.StoredRows;
import io.nokv.sql.temp.TempSchema;
import io.nokv.sql.temp.TempWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The execution of a statement that changes temporary or permanent tables, or has changes in its WITH clause. The parts run one after the other, each to its end.
 * All of them read the database as it was before the statement. Used by one thread.
 */
public final class ChangeParts implements AutoCloseable {
    private final Execution execution;
    private final TempSchema base;
    private final Clock clock;
    private final Map<String, TempWriter> writers = new TreeMap<>();

    /** The permanent tables by name, and the sets of their changed keys. */
    private final Map<String, StoredRows> stored = new TreeMap<>();
    private final List<RowSet> touched = new ArrayList<>(0);
    private boolean hasSeveralParts;
    private final Function<LinkedTables, Enforcer> enforcers;
    /** Null until a part changes a table with foreign keys. */
    private @Nullable Enforcer enforcer;
    private @Nullable String unchecked;
    private final AffectedRows affected;
    private final List<StatementRows> results = new ArrayList<>();
    /** The result of the main part, until the caller takes it over. */
    private Changes.@Nullable Done main;

    /** @param base has the temporary tables that the parts change */
    public ChangeParts(Execution execution, TempSchema base, Clock clock, Function<LinkedTables, Enforcer> enforcers) {
        this.enforcers = enforcers;
        this.execution = execution;
        this.base = base;
        this.clock = clock;
        this.affected = new AffectedRows(execution);
    }

    /** Leaves the foreign keys of a table to the caller, which checks all its rows afterwards. */
    public void skipForeignKeysOf(TableDefinition table) {
        unchecked = table.name();
    }

    /**
     * Runs the parts. If one changes the namespace, the view of the execution must be a transaction, which the caller rolls back after a failure.
     *
     * @return the temporary tables after the statement
     */
    public TempSchema run(List<ChangePart> parts) {
        hasSeveralParts = parts.size() > 1;
        if (!hasSeveralParts && parts.getFirst().isPlainInsert() && parts.getFirst().changesNamespace()) {
            // It reads nothing, and a frozen view would record each of its writes.
            run(parts.getFirst(), (NamespaceTxn) execution.views().current());
        } else if (ChangePart.any(parts, ChangePart::changesNamespace)) {
            NamespaceTxn txn = (NamespaceTxn) execution.views().current();
            try (NamespaceView before = txn.frozenView()) {
                execution.views().readFrom(before);
                parts.forEach(part -> run(part, txn));
            } finally {
                execution.views().readFrom(txn);
            }
        } else {
            parts.forEach(part -> run(part, null));
        }
        if (enforcer != null) {
            enforcer.finish();
        }
        TempSchema schema = base;
        for (TempWriter writer : writers.values()) {
            schema = schema.with(writer.finish());
        }
        return schema;
    }

    private void run(ChangePart part, @Nullable NamespaceTxn txn) {
        long used = execution.budget().used();
        Changes.Done done = apply(part, txn);
        if (part.isMain()) {
            main = done;
            return;
        }
        StatementRows rows = new StatementRows(execution);
        results.add(rows);
        try (Cursor returned = done.returned()) {
            // The operators of the part have ended, so the next part gets their memory.
            execution.budget().release(execution.budget().used() - used);
            for (Object[] row = returned.next(); row != null; row = returned.next()) {
                rows.add(row);
            }
        }
        if (part.result() != null) {
            TempScan.provide(execution, part.result(), _ -> rows.newReader());
        }
    }

    private Changes.Done apply(ChangePart part, @Nullable NamespaceTxn txn) {
        Change change = part.change();
        if (change == null) {
            return query(part.query());
        }
        if (change.table() != null) {
            return Changes.apply(change, WriteLocks.around(change, part.query()), part.returning(), execution,
                    Objects.requireNonNull(txn), clock, affected);
        }
        RowStore store = change.isTemporary()
                ? writers.computeIfAbsent(change.tableName(), name -> new TempWriter(base.rows(name)))
                : stored.computeIfAbsent(change.tableName(), _ -> open(change, Objects.requireNonNull(txn)));
        return new TableChanges(change, part, store, execution).apply(WriteLocks.around(change, part.query()));
    }

    private StoredRows open(Change change, NamespaceTxn txn) {
        TableDefinition.Stored table = Objects.requireNonNull(change.definition().stored());
        TableWriter storage = txn.tables(table.mount());
        StatementLocks.lockForWriting(execution, storage, table.table());
        RowSet keys = null;
        boolean isUpsert = change.conflict() != null && !change.skipsConflicts();
        if (hasSeveralParts || change.joined() || change.verb() == Change.Verb.MERGE || isUpsert) {
            keys = new RowSet(execution.terms().workspace().scratch());
            touched.add(keys);
        }
        StoredRows.KeyLocks locks = isUpsert
                ? (space, unique) -> StatementLocks.lockUpsertKeys(execution, table, space, unique)
                : (space, unique) -> StatementLocks.lockUniqueKeys(execution, table, space, unique);
        return new StoredRows(change.definition(), storage, keys, execution.rowMemory().newSlot()::set, locks,
                listener(change.definition(), txn));
    }

    private StoredRows.Listener listener(TableDefinition table, NamespaceTxn txn) {
        if (table.references().isEmpty() || table.name().equals(unchecked)) {
            return (_, _, _) -> {};
        }
        if (enforcer == null) {
            enforcer = enforcers.apply(new LinkedTables(execution, txn));
        }
        return enforcer;
    }

    /** Reads the whole result before the commit, because an error in it must undo the changes. */
    private Changes.Done query(Operator query) {
        try (ReturnedRows rows = new ReturnedRows(null, execution); Cursor cursor = query.open(execution)) {
            for (Object[] row = cursor.next(); row != null; row = cursor.next()) {
                rows.addResult(row);
            }
            return new Changes.Done(0, rows.finish());
        }
    }

    /** Returns the result of the main part. The caller closes its rows. */
    public Changes.Done takeResult() {
        Changes.Done result = Objects.requireNonNull(main);
        main = null;
        return result;
    }

    @Override
    public void close() {
        try (affected; Enforcer _ = enforcer) {
            results.forEach(StatementRows::close);
            touched.forEach(RowSet::close);
            if (main != null) {
                main.returned().close();
            }
        }
    }
}
