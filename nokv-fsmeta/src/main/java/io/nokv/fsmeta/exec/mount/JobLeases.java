package io.nokv.fsmeta.exec.mount;

import io.nokv.base.error.NokvException;
import io.nokv.base.port.Ports;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.read.PrefixScan;
import io.nokv.fsmeta.exec.support.Attempts;
import io.nokv.fsmeta.record.JobLeaseRecord;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The leases that distinguish running restores and clones from interrupted ones. A single server has them in memory only. In a cluster each is also an
 * expiring row, which its node renews. A lease can expire while its job still runs, so a takeover must also fence the job. Thread-safe.
 */
public final class JobLeases {
    public static final long TTL_MILLIS = 10_000;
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
    private final Ports ports;
    private final Attempts attempts;
    private final Map<Job, JobLeaseRecord> running = new ConcurrentHashMap<>();

    public JobLeases(TxnRunner runner, Ports ports, Attempts attempts) {
        this.runner = runner;
        this.ports = ports;
        this.attempts = attempts;
    }

    /** Returns a job name that no executor has used. */
    public String newName(String prefix) {
        return prefix + runner.readVersion() + "-" + Long.toHexString(ports.entropy().nextLong());
    }

    /** Takes the lease on a job, until {@link #release}. Returns false if this executor already holds it. */
    public boolean acquire(long mount, String name, boolean resumed) {
        Job job = new Job(mount, name);
        JobLeaseRecord lease = new JobLeaseRecord(resumed);
        if (running.putIfAbsent(job, lease) != null) {
            return false;
        }
        if (runner.isDistributed()) {
            try {
                write(job, lease);
            } catch (RuntimeException e) {
                running.remove(job);
                throw e;
            }
            renewLater(job, lease);
        }
        return true;
    }

    private void write(Job job, JobLeaseRecord lease) {
        attempts.run(txn -> {
            txn.putExpiring(Keys.jobLease(job.mount, job.name), lease.encode(), TTL_MILLIS);
            return job;
        });
    }

    private void renewLater(Job job, JobLeaseRecord lease) {
        ports.scheduler().after(RENEWAL_NANOS, "job-lease", () -> {
            if (lease.equals(running.get(job))) {
                renewLater(job, lease);
                tryTo(() -> write(job, lease));
            }
        });
    }

    /** Ends the lease, so that the leader need not wait for it to expire. */
    public void release(long mount, String name) {
        if (running.remove(new Job(mount, name)) != null && runner.isDistributed()) {
            tryTo(() -> attempts.run(txn -> {
                txn.delete(Keys.jobLease(mount, name));
                return name;
            }));
        }
    }

    /** Stops renewing the lease on a job that another node has taken over. */
    public void abandon(long mount, String name) {
        running.remove(new Job(mount, name));
    }

    private static void tryTo(Runnable write) {
        try {
            write.run();
        } catch (NokvException | NamespaceException e) {
            // At worst the lease expires.
            return;
        }
    }

    /** Returns whether this executor holds the lease on a job. */
    public boolean isOwn(long mount, String name) {
        return running.containsKey(new Job(mount, name));
    }

    /** Returns the lease on a job, or null if the job is not running on any node. */
    public @Nullable Held find(View view, long mount, String name) {
        JobLeaseRecord own = running.get(new Job(mount, name));
        if (own != null) {
            return new Held(own.resumed(), 0);
        }
        byte[] key = Keys.jobLease(mount, name);
        View.Versioned row = runner.isDistributed() ? view.getVersioned(key) : null;
        return row == null
                ? null
                : new Held(NamespaceReads.decoded(key, row.value(), JobLeaseRecord::decode).resumed(), row.version());
    }

    /** Returns whether a job whose name starts with {@code prefix} is running on any node. */
    public boolean isAnyHeld(View view, long mount, String prefix) {
        return running.keySet().stream().anyMatch(job -> job.mount == mount && job.name.startsWith(prefix))
                || (runner.isDistributed() && PrefixScan.firstKey(view, Keys.jobLease(mount, prefix)) != null);
    }

    /** Returns the names with this prefix of the jobs that are running on any node. A name may occur twice. */
    public List<String> held(View view, long mount, String prefix) {
        List<String> names = new ArrayList<>(running.keySet().stream()
                .filter(job -> job.mount == mount && job.name.startsWith(prefix)).map(Job::name).toList());
        if (runner.isDistributed()) {
            PrefixScan.forEach(view, Keys.jobLease(mount, prefix),
                    (key, _) -> names.add(((RowKey.JobLease) RowKey.parse(key)).job()));
        }
        return names;
    }

    /** Stops all renewals. */
    public void close() {
        running.clear();
    }
}
