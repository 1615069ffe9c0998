package io.nokv.load.posix;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.nokv.fsmeta.api.Import;
import io.nokv.fsmeta.api.SourceHealth.AccessTimes;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.util.Arrays;
import java.util.Collection;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The properties of mounted file systems. Thread-safe. */
public final class FileSystems {
    private static final MethodHandle STATFS = LibC.withErrno("statfs",
            FunctionDescriptor.of(JAVA_INT, ADDRESS, ADDRESS));
    private static final int STATFS_BYTES = 120;
    private static final int FLAGS_OFFSET = 80;
    private static final long ST_NOATIME = 1024;
    private static final long NFS_MAGIC = 0x6969;
    /** The types that may number their files anew at each mount: FAT, exFAT, CIFS, SMB2, FUSE, 9P and OverlayFS. */
    private static final Set<Long> RENUMBERING_TYPES = Set.of(0x4D44L, 0x2011BAB0L, 0xFF534D42L, 0xFE534D42L,
            0x65735546L, 0x01021997L, 0x794C7630L);

    /** The types that can change without this kernel: NFS, CIFS, SMB2, FUSE, 9P, CephFS, Lustre, GPFS, BeeGFS, GFS2 and OCFS2. */
    private static final Set<Long> SHARED_TYPES = Set.of(NFS_MAGIC, 0xFF534D42L, 0xFE534D42L, 0x65735546L, 0x01021997L,
            0x00C36400L, 0x0BD00BD0L, 0x47504653L, 0x19830326L, 0x01161970L, 0x7461636FL);

    /** The types on which syncfs(2) is as durable as an fsync of each file: ext4, XFS and Btrfs. FUSE, for one, ignores the call. */
    private static final Set<Long> WHOLLY_SYNCED_TYPES = Set.of(0xEF53L, 0x58465342L, 0x9123683EL);

    /** The types that can ignore reads whatever their mount options are: FUSE and CephFS. */
    private static final Set<Long> UNRELIABLE_ATIME_TYPES = Set.of(0x65735546L, 0x00C36400L);

    /** The types that record reads unless they have {@code noatime}: ext4, XFS, Btrfs, ZFS, F2FS, tmpfs, Lustre and GPFS. */
    private static final Set<Long> ATIME_TYPES = Set.of(0xEF53L, 0x58465342L, 0x9123683EL, 0x2FC12FC1L, 0xF2F52010L,
            0x01021994L, 0x0BD00BD0L, 0x47504653L);

    private static final int BLOCKS_OFFSET = 16;
    private static final int AVAILABLE_OFFSET = 32;
    private static final int FRAGMENT_OFFSET = 72;

    /** The size of a file system, and the space that is available to unprivileged users. */
    public record Space(long capacityBytes, long freeBytes) {
        public static final Space UNKNOWN = new Space(Import.Coverage.UNKNOWN, Import.Coverage.UNKNOWN);
    }

    private record Status(long type, long flags, Space space) {}

    private FileSystems() {}

    /** Returns whether the file system of a path records reads. NFS ignores {@code noatime}, because its server sets the times. */
    public static AccessTimes accessTimes(byte[] path) {
        Status status = status(path);
        if (status == null) {
            return AccessTimes.UNKNOWN;
        } else if (status.type == NFS_MAGIC) {
            return AccessTimes.MAINTAINED;
        } else if ((status.flags & ST_NOATIME) != 0 || UNRELIABLE_ATIME_TYPES.contains(status.type)) {
            return AccessTimes.NOT_MAINTAINED;
        }
        return ATIME_TYPES.contains(status.type) ? AccessTimes.MAINTAINED : AccessTimes.UNKNOWN;
    }

    /** Returns whether the file system of a path keeps its inode numbers when it is mounted again, and false if the path cannot be read. */
    public static boolean hasStableInodes(byte[] path) {
        Status status = status(path);
        return status != null && !RENUMBERING_TYPES.contains(status.type);
    }

    /** Returns whether other hosts can change the file system of a path, which inotify does not report. */
    public static boolean isShared(byte[] path) {
        Status status = status(path);
        return status != null && SHARED_TYPES.contains(status.type);
    }

    /** Returns whether a path is on NFS, whose file handles are equal on all clients and name their file system. */
    public static boolean isNfs(byte[] path) {
        Status status = status(path);
        return status != null && status.type == NFS_MAGIC;
    }

    static boolean syncsAsAWhole(byte[] path) {
        Status status = status(path);
        return status != null && WHOLLY_SYNCED_TYPES.contains(status.type);
    }

    public static Space space(byte[] path) {
        Status status = status(path);
        return status == null ? Space.UNKNOWN : status.space;
    }

    /** Returns whether a tree records reads, from the results of {@link #accessTimes} for its file systems. */
    public static AccessTimes combined(Collection<AccessTimes> all) {
        return Stream.of(AccessTimes.NOT_MAINTAINED, AccessTimes.UNKNOWN).filter(all::contains).findFirst()
                .orElse(AccessTimes.MAINTAINED);
    }

    /** Virtual file systems report no blocks, or more than a long can count. */
    private static Space spaceOf(MemorySegment status) {
        long unit = status.get(JAVA_LONG, FRAGMENT_OFFSET);
        long blocks = status.get(JAVA_LONG, BLOCKS_OFFSET);
        return (unit <= 0 || blocks <= 0 || blocks > Long.MAX_VALUE / unit)
                ? Space.UNKNOWN
                : new Space(unit * blocks, unit * Math.clamp(status.get(JAVA_LONG, AVAILABLE_OFFSET), 0, blocks));
    }

    private static @Nullable Status status(byte[] path) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment status = arena.allocate(STATFS_BYTES, Long.BYTES);
            int result = (int) STATFS.invokeExact(arena.allocate(LibC.CALL_STATE),
                    arena.allocateFrom(JAVA_BYTE, Arrays.copyOf(path, path.length + 1)), status);
            return result == 0
                    ? new Status(status.get(JAVA_LONG, 0), status.get(JAVA_LONG, FLAGS_OFFSET), spaceOf(status))
                    : null;
        } catch (Throwable e) {
            throw Posix.rethrow(e);
        }
    }
}
