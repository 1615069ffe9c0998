package io.nokv.gateway.fuse;

import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * A process that aborts a mount's connection to the kernel when this process dies.
 *
 * <p>The kernel aborts the connection itself only after the last thread has ended. An invalidation waits for a lock of the kernel and ignores signals,
 * and the lock's holder may be waiting for a reply from this process. After {@code kill -9}, both would wait forever.
 */
final class ConnectionWatchdog implements AutoCloseable {
    private static final Logger LOG = System.getLogger(ConnectionWatchdog.class.getName());
    /** A blocked thread also keeps the standard input open, so the script polls the state of the main thread. Its output is the abort file. */
    private static final String SCRIPT = """
            trap '' HUP INT TERM
            while read -rt 1; (($? > 128)); do
              read -r stat <"$1" && [[ ${stat##*) } == Z* ]] && break
            done
            echo 1""";
    private static final Path CONNECTIONS = Path.of("/sys/fs/fuse/connections");
    private static final String CONNECTION_FIELD = "fuse_connection:";
    private static final Path SETSID = Path.of("/usr/bin/setsid");

    private static final int AT_FDCWD = -100;
    private static final int AT_STATX_DONT_SYNC = 0x4000;
    private static final int STATX_BYTES = 256;
    private static final int STATX_DEV_MINOR_OFFSET = 140;
    /** The numbers of these system calls are the same on x86-64 and AArch64. The C library may lack their functions. */
    private static final int SYS_FSOPEN = 430;
    private static final int SYS_FSCONFIG = 431;
    private static final int SYS_FSMOUNT = 432;
    private static final int FSCONFIG_CMD_CREATE = 6;
    private static final int CLOEXEC = 1;

    private final @Nullable Process process;

    private ConnectionWatchdog(@Nullable Process process) {
        this.process = process;
    }

    /** Starts the watchdog of a mount. It does nothing if fusectl is not mounted and this process may not mount it. */
    static ConnectionWatchdog start(FuseDevice device) {
        try {
            String abortFile = connectionNumber(device) + "/abort";
            if (Files.exists(CONNECTIONS.resolve(abortFile))) {
                return new ConnectionWatchdog(spawn(CONNECTIONS.resolve(abortFile)));
            }
            int connections = mountConnections();
            try {
                return new ConnectionWatchdog(spawn(Path.of("/proc/self/fd/" + connections, abortFile)));
            } finally {
                Linux.call("close", connections);
            }
        } catch (IOException e) {
            LOG.log(Level.DEBUG, "the mount on " + device.directory() + " has no watchdog", e);
            return new ConnectionWatchdog(null);
        }
    }

    /** Sends no request to the file system. */
    private static int connectionNumber(FuseDevice device) throws IOException {
        if (device.mounter() == FuseDevice.Mounter.PARENT) {
            // The mount point is unknown.
            return Files.readAllLines(Path.of("/proc/self/fdinfo/" + device.descriptor())).stream()
                    .filter(line -> line.startsWith(CONNECTION_FIELD))
                    .map(line -> Integer.valueOf(line.substring(CONNECTION_FIELD.length()).trim())).findFirst()
                    .orElseThrow(() -> new IOException("this kernel does not show the connection of a descriptor"));
        }
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment status = arena.allocate(STATX_BYTES, Long.BYTES);
            check("statx", Linux.call("statx", AT_FDCWD, device.directory(), AT_STATX_DONT_SYNC, 0, status));
            return status.get(ValueLayout.JAVA_INT, STATX_DEV_MINOR_OFFSET);
        }
    }

    /** Returns the descriptor of a mount of fusectl that is attached to no directory. */
    private static int mountConnections() throws IOException {
        int context = check("fsopen", Linux.call("syscall", SYS_FSOPEN, "fusectl", CLOEXEC));
        try {
            check("fsconfig", Linux.call("syscall", SYS_FSCONFIG, context, FSCONFIG_CMD_CREATE, 0, 0, 0));
            return check("fsmount", Linux.call("syscall", SYS_FSMOUNT, context, CLOEXEC, 0));
        } finally {
            Linux.call("close", context);
        }
    }

    private static int check(String function, long result) throws IOException {
        if ((int) result < 0) {
            throw new IOException(function + " failed: errno " + -result);
        }
        return (int) result;
    }

    /** Opens the abort file at once, so it cannot belong to a later connection with the same number. */
    private static Process spawn(Path abortFile) throws IOException {
        ProcessBuilder command = new ProcessBuilder("bash", "-c", SCRIPT, "nokv-fuse-watchdog",
                Path.of("/proc/self/stat").toRealPath().toString()).directory(new File("/"))
                .redirectOutput(Redirect.appendTo(abortFile.toFile())).redirectError(Redirect.DISCARD);
        if (Files.isExecutable(SETSID)) {
            // Leaves the mount's process group, which a shell's "kill -9 %1" kills as a whole. The process keeps its pid.
            command.command().addFirst(SETSID.toString());
        }
        command.environment().clear();
        return command.start();
    }

    /** Ends the watchdog without an abort. */
    @Override
    public void close() {
        if (process != null) {
            process.destroyForcibly().onExit().join();
        }
    }
}
