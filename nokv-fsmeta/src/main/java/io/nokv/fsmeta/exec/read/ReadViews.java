package io.nokv.fsmeta.exec.read;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.CallBatch;
import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;

/**
 * The choice of the view that a read uses.
 *
 * @param asyncLeader the value with which clients name this executor in asynchronous commits
 * @param batchesShareVersion whether the calls of a {@link CallBatch} read at one version
 */
public record ReadViews(TxnRunner runner, long asyncLeader, boolean batchesShareVersion) {
    /** The leader that {@code sync} returns on a shared store. Changes made under it are durable when they are answered. */
    public static final long ALWAYS_DURABLE = 1;

    /** Returns whether the current call commits asynchronously, and must therefore see commits that are not durable yet. */
    public boolean isAsynchronousCall() {
        return CallContext.current().asyncLeader() == asyncLeader;
    }

    /** Returns the latest durable version that the current call's context requires. Waits for the caller's asynchronous commits. */
    public long latestVersion() {
        CallContext context = CallContext.current();
        if (context.asyncLeader() == asyncLeader && asyncLeader != ALWAYS_DURABLE) {
            return runner.viewAt(runner.ordered().version()).version();
        }
        if (context.maxStalenessMillis() != 0) {
            return at(0).version();
        }
        long shared = batchVersion();
        return shared == 0 ? runner.readVersion() : shared;
    }

    /** Returns the read version of the call's batch, or 0. */
    private long batchVersion() {
        return batchesShareVersion && CallBatch.isActive() ? CallBatch.readVersion(runner::readVersion) : 0;
    }

    /** Begins the first attempt of a client's change. */
    public Txn beginCall() {
        long shared = batchVersion();
        return shared == 0 ? runner.begin() : runner.begin(shared);
    }

    /** Returns the store at {@code version}. For 0 it returns the latest version that the current call's context requires. */
    public View at(long version) {
        if (version == 0) {
            CallContext context = CallContext.current();
            if (context.asyncLeader() == asyncLeader) {
                return runner.ordered();
            }
            if (context.maxStalenessMillis() != 0) {
                return runner.recent(context.maxStalenessMillis());
            }
            long shared = batchVersion();
            long known = shared == 0 ? runner.speculativeVersion() : shared;
            return known == 0 ? runner.latest() : runner.viewAt(known);
        }
        if (version < 0) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT, "cannot read at the requested version: version "
                    + version + " is negative");
        }
        try {
            return runner.viewAt(version);
        } catch (NokvException e) {
            if (e.code() == FailureCode.INVALID_ARGUMENT) {
                throw new NamespaceException(Reason.VERSION_IN_FUTURE, e.getMessage(), e);
            }
            throw e;
        }
    }
}
