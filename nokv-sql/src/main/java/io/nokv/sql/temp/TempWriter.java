package io.nokv.sql.temp;

import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.scratch.RowLog;
import io.nokv.sql.table.Constraints;
import io.nokv.sql.table.RowStore;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The builder of a temporary table's next version. A row's ID is its number. If it is abandoned, it leaves only dead rows in the log. */
public final class TempWriter implements RowStore {
    private final TempRows base;
    private final TableDefinition table;
    private final List<TableDefinition.Index> uniqueIndexes;
    private final RowLog log;
    private final RowLog.Reader reader;
    private @Nullable BitSet deleted;
    private int size;

    public TempWriter(TempRows base) {
        this.base = base;
        this.table = base.table();
        this.uniqueIndexes = table.uniqueIndexes();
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

    private boolean exists(int number) {
        return !(deleted == null ? base.deleted() : deleted).get(number);
    }

    @Override
    public boolean isLive(Object id) {
        return exists((Integer) id);
    }

    @Override
    public boolean isNew(Object id) {
        return (Integer) id >= base.end();
    }

    @Override
    public @Nullable Object find(TableDefinition.Index index, Object[] row) {
        int number = find(base.storage().indexes.get(uniqueIndexes.indexOf(index)), row);
        return number < 0 ? null : number;
    }

    private int find(KeyIndex index, Object[] row) {
        Object[] key = index.keyOf(row);
        return key == null ? -1 : index.find(key, this::exists, reader);
    }

    @Override
    public void change(@Nullable Object id, Object @Nullable [] before, Object @Nullable [] after) {
        if (id != null) {
            ownDeleted().set((Integer) id);
            size--;
        }
        if (after != null) {
            insert(after);
        }
    }

    /** Inserts a row that satisfies the other constraints. Fails with 23505 for a duplicate key. */
    public void insert(Object[] row) {
        List<KeyIndex> indexes = base.storage().indexes;
        for (int i = 0; i < indexes.size(); i++) {
            if (find(indexes.get(i), row) >= 0) {
                throw Constraints.duplicate(table, uniqueIndexes.get(i), row);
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

    public TempRows finish() {
        log.settle();
        return new TempRows(table, base.storage(), log.size(), deleted == null ? base.deleted() : deleted, size);
    }
}
