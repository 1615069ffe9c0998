package io.nokv.server.launcher;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import io.nokv.server.Programs;
import io.nokv.testing.SourceTree;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the inputs of {@code ./nokv package}: licences, the manual, library and Java versions, and the container files. */
@Tag(Tier.INTEGRATION)
class PackageContentsTest {
    private static final Path LICENSES = SourceTree.resolve("build-tools/licenses");
    private static final Path IMAGE = SourceTree.resolve("build-tools/package/image");
    private static final Pattern JAR = Pattern.compile("([^/]+?)-(\\d[^/]*)\\.jar$");
    /** A link of Markdown to a relative path, without its fragment. */
    private static final Pattern LINK = Pattern.compile("]\\(([\\w./-]+)[#)]");

    private record Library(String name, String version) {}

    private static List<Library> bundledLibraries() throws IOException {
        return Arrays
                .stream(Files.readString(SourceTree.resolve("nokv-cli/target/dependencies.classpath")).strip()
                        .split(":"))
                .map(JAR::matcher).filter(Matcher::find).map(jar -> new Library(jar.group(1), jar.group(2)))
                .filter(library -> !library.name().startsWith("nokv-")).toList();
    }

    @Test
    void everyBundledLibraryHasItsLicence() throws IOException {
        Set<String> unlisted = new TreeSet<>(bundledLibraries().stream().map(Library::name).toList());
        for (String line : Files.readAllLines(LICENSES.resolve("THIRD-PARTY.txt"))) {
            if (line.isBlank() || line.startsWith("#")) {
                continue;
            }
            List<String> words = List.of(line.split(" +", -1));
            var pattern = FileSystems.getDefault().getPathMatcher("glob:" + words.getFirst());
            assertTrue(unlisted.removeIf(name -> pattern.matches(Path.of(name))), "matches no library: " + line);
            assertTrue(words.size() > 1, "names no licence: " + line);
            for (String file : words.subList(1, words.size())) {
                assertTrue(Files.readString(LICENSES.resolve(file)).contains("Copyright"), file);
            }
        }
        assertEquals(Set.of(), unlisted, "add these to build-tools/licenses/THIRD-PARTY.txt");
    }

    @Test
    void httpComponentsHaveTheirSecurityFixes() throws IOException {
        Map<String, String> fixedIn = Map.of("httpclient5", "5.6.3", "httpcore5", "5.4.3", "httpcore5-h2", "5.4.3");
        List<Library> found = bundledLibraries().stream().filter(jar -> fixedIn.containsKey(jar.name())).toList();
        assertEquals(fixedIn.size(), found.size());
        for (Library jar : found) {
            assertTrue(Runtime.Version.parse(jar.version())
                    .compareTo(Runtime.Version.parse(fixedIn.get(jar.name()))) >= 0, jar.toString());
        }
    }

    private static Programs.Ended checkJava(Path jdk, String version, String release) throws Exception {
        Files.writeString(jdk.resolve("release"), "JAVA_VERSION=\"" + version + "\"\n");
        return Programs.run(Map.of("java_home", jdk.toString()), "bash", "-c", """
                die() { echo "$2"; exit "$1"; }
                . build-tools/package/package.bash
                check_java_version "$0"
                """, release);
    }

    @Test
    @Tag(Tier.SYSTEM)
    void aReleaseIsNotPackagedWithAnOutdatedJava(@TempDir Path jdk) throws Exception {
        assertEquals(4, checkJava(jdk, "25.0.3", "yes").code());
        Programs.Ended trial = checkJava(jdk, "25.0.3", "");
        assertEquals(0, trial.code());
        assertTrue(trial.out().contains("lacks the security fixes of 25.0.4"), trial.out());
        for (String version : List.of("25.0.4", "25.0.10", "26")) {
            assertEquals(new Programs.Ended(0, ""), checkJava(jdk, version, "yes"));
        }
    }

    @Test
    @Tag(Tier.SYSTEM)
    void thePackagedManualHasEveryFileThatItsPagesLinkTo(@TempDir Path program) throws Exception {
        Path manual = program.resolve("manual");
        assertEquals(new Programs.Ended(0, ""), Programs.run(Map.of("root", SourceTree.ROOT.toString()), "bash", "-c",
                ". build-tools/package/package.bash && copy_manual \"$0\"", manual.toString()));
        List<Path> pages;
        try (Stream<Path> files = Files.walk(manual.resolve("docs"))) {
            pages = files.filter(file -> file.toString().endsWith(".md")).toList();
        }
        assertTrue(pages.contains(manual.resolve("docs/getting-started.md")));
        Set<Path> missing = new TreeSet<>();
        for (Path page : pages) {
            LINK.matcher(Files.readString(page)).results().map(link -> page.resolveSibling(link.group(1)).normalize())
                    .filter(Files::notExists).forEach(target -> missing.add(manual.relativize(target)));
        }
        assertEquals(Set.of(), missing, "add these to copy_manual in build-tools/package/package.bash");
    }

    @Test
    @Tag(Tier.SYSTEM)
    void theImageIsHealthyOnlyWhileTheServerIsReady() throws Exception {
        Programs.require("curl", "curl", "--version");
        String line = Files.readAllLines(IMAGE.resolve("Dockerfile")).stream()
                .filter(each -> each.startsWith("HEALTHCHECK")).findFirst().orElseThrow();
        // The mock speaks no TLS and would leave that attempt waiting for its time limit.
        String check = line.substring(line.indexOf("CMD ") + 4).replace("http https", "http");
        AtomicInteger status = new AtomicInteger(503);
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/readyz", exchange -> {
            exchange.sendResponseHeaders(status.get(), -1);
            exchange.close();
        });
        server.start();
        try {
            Map<String, String> port = Map.of("NOKV_HTTP_PORT", Integer.toString(server.getAddress().getPort()));
            assertEquals(1, Programs.run(port, "sh", "-c", check).code());
            status.set(200);
            assertEquals(0, Programs.run(port, "sh", "-c", check).code());
        } finally {
            server.stop(0);
        }
    }

    @Test
    void theClusterBuildsOneImageAndReturnsAfterAReboot() throws IOException {
        assertTrue(Files.readAllLines(IMAGE.resolve("Dockerfile")).contains("USER 876:876"));
        String compose = Files.readString(IMAGE.resolve("compose-cluster.yaml"));
        assertEquals(List.of("    build: ."), compose.lines().filter(line -> line.contains("build:")).toList());
        assertTrue(compose.contains("\n  restart: unless-stopped\n"));
        assertFalse(compose.contains("service_healthy"), "a node cannot be ready before a majority has started");
    }
}
