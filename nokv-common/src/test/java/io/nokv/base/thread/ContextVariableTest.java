package io.nokv.base.thread;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Covers the paths for Java 25. {@code ClientModuleTest} covers those for Java 17. */
class ContextVariableTest {
    private final ContextVariable<String> variable = new ContextVariable<>("unbound");

    @Test
    void aBindingEndsWithItsCallEvenIfThatFails() {
        IllegalStateException failure = new IllegalStateException();
        assertEquals("outer", variable.call("outer", () -> {
            assertEquals("inner", variable.call("inner", variable::get));
            assertSame(failure, assertThrows(IllegalStateException.class, () -> variable.call("failing", () -> {
                throw failure;
            })));
            return variable.get();
        }));
        assertEquals("unbound", variable.get());
    }

    @Test
    void aTaskRunsOnAVirtualThreadWithoutTheBindingOfItsCreator() {
        assertEquals("unbound on worker", variable.call("bound", () -> CompletableFuture.supplyAsync(() -> {
            assertTrue(VirtualThreads.isCurrent());
            return variable.get() + " on " + Thread.currentThread().getName();
        }, VirtualThreads.executor("worker")).join()));
        assertFalse(VirtualThreads.isCurrent());
    }
}
