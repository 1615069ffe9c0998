package io.nokv.load.posix;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.util.Arrays;

/** The check whether a file system maintains access times. Thread-safe. */
public final class AccessTimes {
    private static final MethodHandle STATFS = LibC.withErrno("statfs",
            FunctionDescriptor.of(JAVA_INT, ADDRESS, ADDRESS));
    private static final int STATFS_BYTES = 120;
    private static final int FLAGS_OFFSET = 80;
    private static final long ST_NOATIME = 1024;
    private static final long NFS_MAGIC = 0x6969;

    private AccessTimes() {}

    /**
     * Returns whether a path is on a mount with the option {@code noatime}, and false if the path cannot be read. NFS ignores the option, because its
     * server sets the times.
     */
    public static boolean areDisabled(byte[] path) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment status = arena.allocate(STATFS_BYTES, Long.BYTES);
            int result = (int) STATFS.invokeExact(arena.allocate(LibC.CALL_STATE),
                    arena.allocateFrom(JAVA_BYTE, Arrays.copyOf(path, path.length + 1)), status);
            return result == 0 && status.get(JAVA_LONG, 0) != NFS_MAGIC
                    && (status.get(JAVA_LONG, FLAGS_OFFSET) & ST_NOATIME) != 0;
        } catch (Throwable e) {
            throw Posix.rethrow(e);
        }
    }
}
