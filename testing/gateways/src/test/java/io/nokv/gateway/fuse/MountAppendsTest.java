package io.nokv.gateway.fuse;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.testing.ChildProcess;
import io.nokv.testing.Tier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Appends through descriptors that only write, and so bypass the kernel's pages. */
@Tag(Tier.SYSTEM)
class MountAppendsTest {
    private static final int WRITE_ONLY = 02000001;

    @Test
    void linesFromTwoMountsStayWhole(@TempDir Path scratch) throws Exception {
        try (MountedNamespace first = new MountedNamespace(scratch, TestServer::standalone);
                TestMount _ = TestMount.on(scratch.resolve("second"), first.client, scratch.resolve("contents"))) {
            ChildProcess.run(new ProcessBuilder("bash", "-ec", """
                    touch mounted/log
                    for writer in mounted:a mounted:b mounted:c second:d second:e second:f; do
                        line=$(printf '%899s' | tr ' ' ${writer#*:})
                        for i in {1..40}; do echo $line >>${writer%:*}/log; done &
                    done
                    wait
                    """).directory(scratch.toFile()));
            Map<String, Long> lines = Files.readAllLines(first.mounted.resolve("log")).stream()
                    .collect(Collectors.groupingBy(
                            line -> line.matches("(.)\\1{898}") ? line.substring(0, 1) : "torn",
                            Collectors.counting()));
            assertEquals(Map.of("a", 40L, "b", 40L, "c", 40L, "d", 40L, "e", 40L, "f", 40L), lines);
        }
    }

    @Test
    void aReaderOnTheSameMountSeesEachAppend(@TempDir Path scratch) throws Exception {
        try (MountedNamespace t = new MountedNamespace(scratch, TestServer::standalone)) {
            Path log = Files.writeString(t.mounted.resolve("log"), "first");
            try (Descriptor reader = Descriptor.open(log, 0);
                    Descriptor appender = Descriptor.open(log, WRITE_ONLY | Descriptor.APPEND)) {
                StringBuilder expected = new StringBuilder("first");
                for (int i = 0; i < 5; i++) {
                    assertEquals(expected.toString(), reader.read());
                    appender.write(" line " + i);
                    expected.append(" line ").append(i);
                }
            }
        }
    }
}
