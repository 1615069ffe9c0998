package io.nokv.fsmeta.exec.lock;

import io.nokv.fsmeta.api.SessionLock;

/** The numbers by which advisory locks share the table, and its messages, with row locks. */
final class LockIds {
    /** These bits are added to the mount of an advisory lock, whose key takes the place of the inode. No mount has them. */
    private static final long SINGLE_KEY = 1L << 60;
    private static final long KEY_PAIR = 1L << 61;
    private static final long CLAIM = SINGLE_KEY | KEY_PAIR;
    /** The owners of one session differ only in these low bits. */
    private static final int OWNER_BITS = 20;

    private LockIds() {}

    static long advisorySpace(long mount, boolean pair) {
        return mount | (pair ? KEY_PAIR : SINGLE_KEY);
    }

    /** Returns the space of the locks on the changes of consumers, on tables and on their keys. As with advisory locks, no change of a file waits for them. */
    static long claimSpace(long mount) {
        return mount | CLAIM;
    }

    /** Returns the number of the lock on a stored key. A collision only makes a transaction wait needlessly. All nodes must compute the same. */
    static long ofKey(byte[] key) {
        long hash = 0;
        for (byte b : key) {
            hash = (hash ^ (b & 0xFF) ^ 0x100) * 0x9E3779B97F4A7C15L;
            hash ^= hash >>> 29;
        }
        return hash >>> 2;
    }

    static boolean isClaim(long space) {
        return (space & CLAIM) == CLAIM;
    }

    static long mountOfClaim(long space) {
        return space & ~CLAIM;
    }

    static boolean isAdvisory(long mount) {
        return mount >= SINGLE_KEY;
    }

    /** Returns the owner of a session's advisory locks, which is even. */
    static long ofSession(long session) {
        return session & ~1L;
    }

    /** Returns the owner for a transaction of a session, which is odd. */
    static long ofTransaction(long session, long random) {
        long low = (1L << OWNER_BITS) - 1;
        return (session & ~low) | (random & low) | 1;
    }

    /** Returns a number that all owners of one session share. At most one of them waits at a time. */
    static long sessionOf(long owner) {
        return owner >>> OWNER_BITS;
    }

    static SessionLock describe(LockService.Lock lock) {
        long space = lock.mount();
        return new SessionLock(!isAdvisory(space) || isClaim(space)
                ? SessionLock.Kind.DATA
                : (space & KEY_PAIR) == 0 ? SessionLock.Kind.ADVISORY : SessionLock.Kind.ADVISORY_PAIR, space,
                lock.inode(), lock.mode());
    }
}
