package io.nokv.checks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.nokv.testing.SourceTree;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs Error Prone on every file that is newer than release 0.2.0, and NullAway on those that are not tests. */
@Tag(Tier.LINT)
class StaticAnalysisTest {
    /** Each thread holds the syntax trees of a whole source set. */
    private static final int THREADS = 2;

    private static final List<Analyzer> analyzers = new ArrayList<>();

    @TempDir
    private Path scratch;

    private record Job(SourceSet sources, List<Path> files) {}

    @BeforeAll
    static void createAnalyzers() throws IOException {
        for (int i = 0; i < THREADS; i++) {
            analyzers.add(new Analyzer(Exemptions.read().keySet()));
        }
    }

    @AfterAll
    static void closeAnalyzers() throws IOException {
        while (!analyzers.isEmpty()) {
            analyzers.removeLast().close();
        }
    }

    @Test
    void newFilesHaveNoFindings() throws IOException, InterruptedException, ExecutionException {
        Queue<Job> jobs = new ConcurrentLinkedQueue<>(largestFirst(Exemptions.read().keySet()));
        List<String> findings = new ArrayList<>();
        try (ExecutorService threads = Executors.newFixedThreadPool(THREADS)) {
            List<Future<List<String>>> results = analyzers.stream()
                    .map(analyzer -> threads.submit(() -> analyze(jobs, analyzer))).toList();
            for (Future<List<String>> result : results) {
                findings.addAll(result.get());
            }
        }
        assertTrue(findings.isEmpty(), () -> "\n" + String.join("\n", findings));
    }

    /** Returns the files to analyze by source set. With the small sets last, all threads finish at about the same time. */
    private static List<Job> largestFirst(Set<String> exempt) throws IOException {
        List<Job> jobs = new ArrayList<>();
        for (SourceSet sources : SourceSet.all()) {
            List<Path> files = sources.files().stream()
                    .filter(file -> !exempt.contains(SourceSet.className(file.toString()))).toList();
            if (!files.isEmpty() && (sources.isBuilt() || !sources.isOptional())) {
                jobs.add(new Job(sources, files));
            }
        }
        jobs.sort(Comparator.comparingInt(job -> -job.files().size()));
        return jobs;
    }

    /** Takes jobs until none is left, and returns their findings. */
    private static List<String> analyze(Queue<Job> jobs, Analyzer analyzer) throws IOException {
        List<String> findings = new ArrayList<>();
        for (Job job = jobs.poll(); job != null; job = jobs.poll()) {
            findings.addAll(analyzer.findings(job.files(), job.sources().classPath(), job.sources().test()));
        }
        return findings;
    }

    private String findings(String method, boolean test) throws IOException {
        Path file = Files.writeString(scratch.resolve("Planted.java"),
                "package io.nokv.planted; class Planted { " + method + " }");
        return String.join("\n",
                analyzers.getFirst().findings(List.of(file), System.getProperty("java.class.path"), test));
    }

    @Test
    void aNullDereferenceIsFoundOutsideTests() throws IOException {
        String method = "int length(@org.jspecify.annotations.Nullable String text) { return text.length(); }";
        assertTrue(findings(method, false).contains("[NullAway]"));
        assertEquals("", findings(method, true));
    }

    @Test
    void anErrorProneFindingIsFoundInTestsToo() throws IOException {
        String method = "boolean same(int[] a, int[] b) { return a.equals(b); }";
        assertTrue(findings(method, false).contains("[ArrayEquals]"));
        assertTrue(findings(method, true).contains("[ArrayEquals]"));
    }

    @Test
    void everyExemptClassExists() throws IOException {
        Set<String> missing = new TreeSet<>(Exemptions.read().keySet());
        for (SourceSet sources : SourceSet.all()) {
            sources.files().forEach(file -> missing.remove(SourceSet.className(file.toString())));
        }
        assertEquals(Set.of(), missing, "remove these from " + Exemptions.FILE + ", or record where they moved");
    }

    @Test
    void onlyReleasedClassesAreExemptAndEachOnlyOnce() throws IOException, InterruptedException {
        assumeTrue(Files.exists(SourceTree.resolve(".git")), "the source tree is not a Git checkout");
        Process git = new ProcessBuilder("git", "ls-tree", "-r", "--name-only", Exemptions.RELEASE_COMMIT)
                .directory(SourceTree.ROOT.toFile()).redirectErrorStream(true).start();
        Set<String> released = git.inputReader().lines().map(SourceSet::className).collect(Collectors.toSet());
        assumeTrue(git.waitFor() == 0, "the checkout does not contain commit " + Exemptions.RELEASE_COMMIT);
        List<String> added = new ArrayList<>();
        Exemptions.read().forEach((name, releasedName) -> {
            if (!released.remove(releasedName)) {
                added.add(name);
            }
        });
        assertEquals(List.of(), added, Exemptions.FILE + " may only shrink");
    }
}
