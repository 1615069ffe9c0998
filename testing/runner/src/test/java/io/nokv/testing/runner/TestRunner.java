package io.nokv.testing.runner;

import io.nokv.testing.SourceTree;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;

/**
 * The main class of {@code ./nokv test}. It finds the tests of a {@link Suite}, and runs them on a few lanes that take jobs from one
 * {@link JobQueue}. Each lane has one {@link Worker} JVM at a time. A spare lane takes a job only while the CPU has
 * idle time. A failed test is never repeated.
 */
public final class TestRunner {
    /** JUnit interrupts a test that hangs. The JVM is killed this much later, if that has no effect. */
    private static final Duration KILL_DELAY = Duration.ofMinutes(2);

    private final Path root;
    private final RunOptions options;
    private final PrintStream out;

    TestRunner(Path root, RunOptions options, PrintStream out) {
        this.root = root;
        this.options = options;
        this.out = out;
    }

    /** Takes the arguments of {@link RunOptions}. */
    public static void main(String[] arguments) throws IOException, InterruptedException, ExecutionException {
        RunOptions options;
        try {
            options = RunOptions.parse(arguments);
        } catch (IllegalArgumentException e) {
            System.err.println("nokv: " + e.getMessage());
            System.exit(2);
            return;
        }
        System.exit(new TestRunner(SourceTree.ROOT, options, System.out).run());
    }

    /** Returns the exit code: 0 if all tests passed, 1 if one failed, and 2 if the options select no test. */
    int run() throws IOException, InterruptedException, ExecutionException {
        List<Job> jobs = TestModule.find(root).parallelStream()
                .filter(module -> options.modules().isEmpty() || options.modules().contains(module.name()))
                .flatMap(module -> discover(module).stream()).toList();
        List<String> empty = options.named().keySet().stream()
                .filter(name -> jobs.stream().noneMatch(job -> job.simpleName().equals(name))).toList();
        if (jobs.isEmpty() || !empty.isEmpty()) {
            out.println("No test is selected" + (empty.isEmpty() ? "" : " in " + String.join(", ", empty))
                    + ". Check the names; slow tests need --all.");
            return 2;
        }
        List<Job> chosen = options.selection().apply(jobs, logDirectory().resolve("results.tsv"));
        if (chosen.isEmpty()) {
            out.println(options.selection().onlyFailed()
                    ? "No class failed in the last run of the " + options.suite().label() + " tests."
                    : "The shard has no class.");
            return 2;
        }
        return runJobs(chosen);
    }

    private List<Job> discover(TestModule module) {
        try {
            return Discovery.jobs(module, options.named(), options.tags());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private int runJobs(List<Job> jobs) throws IOException, InterruptedException, ExecutionException {
        Report report = new Report(out, emptyLogDirectory(), jobs.size(), options.replayOptions());
        out.println("Running " + options.suite().label() + " tests: " + jobs.size()
                + (jobs.size() == 1 ? " class" : " classes")
                + (options.replayOptions().isEmpty() ? "" : ", with" + options.replayOptions()));
        long start = System.nanoTime();
        JobQueue queue = options.timeLimit()
                .map(limit -> new JobQueue(jobs, LocalDate.now(ZoneOffset.UTC).toEpochDay(),
                        () -> System.nanoTime() - start < limit.toNanos()))
                .orElseGet(() -> new JobQueue(jobs, Runtime.getRuntime().availableProcessors() + options.spareLanes()));
        try (CpuMonitor cpu = new CpuMonitor(); ExecutorService threads = Executors.newCachedThreadPool()) {
            List<Callable<Void>> lanes = new ArrayList<>();
            for (int i = 0; i < options.lanes() + options.spareLanes(); i++) {
                int lane = i;
                lanes.add(() -> {
                    runLane(lane, queue, cpu, report);
                    return null;
                });
            }
            for (Future<Void> lane : threads.invokeAll(lanes)) {
                lane.get();
            }
        }
        return report.summarize(queue.outOfTime()) ? 0 : 1;
    }

    private Path logDirectory() {
        return root.resolve(".nokv-build/test-logs").resolve(options.suite().label());
    }

    private Path emptyLogDirectory() throws IOException {
        Path directory = Files.createDirectories(logDirectory());
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.toList()) {
                Files.delete(file);
            }
        }
        return directory;
    }

    private Optional<Job> take(int lane, JobQueue queue, CpuMonitor cpu) throws InterruptedException {
        if (lane >= options.lanes()) {
            cpu.awaitIdleTime(queue::hasJobs);
        }
        return queue.take(lane);
    }

    private void runLane(int lane, JobQueue queue, CpuMonitor cpu, Report report)
            throws IOException, InterruptedException {
        Optional<Job> next = take(lane, queue, cpu);
        while (next.isPresent()) {
            Job first = next.get();
            boolean yieldsCpu = options.spareLanes() > 0 && !first.hasPriority();
            try (WorkerProcess worker = new WorkerProcess(first.module(), options.tags(), options.jvmOptions(root),
                    yieldsCpu)) {
                boolean isAlive = true;
                while (isAlive && next.isPresent() && first.sharesWorkerWith(next.get())) {
                    Job job = next.get();
                    isAlive = worker.run(job, options.timeout().plus(KILL_DELAY), report.logOf(job),
                            event -> report.add(job, event));
                    report.finished(job);
                    next = take(lane, queue, cpu);
                }
            }
        }
    }
}
