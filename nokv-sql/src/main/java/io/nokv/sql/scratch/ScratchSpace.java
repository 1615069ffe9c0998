package io.nokv.sql.scratch;

import io.nokv.base.memory.MemoryPool;
import io.nokv.base.memory.Reservation;
import io.nokv.base.port.Ports;
import io.nokv.base.spill.SpillMap;
import io.nokv.base.spill.SpillSpace;
import io.nokv.base.vfs.VfsFile;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.limit.RowMemory;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The temporary files of one SQL engine, and the limit on their total size. A file is unlinked as soon as it is open, so it needs no cleanup after a
 * crash and is never part of a backup. Thread-safe.
 */
public final class ScratchSpace implements SpillSpace {
    private static final long MAP_CACHE_BYTES = 4L << 20;
    /** Temporary files leave this much of the disk to the database. */
    private static final long MIN_FREE_BYTES = 256L << 20;
    /** The free space is checked each time the files have grown past a multiple of this. */
    private static final long CHECK_BYTES = 8L << 20;

    /** A map needs no reservation up to this size, so that a statement can spill when the budget is exhausted. */
    private static final long MAP_ALLOWANCE_BYTES = 128L << 10;
    /** The last blocks of temporary tables may take this part of the sessions' memory. */
    private static final int TAILS_SHARE = 8;

    private final Ports ports;
    private final MemoryPool tails;
    private final long limitBytes;
    private final AtomicLong used = new AtomicLong();

    public ScratchSpace(Ports ports, long limitBytes) {
        this.ports = ports;
        this.limitBytes = limitBytes;
        this.tails = ports.memory().sessions().limitedTo(ports.memory().sessions().limitBytes() / TAILS_SHARE);
    }

    public long usedBytes() {
        return used.get();
    }

    /** Returns an empty map that overflows into this space; close it. */
    public SpillMap newMap() {
        return new SpillMap(this, MAP_CACHE_BYTES);
    }

    @Override
    public synchronized VfsFile create() {
        return ports.vfs().createTemporary("sql");
    }

    /** Reserves space, or fails with 53400 at the limit and with 53100 if the disk is nearly full. */
    @Override
    public void take(long bytes) {
        long total = used.addAndGet(bytes);
        try {
            if (total > limitBytes) {
                throw SqlState.TEMP_FILE_LIMIT
                        .failure("the temporary files of all sessions would exceed the limit of " + limitBytes
                                + " bytes; raise jdbc.tempFileBytes, or reduce the size of temporary tables, sorts and "
                                + "joins");
            }
            if (total / CHECK_BYTES != (total - bytes) / CHECK_BYTES
                    && ports.vfs().freeTemporaryBytes() < MIN_FREE_BYTES) {
                throw SqlState.NO_SPACE
                        .failure("cannot write temporary files: their disk has less than "
                                + (MIN_FREE_BYTES >> 20) + " MiB free");
            }
        } catch (RuntimeException e) {
            release(bytes);
            throw e;
        }
    }

    @Override
    public Reservation newReservation() {
        return new Reservation(ports.memory().rows(), MAP_ALLOWANCE_BYTES);
    }

    /** Returns an empty reservation for encoding a wide row. */
    Reservation newRowReservation() {
        return new Reservation(ports.memory().rows(), RowMemory.ALLOWANCE_BYTES);
    }

    /** Returns an empty reservation for the last block of a log that outlives its statement. */
    Reservation newTailReservation() {
        return new Reservation(tails, 0);
    }

    @Override
    public void release(long bytes) {
        used.addAndGet(-bytes);
    }
}
