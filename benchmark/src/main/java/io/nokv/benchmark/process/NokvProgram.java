package io.nokv.benchmark.process;

import io.nokv.server.cli.Main;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * A way to run the {@code nokv} command.
 *
 * @param command the words before the arguments
 */
public record NokvProgram(List<String> command, Map<String, String> environment) {
    private static final Path HUGE_PAGES = Path.of("/sys/kernel/mm/transparent_hugepage/enabled");

    /** Returns the launcher of this source tree, which passes its own path to the benchmark. */
    public static String ownLauncher() throws IOException {
        String launcher = System.getProperty("nokv.launcher");
        if (launcher == null) {
            throw new IOException("cannot start a server without the launcher; run ./nokv benchmark");
        }
        return launcher;
    }

    /** Runs a launcher script as users do. The script may belong to another version. */
    public static NokvProgram launcher(String script, String javaOptions) {
        return new NokvProgram(List.of(script), Map.of("NOKV_JAVA_OPTS", javaOptions));
    }

    /** Runs the benchmark's own classes. The caller chooses the garbage collector and the heap. */
    public static NokvProgram classes(List<String> javaOptions) {
        List<String> command = new ArrayList<>(
                List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:+UseCompactObjectHeaders", "-XX:+ExitOnOutOfMemoryError",
                        "-Djava.util.logging.config.file=", "--enable-native-access=ALL-UNNAMED",
                        "--sun-misc-unsafe-memory-access=allow"));
        command.addAll(javaOptions);
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), Main.class.getName()));
        return new NokvProgram(command, Map.of());
    }

    /** Runs the benchmark's own classes with the JVM options that the launcher gives a command other than {@code server}. */
    public static NokvProgram tool(List<String> javaOptions) {
        List<String> options = new ArrayList<>(
                List.of("-XX:+UseParallelGC", "-Dio.netty.leakDetection.level=disabled"));
        options.addAll(javaOptions);
        String extra = System.getenv("NOKV_JAVA_OPTS");
        if (extra != null && !extra.isBlank()) {
            options.addAll(List.of(extra.strip().split("\\s+")));
        }
        return classes(options);
    }

    /** Runs the benchmark's own classes with the JVM options that the launcher gives {@code nokv load}, and a heap limit. */
    public static NokvProgram loader(String heap) {
        return bulkTool("-Xmx" + heap, "-XX:MaxNewSize=128m");
    }

    /** Runs the benchmark's own classes with the JVM options that the launcher gives {@code nokv import}. */
    public static NokvProgram importer() {
        return bulkTool("-XX:MaxNewSize=96m", "-Dnokv.collectOldGeneration=true", "-XX:+UnlockDiagnosticVMOptions",
                "-XX:-C1ProfileCalls", "-XX:-C1ProfileVirtualCalls", "-XX:-C1ProfileInlinedCalls",
                "-XX:-C1ProfileBranches", "-XX:-C1ProfileCheckcasts", "-XX:Tier4InvocationThreshold=500000",
                "-XX:Tier4MinInvocationThreshold=100000", "-XX:Tier4CompileThreshold=1500000",
                "-XX:Tier4BackEdgeThreshold=4000000");
    }

    private static NokvProgram bulkTool(String... javaOptions) {
        List<String> options = new ArrayList<>(List.of(javaOptions));
        options.addAll(List.of("-XX:InlineSmallCode=600", "-XX:FreqInlineSize=60", "-XX:MaxInlineLevel=5"));
        return tool(options);
    }

    /** Runs the benchmark's own classes with the JVM options that the launcher gives a server. */
    public static NokvProgram server(List<String> javaOptions) throws IOException {
        List<String> options = new ArrayList<>(javaOptions);
        options.addAll(0,
                List.of("-XX:SweeperThreshold=80", "-XX:Tier0InvokeNotifyFreqLog=5", "-XX:Tier3InvocationThreshold=60",
                        "-XX:Tier3MinInvocationThreshold=30", "-XX:Tier3LoadFeedback=50", "-XX:InlineSmallCode=1000",
                        "-XX:FreqInlineSize=120", "-XX:MaxInlineLevel=7"));
        if (Files.isReadable(HUGE_PAGES) && Files.readString(HUGE_PAGES).contains("[madvise]")) {
            options.addFirst("-XX:+UseTransparentHugePages");
        }
        return tool(options);
    }

    /** Starts a command whose errors go to those of the benchmark. */
    public Process start(String... arguments) throws IOException {
        return builder(List.of(arguments)).start();
    }

    ProcessBuilder builder(List<String> arguments) {
        List<String> words = new ArrayList<>(command);
        words.addAll(arguments);
        ProcessBuilder builder = new ProcessBuilder(words).redirectError(ProcessBuilder.Redirect.INHERIT);
        // A new database gets the settings of a project. Earlier releases ignore the variables that they do not know.
        builder.environment().putAll(Map.of("NOKV_POSTGRES_MODE", "true", "NOKV_NEW_MOUNTS_INLINE_BYTES", "4096"));
        builder.environment().putAll(environment);
        return builder;
    }
}
