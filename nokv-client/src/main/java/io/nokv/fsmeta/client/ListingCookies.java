package io.nokv.fsmeta.client;

import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Identifiers;
import io.nokv.fsmeta.api.NamePage;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.WatchEvent;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.LinkedHashMap;

/**
 * Numbers for places in the listing of a directory, as telldir(3), FUSE and NFS need them. The cookie of an entry is a hash of its name, so
 * it is the same in every listing, at every gateway and after a restart. {@link #name} gives what a listing goes on after, also when the
 * entry has been removed or renamed since. Thread-safe.
 */
public final class ListingCookies {
    /** No cookie is less: the smaller numbers are free for the start, "." and "..". */
    public static final long FIRST = 3;
    /** How far back the changes of a directory are searched, in turn. */
    private static final long[] AGES_SECONDS = {4, 16, 64, 256, 1_024, 3_500};
    private static final long NANOS_PER_MILLI = 1_000_000;
    private static final long POLL_MILLIS = 20;
    /** A watch that is silent for so many polls has told everything. */
    private static final int MOST_POLLS = 100;

    private record Place(long directory, long cookie) {}

    private final Namespace namespace;
    private final String mount;
    private final int capacity;
    /** Least recently used first. Guarded by itself. */
    private final LinkedHashMap<Place, FileName> recent = new LinkedHashMap<>(16, 0.75f, true);

    /** @param capacity how many names are kept in memory */
    public ListingCookies(Namespace namespace, String mount, int capacity) {
        this.namespace = namespace;
        this.mount = mount;
        this.capacity = capacity;
    }

    /** The first 8 bytes of the name's SHA-256, big-endian, without the sign bit; at least {@link #FIRST}. */
    public static long of(FileName name) {
        try {
            long hash = ByteBuffer.wrap(MessageDigest.getInstance("SHA-256").digest(name.bytes())).getLong();
            return Math.max(FIRST, hash & Long.MAX_VALUE);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(
                    "SHA-256 is not available in this Java runtime; check its security providers", e);
        }
    }

    /** The cookie of an entry that is handed out; {@link #name} answers it from memory for a while. */
    public long cookie(long directory, FileName name) {
        long cookie = of(name);
        synchronized (recent) {
            recent.put(new Place(directory, cookie), name);
            if (recent.size() > capacity) {
                recent.remove(recent.keySet().iterator().next());
            }
        }
        return cookie;
    }

    /**
     * The name of a cookie. When memory does not have it, this lists the directory, and then reads the directory's changes. Null when no
     * entry has had the cookie within the last hour, or as far as changes are kept. NOT_FOUND, NOT_A_DIRECTORY.
     */
    public FileName name(long directory, long cookie) {
        FileName name;
        synchronized (recent) {
            name = recent.get(new Place(directory, cookie));
        }
        name = name != null ? name : present(directory, cookie);
        name = name != null ? name : past(directory, cookie);
        if (name != null) {
            cookie(directory, name);
        }
        return name;
    }

    private FileName present(long directory, long cookie) {
        FileName after = null;
        do {
            NamePage page = namespace.readDir(mount, directory, after, Namespace.MAX_PAGE, 0);
            for (NamePage.Item item : page.items()) {
                if (of(item.name()) == cookie) {
                    return item.name();
                }
            }
            after = page.next();
        } while (after != null);
        return null;
    }

    private FileName past(long directory, long cookie) {
        // The cursor of a time is refused when the server was down then, so earlier ones are tried all the same.
        long made = namespace.getAttr(mount, directory, 0).createdNs()
                / NANOS_PER_MILLI << Identifiers.VERSION_LOGICAL_BITS;
        long now = namespace.readVersion();
        for (long seconds : AGES_SECONDS) {
            long cursor = Math.min(now, Math.max(made, now - (seconds * 1_000 << Identifiers.VERSION_LOGICAL_BITS)));
            FileName name = changedBetween(directory, cookie, cursor, now);
            if (name != null || cursor == made) {
                return name;
            }
        }
        return null;
    }

    private FileName changedBetween(long directory, long cookie, long cursor, long end) {
        try (Namespace.Watch watch = namespace.watch(mount, directory, cursor, Namespace.MAX_PAGE)) {
            for (int polls = 0; polls < MOST_POLLS && watch.cursor() < end;) {
                WatchEvent event = watch.next(POLL_MILLIS);
                if (event != null && event.name() != null && of(event.name()) == cookie) {
                    return event.name();
                }
                polls = event == null ? polls + 1 : 0;
            }
        } catch (NamespaceException e) {
            if (e.reason() != Reason.WATCH_EXPIRED) {
                throw e;
            }
        }
        return null;
    }
}
