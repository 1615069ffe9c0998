package io.nokv.server.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.nokv.server.docs.RatioChart.Row;
import io.nokv.testing.SourceTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks that each chart of the manual shows the figures of its table. With {@code -Dnokv.rewrite=true}, redraws the charts. */
class BenchmarkChartsTest {
    private final Page tables = Page.of("docs/benchmarks-appendix.md");

    @Test
    void namespace() throws IOException {
        List<Row> rows = tables.section("Namespace operations")
                .table("Workload", "NoKV", "PostgreSQL", "HDFS", "JuiceFS", "Ratio").stream()
                .map(row -> new Row(row.getFirst(), row.get(3).equals("n/a")
                        ? List.of(quotient(row, 1, 2))
                        : List.of(quotient(row, 1, 2), Math.min(quotient(row, 1, 3), quotient(row, 1, 4)))))
                .toList();
        check("namespace", new RatioChart("Namespace operations by path: relative throughput",
                "A realistic tree, one server, 16 clients, durable writes. Right of 1×, NoKV is faster.",
                List.of("Against PostgreSQL 17", "Against the faster of HDFS and JuiceFS"), rows));
    }

    @Test
    void sql() throws IOException {
        List<Row> rows = tables.section("SQL queries")
                .table("Query", "NoKV", "NoKV, first run", "PostgreSQL", "DuckDB").stream()
                .filter(row -> !row.getFirst().matches("how many entries|du of .*"))
                .map(row -> new Row(row.getFirst(), List.of(quotient(row, 3, 1), quotient(row, 4, 1)))).toList();
        check("sql", new RatioChart("SQL queries: speed relative to PostgreSQL and DuckDB",
                "A realistic tree of 3.3 million entries, warm caches. Right of 1×, NoKV is faster.",
                List.of("Against PostgreSQL", "Against DuckDB"), rows));
    }

    @Test
    void engine() throws IOException {
        List<Row> rows = new ArrayList<>();
        for (String section : List.of("YCSB", "YCSB with fsync")) {
            rows.add(Row.heading(section));
            rates(section, "Workload", "ops/s", "RocksDB")
                    .forEach(row -> rows.add(new Row(row.getFirst(), List.of(number(row.getLast())))));
        }
        check("engine", new RatioChart("Storage engine: throughput relative to RocksDB",
                "Equal settings; RocksDB is called through JNI. Right of 1×, NoKV is faster.", List.of(), rows));
    }

    @Test
    void raft() throws IOException {
        List<Row> rows = rates("Raft", "Clients", "writes/s", "SOFAJRaft").stream()
                .map(row -> new Row("write, " + row.getFirst() + " clients", List.of(number(row.getLast())))).toList();
        check("raft", new RatioChart("Raft: throughput relative to SOFAJRaft",
                "Three replicas on loopback, commands of 128 bytes. Right of 1×, NoKV is faster.", List.of(), rows));
    }

    private List<List<String>> rates(String section, String firstColumn, String unit, String peer) {
        return tables.section(section).table(firstColumn, "NoKV " + unit, "NoKV p99, ms", "NoKV CPU, µs",
                peer + " " + unit, peer + " p99, ms", peer + " CPU, µs", "Ratio");
    }

    private static double quotient(List<String> row, int dividend, int divisor) {
        return number(row.get(dividend)) / number(row.get(divisor));
    }

    private static double number(String cell) {
        return Double.parseDouble(cell.replace(",", ""));
    }

    private static void check(String name, RatioChart chart) throws IOException {
        assertFalse(chart.rows().isEmpty());
        Path file = SourceTree.resolve("docs/images/chart-" + name + ".svg");
        if (Boolean.getBoolean("nokv.rewrite")) {
            Files.writeString(file, chart.svg());
        }
        assertEquals(chart.svg(), Files.readString(file), file + " differs from its table; run ./nokv docs-images");
    }
}
