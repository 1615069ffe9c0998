package io.nokv.fsmeta.client.lease;

import io.nokv.fsmeta.api.DirectoryLease;
import java.util.concurrent.TimeUnit;

/**
 * The permission for another cache, such as the kernel's, to use the name and the attributes of a leased directory for some time. That cache installs the
 * reply a little after it has been sent, and an invalidation in between has no effect. A recall therefore waits until each loan is settled. Thread-safe.
 */
public final class NameLoan {
    /** The time within which a reply must be installed. A loan ends this long before its lease. */
    public static final long MARGIN_NANOS = TimeUnit.MILLISECONDS.toNanos(DirectoryLease.TERM_MILLIS) / 4;

    private final LeaseHost host;
    private final long createdNanos;
    private final long nanos;
    private final Runnable onLate;
    private volatile long sentNanos;
    private volatile boolean isSent;
    private volatile boolean isInstalled;

    NameLoan(LeaseHost host, long createdNanos, long nanos, Runnable onLate) {
        this.host = host;
        this.createdNanos = createdNanos;
        this.nanos = nanos;
        this.onLate = onLate;
    }

    /** Returns for how long the name may be cached. */
    public long nanos() {
        return nanos;
    }

    /** Records that the reply has been sent or dropped. It must be called once. After a pause of the program, it invalidates the name at once. */
    public void sent() {
        sentNanos = host.nanos();
        isSent = true;
        if (sentNanos - createdNanos > MARGIN_NANOS / 2) {
            onLate.run();
        }
    }

    /** Records that the other cache has installed the reply, or never will. */
    public void installed() {
        isInstalled = true;
    }

    /** Returns whether an invalidation from now on comes after the installation. */
    public boolean isSettled() {
        return isSent && (isInstalled || host.nanos() - sentNanos >= MARGIN_NANOS);
    }

    /** Returns whether the other cache no longer uses the name, even without an invalidation. */
    boolean hasEnded(long now) {
        return isSent && now - sentNanos >= nanos + 2 * MARGIN_NANOS;
    }
}
