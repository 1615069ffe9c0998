package io.nokv.fsmeta.runtime;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.memory.Reservation;
import io.nokv.base.port.Ports;
import io.nokv.base.spill.SpillSpace;
import io.nokv.base.vfs.VfsFile;
import io.nokv.fsmeta.txn.Txn;
import java.util.concurrent.atomic.AtomicLong;

/** The temporary files of one transaction. A file is unlinked as soon as it is open, so a crash leaves no data behind. Not thread-safe. */
final class TransactionSpace implements SpillSpace {
    /** The free space is checked each time the files have grown past a multiple of this. */
    private static final long CHECK_BYTES = 8L << 20;
    private static final long MIN_FREE_BYTES = 256L << 20;
    static final long MAX_HEAP_BYTES = 64L << 20;

    private final Ports ports;
    private final AtomicLong usedByAll;
    private final long maxBytesOfAll;
    private long used;

    /** @param usedByAll counts the files of all transactions */
    TransactionSpace(Ports ports, AtomicLong usedByAll) {
        this.ports = ports;
        this.usedByAll = usedByAll;
        // The files of an in-memory database are on the heap. Its file system reports unlimited space.
        this.maxBytesOfAll = ports.vfs().freeTemporaryBytes() > Long.MAX_VALUE / 2 ? MAX_HEAP_BYTES : Long.MAX_VALUE;
    }

    @Override
    public VfsFile create() {
        return ports.vfs().createTemporary("txn-" + Long.toHexString(ports.entropy().nextLong()));
    }

    @Override
    public void take(long bytes) {
        if (used + bytes > Txn.MAX_SPILLED_BYTES) {
            throw new NokvException(FailureCode.TOO_LARGE, "the writes of a transaction exceed the limit of "
                    + (Txn.MAX_SPILLED_BYTES >> 30) + " GiB; split it into several");
        }
        if ((used + bytes) / CHECK_BYTES != used / CHECK_BYTES && ports.vfs().freeTemporaryBytes() < MIN_FREE_BYTES) {
            throw new NokvException(FailureCode.NO_SPACE,
                    "cannot write the temporary file of a large transaction: its disk has less than "
                            + (MIN_FREE_BYTES >> 20) + " MiB free");
        }
        if (usedByAll.addAndGet(bytes) > maxBytesOfAll) {
            usedByAll.addAndGet(-bytes);
            throw new NokvException(FailureCode.TOO_LARGE, "large transactions exceed the " + (maxBytesOfAll >> 20)
                    + " MiB of heap that an in-memory database can use to buffer them; use a database on disk, or split the transaction");
        }
        used += bytes;
    }

    @Override
    public Reservation newReservation() {
        return new Reservation(ports.memory().transactions(), 0);
    }

    @Override
    public void release(long bytes) {
        used -= bytes;
        usedByAll.addAndGet(-bytes);
    }
}
