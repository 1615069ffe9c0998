package io.nokv.sql.change;

import io.nokv.sql.exec.Cursor;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.MemoryBudget;
import io.nokv.sql.exec.Operator;
import io.nokv.sql.exec.scan.TempScan;
import io.nokv.sql.parse.Change;
import io.nokv.sql.temp.TempWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The execution of a change of a temporary table. It streams: the query reads the version before the statement, so it never sees its own rows. */
public final class TempChanges {
    private final Change change;
    private final TempWriter writer;
    private final List<String> columns;
    private final @Nullable Operator returning;
    private final Execution execution;
    private final List<Object[]> returned = new ArrayList<>();
    private long count;

    /** @param returning the query of the current row; null without RETURNING */
    public TempChanges(Change change, TempWriter writer, @Nullable Operator returning, Execution execution) {
        this.change = change;
        this.writer = writer;
        this.columns = change.temporary().columnNames();
        this.returning = returning;
        this.execution = execution;
    }

    public Changes.Done apply(Operator query) {
        int[] given = positions(change);
        try (Cursor rows = query.open(execution)) {
            for (Object[] row = rows.next(); row != null; row = rows.next()) {
                execution.tick();
                if (change.verb() == Change.Verb.INSERT) {
                    insert(row, given);
                } else if (writer.isLive((Integer) row[columns.size()])) {
                    replace(row, 0, given);
                }
            }
        }
        return new Changes.Done(count, Cursor.of(returned));
    }

    private int[] positions(Change of) {
        return of.given().stream().mapToInt(columns::indexOf).toArray();
    }

    private void insert(Object[] source, int[] given) {
        Object[] row = assigned(new Object[columns.size()], given, source, 0);
        Change.Conflict conflict = change.conflict();
        int existing = conflict == null ? -1 : writer.conflictOf(row, conflict.key());
        if (existing < 0) {
            writer.insert(row);
            changed(row);
        } else if (conflict != null && conflict.update() != null) {
            if (writer.isNew(existing)) {
                throw Changes.affectedTwice();
            }
            if (Boolean.TRUE.equals(source[source.length - 1])) {
                replace(source, given.length, positions(conflict.update()));
            }
        }
    }

    /** Deletes or updates a row. From {@code offset} on, the source has its columns, its number, and the new values. */
    private void replace(Object[] source, int offset, int[] given) {
        Object[] row = Arrays.copyOfRange(source, offset, offset + columns.size());
        writer.delete((Integer) source[offset + row.length]);
        if (change.verb() != Change.Verb.DELETE) {
            writer.insert(assigned(row, given, source, offset + row.length + 1));
        }
        changed(row);
    }

    private Object[] assigned(Object[] row, int[] given, Object[] source, int offset) {
        for (int i = 0; i < given.length; i++) {
            row[given[i]] = source[offset + i];
        }
        writer.conform(row);
        return row;
    }

    private void changed(Object[] row) {
        count++;
        if (returning != null) {
            TempScan.current(execution).clear();
            TempScan.current(execution).add(row);
            try (Cursor cursor = returning.open(execution)) {
                for (Object[] result = cursor.next(); result != null; result = cursor.next()) {
                    execution.budget().charge(MemoryBudget.weight(result));
                    ReturnedRows.reserveEncoding(result, execution);
                    returned.add(result);
                }
            }
        }
    }
}
