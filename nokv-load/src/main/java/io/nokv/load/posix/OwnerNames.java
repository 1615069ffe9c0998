package io.nokv.load.posix;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.nokv.base.memory.BoundedCache;
import io.nokv.fsmeta.api.SourceFacts;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.util.concurrent.TimeUnit;

/** The names of this machine's users or groups, from its name service. Results are cached, because a lookup may query a directory server. Thread-safe. */
public final class OwnerNames {
    public static final OwnerNames USERS = new OwnerNames("getpwuid_r");
    public static final OwnerNames GROUPS = new OwnerNames("getgrgid_r");

    private static final long TTL_NANOS = TimeUnit.MINUTES.toNanos(10);
    private static final long CACHE_BYTES = 16 << 20;
    private static final int NAME_BYTES = 96;
    /** Room for {@code struct passwd} or {@code struct group}. Both start with the pointer to the name. */
    private static final int ENTRY_BYTES = 128;
    private static final int MIN_BUFFER_BYTES = 4 << 10;
    /** The buffer receives the names of all members of a group. */
    private static final int MAX_BUFFER_BYTES = 16 << 20;
    private static final int ERANGE = 34;

    private record Cached(String name, long expiresNanos) {}

    private final MethodHandle lookUp;
    private final BoundedCache<Integer, Cached> cache = new BoundedCache<>(CACHE_BYTES,
            (_, cached) -> NAME_BYTES + cached.name.length());

    private OwnerNames(String function) {
        lookUp = LibC.withErrno(function,
                FunctionDescriptor.of(JAVA_INT, JAVA_INT, ADDRESS, ADDRESS, JAVA_LONG, ADDRESS));
    }

    /** Returns the name of an id, or an empty string if it has none or the lookup fails. */
    public String of(int id) {
        Cached cached = cache.get(id);
        long now = System.nanoTime();
        if (cached == null || now - cached.expiresNanos > 0) {
            String name = query(id);
            cached = new Cached(SourceFacts.isValidName(name) ? name : "", now + TTL_NANOS);
            cache.put(id, cached);
        }
        return cached.name;
    }

    @SuppressWarnings("restricted") // The C library returns a string of unknown length.
    private String query(int id) {
        for (long bytes = MIN_BUFFER_BYTES; bytes <= MAX_BUFFER_BYTES; bytes *= 4) {
            try (Arena arena = Arena.ofConfined()) {
                MemorySegment entry = arena.allocate(ENTRY_BYTES, Long.BYTES);
                MemorySegment result = arena.allocate(ADDRESS);
                int error = (int) lookUp.invokeExact(arena.allocate(LibC.CALL_STATE), id, entry, arena.allocate(bytes),
                        bytes, result);
                if (error != ERANGE) {
                    return error != 0 || result.get(ADDRESS, 0).address() == 0
                            ? ""
                            : entry.get(ADDRESS, 0).reinterpret(bytes).getString(0);
                }
            } catch (Throwable e) {
                throw Posix.rethrow(e);
            }
        }
        return "";
    }
}
