package io.nokv.testing.runner;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.testing.Tier;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class JobQueueTest {
    private static Job job(String module, String name, String... tags) {
        return new Job(new TestModule(module, Path.of(module)), name, Set.of(), Set.of(tags), 1);
    }

    private static List<String> take(List<Job> jobs, int... lanes) {
        JobQueue queue = new JobQueue(jobs);
        return IntStream.of(lanes).mapToObj(lane -> queue.take(lane).map(Job::className).orElse("-")).toList();
    }

    @Test
    void lanesShareAModuleOnlyAtTheEndAndLongTestsStartFirst() {
        assertEquals(List.of("long", "other", "a", "b", "-"), take(List.of(job("small", "other"), job("large", "a"),
                job("large", "b"), job("large", "long", Tier.INTEGRATION)), 0, 1, 1, 0, 1));
    }

    @Test
    void noJobStartsAfterTheTimeLimit() {
        AtomicBoolean hasTime = new AtomicBoolean(true);
        JobQueue queue = new JobQueue(List.of(job("m", "cluster", Tier.CLUSTER), job("m", "server")), new Random(1),
                hasTime::get);
        assertEquals("server", queue.take(1).orElseThrow().className());
        assertEquals(Optional.empty(), queue.take(1));
        assertEquals(0, queue.outOfTime());
        hasTime.set(false);
        assertEquals(Optional.empty(), queue.take(0));
        assertEquals(1, queue.outOfTime());
    }

    @Test
    void onlyOneLaneRunsClusters() {
        List<Job> jobs = List.of(job("m", "server"), job("m", "first", Tier.CLUSTER), job("m", "second", Tier.CLUSTER));
        assertEquals(List.of("first", "server", "-", "second"), take(jobs, 0, 1, 1, 0));
        assertEquals(List.of("first", "second", "server"), take(jobs, 0, 0, 0));
    }
}
