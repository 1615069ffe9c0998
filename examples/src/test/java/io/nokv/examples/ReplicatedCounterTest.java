package io.nokv.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.testing.Tier;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three stores agree, and go on from there. */
@Tag(Tier.SYSTEM)
class ReplicatedCounterTest {
    @TempDir
    Path directory;

    @Test
    void theCounterGoesOnAfterARestart() {
        assertEquals(List.of("the counter is 1", "the counter is 3", "the counter is 6"), count());
        assertEquals(List.of("the counter is 7", "the counter is 9", "the counter is 12"), count());
    }

    private List<String> count() {
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        ReplicatedCounter.run(directory, new PrintStream(printed, true, StandardCharsets.UTF_8));
        return printed.toString(StandardCharsets.UTF_8).lines().toList();
    }
}
