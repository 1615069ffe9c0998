package io.nokv.sql.avatica;

import io.nokv.sql.api.Column;
import io.nokv.sql.api.SqlResult;
import io.nokv.sql.expr.DataTypes;
import java.time.ZoneId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A result whose values are the texts that the PostgreSQL port sends. */
record TextRows(SqlResult result, List<Column> columns, ZoneId zone) implements SqlResult {
    @Override
    public long updateCount() {
        return result.updateCount();
    }

    @Override
    public Object @Nullable [] next() {
        Object[] row = result.next();
        if (row == null) {
            return null;
        }
        Object[] texts = new Object[row.length];
        for (int i = 0; i < row.length; i++) {
            if (row[i] != null) {
                texts[i] = DataTypes.of(columns.get(i).type()).format(row[i], zone);
            }
        }
        return texts;
    }

    @Override
    public void pause() {
        result.pause();
    }

    @Override
    public void close() {
        result.close();
    }
}
