package io.nokv.sql.exec.join;

import io.nokv.sql.exec.BatchCursor;
import io.nokv.sql.exec.Cursor;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.column.BatchRows;
import io.nokv.sql.exec.column.PageField;
import io.nokv.sql.expr.Expr;
import io.nokv.sql.expr.InputField;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The left rows of a hash join that may have a match. It tests one part of the key on the cached columns of a table, and builds only the rows that pass. */
final class KeyFilter implements Cursor {
    private final BatchCursor input;
    private final PageField field;
    private final JoinTable table;
    private final int part;
    private final Execution x;
    private long[] hashes = {};
    private int[] passed = {};
    private int count;
    private int at;

    private KeyFilter(BatchCursor input, PageField field, JoinTable table, int part, Execution x) {
        this.input = input;
        this.field = field;
        this.table = table;
        this.part = part;
        this.x = x;
    }

    /** Returns at least the rows whose key is in a table. The parts of the key must not fail. */
    static Cursor of(Cursor rows, List<Expr> key, JoinTable table, Execution x) {
        for (int part = 0; table.isHashed() && part < key.size(); part++) {
            if (rows instanceof BatchCursor batches && key.get(part) instanceof InputField(int position)
                    && batches.column(position) instanceof PageField field) {
                return new KeyFilter(batches, field, table, part, x);
            }
        }
        return rows;
    }

    @Override
    public Object @Nullable [] next() {
        while (at == count) {
            Object[] row = input.nextUnbatched();
            BatchRows batch = row == null ? input.nextBatch(null) : null;
            if (batch == null) {
                return row;
            }
            select(batch);
        }
        return input.rowAt(passed[at++]).get();
    }

    private void select(BatchRows batch) {
        x.tick(batch.count());
        if (hashes.length < batch.count()) {
            hashes = new long[batch.count()];
            passed = new int[batch.count()];
        }
        field.hash(batch, hashes);
        HashBits keys = table.bitsOf(part);
        int[] places = batch.places();
        int left = 0;
        for (int i = 0; i < batch.count(); i++) {
            passed[left] = places[i];
            left += keys.bit((int) hashes[i]);
        }
        count = left;
        at = 0;
    }

    @Override
    public void close() {
        at = count;
        input.close();
    }
}
