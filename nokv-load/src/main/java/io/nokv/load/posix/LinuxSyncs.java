package io.nokv.load.posix;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The {@link SharedSyncs} of syncfs(2). That call reports the failed writes since its descriptor was opened, and each only once. Thread-safe. */
final class LinuxSyncs implements SharedSyncs {
    private static final int O_CLOEXEC = 02000000;

    /** The functions, which are linked on first use because other systems lack syncfs. */
    private static final class Calls {
        static final MethodHandle SYNCFS = LibC.withErrno("syncfs", FunctionDescriptor.of(JAVA_INT, JAVA_INT));
        static final MethodHandle FSYNC = LibC.withErrno("fsync", FunctionDescriptor.of(JAVA_INT, JAVA_INT));
    }

    private record Open(Path directory, int descriptor) {}

    private final boolean isEnabled;
    private final Map<Path, Boolean> covered = new ConcurrentHashMap<>();
    private final Map<Object, Open> byDevice = new ConcurrentHashMap<>();
    private @Nullable String failure;

    LinuxSyncs(boolean isEnabled) {
        this.isEnabled = isEnabled;
    }

    /** Before Linux 5.8, syncfs reports no failed write. */
    static boolean areSupported() {
        Matcher version = Pattern.compile("(\\d{1,4})\\.(\\d{1,4})").matcher(System.getProperty("os.version"));
        return System.getProperty("os.name").equals("Linux") && version.lookingAt()
                && 10_000 * Integer.parseInt(version.group(1)) + Integer.parseInt(version.group(2)) >= 50_008;
    }

    @Override
    public boolean covers(Path directory) {
        return isEnabled && covered.computeIfAbsent(directory, this::open);
    }

    /** Returns false after any failure, which the caller's own write or sync then reports. */
    private boolean open(Path directory) {
        try {
            return FileSystems.syncsAsAWhole(directory.toString().getBytes(UTF_8))
                    && byDevice.computeIfAbsent(Files.getAttribute(directory, "unix:dev"),
                            _ -> descriptorOf(directory)) != null;
        } catch (IOException _) {
            return false;
        }
    }

    private static @Nullable Open descriptorOf(Path directory) {
        try (Arena arena = Arena.ofConfined()) {
            int descriptor = (int) LibC.OPEN.invokeExact(arena.allocate(LibC.CALL_STATE),
                    arena.allocateFrom(directory.toString()), O_CLOEXEC, 0);
            return descriptor < 0 ? null : new Open(directory, descriptor);
        } catch (Throwable e) {
            throw Posix.rethrow(e);
        }
    }

    @Override
    public synchronized void sync() throws IOException {
        for (Open open : byDevice.values()) {
            try (Arena arena = Arena.ofConfined()) {
                MemorySegment state = arena.allocate(LibC.CALL_STATE);
                // Without a journal, ext4 writes its last metadata after it has flushed the disk's cache. The fsync flushes it again.
                if (failure == null && ((int) Calls.SYNCFS.invokeExact(state, open.descriptor) != 0
                        || (int) Calls.FSYNC.invokeExact(state, open.descriptor) != 0)) {
                    failure = "cannot sync the file system of " + open.directory + ": "
                            + LibC.describe(LibC.errno(state));
                }
            } catch (Throwable e) {
                throw Posix.rethrow(e);
            }
        }
        if (failure != null) {
            throw new IOException(failure);
        }
    }

    @Override
    public synchronized void close() {
        for (Open open : byDevice.values()) {
            try (Arena arena = Arena.ofConfined()) {
                int _ = (int) LibC.CLOSE.invokeExact(arena.allocate(LibC.CALL_STATE), open.descriptor);
            } catch (Throwable e) {
                throw Posix.rethrow(e);
            }
        }
        byDevice.clear();
        failure = "the syncs are closed";
    }
}
