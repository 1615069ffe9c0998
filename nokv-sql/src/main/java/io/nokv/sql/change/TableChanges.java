package io.nokv.sql.change;

import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.exec.Cursor;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.MemoryBudget;
import io.nokv.sql.exec.Operator;
import io.nokv.sql.exec.scan.TempScan;
import io.nokv.sql.parse.Change;
import io.nokv.sql.table.Constraints;
import io.nokv.sql.table.RowStore;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The execution of a change of a temporary or permanent table. It enforces the constraints. It streams: the query reads the version before the
 * statement, so it never sees its own rows.
 */
final class TableChanges {
    /** Each proposed row can fetch an existing one, which may be much larger. */
    private static final int ROWS_AHEAD = 64;
    private static final long BYTES_AHEAD = 512 << 10;

    private final Change change;
    private final TableDefinition table;
    private final RowStore store;
    private final List<String> columns;
    private final @Nullable Operator checks;
    private final Execution execution;
    private final ReturnedRows returned;

    /** The indexes in which ON CONFLICT looks for an existing row. */
    private final List<TableDefinition.Index> arbiters;
    private long count;

    TableChanges(Change change, ChangePart part, RowStore store, Execution execution) {
        this.change = change;
        this.table = change.definition();
        this.store = store;
        this.columns = table.columnNames();
        this.checks = part.checks();
        this.returned = new ReturnedRows(part.returning(), execution);
        this.execution = execution;
        Change.Conflict conflict = change.conflict();
        this.arbiters = conflict == null
                ? List.of()
                : table.uniqueIndexes().stream().filter(index -> isArbiter(index, conflict)).toList();
    }

    private boolean isArbiter(TableDefinition.Index index, Change.Conflict conflict) {
        return conflict.key().isEmpty() || (index.isPartial()
                ? index.equals(conflict.partialIndex())
                : conflict.key().equals(index.columns().stream().map(columns::get).toList()));
    }

    Changes.Done apply(Operator query) {
        try (returned) {
            try (Cursor rows = query.open(execution)) {
                applyAll(arbiters.isEmpty() || table.isTemporary() ? rows : announcing(rows));
            } catch (SqlFailure e) {
                if (e.sqlState().startsWith("2")) {
                    // A duplicate key in an earlier row takes precedence over an error in the data of this one.
                    store.flush();
                }
                throw e;
            }
            store.flush();
            return new Changes.Done(count, returned.finish());
        }
    }

    /** Reads the proposed rows of ON CONFLICT ahead, and announces them to the storage. The caller still closes {@code source}. */
    private Cursor announcing(Cursor source) {
        int[] given = positions(change);
        ArrayDeque<Object[]> ahead = new ArrayDeque<>();
        return new Cursor() {
            @Override
            public Object @Nullable [] next() {
                if (ahead.isEmpty()) {
                    List<Object[]> proposed = new ArrayList<>();
                    long bytes = 0;
                    for (Object[] row = source.next(); row != null; row = isFull(proposed, bytes)
                            ? null
                            : source.next()) {
                        ahead.add(row);
                        proposed.add(withValues(new Object[columns.size()], given, row, 0));
                        bytes += MemoryBudget.weight(row);
                    }
                    store.expect(arbiters, proposed);
                }
                return ahead.poll();
            }

            @Override
            public void close() {}
        };
    }

    private static boolean isFull(List<Object[]> rows, long bytes) {
        return rows.size() == ROWS_AHEAD || bytes >= BYTES_AHEAD;
    }

    private void applyAll(Cursor rows) {
        int[] given = positions(change);
        List<int[]> ofActions = new ArrayList<>(0);
        change.actions().forEach(action -> ofActions.add(positions(action.change())));
        int number = 0;
        for (Object[] row = rows.next(); row != null; row = rows.next(), number++) {
            execution.tick();
            if (returned.areWanted()) {
                List<Object> source = Arrays.asList(row);
                returned.readJoinedColumnsWith(_ -> change.joinedColumns(source));
            }
            if (change.verb() == Change.Verb.INSERT) {
                long before = count;
                insert(row, 0, given);
                if (count == before) {
                    BatchPortion.skipped(execution, number);
                }
            } else if (change.verb() == Change.Verb.MERGE) {
                if (row[row.length - 1] instanceof Number action) {
                    merge(row, change.actions().get(action.intValue()), ofActions.get(action.intValue()));
                }
            } else if (store.isLive(row[columns.size()])) {
                replace(change.verb(), row, 0, columns.size() + 1, given);
            }
        }
    }

    private void merge(Object[] row, Change.Action action, int[] given) {
        if (action.change().verb() == Change.Verb.INSERT) {
            insert(row, action.offset(), given);
        } else if (store.isLive(row[columns.size()])) {
            replace(action.change().verb(), row, 0, action.offset(), given);
        } else {
            throw Changes.mergedTwice();
        }
    }

    private int[] positions(Change of) {
        int[] positions = new int[of.given().size()];
        for (int i = 0; i < positions.length; i++) {
            positions[i] = columns.indexOf(of.given().get(i));
        }
        return positions;
    }

    private void insert(Object[] source, int offset, int[] given) {
        Object[] row = assigned(new Object[columns.size()], given, source, offset);
        Change.Conflict conflict = change.conflict();
        Object existing = conflictOf(row);
        if (existing == null) {
            store.change(null, null, row);
            changed(Change.Verb.INSERT, row);
        } else if (conflict != null && conflict.update() != null) {
            if (store.isNew(existing)) {
                throw Changes.affectedTwice();
            }
            if (Boolean.TRUE.equals(source[source.length - 1])) {
                replace(Change.Verb.UPDATE, source, given.length, given.length + columns.size() + 1,
                        positions(conflict.update()));
            }
        }
    }

    private @Nullable Object conflictOf(Object[] row) {
        for (TableDefinition.Index index : arbiters) {
            Object id = store.find(index, row);
            if (id != null) {
                return id;
            }
        }
        return null;
    }

    /** Deletes or updates a row. From {@code offset} on, the source has its columns and its ID. */
    private void replace(Change.Verb verb, Object[] source, int offset, int givenOffset, int[] given) {
        Object[] before = Arrays.copyOfRange(source, offset, offset + columns.size());
        Object[] after = verb == Change.Verb.DELETE ? null : assigned(before.clone(), given, source, givenOffset);
        store.change(source[offset + before.length], before, after);
        changed(verb, after == null ? before : after);
    }

    /** Sets the given columns of a row, and checks all constraints other than unique keys. */
    private Object[] assigned(Object[] row, int[] given, Object[] source, int offset) {
        Constraints.conform(table, withValues(row, given, source, offset));
        if (checks != null) {
            makeCurrent(row);
            try (Cursor results = checks.open(execution)) {
                Constraints.requireChecks(table, results.next());
            }
        }
        return row;
    }

    private static Object[] withValues(Object[] row, int[] given, Object[] source, int offset) {
        for (int i = 0; i < given.length; i++) {
            row[given[i]] = source[offset + i];
        }
        return row;
    }

    private void makeCurrent(Object[] row) {
        List<Object[]> current = TempScan.current(execution);
        current.clear();
        current.add(row);
    }

    private void changed(Change.Verb verb, Object[] row) {
        count++;
        if (returned.areWanted()) {
            makeCurrent(row);
            returned.setVerb(verb);
            returned.add(0, new Object[0]);
        }
    }
}
