package io.nokv.gateway.fuse;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.StructLayout;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.VarHandle;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Functions of the C library by their names. Every argument goes as 64 bits, which the calling conventions of Linux allow. */
final class Linux {
    private static final Linker LINKER = Linker.nativeLinker();
    private static final StructLayout STATE = Linker.Option.captureStateLayout();
    private static final VarHandle ERRNO = STATE.varHandle(MemoryLayout.PathElement.groupElement("errno"));
    private static final Map<String, MethodHandle> FUNCTIONS = new ConcurrentHashMap<>();
    private static final MethodHandle READ = function("read", 3);
    private static final MethodHandle WRITE = function("write", 3);

    private static final int CLOCK_BOOTTIME = 7;
    private static final MethodHandle CLOCK_GETTIME = clockFunction();

    private Linux() {}

    @SuppressWarnings("restricted")
    private static MethodHandle clockFunction() {
        return LINKER.downcallHandle(LINKER.defaultLookup().findOrThrow("clock_gettime"),
                FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.JAVA_INT, ValueLayout.ADDRESS),
                Linker.Option.critical(true));
    }

    /** Returns a monotonic time that also counts while the machine is suspended. */
    static long bootNanos() {
        long[] time = new long[2];
        int result;
        try {
            result = (int) CLOCK_GETTIME.invokeExact(CLOCK_BOOTTIME, MemorySegment.ofArray(time));
        } catch (Throwable e) {
            throw unexpected(e);
        }
        if (result != 0) {
            throw new IllegalStateException("cannot read the clock CLOCK_BOOTTIME");
        }
        return time[0] * 1_000_000_000L + time[1];
    }

    @SuppressWarnings("restricted")
    private static MethodHandle function(String name, int arguments) {
        MemoryLayout[] types = new MemoryLayout[arguments];
        Arrays.fill(types, ValueLayout.JAVA_LONG);
        return LINKER.downcallHandle(LINKER.defaultLookup().findOrThrow(name),
                FunctionDescriptor.of(ValueLayout.JAVA_LONG, types), Linker.Option.captureCallState("errno"));
    }

    /**
     * What the function returns, or -errno. Text and byte arrays go as C strings, segments as pointers, everything else as
     * numbers.
     */
    static long call(String name, Object... arguments) {
        try (Arena arena = Arena.ofConfined()) {
            Object[] all = new Object[arguments.length + 1];
            MemorySegment state = errnoPlace(arena);
            all[0] = state;
            for (int i = 0; i < arguments.length; i++) {
                all[i + 1] = switch (arguments[i]) {
                    case String text -> arena.allocateFrom(text).address();
                    case byte[] bytes -> {
                        MemorySegment copy = arena.allocate(bytes.length + 1L);
                        MemorySegment.copy(bytes, 0, copy, ValueLayout.JAVA_BYTE, 0, bytes.length);
                        yield copy.address();
                    }
                    case MemorySegment segment -> segment.address();
                    case Number number -> number.longValue();
                    default -> throw new IllegalArgumentException("no argument for C: " + arguments[i]);
                };
            }
            MethodHandle function = FUNCTIONS.computeIfAbsent(name + "/" + arguments.length,
                    key -> function(name, arguments.length));
            return result((long) function.invokeWithArguments(all), state);
        } catch (Throwable e) {
            throw unexpected(e);
        }
    }

    /** Where {@link #read} and {@link #write} of one thread may have the system leave its errno. */
    static MemorySegment errnoPlace(Arena arena) {
        return arena.allocate(STATE);
    }

    /** read(2); -errno when it fails. */
    static int read(int descriptor, MemorySegment to, MemorySegment errnoPlace) {
        try {
            return (int) result((long) READ.invokeExact(errnoPlace, (long) descriptor, to.address(), to.byteSize()),
                    errnoPlace);
        } catch (Throwable e) {
            throw unexpected(e);
        }
    }

    /** write(2) of the first {@code length} bytes; -errno when it fails. */
    static int write(int descriptor, MemorySegment from, long length, MemorySegment errnoPlace) {
        try {
            return (int) result((long) WRITE.invokeExact(errnoPlace, (long) descriptor, from.address(), length),
                    errnoPlace);
        } catch (Throwable e) {
            throw unexpected(e);
        }
    }

    /** An int of C fills the lower half only. */
    private static long result(long returned, MemorySegment state) {
        return (int) returned == -1 ? -(int) ERRNO.get(state, 0L) : returned;
    }

    private static RuntimeException unexpected(Throwable e) {
        return switch (e) {
            case Error error -> throw error;
            case RuntimeException exception -> exception;
            default -> throw new AssertionError(e);
        };
    }
}
