package io.nokv.benchmark.namespace;

import java.util.ArrayList;
import java.util.List;
import java.util.function.DoubleSupplier;

/** Repeats workloads in turns until their rates have stopped rising, so that no measurement includes a compiler's or a cache's warm-up. */
final class Training {
    static final double TURN_SECONDS = 1;
    /** Single turns vary too much, so the means of so many are compared. */
    private static final int WINDOW = 2;
    private static final double MAX_GAIN = 1.03;

    private record Subject(String name, DoubleSupplier turn, List<Double> rates) {
        boolean isSteady() {
            int count = rates.size();
            return count >= 2 * WINDOW
                    && sum(count - WINDOW, count) <= MAX_GAIN * sum(count - 2 * WINDOW, count - WINDOW);
        }

        private double sum(int from, int to) {
            return rates.subList(from, to).stream().mapToDouble(Double::doubleValue).sum();
        }
    }

    private final List<Subject> subjects = new ArrayList<>();

    /** @param turn runs the workload for {@link #TURN_SECONDS}, and returns its rate */
    void add(String name, DoubleSupplier turn) {
        subjects.add(new Subject(name, turn, new ArrayList<>()));
    }

    /** Trains each workload for a time within the bounds. All take turns, so that none has been idle for much longer than the others. */
    void run(double minSeconds, double maxSeconds) {
        List<Subject> left = new ArrayList<>(subjects);
        for (int turn = 1; !left.isEmpty(); turn++) {
            left.forEach(subject -> subject.rates.add(subject.turn.getAsDouble()));
            if (turn * TURN_SECONDS >= minSeconds) {
                left.removeIf(Subject::isSteady);
            }
            System.err.printf("training, turn %d: %d of %d workloads go on%n", turn, left.size(), subjects.size());
            if (turn * TURN_SECONDS >= Math.max(minSeconds, maxSeconds)) {
                left.forEach(subject -> System.err.printf("%s is not steady; raise --max-training%n", subject.name));
                return;
            }
        }
    }
}
