package io.nokv.testing;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The command line of a child JVM, for a {@link ChildProcess}. By default it has the class path of the test and is tuned to start fast.
 *
 * @param tuning the options for the heap, the garbage collector and the compilers
 * @param options further options, which override the tuning
 * @param main the name of the main class or of a source file
 */
public record Jvm(List<String> tuning, List<String> options, String classPath, String main) {
    private static final List<String> SMALL = List.of("-Xmx512m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1");
    private static final List<String> ALWAYS = List.of("-XX:+ExitOnOutOfMemoryError",
            "--enable-native-access=ALL-UNNAMED", "--sun-misc-unsafe-memory-access=allow");

    public static Jvm of(Class<?> main) {
        return of(main.getName());
    }

    public static Jvm of(String main) {
        return new Jvm(SMALL, List.of(), System.getProperty("java.class.path"), main);
    }

    /** Returns the {@code nokv} command, which logs as it does under the launcher. The test's class path must contain {@code nokv-cli}. */
    public static Jvm nokv() {
        return of("io.nokv.server.cli.Main").with("-Djava.util.logging.config.file=");
    }

    /** Adds options. */
    public Jvm with(String... more) {
        return new Jvm(tuning, Stream.concat(options.stream(), Stream.of(more)).toList(), classPath, main);
    }

    public Jvm withTuning(List<String> other) {
        return new Jvm(other, options, classPath, main);
    }

    public Jvm withClassPath(String other) {
        return new Jvm(tuning, options, other, main);
    }

    public Jvm withMain(Class<?> other) {
        return new Jvm(tuning, options, classPath, other.getName());
    }

    public ProcessBuilder command(String... arguments) {
        return command(List.of(arguments));
    }

    public ProcessBuilder command(List<String> arguments) {
        return new ProcessBuilder(Stream.of(java(), Stream.of("-cp", classPath, main), arguments.stream())
                .flatMap(words -> words).toArray(String[]::new));
    }

    /**
     * Returns a line of a shell script that runs this JVM with the script's arguments.
     *
     * @param expandedOptions further options, which the shell expands
     */
    public String shellLine(String expandedOptions) {
        return "exec " + quoted(java()) + " " + expandedOptions + " " + quoted(Stream.of("-cp", classPath, main))
                + " \"$@\"\n";
    }

    private Stream<String> java() {
        String program = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        return Stream.of(List.of(program), tuning, ALWAYS, options).flatMap(List::stream);
    }

    private static String quoted(Stream<String> words) {
        return words.map(word -> "'" + word.replace("'", "'\\''") + "'").collect(Collectors.joining(" "));
    }
}
