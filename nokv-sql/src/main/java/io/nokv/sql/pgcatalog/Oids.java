package io.nokv.sql.pgcatalog;

import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.Set;
import java.util.zip.CRC32;

/**
 * The OIDs of one kind of object that NoKV identifies by name. An OID is a hash of the name, so it is the same on every node and after a restart.
 * Of two names with the same hash, the second one gets the next free number.
 */
final class Oids {
    /** The role that owns the built-in tables. */
    static final long OWNER = 10;
    /** The role pg_database_owner. pg_dump leaves the schema public alone if this role owns it. */
    static final long DATABASE_OWNER = 6_171;
    static final long HEAP = 2;
    static final long BTREE = 403;
    static final long DEFAULT_TABLESPACE = 1_663;
    static final long INTERNAL_LANGUAGE = 12;
    static final long DEFAULT_COLLATION = 100;
    static final int UTF8 = 6;

    /** Lower numbers belong to built-in objects. */
    private static final long FIRST = 100_000;
    /** Keeps OIDs below 2^31, because some clients store them as signed integers. */
    private static final long COUNT = 2_000_000_000;

    private final Set<Long> taken = new HashSet<>();

    private final Set<Long> contested = new HashSet<>();

    Oids() {}

    /** @param avoided the numbers that no object gets */
    Oids(Set<Long> avoided) {
        taken.addAll(avoided);
    }

    /** Returns the OID that a name gets unless another name has the same hash. */
    static long hash(String name) {
        CRC32 hash = new CRC32();
        hash.update(name.getBytes(StandardCharsets.UTF_8));
        return FIRST + hash.getValue() % COUNT;
    }

    /** Returns the hashes that were already taken when their names came. */
    Set<Long> contested() {
        return contested;
    }

    long next(String name) {
        long oid = hash(name);
        if (taken.contains(oid)) {
            contested.add(oid);
        }
        while (!taken.add(oid)) {
            oid++;
        }
        return oid;
    }
}
