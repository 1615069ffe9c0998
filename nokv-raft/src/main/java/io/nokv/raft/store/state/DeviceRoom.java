package io.nokv.raft.store.state;

import io.nokv.base.error.NokvException;
import io.nokv.base.port.Scheduler;
import io.nokv.base.vfs.Vfs;
import io.nokv.lsm.DiskReserve;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Whether the device has room for more log, as of the last look. What the log has must be applied some time, and votes must be written: if entries
 * took the last bytes, the log would fail for good, where it is enough to wait until there is space. Thread-safe; waits for nothing.
 */
public final class DeviceRoom {
    /** Entries of others are not taken below this. The engine takes no writes then either. */
    static final long LEAST_BYTES = 16 << 20;
    /** Those of its own clients a leader takes until here, so that it can hand over in between. */
    private static final long LEAST_BYTES_LEADING = LEAST_BYTES / 2;
    /** So that the answer does not change all the time. */
    private static final long AGAIN_BYTES = LEAST_BYTES + (4 << 20);
    private static final long BYTES_BETWEEN_LOOKS = 1 << 20;
    private static final int TICKS_BETWEEN_LOOKS = 5;
    private static final System.Logger LOG = System.getLogger(DeviceRoom.class.getName());

    private final long storeId;
    private final Vfs vfs;
    /** Null if the engine has none. */
    private final DiskReserve reserve;
    private final Scheduler scheduler;
    private final AtomicLong bytesSinceLook = new AtomicLong();
    private final AtomicBoolean looking = new AtomicBoolean();
    private volatile boolean full;
    private volatile boolean fullForLeader;
    /** Of the flow that ticks. */
    private int ticks;

    public DeviceRoom(long storeId, Vfs vfs, DiskReserve reserve, Scheduler scheduler) {
        this.reserve = reserve;
        this.storeId = storeId;
        this.vfs = vfs;
        this.scheduler = scheduler;
    }

    /** Whether entries of others are taken. */
    public boolean isThere() {
        return !full;
    }

    /** Whether entries of its own clients are. */
    public boolean isThereForLeader() {
        return !fullForLeader;
    }

    /** {@code bytes} of entries are about to be written. */
    public void wrote(long bytes) {
        if (bytesSinceLook.addAndGet(bytes) > BYTES_BETWEEN_LOOKS) {
            lookSoon();
        }
    }

    public void tick() {
        if (++ticks % TICKS_BETWEEN_LOOKS == 0) {
            lookSoon();
        }
    }

    private void lookSoon() {
        if (looking.compareAndSet(false, true)) {
            bytesSinceLook.set(0);
            scheduler.execute("raft-device", () -> {
                try {
                    look();
                } finally {
                    looking.set(false);
                }
            });
        }
    }

    private void look() {
        long free = freeBytes();
        fullForLeader = free < LEAST_BYTES_LEADING;
        if (!full && free < LEAST_BYTES) {
            full = true;
            LOG.log(System.Logger.Level.WARNING,
                    "the disk of store {0} is full: {1} MiB are free. The store rejects log entries until {2} "
                            + "MiB are free",
                    storeId,
                    free >> 20, AGAIN_BYTES >> 20);
        } else if (full && free >= AGAIN_BYTES) {
            full = false;
            LOG.log(System.Logger.Level.INFO,
                    "the disk of store {0} has free space again; the store accepts log entries", storeId);
        }
    }

    /** A device that does not tell is taken to have space: writing to it will show. */
    private long freeBytes() {
        try {
            return reserve == null ? vfs.freeBytes() : reserve.availableBytes();
        } catch (NokvException _) {
            return Long.MAX_VALUE;
        }
    }
}
