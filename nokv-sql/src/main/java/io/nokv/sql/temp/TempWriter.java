package io.nokv.sql.temp;

import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.catalog.TableColumn;
import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.expr.Casts;
import io.nokv.sql.expr.DataTypes;
import io.nokv.sql.expr.Values;
import io.nokv.sql.scratch.RowLog;
import java.time.ZoneOffset;
import java.util.BitSet;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The builder of a temporary table's next version. It enforces the constraints. If it is abandoned, it leaves only dead rows in the log. */
public final class TempWriter {
    private final TempRows base;
    private final TableDefinition table;
    private final RowLog log;
    private final RowLog.Reader reader;
    private @Nullable BitSet deleted;
    private int size;

    public TempWriter(TempRows base) {
        this.base = base;
        this.table = base.table();
        this.log = base.storage().log;
        this.reader = log.reader(null);
        this.size = base.size();
        if (log.size() > base.end()) {
            // These rows belong to statements that failed or were rolled back.
            ownDeleted().set(base.end(), log.size());
        }
    }

    private BitSet ownDeleted() {
        if (deleted == null) {
            deleted = (BitSet) base.deleted().clone();
        }
        return deleted;
    }

    public boolean isLive(int number) {
        return !(deleted == null ? base.deleted() : deleted).get(number);
    }

    /** Returns whether this writer has inserted the row. */
    public boolean isNew(int number) {
        return number >= base.end();
    }

    public void delete(int number) {
        ownDeleted().set(number);
        size--;
    }

    /**
     * Returns the number of a row that has the same key, or -1.
     *
     * @param key the columns of a unique index; empty for every unique index
     */
    public int conflictOf(Object[] row, List<String> key) {
        for (KeyIndex index : base.storage().indexes) {
            int number = key.isEmpty() || key.equals(names(index)) ? find(index, row) : -1;
            if (number >= 0) {
                return number;
            }
        }
        return -1;
    }

    private List<String> names(KeyIndex index) {
        return index.columns().stream().map(column -> table.columns().get(column).name()).toList();
    }

    private int find(KeyIndex index, Object[] row) {
        Object[] key = index.keyOf(row);
        return key == null ? -1 : index.find(key, this::isLive, reader);
    }

    /** Applies the lengths and scales of the columns to a row in place. Fails with 23502 for a NULL in a NOT NULL column. */
    public void conform(Object[] row) {
        for (int i = 0; i < row.length; i++) {
            TableColumn column = table.columns().get(i);
            if (row[i] == null && !column.nullable()) {
                throw SqlState.NOT_NULL_VIOLATION
                        .failure("null value in column \"" + column.name() + "\" of relation \""
                                + table.name() + "\" violates not-null constraint");
            }
            if (row[i] instanceof Number number) {
                row[i] = switch (column.id()) {
                    case BIGINT -> number.longValue();
                    case INTEGER -> number.intValue();
                    case DECIMAL -> column.precision() > 0
                            ? Casts.fitDecimal(Values.decimal(number), column.precision(), column.scale())
                            : number;
                    default -> number;
                };
            } else if (row[i] instanceof String text && column.precision() > 0 && text.length() > column.precision()) {
                row[i] = fit(text, column);
            }
        }
    }

    /** As in PostgreSQL, only blanks are cut off. */
    private static String fit(String text, TableColumn column) {
        String cut = Casts.fitText(text, column.precision(), false);
        if (text.chars().skip(cut.length()).anyMatch(c -> c != ' ')) {
            throw SqlState.STRING_TOO_LONG.failure(
                    "value too long for column " + column.name() + " of type character varying(" + column.precision()
                            + ")");
        }
        return cut;
    }

    /** Inserts a row that {@link #conform}s. Fails with 23505 for a duplicate key. */
    public void insert(Object[] row) {
        List<KeyIndex> indexes = base.storage().indexes;
        for (int i = 0; i < indexes.size(); i++) {
            if (find(indexes.get(i), row) >= 0) {
                throw duplicate(table.uniqueIndexes().get(i), row);
            }
        }
        int number = log.append(row);
        for (KeyIndex index : indexes) {
            Object[] key = index.keyOf(row);
            if (key != null) {
                index.add(key, number);
            }
        }
        size++;
    }

    private SqlFailure duplicate(TableDefinition.Index index, Object[] row) {
        return SqlState.ALREADY_EXISTS
                .failure("duplicate key value violates unique constraint \"" + index.name() + "\": "
                        + index.columns().stream().map(at -> {
                            TableColumn column = table.columns().get(at);
                            return column.name() + " = "
                                    + Casts.shorten(DataTypes.of(column.id()).format(row[at], ZoneOffset.UTC));
                        }).collect(Collectors.joining(", ")));
    }

    public TempRows finish() {
        log.settle();
        return new TempRows(table, base.storage(), log.size(), deleted == null ? base.deleted() : deleted, size);
    }
}
