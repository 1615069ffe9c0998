package io.nokv.benchmark.namespace;

import io.nokv.benchmark.release.PairedRounds;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** Cells as one Markdown table: operations per second, p99 in milliseconds, the server's CPU time per operation, and the ratio to the fastest peer in the row. */
final class Report {
    private static final Set<String> PEERS = Set.of("postgresql", "hdfs", "juicefs");

    private final List<Cell> cells = new ArrayList<>();
    /** The median of the rounds' ratios. */
    private final Map<Cell, Double> overBefore = new LinkedHashMap<>();

    /**
     * Takes the median by rate.
     *
     * @param before the same rounds of another version, or null
     */
    void add(List<Cell> rounds, List<Cell> before) {
        int middle = rounds.size() / 2;
        Cell cell = rounds.stream().sorted(Comparator.comparingDouble(Cell::perSecond)).toList().get(middle);
        cells.add(cell);
        if (before != null) {
            overBefore.put(cell, PairedRounds.medianRatio(rounds, before, Cell::perSecond));
        }
    }

    String markdown() {
        LinkedHashSet<String> targets = new LinkedHashSet<>();
        Map<String, Map<String, Cell>> rows = new LinkedHashMap<>();
        for (Cell cell : cells) {
            targets.add(cell.target());
            rows.computeIfAbsent(cell.workload() + " | " + cell.clients(), _ -> new LinkedHashMap<>())
                    .put(cell.target(), cell);
        }
        StringBuilder out = new StringBuilder("| workload | clients |");
        targets.forEach(t -> out.append(' ').append(t).append(" |"));
        out.append("\n|---|---|").append("---|".repeat(targets.size())).append('\n');
        rows.forEach((row, byTarget) -> {
            out.append("| ").append(row).append(" |");
            Cell peer = byTarget.values().stream().filter(cell -> PEERS.contains(cell.target()))
                    .max(Comparator.comparingDouble(Cell::perSecond)).orElse(null);
            for (String target : targets) {
                Cell cell = byTarget.get(target);
                out.append(' ');
                if (cell != null) {
                    out.append(String.format(Locale.ROOT, "%,.0f/s p99 %.2f ms", cell.perSecond(),
                            cell.p99Micros() / 1e3));
                    if (!Double.isNaN(cell.cpuMicrosPerOperation())) {
                        out.append(String.format(Locale.ROOT, " CPU %,.0f us", cell.cpuMicrosPerOperation()));
                    }
                    if (overBefore.containsKey(cell)) {
                        out.append(String.format(Locale.ROOT, " %.2f of before", overBefore.get(cell)));
                    }
                    if (peer != null && !PEERS.contains(target)) {
                        out.append(String.format(Locale.ROOT, " **%.2fx**", cell.perSecond() / peer.perSecond()));
                    }
                }
                out.append(" |");
            }
            out.append('\n');
        });
        return out.toString();
    }

    String raw() {
        StringBuilder out = new StringBuilder(
                "workload\tclients\ttarget\toperations\tseconds\tper_second\tp50_us\tp99_us\tmax_us\tserver_cpu_us\n");
        for (Cell c : cells) {
            out.append(
                    String.format(Locale.ROOT, "%s\t%d\t%s\t%.0f\t%.3f\t%.1f\t%.1f\t%.1f\t%.1f\t%.1f%n", c.workload(),
                            c.clients(),
                            c.target(), c.operations(), c.seconds(), c.perSecond(), c.p50Micros(), c.p99Micros(),
                            c.maxMicros(), c.cpuMicrosPerOperation()));
        }
        return out.toString();
    }
}
