package io.nokv.server.posix;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.util.Arrays;

/** The accounts and groups of this machine, from the C library. */
public final class Accounts {
    /** Room for {@code struct passwd} or {@code struct group}. Both start with pointers to the name and the password. */
    private static final int ENTRY_BYTES = 128;
    private static final int GID_OF_GROUP = 16;
    private static final int GID_OF_ACCOUNT = 20;
    /** Room for the names of all members of a group. */
    private static final long BUFFER_BYTES = 1 << 20;
    private static final int MAX_GROUPS = 65_536;

    private Accounts() {}

    @SuppressWarnings("restricted")
    private static MethodHandle function(String name, FunctionDescriptor descriptor) {
        Linker linker = Linker.nativeLinker();
        return linker.downcallHandle(linker.defaultLookup().findOrThrow(name), descriptor);
    }

    private static int call(String name, FunctionDescriptor descriptor, Object... arguments) {
        try {
            return (int) function(name, descriptor).invokeWithArguments(arguments);
        } catch (RuntimeException | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new AssertionError(e);
        }
    }

    /** Returns the effective uid of this process. */
    public static long ownUid() {
        return Integer.toUnsignedLong(call("geteuid", FunctionDescriptor.of(JAVA_INT)));
    }

    /** Returns whether the name service lists an account as a member of a group. It may wait for a directory server. */
    public static boolean isMember(long uid, String groupName) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment entry = arena.allocate(ENTRY_BYTES, Long.BYTES);
            MemorySegment buffer = arena.allocate(BUFFER_BYTES, Long.BYTES);
            MemorySegment found = arena.allocate(ADDRESS);
            if (call("getgrnam_r", FunctionDescriptor.of(JAVA_INT, ADDRESS, ADDRESS, ADDRESS, JAVA_LONG, ADDRESS),
                    arena.allocateFrom(groupName), entry, buffer, BUFFER_BYTES, found) != 0 || isNull(found)) {
                return false;
            }
            int wanted = entry.get(JAVA_INT, GID_OF_GROUP);
            if (call("getpwuid_r", FunctionDescriptor.of(JAVA_INT, JAVA_INT, ADDRESS, ADDRESS, JAVA_LONG, ADDRESS),
                    (int) uid, entry, buffer, BUFFER_BYTES, found) != 0 || isNull(found)) {
                return false;
            }
            MemorySegment groups = arena.allocate(JAVA_INT, MAX_GROUPS);
            int count = call("getgrouplist", FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_INT, ADDRESS, ADDRESS),
                    entry.get(ADDRESS, 0), entry.get(JAVA_INT, GID_OF_ACCOUNT), groups,
                    arena.allocateFrom(JAVA_INT, MAX_GROUPS));
            return Arrays.stream(groups.toArray(JAVA_INT)).limit(Math.max(count, 0)).anyMatch(gid -> gid == wanted);
        }
    }

    private static boolean isNull(MemorySegment pointer) {
        return pointer.get(ADDRESS, 0).address() == 0;
    }
}
