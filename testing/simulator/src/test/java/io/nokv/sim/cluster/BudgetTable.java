package io.nokv.sim.cluster;

import io.nokv.testing.SourceTree;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** A file of cost budgets, with a row for each operation and a column for each kind of cost. */
final class BudgetTable {
    private static final String DIRECTORY = "testing/simulator/src/test/resources/budgets/";
    private static final int NAME_WIDTH = 44;

    /** How far a measurement may differ from its budget. */
    enum Tolerance {
        EXACT,
        /** The encoded size of numbers varies. */
        LOG_BYTES,
        /** Only an excess fails, and only without the optimizing compiler, whose effect depends on timing. */
        ALLOCATION;

        boolean permits(long budget, long measured) {
            return switch (this) {
                case EXACT -> measured == budget;
                case LOG_BYTES -> Math.abs(measured - budget) * 100 <= 3 * budget;
                case ALLOCATION -> measured * 100 <= 105 * budget || usesOptimizingCompiler();
            };
        }
    }

    record Column(String name, Tolerance tolerance) {}

    private final Path file;
    private final List<Column> columns;

    BudgetTable(String fileName, Column... columns) {
        this.file = SourceTree.resolve(DIRECTORY + fileName);
        this.columns = List.of(columns);
    }

    private static boolean usesOptimizingCompiler() {
        return !ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(argument -> argument.startsWith("-XX:TieredStopAtLevel=")).reduce((_, last) -> last).orElse("")
                .endsWith("=1");
    }

    /** Returns the median of each column. Now and then an operation costs more, because it refills an allowance or a window of numbers. */
    static List<Long> medians(List<List<Long>> samples) {
        List<Long> medians = new ArrayList<>();
        for (int i = 0; i < samples.getFirst().size(); i++) {
            int column = i;
            medians.add(samples.stream().map(sample -> sample.get(column)).sorted().toList().get(samples.size() / 2));
        }
        return medians;
    }

    /** Fails unless the measurements match the budgets. With {@code -Dnokv.rewrite=true}, it stores them as the new budgets. */
    void check(Map<String, List<Long>> measured) {
        if (Boolean.getBoolean("nokv.rewrite")) {
            try {
                Files.writeString(file, format(measured));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        List<String> differences = new ArrayList<>(differences(measured));
        read().keySet().stream().filter(operation -> !measured.containsKey(operation))
                .forEach(operation -> differences.add(operation + ": not measured"));
        if (!differences.isEmpty()) {
            throw new AssertionError("the costs differ from the budgets in " + file + ":\n  "
                    + String.join("\n  ", differences) + "\nThe measured costs are:\n" + format(measured)
                    + "To accept them, run the test with -Dnokv.rewrite=true."
                    + " Give the reason for any increase in the commit message.");
        }
    }

    /** Describes each measurement that is outside its budget. */
    List<String> differences(Map<String, List<Long>> measured) {
        Map<String, List<Long>> budgets = read();
        List<String> differences = new ArrayList<>();
        measured.forEach((operation, costs) -> {
            List<Long> budget = budgets.get(operation);
            if (budget == null) {
                differences.add(operation + ": no budget");
                return;
            }
            for (int i = 0; i < columns.size(); i++) {
                if (!columns.get(i).tolerance.permits(budget.get(i), costs.get(i))) {
                    differences.add(operation + ": " + columns.get(i).name + " changed from " + budget.get(i) + " to "
                            + costs.get(i));
                }
            }
        });
        return differences;
    }

    private Map<String, List<Long>> read() {
        Map<String, List<Long>> budgets = new LinkedHashMap<>();
        try {
            for (String line : Files.readAllLines(file).stream().skip(1).toList()) {
                String[] cells = line.split(" {2,}", -1);
                budgets.put(cells[0], Arrays.stream(cells).skip(1).map(Long::valueOf).toList());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return budgets;
    }

    private String format(Map<String, List<Long>> costs) {
        StringBuilder text = new StringBuilder(line("operation", columns.stream().map(Column::name).toList()));
        costs.forEach((operation, values) -> text.append(line(operation, values)));
        return text.toString();
    }

    private static String line(String name, List<?> cells) {
        return ("%-" + NAME_WIDTH + "s").formatted(name)
                + cells.stream().map("  %15s"::formatted).collect(Collectors.joining()) + "\n";
    }
}
