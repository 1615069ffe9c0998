package io.nokv.kv;

import io.nokv.base.port.Ports;
import io.nokv.control.time.Timestamp;
import io.nokv.kv.staged.StagedCommit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/**
 * The ability of a store to commit transactions that do not fit into memory.
 *
 * @param begin starts the commit of a transaction that has read at the given version and holds it
 * @param spilledBytes the size of the temporary files of all transactions of this process
 */
public record Staging(KvOptions options, Ports ports, Function<Timestamp, StagedCommit> begin,
        AtomicLong spilledBytes) {
    public Staging(KvOptions options, Ports ports, Function<Timestamp, StagedCommit> begin) {
        this(options, ports, begin, new AtomicLong());
    }
}
