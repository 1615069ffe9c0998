package io.nokv.testing.runner;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.testing.Tier;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class JobQueueTest {
    private static Job job(String module, String name, String... tags) {
        return new Job(new TestModule(module, Path.of(module)), name, Set.of(), Set.of(tags), 1);
    }

    private static List<String> take(List<Job> jobs, int... lanes) {
        JobQueue queue = new JobQueue(jobs, 2);
        return IntStream.of(lanes).mapToObj(lane -> queue.take(lane).map(Job::className).orElse("-")).toList();
    }

    @Test
    void lanesShareAModuleOnlyAtTheEndAndLongTestsStartFirst() {
        assertEquals(List.of("long", "other", "a", "b", "-"), take(List.of(job("small", "other"), job("large", "a"),
                job("large", "b"), job("large", "long", Tier.INTEGRATION)), 0, 1, 1, 0, 1));
    }

    @Test
    void aLaneJoinsAModuleOnlyIfACoreIsFree() {
        assertEquals(List.of("a", "x", "y", "-", "b"),
                take(List.of(job("large", "a"), job("large", "b"), job("m", "x"), job("n", "y")), 0, 1, 2, 1, 2));
    }

    @Test
    void noJobStartsAfterTheTimeLimit() {
        AtomicBoolean hasTime = new AtomicBoolean(true);
        JobQueue queue = new JobQueue(List.of(job("m", "cluster", Tier.CLUSTER), job("m", "server")), 1,
                hasTime::get);
        assertEquals("server", queue.take(1).orElseThrow().className());
        assertEquals(Optional.empty(), queue.take(1));
        assertEquals(0, queue.outOfTime());
        hasTime.set(false);
        assertEquals(Optional.empty(), queue.take(0));
        assertEquals(1, queue.outOfTime());
    }

    @Test
    void classesWithPriorityStartFirstAndShareNoJvmWithOthers() {
        Job processes = job("m", "processes", Tier.CLUSTER, Tier.INTEGRATION);
        Job nodes = job("m", "nodes", Tier.CLUSTER, Tier.PRIORITY);
        assertEquals(List.of("nodes", "processes"), take(List.of(processes, nodes), 0, 0));
        assertEquals(List.of(true, false),
                List.of(processes.sharesWorkerWith(job("m", "server")), processes.sharesWorkerWith(nodes)));
    }

    @Test
    void onlyEverySecondLaneRunsClusters() {
        List<Job> jobs = List.of(job("m", "server"), job("m", "first", Tier.CLUSTER), job("m", "second", Tier.CLUSTER));
        assertEquals(List.of("first", "server", "-", "second"), take(jobs, 0, 1, 1, 0));
        assertEquals(List.of("first", "second", "server"), take(jobs, 0, 0, 0));
        assertEquals(List.of("server", "-", "first", "second"), take(jobs, 3, 3, 2, 0));
    }

    @Test
    void successiveDaysStartAtEveryLongForm() {
        List<Job> jobs = Stream.concat(Stream.of(job("m", "short")),
                IntStream.range(0, 10).mapToObj(i -> job("m", "long" + i, Tier.SLOW))).toList();
        assertEquals(Set.copyOf(jobs.subList(1, 11)), IntStream.range(20_000, 20_021)
                .mapToObj(day -> new JobQueue(jobs, day, () -> true).take(0).orElseThrow())
                .collect(Collectors.toSet()));
    }
}
