package io.nokv.server.launcher;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.testing.Await;
import io.nokv.testing.SourceTree;
import io.nokv.testing.Tier;
import io.nokv.testing.Tools;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The launcher says what is missing in one sentence and with its own exit code, and finds its tree from anywhere. */
@Tag(Tier.SYSTEM)
class LauncherTest {
    private static final Path BASH = Path.of("/bin/bash");

    private record Ended(int code, String out, String err) {}

    @TempDir
    Path machine;

    private Path tree;

    @BeforeEach
    void aTreeThatIsNotBuilt() throws IOException {
        Tools.require(BASH.toString(), Files.isExecutable(BASH));
        tree = Files.createDirectory(machine.resolve("tree"));
        Files.copy(SourceTree.resolve("nokv"), tree.resolve("nokv"));
        Files.createDirectory(tree.resolve("build-tools"));
        Files.copy(SourceTree.resolve("build-tools/source-tree.bash"), tree.resolve("build-tools/source-tree.bash"));
        Files.copy(SourceTree.resolve("build-tools/test.bash"), tree.resolve("build-tools/test.bash"));
    }

    @Test
    void withoutAnyJavaItSaysSo() throws Exception {
        Ended ended = run(tree.resolve("nokv"), Map.of(), "stats");
        assertEquals(4, ended.code, ended.err);
        assertTrue(ended.err.startsWith("nokv: JDK 25 or newer is required, but none was found."), ended.err);
        assertTrue(ended.err.contains("point JAVA_HOME at it"), ended.err);
        assertEquals(2, ended.err.lines().count(), "noise beside the sentence: " + ended.err);
        assertEquals("", ended.out);
    }

    @Test
    void anOlderJavaIsNamedAndNotTaken() throws Exception {
        Path old = jdk("jdk-17", "17.0.9");
        Ended ended = run(tree.resolve("nokv"), Map.of("NOKV_JDK_PLACES", machine.resolve("jdks").toString()), "stats");
        assertEquals(4, ended.code, ended.err);
        assertTrue(ended.err.contains("found only: " + old + " (17)"), ended.err);
    }

    @Test
    void withoutMavenItSaysSo() throws Exception {
        Path jdk = jdk("jdk-25", "25.0.1");
        for (String command : List.of("stats", "build", "test", "lint", "format")) {
            Ended ended = run(tree.resolve("nokv"), Map.of("JAVA_HOME", jdk.toString()), command);
            assertEquals(4, ended.code, command + ": " + ended.err);
            assertTrue(ended.err.startsWith("nokv: Apache Maven 3.10 or newer is required"), ended.err);
            assertEquals(2, ended.err.lines().count(), "noise beside the sentence: " + ended.err);
        }
        Ended wrong = run(tree.resolve("nokv"), Map.of("JAVA_HOME", jdk.toString(), "MAVEN", "/no/such/mvn"), "build");
        assertEquals(4, wrong.code, wrong.err);
        assertTrue(wrong.err.contains("/no/such/mvn"), wrong.err);
    }

    @Test
    void theWrapperReplacesAnOlderMavenOnThePath() throws Exception {
        Path calls = machine.resolve("calls");
        script(tree.resolve("mvnw"), "[ \"$1\" = --can-install ] || echo wrapper >>" + calls);
        Path programs = Files.createDirectory(machine.resolve("programs"));
        Map<String, String> environment = Map.of("JAVA_HOME", jdk("jdk-25", "25.0.1").toString(), "PATH",
                programs + ":/usr/bin:/bin");
        for (String version : List.of("3.9.16", "3.10.3")) {
            script(programs.resolve("mvn"), "[[ $* == *--version ]] && echo 'Apache Maven %s' || echo %s >>%s"
                    .formatted(version, version, calls));
            assertEquals(0, run(tree.resolve("nokv"), environment, "format").code);
        }
        assertEquals("wrapper\n3.10.3\n", Files.readString(calls));
    }

    @Test
    void whereBuildingIsForbiddenAnUnbuiltTreeIsAnError() throws Exception {
        Path jdk = jdk("jdk-25", "25.0.1");
        Ended ended = run(tree.resolve("nokv"), Map.of("JAVA_HOME", jdk.toString(), "NOKV_BUILD", "off"), "stats");
        assertEquals(5, ended.code, ended.err);
        assertEquals("nokv: a build is needed, but NOKV_BUILD=off disables building.\n", ended.err);
        assertFalse(Files.exists(tree.resolve(".nokv-build")), "it began to build");
    }

    @Test
    void helpNeedsNothing() throws Exception {
        Ended ended = run(tree.resolve("nokv"), Map.of(), "help", "launcher");
        assertEquals(0, ended.code, ended.err);
        assertEquals("", ended.err);
        assertTrue(ended.out.startsWith("Usage: ./nokv COMMAND"), ended.out);
        TreeSet<String> variables = new TreeSet<>();
        Matcher matcher = Pattern.compile("^ {2}([A-Z][A-Z0-9_]+(?:=off)?) ", Pattern.MULTILINE).matcher(ended.out);
        while (matcher.find()) {
            variables.add(matcher.group(1));
        }
        assertTrue(variables.contains("NOKV_JDK_PLACES"), variables.toString());
        String commands = Files.readString(SourceTree.resolve("docs/reference/commands.md"));
        for (String variable : variables) {
            assertTrue(commands.contains("\n| `" + variable + "` |"),
                    "docs/reference/commands.md does not list " + variable);
        }
    }

    @Test
    void helpOfACommandNeedsNeitherJavaNorABuild() throws Exception {
        Path texts = Files.createDirectories(tree.resolve("build-tools/help"));
        Files.writeString(texts.resolve("nokv.txt"), "all commands\n  one %s \\n\n");
        Files.writeString(texts.resolve("nokv-stats.txt"), "about stats\n");
        for (String[] asked : new String[][]{{"--help"}, {"-h"}, {"help"}}) {
            assertEquals(new Ended(0, "all commands\n  one %s \\n\n", ""), run(tree.resolve("nokv"), Map.of(), asked));
        }
        for (String[] asked : new String[][]{{"stats", "--help"}, {"stats", "-h"}, {"help", "stats"}}) {
            assertEquals(new Ended(0, "about stats\n", ""), run(tree.resolve("nokv"), Map.of(), asked));
        }
        assertEquals(4, run(tree.resolve("nokv"), Map.of(), "nothing", "--help").code);
    }

    @Test
    void aMovedTreeRunsItsOwnClasses() throws Exception {
        jdk("jdk-25", "25.0.1");
        Path state = Files.createDirectory(tree.resolve(".nokv-build"));
        Files.createFile(tree.resolve("all.jar"));
        Files.writeString(state.resolve("class-path"), "all.jar\n");
        Files.createFile(state.resolve("built"));
        Path moved = machine.resolve("moved");
        Files.move(tree, moved);
        Ended ended = run(moved.resolve("nokv"), Map.of("NOKV_JDK_PLACES", machine.resolve("jdks").toString(), "PATH",
                "/usr/bin:/bin", "NOKV_AOT", "off", "NOKV_BUILD", "off"), "stats");
        assertEquals(0, ended.code, ended.err);
        assertTrue(ended.out.lines().toList().contains(moved.resolve("all.jar").toString()), ended.out);
    }

    /** Java wants to know the heap before it starts, so the launcher asks what follows from the configuration. */
    @Test
    void aServerWhoseMemoryIsConfiguredGetsTheOptionsThatFollow() throws Exception {
        Path java = jdk("jdk-25", "25.0.1").resolve("bin/java");
        Files.writeString(java, "#!" + BASH + "\ncase \"$*\" in *JvmOptions*) printf '%s\\n' -Xmx7m -Da=b ;; *) "
                + "printf '%s\\n' \"$@\" ;; esac\n");
        Path state = Files.createDirectory(tree.resolve(".nokv-build"));
        Files.createFile(tree.resolve("all.jar"));
        Files.writeString(state.resolve("class-path"), "all.jar\n");
        Files.createFile(state.resolve("built"));
        Path config = Files.writeString(machine.resolve("c.json"), "{ \"memoryBytes\": \"1G\" }");
        List<String> plain = started(Map.of(), "server");
        assertFalse(plain.contains("-Xmx7m"), plain.toString());
        assertTrue(plain.contains("-XX:SweeperThreshold=80"), plain.toString());
        for (List<String> options : List.of(started(Map.of(), "server", "--memory", "1G"),
                started(Map.of(), "server", "--config", config.toString()),
                started(Map.of(), "server", "--config=" + config),
                started(Map.of("NOKV_MEMORY_BYTES", "1G"), "server"))) {
            assertTrue(options.containsAll(List.of("-Xmx7m", "-Da=b")), options.toString());
        }
        List<String> own = started(Map.of("NOKV_JAVA_OPTS", "-Xmx1g"), "server", "--memory", "1G");
        assertFalse(own.contains("-Xmx7m"), own.toString());
        assertFalse(started(Map.of(), "stats", "--config", config.toString()).contains("-Xmx7m"));
    }

    /** The arguments that Java got. */
    private List<String> started(Map<String, String> environment, String... arguments) throws Exception {
        Map<String, String> all = new HashMap<>(Map.of("NOKV_JDK_PLACES", machine.resolve("jdks").toString(), "PATH",
                "/usr/bin:/bin", "NOKV_AOT", "off", "NOKV_BUILD", "off"));
        all.putAll(environment);
        Ended ended = run(tree.resolve("nokv"), all, arguments);
        assertEquals(0, ended.code, ended.err);
        return ended.out.lines().toList();
    }

    /**
     * A build with tests leaves a second jar in the same directory, that of the sources. What runs is a copy, which the next
     * build leaves alone.
     */
    @Test
    void itRunsCopiesOfTheClassesAndNotTheSources() throws Exception {
        Path jdk = jdk("jdk-25", "25.0.1");
        Path target = Files.createDirectories(tree.resolve("nokv-cli/target"));
        Files.writeString(target.resolve("nokv-cli-0.1.0.jar"), "first");
        Files.createFile(target.resolve("nokv-cli-0.1.0-sources.jar"));
        Path library = Files.createFile(machine.resolve("library.jar"));
        Files.writeString(target.resolve("dependencies.classpath"), library.toString());
        Ended ended = run(tree.resolve("nokv"), Map.of("JAVA_HOME", jdk.toString(), "PATH", "/usr/bin:/bin", "NOKV_AOT",
                "off", "MAVEN", "/bin/true"), "stats");
        assertEquals(0, ended.code, ended.err);
        List<String> arguments = ended.out.lines().toList();
        String[] classPath = arguments.get(arguments.indexOf("-cp") + 1).split(":");
        assertEquals(2, classPath.length, ended.out);
        assertEquals(tree.resolve(".nokv-build/lib/library.jar").toString(), classPath[1]);
        Files.writeString(target.resolve("nokv-cli-0.1.0.jar"), "of another build");
        assertEquals("first", Files.readString(Path.of(classPath[0])));
        assertEquals("nokv-cli-0.1.0.jar", Path.of(classPath[0]).getFileName().toString());
    }

    /** Two builds would delete each other's files: while Maven runs, the lock of the tree is taken. */
    @Test
    void oneBuildAtATimeWritesToATree() throws Exception {
        Tools.require("flock", Files.isExecutable(Path.of("/usr/bin/flock")));
        Path jdk = jdk("jdk-25", "25.0.1");
        Path state = Files.createDirectory(tree.resolve(".nokv-build"));
        Path maven = script(machine.resolve("mvn"),
                "flock -n '" + state.resolve("lock") + "' true || echo locked >>" + machine.resolve("calls"));
        Map<String, String> environment = Map.of("JAVA_HOME", jdk.toString(), "MAVEN", maven.toString(), "PATH",
                "/usr/bin:/bin");
        for (String command : List.of("test", "format")) {
            assertEquals(0, run(tree.resolve("nokv"), environment, command).code);
        }
        assertEquals("locked\nlocked\n", Files.readString(machine.resolve("calls")));
    }

    @Test
    void aCommandDoesNotWaitForTheStartupCacheAndTheNextOneUsesIt() throws Exception {
        Path proceed = machine.resolve("proceed");
        assertEquals(0, new ProcessBuilder("mkfifo", proceed.toString()).start().waitFor());
        script(jdk("jdk-25", "25.0.1").resolve("bin/java"), """
                for word; do case $word in -XX:AOTCacheOutput=*) cat %s >"${word#*=}"; exit ;; esac; done
                case "$*" in *JvmOptions*) echo -Xmx7m; exit ;; esac
                printf '%%s\\n' "$@"
                """.formatted(proceed));
        Path state = Files.createDirectory(tree.resolve(".nokv-build"));
        Files.createFile(tree.resolve("all.jar"));
        Files.writeString(state.resolve("class-path"), "all.jar\n");
        Files.createFile(state.resolve("built"));
        assertEquals(List.of(), cacheOptions(started(Map.of("NOKV_AOT", ""), "stats")));
        Files.writeString(proceed, "classes");
        String option = Await.value("a start with the cache",
                () -> cacheOptions(started(Map.of("NOKV_AOT", ""), "stats")), found -> !found.isEmpty()).getFirst();
        assertEquals("classes", Files.readString(Path.of(option.substring(option.indexOf('=') + 1))));
        assertEquals(List.of(option), cacheOptions(started(Map.of("NOKV_AOT", ""), "server")));
        assertEquals(List.of(), cacheOptions(started(Map.of("NOKV_AOT", ""), "server", "--memory", "512M")),
                "a memory limit has no room for the cache");

        Files.createFile(Path.of(option.substring(option.indexOf('=') + 1) + ".client"));
        assertEquals(List.of(option + ".client"), cacheOfScript("nokv://localhost/default"));
        assertEquals(List.of(option), cacheOfScript("jdbc:nokv:mem:x"));
        assertEquals(List.of(option), cacheOfScript("-q"), "no server has the data directory");
        Files.createFile(Files.createDirectory(machine.resolve("nokv-data")).resolve("nokv.server"));
        assertEquals(List.of(option + ".client"), cacheOfScript("-q"));
        assertEquals(List.of(option), cacheOfScript("--data=other"));

        Path texts = Files.createDirectories(tree.resolve("build-tools/help"));
        Files.createFile(texts.resolve("nokv.txt"));
        Files.createFile(texts.resolve("nokv-stats.txt"));
        assertEquals(List.of(option), cacheOptions(started(Map.of("NOKV_AOT", ""), "stats")));
        assertEquals(List.of(), cacheOptions(started(Map.of("NOKV_AOT", ""), "stast")), "a mistyped command");
    }

    private List<String> cacheOfScript(String argument) throws Exception {
        return cacheOptions(started(Map.of("NOKV_AOT", ""), "sql", argument, "-e", "SELECT 1"));
    }

    private static List<String> cacheOptions(List<String> options) {
        return options.stream().filter(option -> option.startsWith("-XX:AOTCache=")).toList();
    }

    private static Path script(Path file, String text) throws IOException {
        Files.writeString(file, "#!" + BASH + "\n" + text + "\n");
        return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    /** The Java of this machine tells what it was asked: the tree's class path and the arguments, unchanged. */
    @Test
    void aBuiltTreeRunsThroughSymlinksFromAnywhere() throws Exception {
        Path jdk = jdk("jdk-25", "25.0.1");
        Path state = Files.createDirectory(tree.resolve(".nokv-build"));
        Path jar = Files.createFile(tree.resolve("all.jar"));
        Files.writeString(state.resolve("class-path"), "all.jar\n");
        Files.createFile(state.resolve("built"));
        Path bin = Files.createDirectory(machine.resolve("bin"));
        Files.createSymbolicLink(bin.resolve("first"), Path.of("../tree/nokv"));
        Files.createSymbolicLink(machine.resolve("second"), Path.of("bin/first"));
        Files.createSymbolicLink(bin.resolve("absolute"), machine.resolve("second"));
        Map<String, String> environment = Map.of("NOKV_JDK_PLACES", "/no/such/place:" + machine.resolve("jdks"), "PATH",
                "/usr/bin:/bin", "JAVA_HOME", "", "NOKV_AOT", "off", "NOKV_BUILD", "off");
        for (Path called : List.of(tree.resolve("nokv"), bin.resolve("first"), machine.resolve("second"),
                bin.resolve("absolute"))) {
            Ended ended = run(called, environment, "stats", "--data", "a b", "");
            assertEquals(0, ended.code, called + ": " + ended.err);
            List<String> arguments = ended.out.lines().toList();
            assertEquals(jdk.toString(), arguments.getFirst(), called.toString());
            assertEquals(List.of("-cp", jar.toString(), "io.nokv.server.cli.Main", "stats", "--data", "a b", ""),
                    arguments.subList(arguments.size() - 7, arguments.size()));
        }
    }

    /** A package is the same script as bin/nokv, its jars, and perhaps a Java of its own, which is then taken. */
    @Test
    void aPackageRunsWithItsOwnJavaAndNothingElse() throws Exception {
        Path installed = aPackage();
        Path runtime = jdk("own", "25.0.1");
        Files.delete(runtime.resolve("bin/javac"));
        Files.move(runtime, installed.resolve("runtime"));
        Files.createFile(installed.resolve("lib/classes.jsa"));
        Path libraries = Files.createDirectory(installed.resolve("runtime/native"));
        Ended ended = run(installed.resolve("bin/nokv"), Map.of("JAVA_HOME", jdk("jdk-25", "25.0.1").toString()),
                "stats");
        assertEquals(0, ended.code, ended.err);
        List<String> arguments = ended.out.lines().toList();
        assertEquals(runtime.toString(), arguments.getFirst());
        assertTrue(arguments.contains("-Djava.library.path=" + libraries), ended.out);
        assertTrue(arguments.contains("-XX:SharedArchiveFile=" + installed.resolve("lib/classes.jsa")), ended.out);
        assertEquals(List.of("-cp", installed.resolve("lib/all.jar").toString(), "io.nokv.server.cli.Main", "stats"),
                arguments.subList(arguments.size() - 4, arguments.size()));
    }

    @Test
    void aPackageWithoutJavaLooksForOne() throws Exception {
        Path script = aPackage().resolve("bin/nokv");
        Ended without = run(script, Map.of(), "stats");
        assertEquals(4, without.code, without.err);
        Path jdk = jdk("jdk-25", "25.0.1");
        Ended ended = run(script, Map.of("JAVA_HOME", jdk.toString(), "NOKV_AOT", "off"), "stats");
        assertEquals(0, ended.code, ended.err);
        assertEquals(jdk.toString(), ended.out.lines().findFirst().orElseThrow());
    }

    @Test
    void aPackageRefusesWhatNeedsTheSources() throws Exception {
        Path script = aPackage().resolve("bin/nokv");
        for (String command : List.of("test", "lint", "build", "driver", "package", "format", "outdated", "benchmark",
                "docs-images", "docs-reference")) {
            assertEquals(new Ended(2, "",
                    "nokv: '" + command + "' works in the source tree only, and this is an installed package.\n"),
                    run(script, Map.of(), command));
        }
        Ended help = run(script, Map.of(), "help", "launcher");
        assertTrue(help.out.startsWith("Usage: nokv COMMAND"), help.out);
        assertFalse(help.out.contains("MAVEN"), help.out);
    }

    @Test
    void anIncompletePackageSaysSo() throws Exception {
        Path installed = aPackage();
        Files.delete(installed.resolve("lib/all.jar"));
        Ended ended = run(installed.resolve("bin/nokv"), Map.of("JAVA_HOME", jdk("jdk-25", "25.0.1").toString()),
                "stats");
        assertEquals(new Ended(1, "", "nokv: the installation in " + installed + " is incomplete: a file listed in "
                + "lib/class-path is missing. Reinstall NoKV.\n"), ended);
    }

    private Path aPackage() throws IOException {
        Path installed = machine.resolve("installed");
        Files.createDirectories(installed.resolve("bin"));
        Files.createDirectories(installed.resolve("lib"));
        Files.copy(SourceTree.resolve("nokv"), installed.resolve("bin/nokv"));
        Files.createFile(installed.resolve("lib/all.jar"));
        Files.writeString(installed.resolve("lib/class-path"), "lib/all.jar\n");
        return installed;
    }

    @Test
    void testsAreNamedByTheirClass() throws Exception {
        for (String file : List.of("one/src/test/java/a/b/OneTest.java", "two/src/test/java/a/TwoTest.java")) {
            Files.createDirectories(tree.resolve(file).getParent());
            Files.createFile(tree.resolve(file));
        }
        Map<String, String> environment = withMaven("echo \"$*\"");
        assertEquals(List.of("named", "one,two", "OneTest", "TwoTest", "-Dx=y"),
                runnerArguments(environment, "test", "OneTest", "-Dx=y", "TwoTest"));
        assertTrue(Files.readString(tree.resolve(".nokv-build/build.log")).contains(" -pl one,two,testing/runner -am"));
        assertEquals(List.of("named", "two", "TwoTest#name", "-Dnokv.seed=-7"),
                runnerArguments(environment, "test", "TwoTest#name", "--seed", "-7"));
        assertEquals(List.of("default", "one"), runnerArguments(environment, "test", "-pl", "one", "-am"));
        for (String tier : List.of("quick", "system", "all")) {
            assertEquals(List.of(tier, "two"), runnerArguments(environment, "test", "--" + tier, "-pl", "two"));
        }
        assertEquals(List.of("lint", ""), runnerArguments(environment, "lint"));
        assertEquals(new Ended(2, "", "nokv: --quick and --all cannot be combined.\n"),
                run(tree.resolve("nokv"), environment, "test", "--quick", "--all"));
        assertEquals(new Ended(2, "",
                "nokv: --with-lint requires --system, and cannot be combined with names of tests, -pl or --coverage.\n"),
                run(tree.resolve("nokv"), environment, "test", "--with-lint"));
        Ended unknown = run(tree.resolve("nokv"), environment, "test", "NoTest");
        assertEquals(new Ended(2, "", "nokv: there is no test class NoTest.\n"), unknown);
    }

    @Test
    void theTestsAreCompiledAgainOnlyAfterAChange() throws Exception {
        for (String module : List.of("testing/runner", "testing/source-checks")) {
            Files.createFile(Files.createDirectories(tree.resolve(module + "/target")).resolve("test.classpath"));
        }
        Path source = Files.createFile(Files.createDirectories(tree.resolve("one/src")).resolve("One.java"));
        Path calls = machine.resolve("calls");
        Map<String, String> environment = withMaven("echo build >>" + calls);
        runnerArguments(environment, "test");
        runnerArguments(environment, "test");
        assertEquals(1, Files.readAllLines(calls).size());
        runnerArguments(environment, "test", "--system");
        assertEquals(2, Files.readAllLines(calls).size(), "the system tier needs the shaded jars");
        Files.setLastModifiedTime(source, FileTime.from(Instant.now().plusSeconds(3600)));
        runnerArguments(environment, "test");
        assertEquals(3, Files.readAllLines(calls).size());
    }

    @Test
    void aFailedBuildRunsNoTestAndABadFormatFailsTheLint() throws Exception {
        Ended broken = run(tree.resolve("nokv"), withMaven("echo '[ERROR] One.java'; exit 1"), "test");
        assertEquals(5, broken.code);
        assertEquals("", broken.out);
        assertTrue(broken.err.contains("[ERROR] One.java"), broken.err);
        Ended unformatted = run(tree.resolve("nokv"), withMaven("[[ $* != *testing/format* ]]"), "lint");
        assertEquals(1, unformatted.code);
        assertTrue(unformatted.err.contains("run ./nokv format"), unformatted.err);
    }

    private Map<String, String> withMaven(String text) throws IOException {
        Path jdk = machine.resolve("jdks/jdk-25");
        return Map.of("JAVA_HOME", (Files.exists(jdk) ? jdk : jdk("jdk-25", "25.0.1")).toString(), "MAVEN",
                script(machine.resolve("mvn"), text).toString(), "PATH", "/usr/bin:/bin");
    }

    /** Returns the arguments that the test runner got, without the paths of the shaded jars. */
    private List<String> runnerArguments(Map<String, String> environment, String... arguments) throws Exception {
        Ended ended = run(tree.resolve("nokv"), environment, arguments);
        assertEquals(0, ended.code, ended.err);
        return ended.out.lines().dropWhile(line -> !line.endsWith(".TestRunner")).skip(1)
                .filter(line -> !line.contains(".jar=")).toList();
    }

    /** A directory that looks like a JDK and whose {@code java} prints its home and its arguments, a line each. */
    private Path jdk(String name, String version) throws IOException {
        Path home = Files.createDirectories(machine.resolve("jdks").resolve(name));
        Path bin = Files.createDirectory(home.resolve("bin"));
        for (String program : List.of("java", "javac")) {
            Path file = bin.resolve(program);
            Files.writeString(file, "#!" + BASH + "\nprintf '%s\\n' '" + home + "' \"$@\"\n");
            Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
        }
        Files.writeString(home.resolve("release"), "IMPLEMENTOR=\"X\"\nJAVA_VERSION=\"" + version + "\"\n");
        return home;
    }

    /** With an empty PATH, no HOME, no Java and no place to look for one, except for what {@code environment} gives. */
    private Ended run(Path script, Map<String, String> environment, String... arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of(BASH.toString(), script.toString()));
        command.addAll(List.of(arguments));
        Path out = machine.resolve("out");
        Path err = machine.resolve("err");
        ProcessBuilder builder = new ProcessBuilder(command).directory(machine.toFile())
                .redirectInput(Path.of("/dev/null").toFile()).redirectOutput(out.toFile())
                .redirectError(err.toFile());
        builder.environment().clear();
        builder.environment().putAll(Map.of("PATH", "", "HOME", "", "JAVA_HOME", "", "NOKV_JDK_PLACES", ""));
        builder.environment().putAll(environment);
        int code = builder.start().waitFor();
        return new Ended(code, Files.readString(out, StandardCharsets.UTF_8),
                Files.readString(err, StandardCharsets.UTF_8));
    }

    @Test
    void aLocaleThatIsNotInstalledIsReplaced() throws Exception {
        Files.writeString(jdk("jdk-25", "25.0.1").resolve("bin/java"), "#!" + BASH + "\nlocale charmap 2>&1\n");
        Path state = Files.createDirectory(tree.resolve(".nokv-build"));
        Files.createFile(tree.resolve("all.jar"));
        Files.writeString(state.resolve("class-path"), "all.jar\n");
        Files.createFile(state.resolve("built"));
        assertEquals(List.of("UTF-8"), started(Map.of("LANG", "xx_XX.UTF-8"), "push"));
        assertEquals(List.of("UTF-8"), started(Map.of("LANG", "C.UTF-8", "LC_TIME", "xx_XX.UTF-8"), "push"));
    }
}
