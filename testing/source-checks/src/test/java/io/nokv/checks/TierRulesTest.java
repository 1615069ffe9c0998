package io.nokv.checks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.checks.CallGraph.Method;
import io.nokv.checks.CallGraph.Search;
import io.nokv.testing.SourceTree;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that each test is in the right tier, by following its calls through the class files. */
@Tag(Tier.LINT)
class TierRulesTest {
    /** Opening a socket, in the test's code or in the product. */
    private static final Pattern SOCKET = Pattern.compile(String.join("|", "java/net/(Server)?Socket\\.<init>",
            "java/nio/channels/(Server)?SocketChannel\\.open", "com/sun/net/httpserver/Https?Server\\.create",
            "io/netty/bootstrap/ServerBootstrap\\.<init>", "io/grpc/netty/NettyServerBuilder\\.for\\w+"));
    /** Needing an external tool, starting a process, polling or pausing, in the test's code. */
    private static final Pattern PROCESS_OR_WAIT = Pattern.compile(String.join("|", "java/lang/ProcessBuilder\\.start",
            "java/lang/Runtime\\.exec", "io/nokv/.*/PostgresServer\\.start", "io/nokv/testing/Await\\.[a-z]\\w*",
            "io/nokv/testing/Delays\\.hold", "io/nokv/testing/Tools\\.(require|skipOrFail)",
            "org/junit/jupiter/api/Assertions\\.assertTimeout\\w*"));
    /** The fixtures and the product's classes that start the nodes of a cluster in real time. */
    private static final Pattern CLUSTER = Pattern
            .compile(
                    "io/nokv/.*/(TestCluster|NodeProcesses|ProcessCluster|StormCluster|TestHosts|PodProcesses|ClusterNode)\\.(<init>|start\\w*)");

    /** The classes that the default tier may run although they break its rule, each with its reason. */
    private static final Map<String, String> PERMITS = Map.of(
            "ServerEndToEndTest", "tolerates a slow machine",
            "ClusterEndToEndTest", "tolerates a slow machine",
            "SecondJvm", "repeats a simulation in another process, without a deadline");

    private static final Path OMITTED = SourceTree.resolve("testing/omitted-tests.txt");

    private static final CallGraph graph = new CallGraph();
    private static final List<CompiledTest> tests = new ArrayList<>();
    private static final Set<String> optionalClasses = new TreeSet<>();

    /** A method that calls {@link Tier#requireSystem} ends the test before it reaches real time. */
    private static final Search realTime = graph.new Search(
            (caller, called) -> matches(SOCKET, called)
                    || (graph.isTestCode(caller.owner()) && matches(PROCESS_OR_WAIT, called)),
            method -> PERMITS.containsKey(method.simpleOwner())
                    || graph.calls(method, "io/nokv/testing/Tier", "requireSystem"));
    private static final Search cluster = graph.new Search((_, called) -> matches(CLUSTER, called),
            method -> !graph.isTestCode(method.owner()));

    @BeforeAll
    static void readClasses() throws IOException {
        List<String> testClasses = new ArrayList<>();
        for (SourceSet sources : SourceSet.all()) {
            List<String> names = sources.files().stream().map(file -> SourceSet.className(file.toString()))
                    .filter(name -> sources.test() && (name.endsWith("Test") || !sources.isOptional())).toList();
            if (sources.isOptional()) {
                names.forEach(name -> optionalClasses.add(name.substring(name.lastIndexOf('.') + 1)));
            } else {
                graph.add(sources.classes(), sources.test());
                testClasses.addAll(names);
            }
        }
        testClasses.forEach(name -> tests.addAll(CompiledTest.of(graph, name.replace('.', '/'))));
    }

    private static boolean matches(Pattern pattern, Method method) {
        return pattern.matcher(method.owner() + "." + method.name()).matches();
    }

    /** Selects among the tests that the runner finds without being given their names. */
    private static List<CompiledTest> select(Predicate<CompiledTest> wanted) {
        return tests.stream().filter(test -> test.topLevelClass().endsWith("Test")).filter(wanted).toList();
    }

    @Test
    void theDefaultTierDoesNotUseRealTime() {
        List<String> broken = new ArrayList<>();
        for (CompiledTest test : select(each -> !each.hasAny(Tier.SYSTEM, Tier.CLUSTER, Tier.SLOW, Tier.LINT)
                && !PERMITS.containsKey(each.topLevelClass()))) {
            realTime.from(test.roots()).ifPresent(calls -> broken.add(test + " needs @Tag(Tier.SYSTEM): " + calls));
        }
        assertTrue(broken.isEmpty(), () -> String.join("\n", broken));
    }

    @Test
    void everyTestThatStartsAClusterSaysSo() {
        List<String> broken = new ArrayList<>();
        for (CompiledTest test : select(
                each -> !each.hasAny(Tier.CLUSTER) && !PERMITS.containsKey(each.topLevelClass()))) {
            cluster.from(test.roots()).ifPresent(calls -> broken.add(test + " needs @Tag(Tier.CLUSTER): " + calls));
        }
        assertTrue(broken.isEmpty(), () -> String.join("\n", broken));
    }

    @Test
    void theRulesFindSocketsProcessesWaitsAndClusters() {
        Map<String, String> expected = Map.of("GrpcNetTest", "NettyServerBuilder.", "LauncherTest",
                "ProcessBuilder.start", "TestSupportTest", "Await.");
        expected.forEach((name, use) -> assertTrue(select(test -> test.topLevelClass().equals(name)).stream()
                .anyMatch(test -> realTime.from(test.roots()).map(calls -> calls.getLast().toString().startsWith(use))
                        .orElse(false)),
                name));
        assertTrue(select(test -> test.hasAny(Tier.CLUSTER)).stream()
                .anyMatch(test -> cluster.from(test.roots()).isPresent()));
    }

    @Test
    void theClassesThatCiOmitsAreListedWithReasons() throws IOException {
        Set<String> omitted = new TreeSet<>(optionalClasses);
        tests.forEach(test -> omitted.add(test.topLevelClass()));
        select(test -> !test.hasAny(Tier.SLOW)).forEach(test -> omitted.remove(test.topLevelClass()));
        assertEquals(omitted,
                Files.readAllLines(OMITTED).stream().filter(line -> line.matches("\\w+: .+"))
                        .map(line -> line.substring(0, line.indexOf(':')))
                        .collect(Collectors.toCollection(TreeSet::new)),
                "give a class a short form without the tag Tier.SLOW, or correct " + OMITTED);
    }
}
