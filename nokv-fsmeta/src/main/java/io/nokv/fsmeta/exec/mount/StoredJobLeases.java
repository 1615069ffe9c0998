package io.nokv.fsmeta.exec.mount;

import io.nokv.base.error.NokvException;
import io.nokv.base.port.Ports;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.read.PrefixScan;
import io.nokv.fsmeta.exec.support.Attempts;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.record.session.JobLeaseRecord;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The job leases of a store with several servers. Each lease is also an expiring row, which its node renews. It can expire while its job still runs, so
 * a takeover must also fence the job. Thread-safe.
 */
public final class StoredJobLeases extends JobLeases {
    public static final long TTL_MILLIS = 10_000;

    private final Attempts attempts;

    public StoredJobLeases(TxnRunner runner, Ports ports, Attempts attempts) {
        super(runner, ports);
        this.attempts = attempts;
    }

    @Override
    public boolean acquire(long mount, String name, boolean resumed) {
        if (!super.acquire(mount, name, resumed)) {
            return false;
        }
        JobLeaseRecord lease = new JobLeaseRecord(resumed);
        try {
            write(mount, name, lease);
        } catch (RuntimeException e) {
            abandon(mount, name);
            throw e;
        }
        renewLater(mount, name, lease);
        return true;
    }

    private void write(long mount, String name, JobLeaseRecord lease) {
        attempts.run(txn -> {
            txn.putExpiring(Keys.jobLease(mount, name), lease.encode(), TTL_MILLIS);
            return name;
        });
    }

    private void renewLater(long mount, String name, JobLeaseRecord lease) {
        ports.scheduler().after(RENEWAL_NANOS, "job-lease", () -> {
            if (lease.equals(own(mount, name))) {
                renewLater(mount, name, lease);
                tryTo(() -> write(mount, name, lease));
            }
        });
    }

    @Override
    public boolean release(long mount, String name) {
        boolean wasHeld = super.release(mount, name);
        if (wasHeld) {
            tryTo(() -> attempts.run(txn -> {
                txn.delete(Keys.jobLease(mount, name));
                return name;
            }));
        }
        return wasHeld;
    }

    private static void tryTo(Runnable write) {
        try {
            write.run();
        } catch (NokvException | NamespaceException _) {
            // At worst the lease expires.
        }
    }

    @Override
    public long takeoverNanos() {
        return TTL_MILLIS * 1_000_000 + 3 * RENEWAL_NANOS;
    }

    @Override
    public @Nullable Held find(View view, long mount, String name) {
        Held own = super.find(view, mount, name);
        if (own != null) {
            return own;
        }
        byte[] key = Keys.jobLease(mount, name);
        View.Versioned row = view.getVersioned(key);
        return row == null
                ? null
                : new Held(NamespaceReads.decoded(key, row.value(), JobLeaseRecord::decode).resumed(), row.version());
    }

    @Override
    public boolean isAnyHeld(View view, long mount, String prefix) {
        return super.isAnyHeld(view, mount, prefix) || PrefixScan.firstKey(view, Keys.jobLease(mount, prefix)) != null;
    }

    @Override
    public List<String> held(View view, long mount, String prefix) {
        List<String> names = new ArrayList<>(super.held(view, mount, prefix));
        PrefixScan.forEach(view, Keys.jobLease(mount, prefix),
                (key, _) -> names.add(((RowKey.JobLease) RowKey.parse(key)).job()));
        return names;
    }
}
