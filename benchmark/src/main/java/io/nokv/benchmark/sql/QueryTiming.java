package io.nokv.benchmark.sql;

import java.math.BigDecimal;
import java.math.MathContext;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The median time of a prepared query in one database.
 *
 * @param rows the sorted result, with numbers rounded to 12 digits; null if the query timed out
 */
record QueryTiming(String name, double millis, @Nullable List<String> rows) {
    private static final String CANCELED = "57014";
    private static final MathContext COMPARED_DIGITS = new MathContext(12);
    private static final int MIN_RUNS = 3;

    /** Repeats a query for {@code millis}, and at least three times. The first half of the runs is the warm-up. */
    static QueryTiming measure(Connection connection, String name, String sql, long millis) throws SQLException {
        List<Long> times = new ArrayList<>();
        List<String> rows = new ArrayList<>();
        long start = System.nanoTime();
        long end = start + millis * 1_000_000;
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            for (; times.size() < MIN_RUNS || start < end; start = System.nanoTime()) {
                try (ResultSet result = statement.executeQuery()) {
                    times.add(System.nanoTime() - start);
                    while (times.size() == 1 && result.next()) {
                        rows.add(line(result));
                    }
                }
            }
        } catch (SQLException e) {
            if (!CANCELED.equals(e.getSQLState())) {
                throw new SQLException(name + " failed", e);
            }
            return new QueryTiming(name, (System.nanoTime() - start) / 1e6, null);
        }
        List<Long> warm = times.stream().skip(times.size() / 2).sorted().toList();
        return new QueryTiming(name, warm.get((warm.size() - 1) / 2) / 1e6, rows.stream().sorted().toList());
    }

    private static String line(ResultSet row) throws SQLException {
        StringBuilder line = new StringBuilder();
        for (int i = 1; i <= row.getMetaData().getColumnCount(); i++) {
            Object value = row.getObject(i);
            line.append(value instanceof Number
                    ? new BigDecimal(value.toString(), COMPARED_DIGITS).stripTrailingZeros()
                    : value).append('|');
        }
        return line.toString();
    }

    /** Prints the times with their median and worst ratio. Throws if two results differ. */
    static void report(List<QueryTiming> ours, List<QueryTiming> theirs) {
        System.out.println("\n| query | NoKV | PostgreSQL | ratio |\n|---|---|---|---|");
        double[] ratios = new double[ours.size()];
        List<String> different = new ArrayList<>();
        for (int i = 0; i < ratios.length; i++) {
            QueryTiming nokv = ours.get(i);
            QueryTiming postgres = theirs.get(i);
            ratios[i] = nokv.rows == null ? 0 : postgres.millis / nokv.millis;
            System.out.printf(Locale.ROOT, "| %s | %s | %s | %.2f |%n", nokv.name, nokv.shown(), postgres.shown(),
                    ratios[i]);
            if (nokv.rows != null && postgres.rows != null && !nokv.rows.equals(postgres.rows)) {
                different.add(nokv.name);
            }
        }
        Arrays.sort(ratios);
        System.out.printf(Locale.ROOT, "%nmedian ratio %.2f, worst ratio %.3f%n",
                (ratios[ratios.length / 2] + ratios[(ratios.length - 1) / 2]) / 2, ratios[0]);
        if (!different.isEmpty()) {
            throw new IllegalStateException("NoKV and PostgreSQL returned different rows for " + different);
        }
    }

    private String shown() {
        return rows == null ? "timeout" : String.format(Locale.ROOT, "%,.2f ms", millis);
    }
}
