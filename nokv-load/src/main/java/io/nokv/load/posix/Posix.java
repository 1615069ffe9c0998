package io.nokv.load.posix;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.fsmeta.api.XattrName;
import java.io.ByteArrayOutputStream;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Reads metadata of files by exact byte names. Owns native buffers; one thread at a time; close it. */
public final class Posix implements AutoCloseable {
    /** The longest path a call takes, with its NUL. */
    public static final int MAX_PATH_BYTES = 4096;

    /** The memory that a name in a list takes beyond its bytes. */
    public static final int NAME_OVERHEAD_BYTES = 32;

    /** The longest target of a symlink. */
    private static final int MAX_TARGET_BYTES = 4096;

    private static final int O_RDONLY = 0;
    private static final int O_CLOEXEC = 02000000;
    private static final int AT_SYMLINK_NOFOLLOW = 0x100;
    private static final int AT_NO_AUTOMOUNT = 0x800;
    private static final int AT_STATX_FORCE_SYNC = 0x2000;
    private static final int STATX_BASIC_STATS = 0x7FF;
    private static final int STATX_BLOCKS = 0x400;
    private static final int STATX_BTIME = 0x800;
    private static final long STATX_ATTR_MOUNT_ROOT = 0x2000;
    private static final int BLOCK_BYTES = 512;
    private static final int ENOSYS = 38;
    /** The number of the call on both architectures, and the size of {@code struct xattr_args}. */
    private static final long SYS_GETXATTRAT = 464;
    private static final long XATTR_ARGS_BYTES = 16;
    private static final int AT_FDCWD = -100;
    private static final int DIRENT_TYPE_OFFSET = 18;
    private static final int DIRENT_NAME_OFFSET = 19;
    private static final int DT_UNKNOWN = 0;
    private static final int DT_DIRECTORY = 4;
    private static final int DIRENT_LENGTH_OFFSET = 16;
    private static final int STATX_BYTES = 256;
    /** The sizes of the two parts of {@code struct file_handle}. */
    private static final int HANDLE_HEADER_BYTES = 8;
    private static final int MAX_HANDLE_BYTES = 128;

    /** The longest value of an extended attribute, and list of names, that Linux has. */
    private static final int XATTR_BYTES = 64 << 10;

    /** What one read of a directory may bring. */
    private static final int ENTRIES_BYTES = 32 << 10;

    /** O_DIRECTORY and O_NOFOLLOW differ between architectures; O_NOATIME does not. */
    private static final boolean ARM = System.getProperty("os.arch").equals("aarch64");
    private static final int O_DIRECTORY = ARM ? 040000 : 0200000;
    private static final int O_NOFOLLOW = ARM ? 0100000 : 0400000;
    private static final int O_NOATIME = 01000000;
    private static final int O_NONBLOCK = 04000;
    private static final long FS_IOC_GETFLAGS = 0x8008_6601L;
    private static final int FS_NOATIME_FL = 0x80;

    private final Arena arena = Arena.ofConfined();
    private final MemorySegment callState = arena.allocate(LibC.CALL_STATE);
    private final MemorySegment path = arena.allocate(MAX_PATH_BYTES);
    private final MemorySegment target = arena.allocate(MAX_TARGET_BYTES);
    private final MemorySegment entries = arena.allocate(ENTRIES_BYTES, 8);
    private final MemorySegment status = arena.allocate(STATX_BYTES, 8);
    /** Copies of {@link #status} and {@link #entries}. An access to a segment costs far more than one to an array until the JIT compiler has optimized it. */
    private final long[] statusWords = new long[STATX_BYTES / Long.BYTES];
    private final byte[] entryBytes = new byte[ENTRIES_BYTES];

    /** Made when somebody asks for extended attributes. */
    private MemorySegment xattrNames;
    private MemorySegment xattrValue;
    private MemorySegment xattrName;

    /** The arguments of getxattrat, which only queries the length of a value. */
    private final MemorySegment noXattrValue = arena.allocate(XATTR_ARGS_BYTES, 8);
    private final MemorySegment probedText = arena.allocate(XattrName.MAX_BYTES + 1);
    private @Nullable XattrName probedName;
    private boolean hasGetxattrat = true;

    private final Consumer<byte[]> beforeStatus;
    private final AtomicLong calls = new AtomicLong();
    private volatile boolean isSorting;
    private long ioErrors;

    private Posix(Consumer<byte[]> beforeStatus) {
        this.beforeStatus = beforeStatus;
    }

    /** UNSUPPORTED_VERSION on a system that is not 64-bit Linux. */
    public static Posix open() {
        return open(_ -> {});
    }

    /** Opens an instance that passes the name to {@code beforeStatus} before each statx, with which a measurement adds the latency of a file server. */
    public static Posix open(Consumer<byte[]> beforeStatus) {
        String system = System.getProperty("os.name");
        String architecture = System.getProperty("os.arch");
        if (!system.equals("Linux") || !(architecture.equals("amd64") || ARM)) {
            throw new NokvException(FailureCode.UNSUPPORTED_VERSION,
                    "importing a directory tree requires Linux on x86-64 or aarch64, but this is " + system + " on "
                            + architecture);
        }
        return new Posix(beforeStatus);
    }

    /** Returns a number that changes as long as the owning thread makes progress. Any thread may call it. */
    public long progress() {
        return isSorting ? calls.incrementAndGet() : calls.get();
    }

    private interface NameSink {
        /** Returns whether to go on. */
        boolean take(byte[] name, int type);
    }

    /** An open directory. Close it. */
    public final class Directory implements AutoCloseable {
        private final byte[] name;
        private int descriptor;

        private Directory(byte[] name, int descriptor) {
            this.name = name;
            this.descriptor = descriptor;
        }

        /** The names in it but "." and "..", in order of unsigned bytes. Call this or {@link #count}, once. */
        public List<byte[]> names() {
            return Objects.requireNonNull(names(Long.MAX_VALUE));
        }

        /** Returns the same as {@link #names()}, or null if that takes more memory than {@code maxBytes}. */
        public @Nullable List<byte[]> names(long maxBytes) {
            List<byte[]> names = new ArrayList<>();
            long[] bytes = {0};
            readAll((name, _) -> {
                names.add(name);
                bytes[0] += NAME_OVERHEAD_BYTES + name.length;
                return bytes[0] <= maxBytes;
            });
            if (bytes[0] > maxBytes) {
                return null;
            }
            isSorting = true;
            names.sort(Arrays::compareUnsigned);
            isSorting = false;
            return names;
        }

        /** How many names it has, without asking for their status; those known to be directories go to {@code into}. */
        public long count(List<byte[]> into) {
            long[] count = {0};
            readAll((name, type) -> {
                count[0]++;
                if (type == DT_DIRECTORY) {
                    into.add(name);
                }
                return true;
            });
            return count[0];
        }

        /** Returns the names that may be directories. Call it instead of {@link #names()}. */
        public List<byte[]> possibleDirectories() {
            List<byte[]> names = new ArrayList<>();
            readAll((name, type) -> {
                if (type == DT_DIRECTORY || type == DT_UNKNOWN) {
                    names.add(name);
                }
                return true;
            });
            return names;
        }

        private void readAll(NameSink sink) {
            while (true) {
                long filled = read();
                if (filled == 0) {
                    return;
                }
                MemorySegment.copy(entries, ValueLayout.JAVA_BYTE, 0, entryBytes, 0, (int) filled);
                for (int at = 0; at < filled; at += recordLength(at)) {
                    byte[] found = nameAt(at + DIRENT_NAME_OFFSET);
                    boolean self = found.length == 1 && found[0] == '.';
                    boolean parent = found.length == 2 && found[0] == '.' && found[1] == '.';
                    if (!self && !parent
                            && !sink.take(found, entryBytes[at + DIRENT_TYPE_OFFSET])) {
                        return;
                    }
                }
            }
        }

        /** Fills the buffer with {@code struct dirent64} records; returns how many bytes, 0 at the end. */
        private long read() {
            calls.incrementAndGet();
            try {
                long filled = (long) LibC.GETDENTS.invokeExact(callState, descriptor, entries, entries.byteSize());
                if (filled < 0) {
                    throw failure("getdents64", name, LibC.errno(callState));
                }
                return filled;
            } catch (Throwable e) {
                throw rethrow(e);
            }
        }

        private int recordLength(int at) {
            return (entryBytes[at + DIRENT_LENGTH_OFFSET] & 0xFF)
                    | (entryBytes[at + DIRENT_LENGTH_OFFSET + 1] & 0xFF) << Byte.SIZE;
        }

        private byte[] nameAt(int offset) {
            int end = offset;
            while (entryBytes[end] != 0) {
                end++;
            }
            return Arrays.copyOfRange(entryBytes, offset, end);
        }

        /** Of an entry of this directory; a symlink is not followed. */
        public FileStatus status(byte[] entry) {
            return status(entry, true);
        }

        /** Returns the status of an entry. If it is the trigger of an automounter, {@code automounts} decides whether its file system is mounted first. */
        public FileStatus status(byte[] entry, boolean automounts) {
            return Posix.this.status(descriptor, name, entry, AT_SYMLINK_NOFOLLOW | (automounts ? 0 : AT_NO_AUTOMOUNT));
        }

        /** Returns the status of an entry from the file server, and not from this host's cache. */
        public FileStatus freshStatus(byte[] entry) {
            return Posix.this.status(descriptor, name, entry,
                    AT_SYMLINK_NOFOLLOW | AT_NO_AUTOMOUNT | AT_STATX_FORCE_SYNC);
        }

        /** Of this directory itself. */
        public FileStatus status() {
            return Posix.this.status(descriptor, name, new byte[]{'.'}, AT_SYMLINK_NOFOLLOW);
        }

        /** Returns the device of the parent directory. */
        public long parentDevice() {
            return status(new byte[]{'.', '.'}).device();
        }

        /** Fails with ESTALE unless this is still the directory that had the given status. */
        public void requireSame(FileStatus earlier) {
            FileStatus now = status();
            if (now.device() != earlier.device() || now.inode() != earlier.inode()) {
                throw new PosixException("open", NameEscapes.escape(name), PosixException.ESTALE,
                        "the directory was unmounted or replaced during the scan");
            }
        }

        /** Returns the absolute path of this directory, without symlinks. */
        public byte[] realPath() {
            return readLink(("/proc/self/fd/" + descriptor).getBytes(StandardCharsets.US_ASCII));
        }

        /** The target of a symlink in this directory. */
        public byte[] readLink(byte[] entry) {
            put(entry);
            try {
                long length = (long) LibC.READLINKAT.invokeExact(callState, descriptor, path, target,
                        (long) MAX_TARGET_BYTES);
                if (length < 0) {
                    throw failure("readlinkat", joined(name, entry), LibC.errno(callState));
                }
                byte[] bytes = new byte[Math.toIntExact(length)];
                MemorySegment.copy(target, ValueLayout.JAVA_BYTE, 0, bytes, 0, bytes.length);
                return bytes;
            } catch (Throwable e) {
                throw rethrow(e);
            }
        }

        /** Returns a hash of an entry's file handle, or 0 if the file system gives none. Unlike an inode number, a handle is not reused. */
        public long handleHash(byte[] entry) {
            put(entry);
            entries.set(ValueLayout.JAVA_INT, 0, MAX_HANDLE_BYTES);
            try {
                if ((int) LibC.NAME_TO_HANDLE_AT.invokeExact(callState, descriptor, path, entries, status, 0) != 0) {
                    return 0;
                }
            } catch (Throwable e) {
                throw rethrow(e);
            }
            return UUID.nameUUIDFromBytes(
                    entries.asSlice(0, (long) HANDLE_HEADER_BYTES + entries.get(ValueLayout.JAVA_INT, 0))
                            .toArray(ValueLayout.JAVA_BYTE))
                    .getLeastSignificantBits();
        }

        private void prepareXattrs(byte[] entry) {
            put(joined(("/proc/self/fd/" + descriptor).getBytes(StandardCharsets.US_ASCII), entry));
            if (xattrNames == null) {
                xattrNames = arena.allocate(XATTR_BYTES);
                xattrValue = arena.allocate(XATTR_BYTES);
                xattrName = arena.allocate(XattrName.MAX_BYTES + 1);
            }
        }

        /** Returns one extended attribute of an entry, or null if it has none of that name. */
        public @Nullable Xattr findXattr(byte[] entry, XattrName wanted) {
            if (isKnownToLack(entry, wanted)) {
                return null;
            }
            prepareXattrs(entry);
            // The kernel allocates and clears a buffer of the given size, so the common case only queries the length.
            long length = xattr("lgetxattr", entry, wanted.bytes(), 0) < 0
                    ? -1
                    : xattr("lgetxattr", entry, wanted.bytes(), XATTR_BYTES);
            return length < 0 ? null : new Xattr(wanted, xattrValue.asSlice(0, length).toArray(ValueLayout.JAVA_BYTE));
        }

        /** Returns whether getxattrat(2) reports that an attribute is missing. That call of Linux 6.13 needs no slow path through /proc. */
        private boolean isKnownToLack(byte[] entry, XattrName wanted) {
            if (!hasGetxattrat) {
                return false;
            }
            put(entry);
            if (!wanted.equals(probedName)) {
                MemorySegment.copy(Arrays.copyOf(wanted.bytes(), wanted.length() + 1), 0, probedText,
                        ValueLayout.JAVA_BYTE, 0,
                        wanted.length() + 1);
                probedName = wanted;
            }
            long length;
            try {
                length = (long) LibC.GETXATTRAT.invokeExact(callState, SYS_GETXATTRAT, (long) descriptor, path,
                        (long) AT_SYMLINK_NOFOLLOW, probedText, noXattrValue, XATTR_ARGS_BYTES);
            } catch (Throwable e) {
                throw rethrow(e);
            }
            int errno = length < 0 ? LibC.errno(callState) : 0;
            // A container's filter rejects the calls that it does not know.
            hasGetxattrat = errno != ENOSYS && errno != PosixException.EPERM;
            return errno == PosixException.ENODATA || errno == PosixException.ENOTSUP;
        }

        /** The extended attributes of an entry, or of this directory for "."; none where the file system has no such thing. */
        public List<Xattr> xattrs(byte[] entry) {
            prepareXattrs(entry);
            List<Xattr> found = new ArrayList<>();
            long listed = xattr("llistxattr", entry, null, XATTR_BYTES);
            for (int at = 0, end; at < listed; at = end + 1) {
                end = at;
                while (xattrNames.get(ValueLayout.JAVA_BYTE, end) != 0) {
                    end++;
                }
                byte[] name = xattrNames.asSlice(at, end - at).toArray(ValueLayout.JAVA_BYTE);
                long length = xattr("lgetxattr", entry, name, XATTR_BYTES);
                if (length >= 0) {
                    found.add(new Xattr(XattrName.of(name),
                            xattrValue.asSlice(0, length).toArray(ValueLayout.JAVA_BYTE)));
                }
            }
            return found;
        }

        /**
         * How many bytes the list of names has, or the value of {@code name}; -1 when there is nothing.
         *
         * @param name null for the list
         */
        private long xattr(String call, byte[] entry, byte[] name, long capacity) {
            long length;
            try {
                if (name == null) {
                    length = (long) LibC.LLISTXATTR.invokeExact(callState, path, xattrNames, capacity);
                } else {
                    MemorySegment.copy(name, 0, xattrName, ValueLayout.JAVA_BYTE, 0, name.length);
                    xattrName.set(ValueLayout.JAVA_BYTE, name.length, (byte) 0);
                    length = (long) LibC.LGETXATTR.invokeExact(callState, path, xattrName, xattrValue,
                            capacity);
                }
            } catch (Throwable e) {
                throw rethrow(e);
            }
            int errno = length < 0 ? LibC.errno(callState) : 0;
            if (errno != 0 && errno != PosixException.ENODATA && errno != PosixException.ENOTSUP) {
                throw failure(call, joined(Directory.this.name, entry), errno);
            }
            return length;
        }

        @Override
        public void close() {
            if (descriptor >= 0) {
                closeDescriptor(descriptor);
                descriptor = -1;
            }
        }
    }

    /**
     * Opens a directory; its last component must not be a symlink unless {@code follow}. Does not change its access time
     * where the system lets us.
     */
    public Directory openDirectory(byte[] directory, boolean follow) {
        int flags = O_RDONLY | O_DIRECTORY | O_CLOEXEC | (follow ? 0 : O_NOFOLLOW);
        put(directory);
        try {
            int descriptor = (int) LibC.OPEN.invokeExact(callState, path, flags | O_NOATIME, 0);
            if (descriptor < 0 && LibC.errno(callState) == PosixException.EPERM) {
                descriptor = (int) LibC.OPEN.invokeExact(callState, path, flags, 0);
            }
            if (descriptor < 0) {
                throw failure("open", directory, LibC.errno(callState));
            }
            return new Directory(directory, descriptor);
        } catch (Throwable e) {
            throw rethrow(e);
        }
    }

    /** Returns whether a regular file has the flag of {@code chattr +A}. Returns false if it cannot be opened, or its file system has no flags. */
    public boolean hasNoatimeFlag(byte[] file) {
        put(file);
        try {
            int descriptor = (int) LibC.OPEN.invokeExact(callState, path,
                    O_RDONLY | O_NONBLOCK | O_NOFOLLOW | O_CLOEXEC, 0);
            if (descriptor < 0) {
                return false;
            }
            int result = (int) LibC.IOCTL.invokeExact(callState, descriptor, FS_IOC_GETFLAGS, status);
            closeDescriptor(descriptor);
            return result == 0 && (status.get(ValueLayout.JAVA_INT, 0) & FS_NOATIME_FL) != 0;
        } catch (Throwable e) {
            throw rethrow(e);
        }
    }

    /** Of the file at {@code file}; a symlink at its end is followed only when {@code follow}. */
    public FileStatus status(byte[] file, boolean follow) {
        return status(AT_FDCWD, null, file, follow ? 0 : AT_SYMLINK_NOFOLLOW);
    }

    /** @param within the path of {@code directory}, for messages; or null */
    private FileStatus status(int directory, byte[] within, byte[] file, int flags) {
        beforeStatus.accept(file);
        put(file);
        try {
            int result = (int) LibC.STATX.invokeExact(callState, directory, path, flags,
                    STATX_BASIC_STATS | STATX_BTIME, status);
            if (result != 0) {
                throw failure("statx", joined(within, file), LibC.errno(callState));
            }
        } catch (Throwable e) {
            throw rethrow(e);
        }
        MemorySegment.copy(status, ValueLayout.JAVA_LONG, 0, statusWords, 0, statusWords.length);
        int mode = number(28) & 0xFFFF;
        FileType type = FileStatus.typeOf(mode);
        if (type == null) {
            throw failure("statx", joined(within, file), PosixException.EINVAL);
        }
        boolean device = type == FileType.CHAR_DEVICE || type == FileType.BLOCK_DEVICE;
        return new FileStatus(type, mode & 07777, number(20), number(24), Integer.toUnsignedLong(number(16)),
                word(40), FileStatus.deviceNumber(number(136), number(140)),
                word(32),
                device ? FileStatus.deviceNumber(number(128), number(132)) : 0, time(64), time(112), time(96),
                (number(0) & STATX_BLOCKS) == 0 ? -1 : word(48) * BLOCK_BYTES,
                (number(0) & STATX_BTIME) == 0 ? 0 : time(80),
                (word(56) & STATX_ATTR_MOUNT_ROOT) == 0 ? null : (word(8) & STATX_ATTR_MOUNT_ROOT) != 0);
    }

    private void closeDescriptor(int descriptor) {
        try {
            int _ = (int) LibC.CLOSE.invokeExact(callState, descriptor);
        } catch (Throwable e) {
            throw rethrow(e);
        }
    }

    private long word(int offset) {
        return statusWords[offset / Long.BYTES];
    }

    /** Both supported architectures are little-endian. */
    private int number(int offset) {
        return (int) (word(offset) >>> (offset % Long.BYTES * Byte.SIZE));
    }

    private long time(int offset) {
        return FileStatus.nanoseconds(word(offset), number(offset + 8));
    }

    private void put(byte[] name) {
        calls.incrementAndGet();
        if (name.length >= MAX_PATH_BYTES) {
            throw new PosixException("path", NameEscapes.escape(Arrays.copyOf(name, 64)) + "...",
                    PosixException.ENAMETOOLONG,
                    "a path of " + name.length + " bytes exceeds the system's limit");
        }
        MemorySegment.copy(name, 0, path, ValueLayout.JAVA_BYTE, 0, name.length);
        path.set(ValueLayout.JAVA_BYTE, name.length, (byte) 0);
    }

    private static byte[] joined(byte[] directory, byte[] name) {
        if (directory == null) {
            return name;
        }
        ByteArrayOutputStream path = new ByteArrayOutputStream(directory.length + 1 + name.length);
        path.writeBytes(directory);
        if (directory.length > 0 && directory[directory.length - 1] != '/') {
            path.write('/');
        }
        path.writeBytes(name);
        return path.toByteArray();
    }

    private PosixException failure(String call, byte[] name, int errno) {
        PosixException failure = new PosixException(call, NameEscapes.escape(name), errno, LibC.describe(errno));
        ioErrors += failure.vanished() || failure.isDenied() ? 0 : 1;
        return failure;
    }

    /** Returns the number of calls that have failed for another reason than a missing file or permission. */
    public long ioErrors() {
        return ioErrors;
    }

    /** Returns only to please the compiler. */
    static RuntimeException rethrow(Throwable e) {
        switch (e) {
            case RuntimeException unchecked -> throw unchecked;
            case Error error -> throw error;
            default -> throw new AssertionError("a call of the C library threw", e);
        }
    }

    @Override
    public void close() {
        arena.close();
    }
}
