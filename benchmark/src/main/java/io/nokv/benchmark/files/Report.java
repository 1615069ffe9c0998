package io.nokv.benchmark.files;

import java.util.Comparator;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The results of the mounts or of the S3 services, as Markdown tables. */
final class Report {
    private record Line(String row, int clients) {}

    private final List<Target.Kind> systems;
    private final Map<Line, Map<Target.Kind, Meter.Totals>> warm = new LinkedHashMap<>();
    private final Map<Line, Map<Target.Kind, Meter.Totals>> first = new LinkedHashMap<>();

    Report(List<Target.Kind> systems) {
        this.systems = systems;
    }

    void add(Target.Kind system, Meter meter, boolean isWarm) {
        meter.rows().forEach((row, totals) -> (isWarm ? warm : first)
                .computeIfAbsent(new Line(row, meter.clients()), _ -> new EnumMap<>(Target.Kind.class))
                .merge(system, totals, Meter.Totals::plus));
    }

    void print() {
        Map<String, Function<Line, String>> ratios = new LinkedHashMap<>();
        Map<String, Function<Line, String>> costs = new LinkedHashMap<>();
        for (Target.Kind system : systems) {
            costs.put(system.title, line -> costs(Objects.requireNonNull(find(warm, line, system))));
            if (!system.isNokv()) {
                ratios.put("Over " + system.title, line -> ratio(warm, line, Target.Kind.DEFAULTS, system));
            }
        }
        systems.stream().filter(system -> !system.isNokv()).findFirst().ifPresent(peer -> {
            if (systems.contains(Target.Kind.NOKV)) {
                ratios.put("With a name cache, over " + peer.title, line -> ratio(warm, line, Target.Kind.NOKV, peer));
            }
            ratios.put("Just started, over " + peer.title, line -> ratio(first, line, Target.Kind.DEFAULTS, peer));
        });
        if (!ratios.isEmpty()) {
            print("NoKV's relative speed:", ratios);
            systems.stream().filter(system -> !system.isNokv()).forEach(this::printSummary);
        }
        print("Units per second; microseconds of CPU time per unit; syncs per unit:", costs);
    }

    private void printSummary(Target.Kind peer) {
        double[] ratios = warm.values().stream()
                .filter(row -> row.containsKey(Target.Kind.DEFAULTS) && row.containsKey(peer))
                .mapToDouble(row -> Objects.requireNonNull(row.get(Target.Kind.DEFAULTS)).rate()
                        / Objects.requireNonNull(row.get(peer)).rate())
                .sorted().toArray();
        if (ratios.length > 0) {
            System.out.printf(Locale.ROOT, "%nOver %s: %.2f in the median, and %.2f in the worst row.%n", peer.title,
                    (ratios[(ratios.length - 1) / 2] + ratios[ratios.length / 2]) / 2, ratios[0]);
        }
    }

    private void print(String title, Map<String, Function<Line, String>> columns) {
        System.out.println("\n" + title + "\n\n| Work | Clients | " + String.join(" | ", columns.keySet()) + " |\n"
                + "|---".repeat(columns.size() + 2) + "|");
        warm.keySet().stream().sorted(Comparator.comparingInt(Line::clients))
                .forEach(line -> System.out.println(columns.values().stream()
                        .map(column -> column.apply(line))
                        .collect(Collectors.joining(" | ", "| " + line.row + " | " + line.clients + " | ", " |"))));
    }

    private static Meter.@Nullable Totals find(Map<Line, Map<Target.Kind, Meter.Totals>> results, Line line,
            Target.Kind system) {
        return results.getOrDefault(line, Map.of()).get(system);
    }

    private static String ratio(Map<Line, Map<Target.Kind, Meter.Totals>> results, Line line, Target.Kind nokv,
            Target.Kind peer) {
        Meter.Totals own = find(results, line, nokv);
        Meter.Totals other = find(results, line, peer);
        return own == null || other == null ? "" : String.format(Locale.ROOT, "%.2f", own.rate() / other.rate());
    }

    static String costs(Meter.Totals totals) {
        return String.format(Locale.ROOT, "%,.0f; %,.0f; %s", totals.rate(), totals.cpuNanos() / 1e3 / totals.units(),
                Double.isNaN(totals.syncs())
                        ? "unknown"
                        : String.format(Locale.ROOT, "%.2f", totals.syncs() / totals.units()));
    }
}
