package io.nokv.sim.spec;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.testing.SourceTree;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** TLC finds in each configuration of {@code spec/} what its first line says: nothing, or what a planted fault violates. */
@Tag(Tier.SYSTEM)
class SpecificationsTest {
    private static final Path SPEC = SourceTree.resolve("spec");
    private static final Pattern EXPECTED = Pattern.compile("\\\\\\* (?:Passes|Violates (\\w+))\\b.*");
    private static final Pattern FOUND = Pattern.compile("(?:Invariant|Action property) (\\w+) is violated");
    private static final String TLC = "tlc2.TLC";
    private static final String LARGE = "-large.cfg";
    private static final String SHORT = "-short.cfg";

    /** Holds the class archive that the first run of TLC creates. It halves the start time of the others. */
    @TempDir
    private static Path shared;
    @TempDir
    private Path scratch;

    private static List<String> configurations(boolean large) throws IOException {
        try (Stream<Path> files = Files.list(SPEC)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.endsWith(".cfg") && name.endsWith(LARGE) == large).sorted().toList();
        }
    }

    private static boolean hasShortForm(String configuration) {
        return Files.exists(SPEC.resolve(configuration.replace(".cfg", SHORT)));
    }

    /** Returns the smallest configuration of each model that passes. */
    private static List<String> shortest() throws IOException {
        return configurations(false).stream()
                .filter(name -> name.endsWith(SHORT) || (!name.contains("-") && !hasShortForm(name))).toList();
    }

    private static List<String> regular() throws IOException {
        return configurations(false).stream().filter(SpecificationsTest::hasShortForm).toList();
    }

    /** Returns the configurations with a planted fault, which check the models rather than the design. */
    private static List<String> planted() throws IOException {
        return configurations(false).stream().filter(name -> name.contains("-") && !name.endsWith(SHORT)).toList();
    }

    private static List<String> large() throws IOException {
        return configurations(true);
    }

    @ParameterizedTest
    @MethodSource("shortest")
    @Tag(Tier.SLOW)
    void findsWhatTheConfigurationSays(String configuration) throws Exception {
        Path file = SPEC.resolve(configuration);
        requireResult(file, Files.readAllLines(file).getFirst());
    }

    @Test
    void findsAPlantedFault() throws Exception {
        findsWhatTheConfigurationSays("WatchGap-sent.cfg");
    }

    @Test
    void findsAStaleAnswerWithoutTheRecallOfLeases() throws Exception {
        findsWhatTheConfigurationSays("DirectoryLeases-no-recall.cfg");
    }

    @Test
    @Tag(Tier.SLOW)
    void findsAStaleAnswerWithoutTheWaitOfANewLeader() throws Exception {
        findsWhatTheConfigurationSays("DirectoryLeases-no-grace.cfg");
    }

    @ParameterizedTest
    @MethodSource("regular")
    @Tag("slow")
    void findsTheSameWithoutTheShortForm(String configuration) throws Exception {
        findsWhatTheConfigurationSays(configuration);
    }

    /** A short form would prove little if its constants left no room for a violation. */
    @ParameterizedTest
    @CsvSource({"BlobRelease-pins-ignored.cfg, NeverEarly", "Growing-not-joint.cfg, MajoritiesMeet",
            "Leadership-early.cfg, ReadsAreFinal", "Percolator-read-ignores-locks.cfg, ReadsAreFinal",
            "SafePoint-no-holds.cfg, HoldsAreKept"})
    @Tag("slow")
    void aShortFormIsLargeEnoughForAPlantedFault(String planted, String violated) throws Exception {
        List<String> lines = Files.readAllLines(SPEC.resolve(planted));
        String fault = lines.stream().filter(line -> line.contains("Fault =")).findFirst().orElseThrow().strip();
        String shortForm = Files.readString(SPEC.resolve(planted.replaceFirst("-.*", SHORT)));
        // TLC looks for a configuration in the directory of its module.
        Files.copy(moduleOf(SPEC.resolve(planted)), moduleOf(scratch.resolve(planted)));
        requireResult(Files.writeString(scratch.resolve(planted), shortForm.replace("Fault = \"none\"", fault)),
                "\\* Violates " + violated);
    }

    private void requireResult(Path file, String firstLine) throws Exception {
        Matcher expected = EXPECTED.matcher(firstLine);
        assertTrue(expected.matches(), "the first line of " + file + " says neither Passes nor Violates");
        String output = check(file);
        Matcher found = FOUND.matcher(output);
        assertEquals(expected.group(1), found.find() ? found.group(1) : null, output);
        assertEquals(expected.group(1) == null, output.contains("No error has been found"), output);
    }

    @ParameterizedTest
    @MethodSource("planted")
    @Tag("slow")
    void findsPlantedFaults(String configuration) throws Exception {
        findsWhatTheConfigurationSays(configuration);
    }

    @ParameterizedTest
    @MethodSource("large")
    @Tag("slow")
    void findsTheSameInMoreStates(String configuration) throws Exception {
        findsWhatTheConfigurationSays(configuration);
    }

    private static Path moduleOf(Path configuration) {
        return configuration
                .resolveSibling(configuration.getFileName().toString().replaceFirst("(-.*)?\\.cfg$", ".tla"));
    }

    /** What TLC says. It has a process of its own, for it keeps everything in static fields and may end the process. */
    private String check(Path configuration) throws Exception {
        String name = configuration.getFileName().toString();
        Path module = moduleOf(configuration);
        // The optimizing compiler pays off only in the long searches.
        int compilerLevel = name.endsWith(LARGE) || hasShortForm(name) ? 4 : 1;
        Path tools = Path.of(Class.forName(TLC).getProtectionDomain().getCodeSource().getLocation().toURI());
        Process process = new ProcessBuilder(ProcessHandle.current().info().command().orElseThrow(), "-Xmx256m",
                "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=" + compilerLevel, "-XX:+AutoCreateSharedArchive",
                "-XX:SharedArchiveFile=" + shared.resolve("tlc.jsa"), "-Xlog:cds=off", "-Xlog:aot=off",
                "-Djava.io.tmpdir=" + scratch, "-cp", tools.toString(),
                TLC, "-workers", "1", "-metadir", scratch.toString(), "-config",
                configuration.toString(), module.toString()).redirectErrorStream(true).start();
        process.getOutputStream().close();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        process.waitFor();
        assertFalse(output.isBlank());
        return output;
    }
}
