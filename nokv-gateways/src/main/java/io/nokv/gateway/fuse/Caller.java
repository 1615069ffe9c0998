package io.nokv.gateway.fuse;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** The state of the thread that waits for a request. The kernel's INTERRUPT names no signal and is sent only once, so this reads {@code /proc}. */
enum Caller {
    WAITING,
    /** It has a pending SIGINT, SIGQUIT or SIGTERM that it may survive. */
    INTERRUPTED,
    KILLED,
    /** It closes its files after exit(2). The kernel discards all signals to it. */
    EXITING;

    private static final long KILL = bit(9);
    private static final long INT_QUIT_TERM = bit(2) | bit(3) | bit(15);
    /** SIGCHLD to SIGURG, and SIGWINCH. */
    private static final long NEVER_FATAL = bit(24) - bit(17) | bit(28);

    private static long bit(int signal) {
        return 1L << (signal - 1);
    }

    /** Returns WAITING for a thread that this process cannot see. */
    static Caller of(int thread) {
        String status;
        try {
            status = Files.readString(Path.of("/proc/" + thread + "/status"), StandardCharsets.ISO_8859_1);
        } catch (IOException _) {
            return WAITING;
        }
        long pending = (mask(status, "SigPnd") | mask(status, "ShdPnd")) & ~mask(status, "SigBlk");
        if ((pending & KILL) != 0) {
            return KILLED; // The kernel adds SIGKILL to every fatal signal that dumps no core.
        } else if (!status.contains("\nVmSize:")) {
            return (pending & ~NEVER_FATAL & ~mask(status, "SigCgt")) != 0 ? KILLED : EXITING;
        }
        return (pending & INT_QUIT_TERM) != 0 ? INTERRUPTED : WAITING;
    }

    /** Returns whether a thread has a supplementary group. Returns false for a thread that this process cannot see. */
    static boolean hasGroup(int thread, int gid) {
        try {
            return Files.readAllLines(Path.of("/proc/" + thread + "/status"), StandardCharsets.ISO_8859_1).stream()
                    .anyMatch(line -> line.startsWith("Groups:")
                            && (line.replace('\t', ' ') + " ").contains(" " + Integer.toUnsignedString(gid) + " "));
        } catch (IOException _) {
            return false;
        }
    }

    private static long mask(String status, String field) {
        String label = "\n" + field + ":\t";
        int start = status.indexOf(label);
        return start < 0
                ? 0
                : Long.parseUnsignedLong(status, start + label.length(), status.indexOf('\n', start + 1), 16);
    }
}
