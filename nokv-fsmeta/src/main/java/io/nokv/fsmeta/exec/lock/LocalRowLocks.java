package io.nokv.fsmeta.exec.lock;

import io.nokv.base.port.Ports;
import io.nokv.fsmeta.api.RowLockRequest.Outcome;
import io.nokv.fsmeta.exec.mount.Mounts;
import io.nokv.fsmeta.txn.TxnRunner;
import java.util.List;
import java.util.function.UnaryOperator;

/** The locks of a single server. It has the table itself, so its locks need no leases. Thread-safe. */
public final class LocalRowLocks extends RowLocks {
    private final LockTable table;

    public LocalRowLocks(TxnRunner runner, Ports ports, Mounts mounts) {
        super(runner, ports, mounts);
        this.table = new LockTable(ports, Long.MAX_VALUE);
    }

    @Override
    public void connect(UnaryOperator<byte[]> leader) {
        throw new IllegalStateException("a single server cannot share its locks with other servers");
    }

    @Override
    public byte[] serve(byte[] request) {
        throw new IllegalStateException("a single server cannot serve the lock requests of other servers");
    }

    @Override
    List<Outcome> send(LockService.Request request) {
        return table.acquire(request);
    }

    @Override
    boolean release(long owner, List<LockService.Lock> locks) {
        table.release(owner, locks);
        return true;
    }

    @Override
    void sendReleaseAll(long owner, long commitVersion) {
        table.releaseAll(owner, commitVersion);
    }

    @Override
    boolean mayHaveExpired(long sinceRenewalNanos) {
        return false;
    }

    @Override
    public void close() {}
}
