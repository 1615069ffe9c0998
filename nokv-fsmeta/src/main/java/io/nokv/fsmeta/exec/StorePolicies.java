package io.nokv.fsmeta.exec;

import io.nokv.base.port.Ports;
import io.nokv.fsmeta.exec.lock.RowLocks;
import io.nokv.fsmeta.exec.mount.JobLeases;
import io.nokv.fsmeta.exec.mount.Mounts;
import io.nokv.fsmeta.exec.mount.Numbering;
import io.nokv.fsmeta.exec.quota.Allowances;
import io.nokv.fsmeta.exec.read.DirectoryCache;
import io.nokv.fsmeta.exec.support.Attempts;
import io.nokv.fsmeta.exec.support.ClockSkew;
import io.nokv.fsmeta.exec.support.ExecutorCounters;
import io.nokv.fsmeta.exec.support.ExecutorOptions;
import io.nokv.fsmeta.txn.Peers;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.watch.ChangeFeeds;

/**
 * The parts of a namespace that depend on whether other processes write to its store. They are chosen once, when the namespace opens. The code that uses
 * them is the same on a single server, in a cluster and among the active servers of a PostgreSQL store.
 *
 * <p>{@link SharedPolicies} need nothing but {@link io.nokv.fsmeta.txn.Peers}, so a test can run them over a local store.
 */
sealed interface StorePolicies permits ExclusivePolicies, SharedPolicies {
    static StorePolicies of(TxnRunner runner, ExecutorOptions options) {
        return runner.isDistributed() ? new SharedPolicies(runner, options) : new ExclusivePolicies(runner, options);
    }

    ClockSkew clockSkew();

    /** Returns the value with which clients name this executor in asynchronous commits. */
    long newAsyncLeader();

    /** Returns whether the calls of a batch read at one version. */
    boolean batchesShareVersion();

    Numbering numbering();

    Allowances newAllowances(Ports ports, Attempts attempts, ExecutorCounters counters);

    JobLeases newJobLeases(Ports ports, Attempts attempts);

    /** Returns whether the leases of jobs are rows, which a transaction reads at its own version. Otherwise they are in memory. */
    boolean storesJobLeases();

    RowLocks newRowLocks(Ports ports, Attempts attempts, Mounts mounts);

    DirectoryCache newDirectoryCache();

    ChangeFeeds newChangeFeeds(Ports ports);

    /** Returns the number of entries below which a subtree is walked although its totals are stored. */
    long walkedEntries();

    /** Adds the background work that depends on the kind of store. Call it once, before {@link #start}. */
    void addWorkers(NamespaceParts parts);

    /** Resumes the work of the previous run, and starts the workers. After a failure, it may be called again. */
    void start(NamespaceParts parts);

    /** Waits for the work that should end before the first call is served. */
    void awaitRecovery(NamespaceParts parts);
}
