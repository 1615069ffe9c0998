package io.nokv.fsmeta.exec.mount;

import io.nokv.base.port.Ports;
import io.nokv.fsmeta.record.session.JobLeaseRecord;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The leases that distinguish running restores and clones from interrupted ones. This class has them in memory, which is enough for a single server.
 * {@link StoredJobLeases} also shows them to other servers. Thread-safe.
 */
public sealed class JobLeases permits StoredJobLeases {
    /** The interval of renewals, and of checks by a node that waits for a lease to end. */
    public static final long RENEWAL_NANOS = 2_000_000_000L;

    /**
     * A lease that is held.
     *
     * @param renewedAt the version of the last renewal, or 0 if this executor holds the lease
     */
    public record Held(boolean resumed, long renewedAt) {}

    private record Job(long mount, String name) {}

    private final TxnRunner runner;
    final Ports ports;
    private final Map<Job, JobLeaseRecord> running = new ConcurrentHashMap<>();

    public JobLeases(TxnRunner runner, Ports ports) {
        this.runner = runner;
        this.ports = ports;
    }

    /** Returns a job name that no executor has used. */
    public String newName(String prefix) {
        return prefix + runner.readVersion() + "-" + Long.toHexString(ports.entropy().nextLong());
    }

    /** Takes the lease on a job, until {@link #release}. Returns false if this executor already holds it. */
    public boolean acquire(long mount, String name, boolean resumed) {
        return running.putIfAbsent(new Job(mount, name), new JobLeaseRecord(resumed)) == null;
    }

    /** Ends the lease, so that the leader need not wait for it to expire. Returns false if this executor did not hold it. */
    public boolean release(long mount, String name) {
        return running.remove(new Job(mount, name)) != null;
    }

    /** Stops renewing the lease on a job that another node has taken over. */
    public void abandon(long mount, String name) {
        running.remove(new Job(mount, name));
    }

    /** Returns the lease of this executor on a job, or null. */
    @Nullable
    JobLeaseRecord own(long mount, String name) {
        return running.get(new Job(mount, name));
    }

    /** Returns how long it can take until the leader notices that the owner of a job has died. */
    public long takeoverNanos() {
        return 0;
    }

    /** Returns the lease on a job, or null if the job is not running on any node. */
    public @Nullable Held find(View view, long mount, String name) {
        JobLeaseRecord own = own(mount, name);
        return own == null ? null : new Held(own.resumed(), 0);
    }

    /** Returns whether a job whose name starts with {@code prefix} is running on any node. */
    public boolean isAnyHeld(View view, long mount, String prefix) {
        return running.keySet().stream().anyMatch(job -> job.mount == mount && job.name.startsWith(prefix));
    }

    /** Returns the names with this prefix of the jobs that are running on any node. A name may occur twice. */
    public List<String> held(View view, long mount, String prefix) {
        return running.keySet().stream().filter(job -> job.mount == mount && job.name.startsWith(prefix)).map(Job::name)
                .toList();
    }

    /** Stops all renewals. */
    public void close() {
        running.clear();
    }
}
