package io.nokv.fsmeta.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.nokv.base.thread.EventLoopThread;
import java.util.EnumMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

class NamespaceExceptionTest {
    private static final class EventLoop extends Thread implements EventLoopThread {
        EventLoop(Runnable work) {
            super(work);
        }
    }

    private static Map<Reason, Integer> framesByReason() {
        Map<Reason, Integer> frames = new EnumMap<>(Reason.class);
        for (Reason reason : Reason.values()) {
            frames.put(reason, new NamespaceException(reason, "why").getStackTrace().length);
        }
        return frames;
    }

    @Test
    void callersGetAStackTrace() {
        framesByReason().forEach((reason, frames) -> assertNotEquals(0, frames, reason::name));
    }

    @Test
    void onAnEventLoopOnlyFailuresHaveAStackTrace() throws InterruptedException {
        Map<Reason, Integer> frames = new EnumMap<>(Reason.class);
        Thread loop = new EventLoop(() -> frames.putAll(framesByReason()));
        loop.start();
        loop.join();
        assertEquals(Reason.values().length, frames.size());
        frames.forEach((reason, count) -> assertEquals(reason.isFailure(), count > 0, reason::name));
    }
}
