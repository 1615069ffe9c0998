package io.nokv.sql.change;

import io.nokv.sql.exec.Cursor;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.Operator;
import io.nokv.sql.exec.scan.TempScan;
import io.nokv.sql.parse.Change;
import io.nokv.sql.temp.TempWriter;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The execution of a change of a temporary table. It streams: the query reads the version before the statement, so it never sees its own rows. */
final class TempChanges {
    private final Change change;
    private final TempWriter writer;
    private final List<String> columns;

    private final Execution execution;
    private final ReturnedRows returned;
    private long count;

    /** @param returning the query of the current row; null without RETURNING */
    TempChanges(Change change, TempWriter writer, @Nullable Operator returning, Execution execution) {
        this.change = change;
        this.writer = writer;
        this.columns = change.temporary().columnNames();
        this.returned = new ReturnedRows(returning, execution);
        this.execution = execution;
    }

    Changes.Done apply(Operator query) {
        int[] given = positions(change);
        List<int[]> ofActions = change.actions().stream().map(action -> positions(action.change())).toList();
        try (returned; Cursor rows = query.open(execution)) {
            for (Object[] row = rows.next(); row != null; row = rows.next()) {
                execution.tick();
                List<Object> source = Arrays.asList(row);
                returned.readJoinedColumnsWith(_ -> change.joinedColumns(source));
                if (change.verb() == Change.Verb.INSERT) {
                    insert(row, 0, given);
                } else if (change.verb() == Change.Verb.MERGE) {
                    if (row[row.length - 1] instanceof Number action) {
                        merge(row, change.actions().get(action.intValue()), ofActions.get(action.intValue()));
                    }
                } else if (writer.isLive((Integer) row[columns.size()])) {
                    replace(change.verb(), row, 0, columns.size() + 1, given);
                }
            }
            return new Changes.Done(count, returned.finish());
        }
    }

    private void merge(Object[] row, Change.Action action, int[] given) {
        if (action.change().verb() == Change.Verb.INSERT) {
            insert(row, action.offset(), given);
        } else if (writer.isLive((Integer) row[columns.size()])) {
            replace(action.change().verb(), row, 0, action.offset(), given);
        } else {
            throw Changes.mergedTwice();
        }
    }

    private int[] positions(Change of) {
        return of.given().stream().mapToInt(columns::indexOf).toArray();
    }

    private void insert(Object[] source, int offset, int[] given) {
        Object[] row = assigned(new Object[columns.size()], given, source, offset);
        Change.Conflict conflict = change.conflict();
        int existing = conflict == null ? -1 : writer.conflictOf(row, conflict.key());
        if (existing < 0) {
            writer.insert(row);
            changed(Change.Verb.INSERT, row);
        } else if (conflict != null && conflict.update() != null) {
            if (writer.isNew(existing)) {
                throw Changes.affectedTwice();
            }
            if (Boolean.TRUE.equals(source[source.length - 1])) {
                replace(Change.Verb.UPDATE, source, given.length, given.length + columns.size() + 1,
                        positions(conflict.update()));
            }
        }
    }

    /** Deletes or updates a row. From {@code offset} on, the source has its columns and its number. */
    private void replace(Change.Verb verb, Object[] source, int offset, int givenOffset, int[] given) {
        Object[] row = Arrays.copyOfRange(source, offset, offset + columns.size());
        writer.delete((Integer) source[offset + row.length]);
        if (verb != Change.Verb.DELETE) {
            writer.insert(assigned(row, given, source, givenOffset));
        }
        changed(verb, row);
    }

    private Object[] assigned(Object[] row, int[] given, Object[] source, int offset) {
        for (int i = 0; i < given.length; i++) {
            row[given[i]] = source[offset + i];
        }
        writer.conform(row);
        return row;
    }

    private void changed(Change.Verb verb, Object[] row) {
        count++;
        if (returned.areWanted()) {
            TempScan.current(execution).clear();
            TempScan.current(execution).add(row);
            returned.setVerb(verb);
            returned.add(0, new Object[0]);
        }
    }
}
