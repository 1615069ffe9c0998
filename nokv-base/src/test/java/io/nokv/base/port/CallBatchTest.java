package io.nokv.base.port;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;

/** Checks the order of a batch's steps. The tasks that take over a batch run one after the other, on the test's thread. */
class CallBatchTest {
    private final List<String> steps = new ArrayList<>();
    private final Queue<Runnable> tasks = new ArrayDeque<>();

    private CallBatch.Call call(String name, Runnable work) {
        return new CallBatch.Call() {
            @Override
            public void run() {
                steps.add("run " + name);
                work.run();
            }

            @Override
            public void finish(Throwable failure) {
                steps.add(failure == null ? "reply " + name : "fail " + name);
            }
        };
    }

    private void deferSync() {
        CallBatch.defer(() -> steps.add("sync"));
    }

    private void run(CallBatch.Call... calls) {
        CallBatch.run(List.of(calls), tasks::add, () -> steps.add("send"));
        runTasks();
    }

    private void runTasks() {
        while (!tasks.isEmpty()) {
            steps.add("new task");
            tasks.remove().run();
        }
    }

    private void assertSteps(String expected) {
        assertEquals(expected, String.join(", ", steps));
    }

    @Test
    void waitsFollowTheLastCallAndPrecedeTheirReplies() {
        run(call("a", this::deferSync), call("b", () -> CallBatch.defer(() -> {
            throw new IllegalStateException("the disk has failed");
        })), call("c", () -> {}));
        assertSteps("run a, run b, run c, sync, reply a, fail b, reply c, send");
    }

    @Test
    void aCallThatBlocksContinuesAlone() {
        run(call("a", this::deferSync), call("b", () -> {
            CallBatch.leave();
            assertFalse(CallBatch.isActive());
            deferSync();
        }), call("c", () -> {}));
        assertSteps("run a, run b, sync, reply b, send, new task, run c, sync, reply a, reply c, send");
    }

    @Test
    void aCallThatBlocksAfterItsCommitStillWaitsForDurability() {
        run(call("a", () -> {
            deferSync();
            CallBatch.leave();
        }));
        assertSteps("run a, sync, reply a, send");
    }

    @Test
    void aBrokenCallDoesNotStopTheOthers() {
        assertThrows(IllegalStateException.class, () -> run(call("a", () -> {
            throw new IllegalStateException("a bug");
        }), call("b", () -> {})));
        runTasks();
        assertSteps("run a, new task, run b, reply b, send");
    }

    @Test
    void eachCallGetsTheSharedVersionOnce() {
        long[] issued = {6};
        LongSupplier source = () -> {
            CallBatch.leave();
            return ++issued[0];
        };
        Runnable read = () -> steps.add(CallBatch.readVersion(source) + " then " + CallBatch.readVersion(source));
        run(call("a", read), call("b", read));
        run(call("c", read));
        read.run();
        assertSteps(
                "run a, 7 then 0, run b, 7 then 0, reply a, reply b, send, run c, 8 then 0, reply c, send, 0 then 0");
    }

    @Test
    void aFailedRequestForTheVersionIsNotRepeated() {
        Runnable read = () -> assertThrows(IllegalStateException.class, () -> CallBatch.readVersion(() -> {
            steps.add("request");
            throw new IllegalStateException("no leader");
        }));
        run(call("a", read), call("b", read));
        assertSteps("run a, request, run b, reply a, reply b, send");
    }

    @Test
    void endActionsRunEvenIfEveryCallBlocks() {
        Runnable commit = () -> {
            steps.add(CallBatch.afterLastCall(() -> steps.add("end")) ? "held" : "not held");
            CallBatch.leave();
        };
        run(call("a", commit), call("b", commit));
        assertSteps("run a, held, reply a, send, new task, run b, not held, reply b, send, new task, end");
    }
}
