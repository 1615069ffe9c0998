package io.nokv.server.launcher;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.nokv.server.Programs;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.SourceTree;
import io.nokv.testing.Tier;
import io.nokv.testing.Tools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compiles a program with the class path of {@code nokv-client} alone, and runs it on Java 17. */
@Tag(Tier.SYSTEM)
class ClientModuleTest {
    @Test
    void theClientRunsOnJava17WithoutTheServerModules(@TempDir Path directory) throws Exception {
        Path module = SourceTree.resolve("nokv-client/target");
        String libraries = Files.readString(module.resolve("test.classpath")).strip();
        for (String server : List.of("nokv-base", "nokv-lsm", "nokv-raft", "nokv-kv", "nokv-fsmeta")) {
            assertFalse(libraries.contains(server), libraries);
        }
        String classPath = directory + ":" + module.resolve("classes") + ":" + libraries;
        Path java = java17();
        assertEquals(0, ToolProvider.getSystemJavaCompiler().run(null, null, null, "--release", "17", "-proc:none",
                "-cp", classPath, "-d", directory.toString(),
                SourceTree.resolve("testing/integration/src/test/resources/client/Java17Program.java").toString()));
        try (LocalServer server = LocalServer.start(directory.resolve("data"))) {
            String port = server.grpcAddress().substring(server.grpcAddress().lastIndexOf(':') + 1);
            Programs.Ended run = Programs.run(Map.of(), java.toString(), "-XX:TieredStopAtLevel=1", "-cp", classPath,
                    "client.Java17Program", port);
            assertEquals(0, run.code(), run.out());
            String perTransport = "event a; entries 3; other thread null; PERMISSION_DENIED, then null; ";
            assertEquals("Java 17; " + perTransport.repeat(2) + "password true", String.join("; ",
                    run.out().lines().filter(line -> line.startsWith("> ")).map(line -> line.substring(2)).toList()));
        }
    }

    /** Returns the {@code java} of a Java 17 that the system or {@code build-tools/install-test-tools} has installed. */
    private static Path java17() throws IOException {
        List<Path> homes = new ArrayList<>(List.of(Programs.installed("java17/lib/jvm")));
        for (String parent : List.of("/usr/lib/jvm", "/Library/Java/JavaVirtualMachines")) {
            if (Files.isDirectory(Path.of(parent))) {
                try (Stream<Path> children = Files.list(Path.of(parent))) {
                    children.filter(child -> child.getFileName().toString().matches(".*-17\\b.*")).sorted()
                            .forEach(child -> homes.addAll(List.of(child, child.resolve("Contents/Home"))));
                }
            }
        }
        Optional<Path> java = homes.stream().map(home -> home.resolve("bin/java")).filter(Files::isExecutable)
                .findFirst();
        Tools.require("Java 17", java.isPresent());
        return java.orElseThrow();
    }
}
