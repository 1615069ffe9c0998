package io.nokv.testing.runner;

import io.nokv.testing.Tier;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/**
 * The jobs that have not started, shared by the lanes. A lane stays with its module, because changing it starts a new JVM, and joins the module of
 * another lane only when nothing else is left and a core is free. Only every second lane takes cluster tests, and it
 * takes them first. Thread-safe.
 */
final class JobQueue {
    private static final double GOLDEN_RATIO = 1.618033988749895;

    /** A long class counts as this many further tests, so that a module with a few long tests does not start last. */
    private static final int LONG_JOB_TESTS = 50;

    private final List<Job> waiting;
    private final int cores;
    private final Map<Integer, TestModule> moduleOfLane = new HashMap<>();
    private final Optional<BooleanSupplier> hasTime;

    /** Orders the jobs so that the short ones come last, which lets the lanes finish together. */
    JobQueue(List<Job> jobs, int cores) {
        this.cores = cores;
        Map<TestModule, Integer> sizes = jobs.stream()
                .collect(Collectors.groupingBy(Job::module,
                        Collectors.summingInt(job -> job.tests() + (isLong(job) ? LONG_JOB_TESTS : 0))));
        hasTime = Optional.empty();
        waiting = new ArrayList<>(jobs);
        waiting.sort(Comparator.comparingInt((Job job) -> -sizes.get(job.module()))
                .thenComparing(job -> job.module().name()).thenComparing(job -> !job.hasPriority())
                .thenComparing(job -> !isLong(job)));
    }

    /**
    * Creates a queue with a time limit, in which the classes with long forms come first. Each day starts at another one. The golden ratio spreads the starts
    * evenly, so that successive days reach every class however many fit into one run.
    */
    JobQueue(List<Job> jobs, long day, BooleanSupplier hasTime) {
        this.hasTime = Optional.of(hasTime);
        cores = Integer.MAX_VALUE;
        Map<Boolean, List<Job>> byForm = jobs.stream().collect(Collectors.partitioningBy(Job::hasLongForm));
        waiting = new ArrayList<>(byForm.get(true));
        Collections.rotate(waiting, -(int) (((double) day * GOLDEN_RATIO) % 1 * waiting.size()));
        waiting.addAll(byForm.get(false));
    }

    /** Returns the number of jobs that the time limit has kept from starting. */
    synchronized int outOfTime() {
        return hasTime.isPresent() && !hasTime.get().getAsBoolean() ? waiting.size() : 0;
    }

    /** Returns whether a job can still start. */
    synchronized boolean hasJobs() {
        return waiting.size() > outOfTime();
    }

    private static boolean runsClusters(int lane) {
        return lane % 2 == 0;
    }

    private static boolean isLong(Job job) {
        return job.tags().contains(Tier.INTEGRATION) || job.tags().contains(Tier.SLOW);
    }

    private static boolean isCluster(Job job) {
        return job.tags().contains(Tier.CLUSTER);
    }

    /** Removes and returns the next job of a lane, or nothing if the lane is done. */
    synchronized Optional<Job> take(int lane) {
        if (hasTime.isPresent()) {
            Optional<Job> first = waiting.stream().filter(job -> runsClusters(lane) || !isCluster(job)).findFirst()
                    .filter(_ -> hasTime.get().getAsBoolean());
            first.ifPresent(waiting::remove);
            return first;
        }
        boolean takesClusters = runsClusters(lane) && waiting.stream().anyMatch(JobQueue::isCluster);
        List<Job> allowed = waiting.stream().filter(job -> isCluster(job) == takesClusters).toList();
        TestModule current = moduleOfLane.remove(lane);
        Optional<Job> next = allowed.stream().filter(job -> job.module().equals(current)).findFirst()
                .or(() -> allowed.stream().filter(job -> !moduleOfLane.containsValue(job.module())).findFirst())
                .or(() -> allowed.stream().findFirst().filter(_ -> takesClusters || moduleOfLane.size() < cores));
        next.ifPresent(job -> {
            waiting.remove(job);
            moduleOfLane.put(lane, job.module());
        });
        return next;
    }
}
