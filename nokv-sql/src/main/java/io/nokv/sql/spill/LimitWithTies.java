package io.nokv.sql.spill;

import io.nokv.sql.exec.Cursor;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.Operator;
import io.nokv.sql.exec.RowOperators;
import io.nokv.sql.exec.RowOrder;
import io.nokv.sql.expr.Expr;
import org.jspecify.annotations.Nullable;

/** The operator for {@code FETCH FIRST n ROWS WITH TIES} over an input that is already sorted. It holds only one row. */
public record LimitWithTies(Operator sorted, RowOrder order, Expr fetch) implements Operator {
    @Override
    public Cursor open(Execution x) {
        long limit = RowOperators.count(fetch.eval(new Object[0], x), "FETCH");
        return limit == 0 ? Cursor.empty() : new Cursor() {
            private Cursor rows = sorted.open(x);
            private Object @Nullable [] last;
            private long returned;

            @Override
            public Object @Nullable [] next() {
                Object[] row = rows.next();
                if (row == null || (returned >= limit && last != null && order.compare(last, row) != 0)) {
                    close();
                    return null;
                }
                returned++;
                last = row;
                return row;
            }

            @Override
            public void close() {
                rows.close();
                rows = Cursor.empty();
            }
        };
    }
}
