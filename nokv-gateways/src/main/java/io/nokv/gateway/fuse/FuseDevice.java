package io.nokv.gateway.fuse;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A descriptor of {@code /dev/fuse} whose file system is mounted.
 *
 * @param directory the mount point, or the name of an inherited descriptor
 */
record FuseDevice(int descriptor, String directory, Mounter mounter) {
    /** The program that has mounted the file system, and has to unmount it. */
    enum Mounter {
        THIS_PROCESS, FUSERMOUNT, PARENT
    }

    private static final Pattern INHERITED = Pattern.compile("/dev/fd/(\\d{1,9})");
    /** The major number 10 and the minor number 229. */
    private static final long DEVICE_NUMBER = 10 << 8 | 229;
    private static final int STATFS_BYTES = 256;
    private static final int OPEN_READ_WRITE_CLOEXEC = 02000002;
    private static final int SET_STATUS_FLAGS = 4;
    private static final short POLLERR = 8;
    private static final int CAP_SYS_ADMIN = 21;
    /** Any writer of the namespace can create set-user-ID files and devices, so the kernel must not honour them. */
    private static final int MOUNT_NOSUID = 2;
    private static final int MOUNT_NODEV = 4;
    private static final int MOUNT_RDONLY = 1;
    private static final int UNMOUNT_FORCE = 1;
    private static final int UNMOUNT_DETACH = 2;

    /** Returns whether a mount point has the form {@code /dev/fd/N}. */
    static boolean isInherited(Path mountPoint) {
        return INHERITED.matcher(mountPoint.toString()).matches();
    }

    /**
     * Mounts on an existing directory, or adopts an inherited descriptor.
     *
     * @param allowsOthers whether other local users have access. They always have if root mounts
     */
    static FuseDevice open(Path mountPoint, String source, boolean isReadOnly, boolean allowsOthers)
            throws IOException {
        if (isInherited(mountPoint)) {
            return inherited(mountPoint);
        }
        String at = mountPoint.toRealPath().toString();
        long user = Integer.toUnsignedLong((int) Linux.call("geteuid"));
        String access = (allowsOthers || user == 0 ? "allow_other," : "") + "default_permissions";
        if (!mayMount()) {
            return new FuseDevice(
                    Fusermount.mount(at, (isReadOnly ? "ro," : "") + access + ",subtype=nokv,fsname=" + source), at,
                    Mounter.FUSERMOUNT);
        }
        int device = (int) Linux.call("open", "/dev/fuse", OPEN_READ_WRITE_CLOEXEC);
        if (device < 0) {
            throw new IOException("/dev/fuse cannot be opened: errno " + -device);
        }
        String options = "fd=" + device + ",rootmode=40000,user_id=" + user + ",group_id="
                + Integer.toUnsignedString((int) Linux.call("getegid")) + "," + access;
        long result = Linux.call("mount", source, at, "fuse.nokv",
                MOUNT_NOSUID | MOUNT_NODEV | (isReadOnly ? MOUNT_RDONLY : 0), options);
        if (result < 0) {
            Linux.call("close", device);
            throw new IOException("nothing can be mounted on " + at + ": errno " + -result);
        }
        return new FuseDevice(device, at, Mounter.THIS_PROCESS);
    }

    /** Returns whether the process calls mount(2) itself. In a user namespace, any uid can have that capability. */
    private static boolean mayMount() throws IOException {
        IdMapping users = IdMapping.ofUsers();
        return users.own() == 0 || (!users.isInitial() && Files
                .readAllLines(Path.of("/proc/self/status"), StandardCharsets.ISO_8859_1).stream()
                .anyMatch(line -> line.startsWith("CapEff:")
                        && (Long.parseUnsignedLong(line.substring(7).trim(), 16) & (1L << CAP_SYS_ADMIN)) != 0));
    }

    /** Validates a descriptor that another program has mounted, and makes its reads blocking. */
    static FuseDevice inherited(Path name) throws IOException {
        Matcher number = INHERITED.matcher(name.toString());
        if (!number.matches() || !Files.exists(name) || (long) Files.getAttribute(name, "unix:rdev") != DEVICE_NUMBER) {
            throw new IOException("cannot serve " + name
                    + ": it is not an open descriptor of /dev/fuse; pass a mounted descriptor, or name a directory");
        }
        int descriptor = Integer.parseInt(number.group(1));
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment poll = arena.allocate(8, 4);
            poll.set(ValueLayout.JAVA_INT, 0, descriptor);
            Linux.call("poll", poll, 1, 0);
            if ((poll.get(ValueLayout.JAVA_SHORT, 6) & POLLERR) != 0) {
                throw new IOException("cannot serve " + name
                        + ": no file system is mounted with this descriptor; mount it before you start nokv fuse");
            }
        }
        Linux.call("fcntl", descriptor, SET_STATUS_FLAGS, 0);
        return new FuseDevice(descriptor, name.toString(), Mounter.PARENT);
    }

    /** Detaches the file system on a directory if it is NoKV's and its process has ended. */
    static void detachIfAbandoned(Path directory) throws IOException {
        Path absolute = directory.toAbsolutePath();
        // Unlike stat(2), statfs(2) is never served from a cache. It fails with ECONNABORTED if the connection ends during the call.
        long result = Linux.call("statfs", absolute.toString(), new byte[STATFS_BYTES]);
        Path parent = absolute.getParent();
        if (parent == null || (result != -Errno.ENOTCONN && result != -Errno.ECONNABORTED)) {
            return;
        }
        String at = parent.toRealPath().resolve(absolute.getFileName()).toString();
        if (!isMountedOn(at)) {
            return;
        }
        if (mayMount()) {
            Linux.call("umount2", at, UNMOUNT_DETACH);
        } else {
            Fusermount.unmount(at);
        }
    }

    /** Returns whether the topmost file system on a real path is NoKV's. */
    static boolean isMountedOn(String directory) throws IOException {
        String escaped = directory.replace("\\", "\\134").replace(" ", "\\040");
        return new String(Files.readAllBytes(Path.of("/proc/self/mounts")), StandardCharsets.UTF_8).lines()
                .map(line -> line.split(" ", -1)).filter(fields -> fields[1].equals(escaped)).map(fields -> fields[2])
                .reduce("", (_, topmost) -> topmost).equals("fuse.nokv");
    }

    /** Unmounts the file system, unless the parent has mounted it. */
    void unmount() {
        if (mounter == Mounter.FUSERMOUNT) {
            Fusermount.unmount(directory);
        } else if (mounter == Mounter.THIS_PROCESS && Linux.call("umount2", directory, 0) == -Errno.EBUSY
                && Linux.call("umount2", directory, UNMOUNT_FORCE | UNMOUNT_DETACH) == -Errno.EPERM) {
            Linux.call("umount2", directory, UNMOUNT_DETACH); // The kernel can deny force in a user namespace.
        }
    }
}
