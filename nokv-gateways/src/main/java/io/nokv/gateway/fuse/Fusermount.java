package io.nokv.gateway.fuse;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;

/** Mounts without being root: {@code fusermount3}, which is, opens the device and passes it over a socket. */
final class Fusermount {
    private static final int UNIX = 1;
    private static final int STREAM = 1;
    private static final int CLOSE_ON_EXEC = 1;
    private static final int SET_DESCRIPTOR_FLAGS = 2;
    private static final int MESSAGE_BYTES = 56;
    private static final int CONTROL_BYTES = 24;

    private Fusermount() {}

    /** The descriptor of {@code /dev/fuse} that serves the mount. */
    static int mount(String directory, String options) throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment ends = arena.allocate(8, 4);
            check("socketpair", Linux.call("socketpair", UNIX, STREAM, 0, ends));
            int ours = ends.get(ValueLayout.JAVA_INT, 0);
            int theirs = ends.get(ValueLayout.JAVA_INT, 4);
            try {
                Linux.call("fcntl", ours, SET_DESCRIPTOR_FLAGS, CLOSE_ON_EXEC);
                MemorySegment process = arena.allocate(8, 8);
                long failure = Linux.call("posix_spawnp", process, "fusermount3", 0, 0,
                        strings(arena, "fusermount3", "-o", options, "--", directory),
                        strings(arena, "_FUSE_COMMFD=" + theirs, "PATH=" + System.getenv("PATH")));
                Linux.call("close", theirs);
                theirs = -1;
                if ((int) failure != 0) {
                    throw new IOException(
                            "only root mounts without fusermount3, which cannot be started: errno " + failure);
                }
                int device = receive(arena, ours);
                Linux.call("waitpid", process.get(ValueLayout.JAVA_INT, 0), 0, 0);
                return device;
            } finally {
                Linux.call("close", ours);
                if (theirs >= 0) {
                    Linux.call("close", theirs);
                }
            }
        }
    }

    private static long check(String what, long result) throws IOException {
        if ((int) result < 0) {
            throw new IOException(what + " failed: errno " + -result);
        }
        return result;
    }

    private static MemorySegment strings(Arena arena, String... texts) {
        MemorySegment pointers = arena.allocate(ValueLayout.ADDRESS, texts.length + 1L);
        for (int i = 0; i < texts.length; i++) {
            pointers.setAtIndex(ValueLayout.ADDRESS, i, arena.allocateFrom(texts[i]));
        }
        return pointers;
    }

    /** Takes one message of recvmsg(2) with its SCM_RIGHTS. */
    private static int receive(Arena arena, int socket) throws IOException {
        MemorySegment vector = arena.allocate(16, 8);
        vector.set(ValueLayout.ADDRESS, 0, arena.allocate(1));
        vector.set(ValueLayout.JAVA_LONG, 8, 1);
        MemorySegment control = arena.allocate(CONTROL_BYTES, 8);
        MemorySegment message = arena.allocate(MESSAGE_BYTES, 8);
        message.set(ValueLayout.ADDRESS, 16, vector);
        message.set(ValueLayout.JAVA_LONG, 24, 1);
        message.set(ValueLayout.ADDRESS, 32, control);
        message.set(ValueLayout.JAVA_LONG, 40, CONTROL_BYTES);
        long received = check("recvmsg", Linux.call("recvmsg", socket, message, 0));
        if ((int) received == 0 || message.get(ValueLayout.JAVA_LONG, 40) == 0) {
            throw new IOException("fusermount3 could not mount the file system; it has printed the cause");
        }
        return control.get(ValueLayout.JAVA_INT, 16);
    }

    static void unmount(String directory) {
        try {
            new ProcessBuilder("fusermount3", "-u", "-z", "--", directory).inheritIO().start().waitFor();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
