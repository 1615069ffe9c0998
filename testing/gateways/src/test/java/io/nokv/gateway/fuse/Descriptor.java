package io.nokv.gateway.fuse;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.file.Path;

/** A file descriptor, for tests that need exact system calls and their errnos. Calls return -errno when they fail. */
record Descriptor(long number) implements AutoCloseable {
    static final int READ_WRITE = 02000002;
    static final int APPEND = 02000;

    static Descriptor open(Path file, int flags) {
        long number = Linux.call("open", file.toString(), flags);
        assertTrue(number >= 0, "open of " + file + " failed with " + number);
        return new Descriptor(number);
    }

    /** Creates a file for writing only. */
    static Descriptor create(Path file) {
        long number = Linux.call("creat", file.toString(), 0644);
        assertTrue(number >= 0, "creat of " + file + " failed with " + number);
        return new Descriptor(number);
    }

    int call(String function, Object... arguments) {
        Object[] all = new Object[arguments.length + 1];
        all[0] = number;
        System.arraycopy(arguments, 0, all, 1, arguments.length);
        return (int) Linux.call(function, all);
    }

    /** Reads from the start with one call, and without fstat(2). */
    String read() {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment bytes = arena.allocate(4_096);
            int count = call("pread", bytes, bytes.byteSize(), 0);
            assertTrue(count >= 0, "pread failed with " + count);
            return new String(bytes.asSlice(0, count).toArray(ValueLayout.JAVA_BYTE), UTF_8);
        }
    }

    /** Writes at the start, or at the end with O_APPEND. */
    void write(String text) {
        assertEquals(text.length(), call("pwrite", text, text.length(), 0));
    }

    /** Calls fcntl(2) with a write lock of the whole file. */
    int writeLock(int command) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment lock = arena.allocate(32, 8);
            lock.set(ValueLayout.JAVA_SHORT, 0, (short) 1);
            return call("fcntl", command, lock);
        }
    }

    @Override
    public void close() {
        assertEquals(0, call("close"), "close");
    }
}
