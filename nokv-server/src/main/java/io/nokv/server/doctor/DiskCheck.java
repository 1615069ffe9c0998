package io.nokv.server.doctor;

import io.nokv.server.log.Amounts;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;

/** The disk under the data directory: what it is, what is free, and how long it takes to keep something. */
final class DiskCheck {
    private static final Set<String> REMOTE = Set.of("nfs", "nfs4", "cifs", "smb3", "smbfs", "9p", "fuse.sshfs",
            "fuse.glusterfs", "ceph");
    private static final Set<String> MEMORY = Set.of("tmpfs", "ramfs");
    /** The store takes no writes below 16 MiB. */
    private static final long LEAST_FREE = 64L << 20;
    private static final long USUAL_FREE = 2L << 30;
    private static final double USUAL_SHARE = 0.1;

    private static final int SYNCS = 25;
    private static final int BYTES = 4_096;
    /** No device and its bus are faster than this; what answers sooner has kept nothing. */
    private static final long HONEST_NANOS = 8_000;
    private static final long SLOW_NANOS = 10_000_000;
    private static final long VERY_SLOW_NANOS = 50_000_000;

    private DiskCheck() {}

    /**
     * @param directory exists and can be written to
     * @param syncs whether to measure some
     */
    static List<Finding> check(Path directory, boolean syncs) {
        List<Finding> found = new ArrayList<>();
        try {
            FileStore store = Files.getFileStore(directory);
            found.add(kind(directory, store.type()));
            found.add(space(directory, store.getUsableSpace(), store.getTotalSpace()));
            if (syncs) {
                found.add(sync(syncNanos(directory), MEMORY.contains(store.type())));
            }
        } catch (IOException e) {
            found.add(Finding.problem("disk", "the disk of " + directory + " cannot be used: " + e,
                    "check the disk (dmesg) and the permissions of the current user"));
        }
        return found;
    }

    static Finding kind(Path directory, String type) {
        if (MEMORY.contains(type)) {
            return Finding.problem("file system",
                    directory + " is on " + type + ", which loses its contents on reboot",
                    "set \"data\" to a directory on a persistent disk");
        }
        if (REMOTE.contains(type)) {
            return Finding.warning("file system", directory + " is on " + type
                    + ": locks and syncs depend on another machine", "use a local disk");
        }
        if (type.equals("overlay")) {
            return Finding.warning("file system",
                    directory + " is in the writable layer of a container and will be deleted with the container",
                    "mount a volume there");
        }
        return Finding.ok("file system", directory + " is on " + type);
    }

    static Finding space(Path directory, long free, long total) {
        String message = Amounts.bytes(free) + " of " + Amounts.bytes(total) + " are free";
        if (free < LEAST_FREE) {
            return Finding.problem("space", message + ": the database rejects writes",
                    "delete files, retire snapshots, or enlarge the disk of " + directory);
        }
        if (free < USUAL_FREE && free < total * USUAL_SHARE) {
            return Finding.warning("space", message + ", and compaction needs free space for the largest level",
                    "delete files or enlarge the disk of " + directory);
        }
        return Finding.ok("space", message);
    }

    /** How long each of some appends took until it was durable, from the shortest to the longest. */
    private static long[] syncNanos(Path directory) throws IOException {
        Path file = Files.createTempFile(directory, "nokv-doctor", ".tmp");
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.write(ByteBuffer.allocate(SYNCS * BYTES));
            channel.force(true);
            long[] nanos = new long[SYNCS];
            for (int i = 0; i < SYNCS; i++) {
                ByteBuffer block = ByteBuffer.allocate(BYTES).put(0, (byte) (i + 1));
                long start = System.nanoTime();
                channel.write(block, (long) i * BYTES);
                channel.force(false);
                nanos[i] = System.nanoTime() - start;
            }
            Arrays.sort(nanos);
            return nanos;
        } finally {
            Files.deleteIfExists(file);
        }
    }

    /** @param nanos sorted */
    static Finding sync(long[] nanos, boolean inMemory) {
        long usual = nanos[nanos.length / 2];
        String message = "a sync typically takes " + Amounts.time(usual) + " (the slowest of " + nanos.length + " took "
                + Amounts.time(nanos[nanos.length - 1]) + ")";
        if (usual < HONEST_NANOS && !inMemory) {
            return Finding.problem("sync",
                    message + ": no disk is that fast, so it probably acknowledges writes before they are durable",
                    "make sure that the disk, its controller or the virtual machine does not ignore flushes "
                            + "(cache mode \"unsafe\"); otherwise a power failure loses acknowledged commits");
        }
        if (usual >= VERY_SLOW_NANOS) {
            return Finding.problem("sync", message + ", and every commit waits for a sync",
                    "use an SSD, or check what else is using this disk (iostat -x 1)");
        }
        if (usual >= SLOW_NANOS) {
            return Finding.warning("sync", message + ", and every commit waits for a sync",
                    "use an SSD, or check what else is using this disk (iostat -x 1)");
        }
        return Finding.ok("sync", message);
    }
}
