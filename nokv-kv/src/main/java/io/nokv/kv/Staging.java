package io.nokv.kv;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.Ports;
import io.nokv.base.spill.TemporarySpace;
import io.nokv.control.time.Timestamp;
import io.nokv.kv.staged.StagedCommit;
import java.util.function.Function;

/**
 * The ability of a store to commit transactions that do not fit into memory.
 *
 * @param begin starts the commit of a transaction that has read at the given version and holds it
 * @param temporary the temporary files of all transactions of this process
 */
public record Staging(KvOptions options, Ports ports, Function<Timestamp, StagedCommit> begin,
        TemporarySpace temporary) {
    private static final long MAX_HEAP_BYTES = 64L << 20;

    public Staging(KvOptions options, Ports ports, Function<Timestamp, StagedCommit> begin) {
        this(options, ports, begin, TemporarySpace.of(ports, ports.memory().transactions(), 0));
    }

    /** Creates the space for the temporary files of one transaction. A write beyond {@code maxBytes} fails with TOO_LARGE. */
    public TemporarySpace newSpace(long maxBytes) {
        TemporarySpace all = temporary;
        // The files of an in-memory database are on the heap. Its file system reports unlimited space.
        if (ports.vfs().freeTemporaryBytes() > Long.MAX_VALUE / 2) {
            all = all.withLimit(MAX_HEAP_BYTES, () -> new NokvException(FailureCode.TOO_LARGE,
                    "large transactions exceed the " + (MAX_HEAP_BYTES >> 20) + " MiB of heap that an in-memory "
                            + "database can use to buffer them; use a database on disk, or split the transaction"));
        }
        return all.child().withLimit(maxBytes, () -> new NokvException(FailureCode.TOO_LARGE,
                "the writes of a transaction exceed the limit of " + (maxBytes >> 30) + " GiB; split it into several"));
    }
}
