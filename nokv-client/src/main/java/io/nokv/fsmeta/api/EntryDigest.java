package io.nokv.fsmeta.api;

import java.util.concurrent.TimeUnit;

/**
 * The hash of an entry as its source shows it. The digest of a directory is the sum of the hashes of its entries, so the server adds each new entry without
 * reading the others. Directories store such sums, so the functions must never change. It is internal to NoKV, and no stable API.
 */
public final class EntryDigest {
    /** Access times count only with their period of this length, because reads change them all the time. */
    private static final long ATIME_PERIOD_NANOS = TimeUnit.HOURS.toNanos(12);
    /** A hash has 46 bits with its sign, so that the sum of a directory cannot overflow. */
    private static final int SPARE_BITS = 18;
    private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;

    private EntryDigest() {}

    /** Returns the hash of a subdirectory. A scan compares its attributes itself. */
    public static long ofDirectory(byte[] name) {
        return finish(start(name));
    }

    /** Returns the hash of an entry that is no directory. */
    public static long ofFile(byte[] name, FileType type, int mode, int uid, int gid, long size, long rdev,
            long atimeNs, long mtimeNs, long ctimeNs, SourceFacts facts) {
        long hash = mix(start(name), (long) type.code() << Integer.SIZE | mode);
        hash = mix(hash, (long) uid << Integer.SIZE | Integer.toUnsignedLong(gid));
        hash = mix(mix(hash, size), rdev);
        hash = mix(mix(mix(hash, Math.floorDiv(atimeNs, ATIME_PERIOD_NANOS)), mtimeNs), ctimeNs);
        hash = mix(mix(mix(hash, facts.inode()), facts.birthNs()), facts.ctimeNs());
        hash = mix(mix(hash, facts.ownerName().hashCode()), facts.groupName().hashCode());
        hash = mix(mix(hash, facts.allocatedBytes()), 2 * facts.source() + (facts.isUnconfirmed() ? 1 : 0));
        return finish(hash);
    }

    private static long start(byte[] name) {
        long hash = name.length;
        long word = 0;
        for (int i = 0; i < name.length; i++) {
            word = word << Byte.SIZE | (name[i] & 0xFF);
            if (i % Long.BYTES == Long.BYTES - 1) {
                hash = mix(hash, word);
            }
        }
        return mix(hash, word);
    }

    private static long mix(long hash, long value) {
        long product = (hash ^ value) * MULTIPLIER;
        return (product ^ product >>> Integer.SIZE) * MULTIPLIER;
    }

    private static long finish(long hash) {
        return mix(hash, hash >>> Integer.SIZE) >> SPARE_BITS;
    }
}
