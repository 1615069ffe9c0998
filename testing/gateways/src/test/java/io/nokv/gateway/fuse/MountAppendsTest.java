package io.nokv.gateway.fuse;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.nokv.testing.ChildProcess;
import io.nokv.testing.Tier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Appends, which bypass the kernel's pages. */
@Tag(Tier.SYSTEM)
class MountAppendsTest {
    private static final int WRITE_ONLY = 02000001;

    @ParameterizedTest
    @ValueSource(ints = {WRITE_ONLY, Descriptor.READ_WRITE})
    void linesFromTwoMountsStayWhole(int access, @TempDir Path scratch) throws Exception {
        Path second = scratch.resolve("second");
        try (MountedNamespace first = new MountedNamespace(scratch, TestServer::standalone);
                TestMount _ = TestMount.on(second, first.client, scratch.resolve("contents"));
                ExecutorService threads = Executors.newCachedThreadPool()) {
            Files.createFile(first.mounted.resolve("log"));
            List<Future<?>> writers = new ArrayList<>();
            for (String letter : List.of("a", "b", "c", "d", "e", "f")) {
                Path log = (writers.size() < 3 ? first.mounted : second).resolve("log");
                writers.add(threads.submit(() -> {
                    for (int i = 0; i < 40; i++) {
                        try (Descriptor appender = Descriptor.open(log, access | Descriptor.APPEND)) {
                            appender.write(letter.repeat(899) + "\n");
                        }
                    }
                }));
            }
            for (Future<?> writer : writers) {
                writer.get();
            }
            Map<String, Long> lines = Files.readAllLines(first.mounted.resolve("log")).stream()
                    .collect(Collectors.groupingBy(
                            line -> line.matches("(.)\\1{898}") ? line.substring(0, 1) : "torn",
                            Collectors.counting()));
            assertEquals(Map.of("a", 40L, "b", 40L, "c", 40L, "d", 40L, "e", 40L, "f", 40L), lines);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {WRITE_ONLY, Descriptor.READ_WRITE})
    void aReaderOnTheSameMountSeesEachAppend(int access, @TempDir Path scratch) throws Exception {
        try (MountedNamespace t = new MountedNamespace(scratch, TestServer::standalone)) {
            Path log = Files.writeString(t.mounted.resolve("log"), "first");
            try (Descriptor reader = Descriptor.open(log, 0);
                    Descriptor appender = Descriptor.open(log, access | Descriptor.APPEND)) {
                StringBuilder expected = new StringBuilder("first");
                for (int i = 0; i < 5; i++) {
                    assertEquals(expected.toString(), reader.read());
                    appender.write(" line " + i);
                    expected.append(" line ").append(i);
                }
            }
        }
    }

    /** Python's mode {@code a+b}. Older kernels reject the mapping with ENODEV. */
    @Test
    void anAppenderReadsAndMapsItsFile(@TempDir Path scratch) throws Exception {
        assumeTrue(Runtime.Version.parse(System.getProperty("os.version").replaceFirst("^(\\d+\\.\\d+).*", "$1.1"))
                .compareTo(Runtime.Version.parse("6.6")) > 0, "needs Linux 6.6");
        try (MountedNamespace t = new MountedNamespace(scratch, TestServer::standalone);
                TestMount _ = TestMount.on(scratch.resolve("second"), t.client, scratch.resolve("contents"))) {
            ChildProcess.run(new ProcessBuilder("python3", "-c", """
                    import mmap
                    with open("mounted/log", "a+b", buffering=0) as log:
                        log.write(b"one")
                        with mmap.mmap(log.fileno(), 0) as mapped:
                            assert mapped[:] == b"one"
                            mapped[0:1] = b"O"
                            log.write(b" two")
                            mapped[1:2] = b"N"
                            log.seek(0)
                            assert log.read() == b"ONe two"
                    """).directory(scratch.toFile()));
            assertEquals("ONe two", Files.readString(scratch.resolve("second/log")));
        }
    }
}
