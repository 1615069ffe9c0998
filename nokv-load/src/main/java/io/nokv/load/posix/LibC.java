package io.nokv.load.posix;

import java.lang.foreign.AddressLayout;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemoryLayout.PathElement;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.StructLayout;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.VarHandle;

/** Handles of the C library's functions. Each takes a segment that receives errno as its first argument, but isatty. */
@SuppressWarnings("restricted")
final class LibC {
    private static final Linker LINKER = Linker.nativeLinker();
    private static final ValueLayout.OfInt INT = ValueLayout.JAVA_INT;
    private static final ValueLayout.OfLong LONG = ValueLayout.JAVA_LONG;
    private static final AddressLayout ADDRESS = ValueLayout.ADDRESS;

    static final StructLayout CALL_STATE = Linker.Option.captureStateLayout();
    private static final VarHandle ERRNO = CALL_STATE.varHandle(PathElement.groupElement("errno"));

    static final MethodHandle OPEN = LINKER.downcallHandle(symbol("open"),
            FunctionDescriptor.of(INT, ADDRESS, INT, INT), Linker.Option.captureCallState("errno"),
            Linker.Option.firstVariadicArg(2));
    static final MethodHandle CLOSE = withErrno("close", FunctionDescriptor.of(INT, INT));
    /** Not readdir: that one cannot tell the end from a failure without setting errno first. */
    static final MethodHandle GETDENTS = LINKER.downcallHandle(
            LINKER.defaultLookup().find("getdents64").orElseGet(() -> symbol("getdents")),
            FunctionDescriptor.of(LONG, INT, ADDRESS, LONG), Linker.Option.captureCallState("errno"));
    static final MethodHandle STATX = withErrno("statx", FunctionDescriptor.of(INT, INT, ADDRESS, INT, INT, ADDRESS));
    static final MethodHandle READLINKAT = withErrno("readlinkat",
            FunctionDescriptor.of(LONG, INT, ADDRESS, ADDRESS, LONG));
    static final MethodHandle LLISTXATTR = withErrno("llistxattr",
            FunctionDescriptor.of(LONG, ADDRESS, ADDRESS, LONG));
    static final MethodHandle LGETXATTR = withErrno("lgetxattr",
            FunctionDescriptor.of(LONG, ADDRESS, ADDRESS, ADDRESS, LONG));
    /** Takes the number of the call, then the arguments of getxattrat, for which the C library has no function. */
    static final MethodHandle GETXATTRAT = LINKER.downcallHandle(symbol("syscall"),
            FunctionDescriptor.of(LONG, LONG, LONG, ADDRESS, LONG, ADDRESS, ADDRESS, LONG),
            Linker.Option.captureCallState("errno"), Linker.Option.firstVariadicArg(1));
    static final MethodHandle NAME_TO_HANDLE_AT = withErrno("name_to_handle_at",
            FunctionDescriptor.of(INT, INT, ADDRESS, ADDRESS, ADDRESS, INT));
    static final MethodHandle IOCTL = LINKER.downcallHandle(symbol("ioctl"),
            FunctionDescriptor.of(INT, INT, LONG, ADDRESS), Linker.Option.captureCallState("errno"),
            Linker.Option.firstVariadicArg(2));
    static final MethodHandle READ = withErrno("read", FunctionDescriptor.of(LONG, INT, ADDRESS, LONG));
    static final MethodHandle INOTIFY_INIT = withErrno("inotify_init1", FunctionDescriptor.of(INT, INT));
    static final MethodHandle INOTIFY_ADD_WATCH = withErrno("inotify_add_watch",
            FunctionDescriptor.of(INT, INT, ADDRESS, INT));
    static final MethodHandle INOTIFY_RM_WATCH = withErrno("inotify_rm_watch", FunctionDescriptor.of(INT, INT, INT));
    static final MethodHandle STRERROR = LINKER.downcallHandle(symbol("strerror"),
            FunctionDescriptor.of(ADDRESS.withTargetLayout(MemoryLayout.sequenceLayout(256, ValueLayout.JAVA_BYTE)),
                    INT));

    private LibC() {}

    static int errno(MemorySegment callState) {
        return (int) ERRNO.get(callState, 0L);
    }

    static String describe(int errno) {
        try {
            MemorySegment text = (MemorySegment) STRERROR.invokeExact(errno);
            return text.getString(0);
        } catch (Throwable e) {
            return "errno " + errno;
        }
    }

    static MethodHandle withErrno(String name, FunctionDescriptor descriptor) {
        return LINKER.downcallHandle(symbol(name), descriptor, Linker.Option.captureCallState("errno"));
    }

    private static MemorySegment symbol(String name) {
        return LINKER.defaultLookup().findOrThrow(name);
    }
}
