package io.nokv.lsm.vfs;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.vfs.NoDescriptorException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout.PathElement;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.StructLayout;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.VarHandle;
import java.util.Locale;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The system calls this store makes (Linux and macOS, 64 bit). Each retries on EINTR and turns an error into a
 * {@link NokvException} that carries the path and the errno. Thread-safe.
 */
final class Posix {
    static final int READ_ONLY = 0;
    static final int READ_WRITE = 2;
    static final int CREATE;
    static final int EXCLUSIVE;
    static final int TRUNCATE;
    private static final int CLOSE_ON_EXEC;

    private static final int FILE_MODE = 0600;
    private static final int DIRECTORY_MODE = 0700;
    private static final int LOCK_EXCLUSIVE_NOW = 2 | 4;
    private static final int SEEK_END = 2;
    private static final int MAC_FULL_SYNC = 51;
    private static final int READ_NO_WAIT = 8;

    private static final int ENOENT = 2;
    private static final int EINTR = 4;
    private static final int EEXIST = 17;
    private static final int EACCES = 13;
    private static final int ENFILE = 23;
    private static final int EMFILE = 24;
    private static final int ENOSPC = 28;
    private static final int LINUX_EOPNOTSUPP = 95;
    private static final int ENOTEMPTY;
    private static final int EDQUOT;
    private static final int EWOULDBLOCK;

    private static final boolean MAC;

    private static final StructLayout CAPTURE = Linker.Option.captureStateLayout();
    private static final VarHandle ERRNO = CAPTURE.varHandle(PathElement.groupElement("errno"));

    private static final MethodHandle OPEN;
    private static final MethodHandle CLOSE;
    private static final MethodHandle PREAD;
    private static final MethodHandle PWRITE;
    private static final MethodHandle FSYNC;
    private static final MethodHandle FDATASYNC;
    private static final MethodHandle LSEEK;
    private static final MethodHandle FLOCK;
    private static final MethodHandle RENAME;
    private static final MethodHandle LINK;
    private static final MethodHandle REMOVE;

    static {
        String os = System.getProperty("os.name").toLowerCase(Locale.ROOT);
        MAC = os.contains("mac");
        if (!MAC && !os.contains("linux")) {
            throw new NokvException(FailureCode.IO_ERROR,
                    "the operating system " + os + " is not supported; use Linux or macOS");
        }
        CREATE = MAC ? 0x200 : 0x40;
        EXCLUSIVE = MAC ? 0x800 : 0x80;
        TRUNCATE = MAC ? 0x400 : 0x200;
        CLOSE_ON_EXEC = MAC ? 0x1000000 : 0x80000;
        EDQUOT = MAC ? 69 : 122;
        EWOULDBLOCK = MAC ? 35 : 11;
        ENOTEMPTY = MAC ? 66 : 39;
        var i = JAVA_INT;
        var l = JAVA_LONG;
        var p = ADDRESS;
        OPEN = call("open", FunctionDescriptor.of(i, p, i, i), Linker.Option.firstVariadicArg(2));
        CLOSE = call("close", FunctionDescriptor.of(i, i));
        PREAD = call("pread", FunctionDescriptor.of(l, i, p, l, l));
        PWRITE = call("pwrite", FunctionDescriptor.of(l, i, p, l, l));
        FSYNC = call("fsync", FunctionDescriptor.of(i, i));
        FDATASYNC = call("fdatasync", FunctionDescriptor.of(i, i));
        LSEEK = call("lseek", FunctionDescriptor.of(l, i, l, i));
        FLOCK = call("flock", FunctionDescriptor.of(i, i, i));
        RENAME = call("rename", FunctionDescriptor.of(i, p, p));
        LINK = call("link", FunctionDescriptor.of(i, p, p));
        REMOVE = call("remove", FunctionDescriptor.of(i, p));
    }

    // Linking a signature takes 10 ms, so the calls that a short process may never make are linked by their first use.

    private static final class FullSync {
        static final MethodHandle FCNTL = call("fcntl", FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT),
                Linker.Option.firstVariadicArg(2));
    }

    private static final class Truncation {
        static final MethodHandle FTRUNCATE = call("ftruncate", FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_LONG));
    }

    private static final class Reservation {
        static final MethodHandle FALLOCATE = call("fallocate",
                FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, JAVA_LONG, JAVA_LONG));
    }

    private static final class NewDirectory {
        static final MethodHandle MKDIR = call("mkdir", FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_INT));
    }

    private Posix() {}

    @SuppressWarnings("restricted")
    private static MethodHandle call(String name, FunctionDescriptor type, Linker.Option... more) {
        Linker linker = Linker.nativeLinker();
        Linker.Option[] options = new Linker.Option[more.length + 1];
        options[0] = Linker.Option.captureCallState("errno");
        System.arraycopy(more, 0, options, 1, more.length);
        return linker.downcallHandle(linker.defaultLookup().findOrThrow(name), type, options);
    }

    /** Native memory for one call: where errno lands, and a bounce buffer. Pooled: allocation zeroes and calls malloc. */
    static final class Scratch implements AutoCloseable {
        static final int BYTES = 128 << 10;
        private static final int POOLED = 64;
        private static final ConcurrentLinkedQueue<Scratch> POOL = new ConcurrentLinkedQueue<>();
        private static final AtomicInteger IDLE = new AtomicInteger();

        final MemorySegment errno;
        final MemorySegment buffer;
        /** A {@code struct iovec} of the buffer. */
        private final MemorySegment vector;

        private Scratch() {
            Arena arena = Arena.ofAuto();
            errno = arena.allocate(CAPTURE);
            buffer = arena.allocate(BYTES, 64);
            vector = arena.allocate(JAVA_LONG, 2);
        }

        static Scratch take() {
            Scratch idle = POOL.poll();
            if (idle == null) {
                return new Scratch();
            }
            IDLE.decrementAndGet();
            return idle;
        }

        @Override
        public void close() {
            if (IDLE.incrementAndGet() <= POOLED) {
                POOL.add(this);
            } else {
                IDLE.decrementAndGet();
            }
        }

        private int code() {
            return (int) ERRNO.get(errno, 0L);
        }
    }

    private interface Call {
        long run() throws Throwable;
    }

    /** Runs {@code call} until it is not interrupted; a negative result becomes an exception. */
    private static long check(Scratch scratch, String what, String path, Call call) {
        while (true) {
            long result;
            try {
                result = call.run();
            } catch (Error | RuntimeException e) {
                throw e;
            } catch (Throwable e) {
                throw new AssertionError(e);
            }
            if (result >= 0) {
                return result;
            }
            int errno = scratch.code();
            if (errno != EINTR) {
                throw failure(what, path, errno);
            }
        }
    }

    static NokvException failure(String what, String path, int errno) {
        if (errno == EMFILE || errno == ENFILE) {
            return new NoDescriptorException(path, what);
        }
        FailureCode code;
        String text;
        if (errno == ENOENT) {
            code = FailureCode.FILE_NOT_FOUND;
            text = "no such file";
        } else if (errno == EEXIST) {
            code = FailureCode.FILE_EXISTS;
            text = "file exists";
        } else if (errno == ENOSPC || errno == EDQUOT) {
            code = FailureCode.NO_SPACE;
            text = "no space left";
        } else if (errno == EWOULDBLOCK) {
            code = FailureCode.LOCKED;
            text = "locked by another opener";
        } else if (errno == ENOTEMPTY) {
            code = FailureCode.IO_ERROR;
            text = "directory is not empty";
        } else if (errno == EACCES) {
            code = FailureCode.IO_ERROR;
            text = "permission denied";
        } else {
            code = FailureCode.IO_ERROR;
            text = "failed";
        }
        return NokvException.inFile(code, path, what + ": " + text + " (errno " + errno + ")");
    }

    static int open(String absolute, String path, int flags) {
        try (Scratch s = Scratch.take(); Arena arena = Arena.ofConfined()) {
            MemorySegment name = arena.allocateFrom(absolute);
            return (int) check(s, "open", path,
                    () -> (int) OPEN.invokeExact(s.errno, name, flags | CLOSE_ON_EXEC, FILE_MODE));
        }
    }

    /** A call that takes names; {@code second} may be null. */
    private static void named(String what, String path, String first, String second, NameCall call) {
        try (Scratch s = Scratch.take(); Arena arena = Arena.ofConfined()) {
            MemorySegment from = arena.allocateFrom(first);
            MemorySegment to = second == null ? MemorySegment.NULL : arena.allocateFrom(second);
            check(s, what, path, () -> call.run(s.errno, from, to));
        }
    }

    private interface NameCall {
        long run(MemorySegment errno, MemorySegment first, MemorySegment second) throws Throwable;
    }

    static void makeDirectory(String absolute, String path) {
        named("create directory", path, absolute, null,
                (errno, name, _) -> (int) NewDirectory.MKDIR.invokeExact(errno, name, DIRECTORY_MODE));
    }

    static void rename(String absoluteFrom, String absoluteTo, String path, String to) {
        named("rename to " + to, path, absoluteFrom, absoluteTo,
                (errno, from, target) -> (int) RENAME.invokeExact(errno, from, target));
    }

    static void link(String absoluteFrom, String absoluteTo, String from, String path) {
        named("link from " + from, path, absoluteFrom, absoluteTo,
                (errno, source, name) -> (int) LINK.invokeExact(errno, source, name));
    }

    /** A file or an empty directory. */
    static void remove(String absolute, String path) {
        named("delete", path, absolute, null, (errno, name, _) -> (int) REMOVE.invokeExact(errno, name));
    }

    /** Never retried: after EINTR the descriptor is gone on Linux. */
    static void close(int fd, String path) {
        try (Scratch s = Scratch.take()) {
            int result = (int) CLOSE.invokeExact(s.errno, fd);
            if (result < 0 && s.code() != EINTR) {
                throw failure("close", path, s.code());
            }
        } catch (Error | RuntimeException e) {
            throw e;
        } catch (Throwable e) {
            throw new AssertionError(e);
        }
    }

    /** Reads up to {@code count} bytes into the scratch buffer. Allocates nothing. */
    static int read(Scratch s, int fd, String path, long offset, int count) {
        while (true) {
            long result;
            try {
                result = (long) PREAD.invokeExact(s.errno, fd, s.buffer, (long) count, offset);
            } catch (Error | RuntimeException e) {
                throw e;
            } catch (Throwable e) {
                throw new AssertionError(e);
            }
            if (result >= 0) {
                return (int) result;
            }
            if (s.code() != EINTR) {
                throw failure("read at " + offset, path, s.code());
            }
        }
    }

    /** Linked by the first read that needs it; null where the C library lacks it. */
    private static final class ReadVector {
        static final MethodHandle PREADV2 = MAC || Linker.nativeLinker().defaultLookup().find("preadv2").isEmpty()
                ? null
                : call("preadv2", FunctionDescriptor.of(JAVA_LONG, JAVA_INT,
                        ADDRESS, JAVA_INT, JAVA_LONG, JAVA_INT));
    }

    /**
     * As {@link #read}, of what the page cache has ({@code RWF_NOWAIT}). 0 whenever {@link #read} has to be asked instead: the bytes are not
     * cached, the system or the file system has no such read, the call fails, or it finds the end, which Linux 5.9 and 5.10 may report wrongly.
     */
    static int readCached(Scratch s, int fd, long offset, int count) {
        if (ReadVector.PREADV2 == null) {
            return 0;
        }
        s.vector.setAtIndex(JAVA_LONG, 0, s.buffer.address());
        s.vector.setAtIndex(JAVA_LONG, 1, count);
        try {
            long result = (long) ReadVector.PREADV2.invokeExact(s.errno, fd, s.vector, 1, offset, READ_NO_WAIT);
            return (int) Math.max(0, result);
        } catch (Error | RuntimeException e) {
            throw e;
        } catch (Throwable e) {
            throw new AssertionError(e);
        }
    }

    /** Writes up to {@code count} bytes from the scratch buffer. Allocates nothing. */
    static int write(Scratch s, int fd, String path, long offset, int count) {
        while (true) {
            long result;
            try {
                result = (long) PWRITE.invokeExact(s.errno, fd, s.buffer, (long) count, offset);
            } catch (Error | RuntimeException e) {
                throw e;
            } catch (Throwable e) {
                throw new AssertionError(e);
            }
            if (result >= 0) {
                return (int) result;
            }
            if (s.code() != EINTR) {
                throw failure("write at " + offset, path, s.code());
            }
        }
    }

    /** Data and what is needed to read it back; on macOS down to the medium. */
    static void syncData(int fd, String path) {
        try (Scratch s = Scratch.take()) {
            check(s, "sync", path, () -> MAC
                    ? (int) FullSync.FCNTL.invokeExact(s.errno, fd, MAC_FULL_SYNC, 0)
                    : (int) FDATASYNC.invokeExact(s.errno, fd));
        }
    }

    /** Everything, for directories. */
    static void syncAll(int fd, String path) {
        try (Scratch s = Scratch.take()) {
            check(s, "sync", path, () -> (int) FSYNC.invokeExact(s.errno, fd));
        }
    }

    static void truncate(int fd, String path, long size) {
        try (Scratch s = Scratch.take()) {
            check(s, "truncate to " + size, path, () -> (int) Truncation.FTRUNCATE.invokeExact(s.errno, fd, size));
        }
    }

    /** Gives the file blocks up to {@code size} without writing them. Returns false if the system or the file system cannot. */
    static boolean reserve(int fd, String path, long size) {
        if (MAC) {
            return false;
        }
        try (Scratch s = Scratch.take()) {
            return check(s, "reserve " + size + " bytes", path, () -> {
                int result = (int) Reservation.FALLOCATE.invokeExact(s.errno, fd, 0, 0L, size);
                return result < 0 && s.code() == LINUX_EOPNOTSUPP ? 1 : result;
            }) == 0;
        }
    }

    static long size(int fd, String path) {
        try (Scratch s = Scratch.take()) {
            return check(s, "size", path, () -> (long) LSEEK.invokeExact(s.errno, fd, 0L, SEEK_END));
        }
    }

    /** Takes the advisory lock of this open file, which no other open file can hold, in this process or another. */
    static void lock(int fd, String path) {
        try (Scratch s = Scratch.take()) {
            check(s, "lock", path, () -> (int) FLOCK.invokeExact(s.errno, fd, LOCK_EXCLUSIVE_NOW));
        }
    }
}
