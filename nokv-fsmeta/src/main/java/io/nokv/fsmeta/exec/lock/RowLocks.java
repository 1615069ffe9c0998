package io.nokv.fsmeta.exec.lock;

import io.nokv.base.error.NokvException;
import io.nokv.base.port.Ports;
import io.nokv.base.port.TimeLimit;
import io.nokv.fsmeta.api.AdvisoryLockSource;
import io.nokv.fsmeta.api.AdvisoryLocks;
import io.nokv.fsmeta.api.RowLockRequest.Outcome;
import io.nokv.fsmeta.api.SessionLock;
import io.nokv.fsmeta.exec.mount.Mounts;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.TxnRunner;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The row and advisory locks as one executor uses them. The subclasses differ in where the lock table is. Thread-safe.
 */
public abstract sealed class RowLocks implements AdvisoryLockSource permits LocalRowLocks, LeasedRowLocks {
    final TxnRunner runner;
    final Ports ports;
    final LockOwners owners;
    private final Mounts mounts;

    RowLocks(TxnRunner runner, Ports ports, Mounts mounts) {
        this.runner = runner;
        this.ports = ports;
        this.mounts = mounts;
        this.owners = new LockOwners(ports.clock());
    }

    /** Returns the key whose leader keeps the lock table. It is in the root region, which every transaction needs anyway. */
    public static byte[] leaderKey() {
        return Keys.mountFence();
    }

    /**
     * Connects this executor with the others of a distributed store. Call once.
     *
     * @param leader delivers a request to {@link #serve} on the leader of {@link #leaderKey}. It repeats the request while that fails with
     *        OVERLOADED or has no response, within the {@link TimeLimit} of the caller.
     */
    public abstract void connect(UnaryOperator<byte[]> leader);

    /**
     * Runs the request of an executor, which may be this one. May wait for a fraction of a second.
     *
     * @throws NokvException OVERLOADED if the caller should find the leader and try again
     */
    public abstract byte[] serve(byte[] request);

    /** Returns the locks of a new transaction. The session is 0 if it has none. */
    public TransactionLocks begin(Txn txn, long session) {
        long random = ports.entropy().nextLong();
        return new TransactionLocks(this, runner, txn, session == 0 ? random : LockIds.ofTransaction(session, random));
    }

    @Override
    public AdvisoryLocks advisoryLocks(String mount, long session) {
        return new AdvisoryLockOwner(this, ports, mounts.number(runner.latest(), mount),
                LockIds.ofSession(session));
    }

    /** Returns null unless this is a node of a cluster. Does not wait. */
    public @Nullable LockBatches batches() {
        return null;
    }

    /** See {@link LockService#acquire}. */
    final List<Outcome> acquire(LockService.Request request) {
        List<Outcome> outcomes = send(request);
        owners.record(request, outcomes);
        return outcomes;
    }

    abstract List<Outcome> send(LockService.Request request);

    @Override
    public SessionLock.State locksOf(long session, @Nullable List<SessionLock> contended) {
        return owners.locksOf(session, contended);
    }

    /** Returns false if the leader is unreachable. */
    abstract boolean release(long owner, List<LockService.Lock> locks);

    final void releaseAll(long owner, long commitVersion) {
        stopRenewal(owner);
        owners.endWait(owner);
        sendReleaseAll(owner, commitVersion);
    }

    abstract void sendReleaseAll(long owner, long commitVersion);

    /** Renews the lease of an owner until {@link #releaseAll} or {@link #stopRenewal}. */
    void keepAlive(long owner, Leaseholder locks) {
        owners.holders.put(owner, locks);
    }

    final void stopRenewal(long owner) {
        owners.holders.remove(owner);
    }

    final boolean isRenewed(long owner) {
        return owners.holders.containsKey(owner);
    }

    /** Returns whether the table may have dropped the locks of an owner whose last renewal was sent this long ago. */
    abstract boolean mayHaveExpired(long sinceRenewalNanos);

    public abstract void close();
}
