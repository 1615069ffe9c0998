package io.nokv.base.error;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class CloserTest {
    @Test
    void closesAllOnceFromTheLastToTheFirstThoughSomeFail() {
        List<String> closed = new ArrayList<>();
        Closer closer = new Closer();
        closer.register(() -> closed.add("first"));
        closer.register(() -> {
            throw new IOException("disk");
        });
        closer.register(() -> {
            closed.add("last");
            throw new IllegalArgumentException("net");
        });
        IllegalArgumentException e = assertThrows(IllegalArgumentException.class, closer::close);
        assertEquals("disk", e.getSuppressed()[0].getCause().getMessage());
        closer.close();
        assertEquals(List.of("last", "first"), closed);
    }
}
