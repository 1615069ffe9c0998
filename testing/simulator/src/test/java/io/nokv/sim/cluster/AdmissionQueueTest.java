package io.nokv.sim.cluster;

import static io.nokv.sim.cluster.SimulatedCluster.MILLI;
import static io.nokv.sim.cluster.SimulatedCluster.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.error.AdmissionRejected;
import io.nokv.base.port.AdmissionControl;
import io.nokv.base.port.AdmissionControl.Priority;
import io.nokv.base.port.AdmissionQueue;
import io.nokv.sim.world.Knobs;
import io.nokv.sim.world.SimNode;
import io.nokv.sim.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The rules of one node's admission queue, in simulated time. */
class AdmissionQueueTest {

    private static final long MIB = 1 << 20;

    private final World world = new World(1, Knobs.calm(), "run the test again", null);
    private final List<String> started = new ArrayList<>();
    private final List<String> rejected = new ArrayList<>();
    private SimNode node;
    private AdmissionQueue queue;
    private boolean isLagging;

    private void run(Runnable story) {
        world.useQueues((_, step) -> {
            step.run();
            return 0;
        });
        world.run(() -> {
            node = world.boot("node", null);
            queue = node.controlAdmission();
            queue.watchReplication(() -> isLagging);
            story.run();
        });
    }

    private void pause(long nanos) {
        world.driver().scheduler().pause(nanos);
    }

    /** Submits work that waits for {@code nanos} without using the CPU. */
    private void submit(String name, Priority priority, long bytes, Object request, long nanos) {
        node.scheduler().execute(name, () -> {
            try {
                queue.run(priority, bytes, request, () -> {
                    started.add(name);
                    node.scheduler().pause(nanos);
                    return name;
                });
            } catch (AdmissionRejected _) {
                rejected.add(name);
            }
        });
        pause(10_000);
    }

    private void submit(String name, Priority priority, long nanos) {
        submit(name, priority, MIB, name, nanos);
    }

    private long runningBytes(Priority priority) {
        return queue.stats().stream().filter(each -> each.priority() == priority).findFirst().orElseThrow()
                .runningBytes();
    }

    @Test
    void workOfUpTo32KibNeverWaits() {
        run(() -> {
            isLagging = true;
            submit("running", Priority.COMMIT, SECOND);
            submit("bulk", Priority.COMMIT, (32 << 10) + 1, null, 0);
            submit("short", Priority.COMMIT, 32 << 10, null, 0);
            assertEquals(List.of("running", "short"), started);
        });
    }

    @Test
    void theLimitGrowsOnAnIdleCpuUpToItsMaximumAndFallsAfterwards() {
        run(() -> {
            IntStream.range(0, 300).forEach(i -> submit("call " + i, Priority.CALL, 100 * MILLI));
            assertEquals(MIB, runningBytes(Priority.CALL));
            pause(SECOND);
            assertEquals(32 * MIB, runningBytes(Priority.CALL));
            pause(15 * SECOND);
            assertEquals(300, started.size());
            assertEquals(128 << 10, queue.limitBytes());
            assertEquals(0, node.liveFlows(), "an idle node takes no samples");
        });
    }

    @Test
    void requestsThatDoNotEndLetTwoMoreStartEachSecond() {
        run(() -> {
            IntStream.range(0, 10).forEach(i -> submit("call " + i, Priority.CALL, 10 * SECOND));
            pause(2_250 * MILLI);
            assertEquals(5, started.size());
        });
    }

    @Test
    void aBusyCpuLowersTheLimitToOneRequest() {
        run(() -> {
            IntStream.range(0, 500).forEach(i -> submit("call " + i, Priority.CALL, 100 * MILLI));
            pause(800 * MILLI);
            assertTrue(runningBytes(Priority.CALL) > 10 * MIB);
            node.scheduler().execute("busy", () -> {
                while (node.isAlive()) {
                    node.processor().charge(100 * MILLI);
                    node.scheduler().yieldToOthers();
                }
            });
            pause(3 * SECOND);
            assertTrue(runningBytes(Priority.CALL) <= MIB);
            assertEquals(128 << 10, queue.limitBytes());
        });
    }

    @Test
    void roomGoesToHigherPrioritiesAndNoPriorityStarves() {
        run(() -> {
            for (int i = 0; i < 4; i++) {
                for (Priority priority : List.of(Priority.values()).reversed()) {
                    submit(priority.name(), priority, MIB, null, 10 * SECOND);
                }
            }
            assertEquals(Priority.values().length, started.size());
            started.clear();
            pause(4 * SECOND);
            assertEquals(List.of("LOCK_HOLDER", "COMMIT", "STAGING", "CALL", "BACKGROUND"),
                    started.stream().distinct().toList());
            assertEquals(List.of("LOCK_HOLDER", "LOCK_HOLDER", "LOCK_HOLDER"), started.subList(0, 3));
        });
    }

    @Test
    void aRejectedRequestKeepsItsPlaceAndOneWithAnUnknownOutcomeGoesFirst() {
        run(() -> {
            isLagging = true;
            submit("running", Priority.CALL, 8 * SECOND);
            submit("early", Priority.CALL, 0);
            pause(5 * SECOND);
            assertEquals(List.of(), rejected, "released clients repeat only a rejection that has taken five seconds");
            submit("late", Priority.CALL, 0);
            pause(SECOND);
            assertEquals(List.of("early"), rejected);
            submit("early", Priority.CALL, 0);
            submit("unknown", Priority.CALL, MIB, AdmissionControl.FIRST, 0);
            pause(3 * SECOND);
            assertEquals(List.of("running", "unknown", "early", "late"), started);
            assertEquals(new AdmissionQueue.Stats(Priority.CALL, 0, 0, 1),
                    queue.stats().stream().filter(each -> each.priority() == Priority.CALL).findFirst().orElseThrow());
        });
    }

    @Test
    void aFullQueueRejectsAtOnce() {
        run(() -> {
            submit("running", Priority.COMMIT, 64 * MIB, null, SECOND);
            IntStream.rangeClosed(1, 17).forEach(i -> submit("queued " + i, Priority.COMMIT, 64 * MIB, null, 0));
            assertEquals(List.of("queued 17"), rejected);
            assertFalse(started.contains("queued 1"));
        });
    }
}
