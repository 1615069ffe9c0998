package io.nokv.sql.avatica;

import io.nokv.sql.api.Column;
import io.nokv.sql.api.SqlResult;
import io.nokv.sql.expr.DataTypes;
import io.nokv.sql.expr.LocalTimes;
import io.nokv.sql.expr.TimeValues;
import io.nokv.sql.expr.Values;
import io.nokv.sql.type.DataType;
import java.math.BigDecimal;
import java.time.ZoneOffset;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A result whose values are converted to the types that JDBC has. Avatica's own client receives timestamps as local times, in whole milliseconds. */
record JdbcRows(SqlResult result, List<DataType> types, OpenOptions client) implements SqlResult {
    /**
     * The tenth of a nanosecond, in milliseconds. It marks a local timestamp that the client's zone skips, and whose instant therefore shows a later time.
     */
    private static final BigDecimal SKIPPED = new BigDecimal("1e-7");

    /** Returns the result itself if no value needs a conversion. */
    static SqlResult of(SqlResult result, List<Column> columns, OpenOptions client) {
        for (Column column : columns) {
            DataType type = DataTypes.of(column.type());
            if (type.jdbcCarrier() != type.id() || (type.id().hasTimes() && !client.instants())) {
                return new JdbcRows(result, columns.stream().map(each -> DataTypes.of(each.type())).toList(), client);
            }
        }
        return result;
    }

    private static boolean isShifted(DataType type, OpenOptions client) {
        return type.jdbcCarrier() == Column.Type.TIMESTAMP && !client.instants()
                && !client.zone().equals(ZoneOffset.UTC);
    }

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
        // A row can belong to a cached plan.
        Object[] converted = new Object[row.length];
        for (int i = 0; i < row.length; i++) {
            if (row[i] != null) {
                boolean staysLocal = !client.instants() && types.get(i).id() == Column.Type.LOCAL_TIMESTAMP;
                Object value = staysLocal ? row[i] : types.get(i).toJdbc(row[i], client.zone());
                if (!client.instants() && types.get(i).jdbcCarrier().hasTimes()) {
                    value = TimeValues.toMillis(types.get(i).jdbcCarrier(), value);
                }
                if (client.instants() && types.get(i).id() == Column.Type.LOCAL_TIMESTAMP
                        && LocalTimes.wall(TimeValues.millis(value), client.zone()) != TimeValues.millis(row[i])) {
                    value = Values.decimal((Number) value).add(SKIPPED);
                }
                converted[i] = !staysLocal && isShifted(types.get(i), client)
                        ? LocalTimes.wall((Long) value, client.zone())
                        : value;
            }
        }
        return converted;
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
