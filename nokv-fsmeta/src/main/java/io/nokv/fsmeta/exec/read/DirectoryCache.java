package io.nokv.fsmeta.exec.read;

import io.nokv.fsmeta.exec.support.Topic;
import io.nokv.fsmeta.txn.TxnRunner;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A cache of directory numbers by parent and name, so that a path lookup need not read its ancestors. An entry stays valid until a commit announces
 * a topic for {@linkplain Topic#ofPathComponent moving} or {@linkplain Topic#ofDirectoryRemoval removing} its directory. The reclaimer announces
 * neither, so directories in the trash must not be cached.
 *
 * <p>Each name has one slot. An entry that has been used survives some attempts to replace it, so rarely used directories do not displace those near
 * the root. Thread-safe: a lost update of a slot or a counter only changes what is cached.
 */
final class DirectoryCache {
    private static final int MIN_SLOTS = 1 << 16;
    private static final int MAX_SLOTS = 1 << 24;
    private static final int GROWTH = 4;
    /** The size of a slot whose name has at most {@link #SHORT_NAME_BYTES}. Longer names use only the first {@link #MIN_SLOTS} slots. */
    private static final int SLOT_BYTES = 116;
    private static final int SHORT_NAME_BYTES = 40;
    private static final int MAX_USES = 3;

    /** A name that led to {@code directory} from version {@code from} to version {@code readAt}. Its final fields make it safe to share. */
    private static final class Entry {
        private final long mount;
        private final long parent;
        private final byte[] name;
        private final long directory;
        private final long from;
        private final long readAt;
        private int uses;

        Entry(long mount, NamespaceReads.Found found, byte[] name, long readAt) {
            this.mount = mount;
            this.parent = found.parent();
            this.name = name;
            this.directory = found.inode();
            this.from = found.version();
            this.readAt = readAt;
        }

        boolean isOf(long otherMount, long otherParent, byte[] otherName) {
            return parent == otherParent && mount == otherMount && Arrays.equals(name, otherName);
        }
    }

    private final TxnRunner runner;
    private final int maxSlots;
    private volatile @Nullable Entry[] slots = new Entry[MIN_SLOTS];
    private int filled;

    /** @param limitBytes the memory up to which the cache grows beyond its initial size */
    DirectoryCache(TxnRunner runner, long limitBytes) {
        this.runner = runner;
        this.maxSlots = Math.clamp(limitBytes / SLOT_BYTES, MIN_SLOTS, MAX_SLOTS);
    }

    private static int slot(int slots, long mount, long parent, byte[] name) {
        long hash = ((parent * 31 + mount) * 0x9E3779B97F4A7C15L + Arrays.hashCode(name)) * 0xBF58476D1CE4E5B9L;
        return (int) Math.unsignedMultiplyHigh(hash, name.length > SHORT_NAME_BYTES ? MIN_SLOTS : slots);
    }

    /** Returns the directory that has this name at {@code version}, or 0 if none is cached. */
    long get(long mount, long parent, byte[] name, long version) {
        @Nullable
        Entry[] table = slots;
        Entry entry = table[slot(table.length, mount, parent, name)];
        if (entry == null || version < entry.from || !entry.isOf(mount, parent, name)) {
            return 0;
        }
        if (entry.uses < MAX_USES) {
            entry.uses++;
        }
        boolean isValid = version <= entry.readAt
                || (runner.commitLog().lastChange(Topic.ofPathComponent(mount, entry.directory)) <= entry.readAt
                        && runner.commitLog()
                                .lastChange(Topic.ofDirectoryRemoval(mount, entry.directory)) <= entry.readAt);
        return isValid ? entry.directory : 0;
    }

    /** Offers the committed entry of a directory, as it was read at {@code version}. */
    void put(long mount, NamespaceReads.Found found, long version) {
        byte[] name = found.name().bytes();
        @Nullable
        Entry[] table = slots;
        int slot = slot(table.length, mount, found.parent(), name);
        Entry resident = table[slot];
        if (resident != null && resident.uses > 0 && !resident.isOf(mount, found.parent(), name)) {
            resident.uses--;
            return;
        }
        table[slot] = new Entry(mount, found, name, version);
        if (resident == null && table.length < maxSlots && ++filled > table.length / 2) {
            // Lookups refill the larger table, so no request has to wait for a copy.
            filled = 0;
            slots = new Entry[Math.min(GROWTH * table.length, maxSlots)];
        }
    }
}
