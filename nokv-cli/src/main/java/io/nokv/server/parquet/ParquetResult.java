package io.nokv.server.parquet;

import java.io.OutputStream;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.apache.parquet.schema.MessageType;
import org.jspecify.annotations.Nullable;

/** Writes the result of a query as Parquet. */
public final class ParquetResult {
    /** The number of rows from which the scale of an unconstrained numeric column is chosen. */
    private static final int SAMPLE_ROWS = 10_000;

    private ParquetResult() {}

    /** Writes all rows and the footer, and returns the number of rows. The stream stays open. */
    public static long write(ResultSet rows, OutputStream out) throws SQLException {
        List<ResultColumn> columns = columns(rows.getMetaData());
        List<@Nullable Object[]> sample = new ArrayList<>();
        int sampleRows = columns.stream().anyMatch(ResultColumn::needsSample) ? SAMPLE_ROWS : 0;
        boolean more = rows.next();
        for (; more && sample.size() < sampleRows; more = rows.next()) {
            Object[] row = read(rows, columns);
            for (int i = 0; i < row.length; i++) {
                columns.get(i).observe(row[i]);
            }
            sample.add(row);
        }
        ParquetOutput output = new ParquetOutput(
                new MessageType("result", columns.stream().map(ResultColumn::parquetType).toList()), out);
        long count = 0;
        for (Object[] row : sample) {
            write(output, columns, row, ++count);
        }
        for (; more; more = rows.next()) {
            write(output, columns, read(rows, columns), ++count);
        }
        output.finish();
        return count;
    }

    /** Makes the labels unique without regard to case, as Spark requires. */
    private static List<ResultColumn> columns(ResultSetMetaData metadata) throws SQLException {
        List<ResultColumn> columns = new ArrayList<>();
        Set<String> taken = new HashSet<>();
        for (int i = 1; i <= metadata.getColumnCount(); i++) {
            String name = metadata.getColumnLabel(i);
            for (int suffix = 2; !taken.add(name.toLowerCase(Locale.ROOT)); suffix++) {
                name = metadata.getColumnLabel(i) + "_" + suffix;
            }
            columns.add(new ResultColumn(name, i, metadata));
        }
        return columns;
    }

    private static @Nullable Object[] read(ResultSet rows, List<ResultColumn> columns) throws SQLException {
        @Nullable
        Object[] row = new Object[columns.size()];
        for (int i = 0; i < row.length; i++) {
            row[i] = columns.get(i).read(rows);
        }
        return row;
    }

    private static void write(ParquetOutput output, List<ResultColumn> columns, @Nullable Object[] row, long number)
            throws SQLException {
        try {
            output.write(out -> {
                for (int i = 0; i < row.length; i++) {
                    columns.get(i).write(out, row[i]);
                }
            });
        } catch (IllegalArgumentException e) {
            throw new SQLException("row " + number + ", " + e.getMessage(), "22000", e);
        }
    }
}
