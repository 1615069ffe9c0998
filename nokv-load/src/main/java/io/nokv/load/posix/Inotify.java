package io.nokv.load.posix;

import io.nokv.fsmeta.api.NameEscapes;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Arrays;
import java.util.function.Consumer;

/** A queue of the kernel's events about the entries of directories; see inotify(7). One thread at a time. */
public final class Inotify implements AutoCloseable {
    public static final int MOVED_FROM = 0x40;
    public static final int MOVED_TO = 0x80;
    public static final int CREATE = 0x100;
    public static final int UNMOUNT = 0x2000;
    public static final int OVERFLOW = 0x4000;
    /** The watch has ended. */
    public static final int IGNORED = 0x8000;
    public static final int IS_DIRECTORY = 0x4000_0000;

    private static final int MODIFY = 0x2;
    private static final int ATTRIB = 0x4;
    private static final int CLOSE_WRITE = 0x8;
    private static final int DELETE = 0x200;
    private static final int ONLY_DIRECTORY = 0x100_0000;
    private static final int DONT_FOLLOW = 0x200_0000;

    private static final int MASK = MODIFY | ATTRIB | CLOSE_WRITE | MOVED_FROM | MOVED_TO | CREATE | DELETE
            | ONLY_DIRECTORY;
    private static final int NONBLOCKING_CLOSE_ON_EXEC = 04000 | 02000000;
    private static final int EAGAIN = 11;
    private static final int EINTR = 4;
    private static final int HEADER_BYTES = 16;
    private static final int BUFFER_BYTES = 256 << 10;

    /**
     * An event.
     *
     * @param cookie joins the two events of a rename
     * @param name empty if the event is about the watched directory itself
     */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    public record Event(int watch, int mask, int cookie, byte[] name) {
        public boolean has(int flags) {
            return (mask & flags) != 0;
        }
    }

    private final Arena arena = Arena.ofShared();
    private final MemorySegment callState = arena.allocate(LibC.CALL_STATE);

    private final MemorySegment buffer = arena.allocate(BUFFER_BYTES, Long.BYTES);
    private final int descriptor;

    /** Throws a {@link PosixException} if the user has too many queues. */
    public Inotify() {
        descriptor = (int) call(() -> (int) LibC.INOTIFY_INIT.invokeExact(callState, NONBLOCKING_CLOSE_ON_EXEC));
        if (descriptor < 0) {
            PosixException failure = failure("inotify_init1", "fs.inotify.max_user_instances");
            arena.close();
            throw failure;
        }
    }

    private interface NativeCall {
        long run() throws Throwable;
    }

    private static long call(NativeCall call) {
        try {
            return call.run();
        } catch (Throwable e) {
            throw Posix.rethrow(e);
        }
    }

    private PosixException failure(String call, String subject) {
        int errno = LibC.errno(callState);
        return new PosixException(call, subject, errno, LibC.describe(errno));
    }

    /** Watches a directory, and returns the number of the watch. A directory that is watched already keeps its number. Thread-safe. */
    public int watch(byte[] directory, boolean follow) {
        try (Arena own = Arena.ofConfined()) {
            MemorySegment state = own.allocate(LibC.CALL_STATE);
            MemorySegment path = own.allocateFrom(ValueLayout.JAVA_BYTE,
                    Arrays.copyOf(directory, directory.length + 1));
            int watch = (int) call(() -> (int) LibC.INOTIFY_ADD_WATCH.invokeExact(state, descriptor, path,
                    MASK | (follow ? 0 : DONT_FOLLOW)));
            if (watch < 0) {
                int errno = LibC.errno(state);
                throw new PosixException("inotify_add_watch", NameEscapes.escape(directory), errno,
                        LibC.describe(errno));
            }
            return watch;
        }
    }

    /** Ends a watch, unless the kernel has ended it already. */
    public void unwatch(int watch) {
        call(() -> (int) LibC.INOTIFY_RM_WATCH.invokeExact(callState, descriptor, watch));
    }

    /** Passes on the events that are queued now. Does not wait. */
    public void drain(Consumer<Event> events) {
        long filled;
        do {
            filled = call(() -> (long) LibC.READ.invokeExact(callState, descriptor, buffer, (long) BUFFER_BYTES));
            if (filled < 0 && LibC.errno(callState) != EAGAIN && LibC.errno(callState) != EINTR) {
                throw failure("read", "inotify");
            }
            for (long at = 0; at < filled;) {
                int padded = buffer.get(ValueLayout.JAVA_INT, at + 12);
                int length = 0;
                while (length < padded && buffer.get(ValueLayout.JAVA_BYTE, at + HEADER_BYTES + length) != 0) {
                    length++;
                }
                events.accept(new Event(buffer.get(ValueLayout.JAVA_INT, at), buffer.get(ValueLayout.JAVA_INT, at + 4),
                        buffer.get(ValueLayout.JAVA_INT, at + 8),
                        buffer.asSlice(at + HEADER_BYTES, length).toArray(ValueLayout.JAVA_BYTE)));
                at += HEADER_BYTES + padded;
            }
            // A read that leaves room in the buffer has emptied the queue.
        } while (filled > BUFFER_BYTES / 2);
    }

    @Override
    public void close() {
        call(() -> (int) LibC.CLOSE.invokeExact(callState, descriptor));
        arena.close();
    }
}
