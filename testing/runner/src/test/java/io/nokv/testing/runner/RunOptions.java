package io.nokv.testing.runner;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The arguments that the launcher passes to the runner: {@code SUITE MODULES [Class | Class#method | RUNNER_OPTION | JVM_OPTION]...}.
 *
 * @param modules the directories of the modules, or none for all that are built
 * @param named the named methods by class; a class without methods is named whole
 */
record RunOptions(Suite suite, Set<String> modules, Map<String, Set<String>> named, List<String> ownJvmOptions,
        Selection selection) {
    /** Long tests are limited by the CPU. With its default limits for inlining, the optimizing compiler would take almost half of it. */
    private static final List<String> LONG_RUN_COMPILERS = List.of("-XX:TieredStopAtLevel=4", "-XX:MaxInlineLevel=5",
            "-XX:FreqInlineSize=70", "-XX:InlineSmallCode=700", "-XX:LoopOptsCount=10",
            "-XX:Tier4InvocationThreshold=15000", "-XX:Tier4MinInvocationThreshold=2000",
            "-XX:Tier4CompileThreshold=40000");

    private static final String RUN_SEED = "-Dnokv.seeds=";
    /** In a run with a time limit, no test of a class starts later than this after its first. */
    private static final Duration TIME_SLICE = Duration.ofMinutes(5);

    /** The memory for the JVM of a lane and its child processes. */
    private static final long LANE_BYTES = 3L << 30;

    static RunOptions parse(String... arguments) {
        Suite suite = Arrays.stream(Suite.values()).filter(each -> each.label().equals(arguments[0])).findFirst()
                .orElseThrow(() -> new IllegalArgumentException("unknown test suite " + arguments[0]));
        Map<String, Set<String>> named = new TreeMap<>();
        List<String> jvmOptions = new ArrayList<>();
        Selection selection = Selection.ALL;
        if (suite == Suite.ALL || List.of(arguments).contains("--new-seed")) {
            // It comes first, so that a seed of the user wins.
            jvmOptions.add(RUN_SEED + new Random().nextInt(2, Integer.MAX_VALUE));
        }
        for (String argument : Arrays.copyOfRange(arguments, 2, arguments.length)) {
            if (argument.startsWith("--")) {
                selection = argument.equals("--new-seed") ? selection : selection.with(argument);
            } else if (argument.startsWith("-")) {
                jvmOptions.add(argument);
            } else {
                String[] parts = argument.split("#", 2);
                Set<String> methods = named.computeIfAbsent(parts[0], _ -> new TreeSet<>());
                if (parts.length == 2) {
                    methods.addAll(List.of(parts[1].split("\\+", -1)));
                }
            }
        }
        return new RunOptions(suite,
                arguments[1].isEmpty() ? Set.of() : new TreeSet<>(List.of(arguments[1].split(",", -1))), named,
                jvmOptions, selection);
    }

    private boolean has(String prefix) {
        return ownJvmOptions.stream().anyMatch(option -> option.startsWith(prefix));
    }

    /** Returns the options that give a replay the sizes and seeds of this run, each with a space before it. */
    String replayOptions() {
        return (suite == Suite.ALL ? " --all" : "") + (has("-Dnokv.soak=true") ? " -Dnokv.soak=true" : "")
                + ownJvmOptions.stream().filter(option -> option.startsWith(RUN_SEED)).reduce("",
                        (_, last) -> " " + last);
    }

    private boolean isReplay() {
        return has("-Dnokv.seed=");
    }

    private boolean isDebugged() {
        return has("-agentlib:jdwp");
    }

    private boolean mayRunSlowTests() {
        return suite == Suite.ALL || isReplay() || named.values().stream().anyMatch(methods -> !methods.isEmpty());
    }

    /** Returns the tag expression. A seed may come from a slow test, so a replay includes those. */
    String tags() {
        return suite == Suite.NAMED && isReplay() ? Suite.ALL.tags : suite.tags;
    }

    /** Returns the time after which a test counts as hanging, and fails with a thread dump. */
    Duration timeout() {
        if (timeLimit().isPresent()) {
            // The run has a deadline, before which a hang must be reported.
            return Duration.ofMinutes(45);
        }
        if (mayRunSlowTests() || isDebugged()) {
            return Duration.ofDays(1);
        }
        // The lint can be limited to the CPU time that the system tier leaves.
        return Duration.ofMinutes(suite == Suite.LINT_TIER ? 80 : 15);
    }

    /** Returns the time after which no further class starts, from {@code -Dnokv.minutes}. */
    Optional<Duration> timeLimit() {
        return ownJvmOptions.stream().filter(option -> option.startsWith("-Dnokv.minutes=")).findFirst().map(option -> {
            if (!option.matches(".*=[1-9]\\d{0,5}")) {
                throw new IllegalArgumentException(option + " must be a positive number of minutes");
            }
            return Duration.ofMinutes(Long.parseLong(option.substring(option.indexOf('=') + 1)));
        });
    }

    /**
     * Returns the number of JVMs that run at a time. Deterministic tests get one more than the cores, which works while another waits for a disk or
     * a thread. Tests in real time get few, because they start servers with several threads each.
     */
    int lanes() {
        int cores = Runtime.getRuntime().availableProcessors();
        return isDebugged() ? 1 : suite.isDeterministic() ? Math.min(cores + 1, 4) : Math.min(cores, 2);
    }

    /**
     * Returns the number of further JVMs that start a class only while the CPU has idle time. Tests in real time mostly
     * wait, for example for elections and leases. Their long forms keep the CPU busy.
     */
    int spareLanes() {
        if ((suite != Suite.SYSTEM_TIER && suite != Suite.NAMED) || mayRunSlowTests() || isDebugged()
                || !CpuMonitor.isSupported() || "false".equals(System.getenv("SPARE_LANES"))) {
            return 0;
        }
        long memoryBytes = ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getTotalMemorySize();
        return Math.clamp(memoryBytes / LANE_BYTES - lanes(), 0, lanes());
    }

    /** Returns the options of a worker's JVM. Those of the user come last, and therefore win. */
    List<String> jvmOptions(Path root) {
        List<String> options = new ArrayList<>(List.of("@" + root.resolve("build-tools/test-jvm.options"),
                "-Djunit.jupiter.execution.timeout.default=" + timeout().toMinutes() + "m",
                "-Dnokv.deterministic=" + suite.isDeterministic()));
        if (System.getProperty("os.name").equals("Linux")) {
            // Huge pages save page faults and TLB misses, which are expensive in virtual machines.
            options.addAll(List.of("-XX:+UseTransparentHugePages", "-Xlog:pagesize=off"));
        }
        if (suite.isDeterministic() || suite == Suite.LINT_TIER) {
            // The heap and the metaspace would otherwise grow in steps, each with a full collection.
            options.addAll(List.of("-XX:InitialRAMPercentage=6", "-XX:MetaspaceSize=256m"));
        }
        if (mayRunSlowTests()) {
            // SimulatedScaleTest keeps the disks and memtables of 100 stores in one heap.
            options.add("-Xmx6g");
        }
        if (suite == Suite.ALL) {
            options.add("-Dnokv.tier=all");
            options.addAll(LONG_RUN_COMPILERS);
        }
        if (timeLimit().isPresent()) {
            options.add("-D" + Worker.SLICE_MILLIS + "=" + TIME_SLICE.toMillis());
            // Each run spends the slice on other methods.
            options.add("-Djunit.jupiter.testmethod.order.default=org.junit.jupiter.api.MethodOrderer$Random");
        }
        options.addAll(ownJvmOptions);
        return options;
    }
}
