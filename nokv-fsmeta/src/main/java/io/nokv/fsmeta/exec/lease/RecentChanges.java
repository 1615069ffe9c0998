package io.nokv.fsmeta.exec.lease;

import org.jspecify.annotations.Nullable;

/** The latest changes of directories, in a table of fixed size. A collision forgets one, which costs at most a recall. Not thread-safe. */
final class RecentChanges {
    private static final int SLOT_BITS = 14;

    /** @param otherNanos the time of the latest change that {@code holder} has not made */
    private record Change(Directory directory, long holder, long nanos, long otherNanos) {}

    private final long quietNanos;
    private @Nullable Change[] slots = new Change[0];

    RecentChanges(long quietNanos) {
        this.quietNanos = quietNanos;
    }

    /** @param holder 0 for a client without leases */
    void add(Directory directory, long holder, long now) {
        if (slots.length == 0) {
            slots = new Change[1 << SLOT_BITS];
        }
        slots[slot(directory)] = new Change(directory, holder, now, lastByOthers(directory, holder, now));
    }

    boolean hasChangeByOthers(Directory directory, long holder, long now) {
        return now - lastByOthers(directory, holder, now) < quietNanos;
    }

    private long lastByOthers(Directory directory, long holder, long now) {
        Change last = slots.length == 0 ? null : slots[slot(directory)];
        if (last == null || !last.directory.equals(directory)) {
            return now - quietNanos;
        }
        return last.holder == holder ? last.otherNanos : last.nanos;
    }

    private static int slot(Directory directory) {
        return (int) (((directory.inode() + directory.mount()) * 0x9E3779B97F4A7C15L) >>> (Long.SIZE - SLOT_BITS));
    }
}
