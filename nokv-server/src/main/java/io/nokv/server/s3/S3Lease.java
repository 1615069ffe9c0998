package io.nokv.server.s3;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.Clock;
import io.nokv.base.system.SystemClock;
import io.nokv.base.thread.RenewalLoop;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.load.bucket.S3Address;
import io.nokv.load.input.InputException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.S3Object;

/**
 * An exclusive lease in a bucket. A process writes an object with a random name into a folder, and has the lease if the listing then shows no other
 * recent one. It rewrites its object until it is done. This needs a consistent listing, but no conditional writes. Ages are measured by the service's
 * clock. Thread-safe.
 */
final class S3Lease implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(S3Lease.class.getName());
    private static final int RENEWALS_PER_LEASE = 12;

    private final S3Client client;
    private final S3Retries retries;
    private final S3Address own;
    private final Duration length;
    private final Clock clock = new SystemClock();
    private final RenewalLoop renewals;
    /** The time at which the last successful write was sent. */
    private volatile long writtenNanos;

    private S3Lease(S3Client client, S3Retries retries, S3Address folder, Duration length) {
        this.client = client;
        this.retries = retries;
        this.own = new S3Address(folder.bucket(), folder.key() + UUID.randomUUID());
        this.length = length;
        this.renewals = new RenewalLoop("nokv-s3-lease", RenewalLoop.Clock.SYSTEM,
                () -> length.dividedBy(RENEWALS_PER_LEASE), this::renew);
    }

    /**
     * Takes the lease. If another process has an object, this waits until that is renewed, deleted or expired.
     *
     * @throws NokvException LOCKED if another process renews its lease
     */
    static S3Lease acquire(S3Client client, S3Retries retries, S3Address folder, Duration length) {
        Map<String, Instant> seen = new HashMap<>();
        while (true) {
            S3Lease lease = new S3Lease(client, retries, folder, length);
            boolean acquired = false;
            try {
                acquired = lease.tryAcquire(folder, seen);
            } finally {
                if (!acquired) {
                    lease.close();
                }
            }
            if (acquired) {
                lease.renewals.start();
                return lease;
            }
            // The random pause separates two processes that started together.
            S3Retries.pause(ThreadLocalRandom.current().nextLong(length.toNanos() / RENEWALS_PER_LEASE));
        }
    }

    private boolean tryAcquire(S3Address folder, Map<String, Instant> seen) {
        writtenNanos = retries.run("write", own, this::write);
        Map<String, Instant> others = new HashMap<>();
        for (S3Object object : S3Vfs.list(client, retries, folder).objects()) {
            others.put(object.key(), object.lastModified());
        }
        Instant now = others.remove(own.key());
        if (now == null) {
            throw new NokvException(FailureCode.IO_ERROR, "the listing of " + folder
                    + " lacks an object that was just written; backups need a service with consistent listings");
        }
        boolean isFree = true;
        for (Map.Entry<String, Instant> other : others.entrySet()) {
            if (other.getValue().plus(length).isBefore(now)) {
                S3Address expired = new S3Address(own.bucket(), other.getKey());
                retries.run("delete", expired, () -> delete(expired));
            } else if (Objects.equals(seen.computeIfAbsent(other.getKey(), _ -> other.getValue()), other.getValue())) {
                isFree = false;
            } else {
                throw new NokvException(FailureCode.LOCKED, folder + " is locked by another process");
            }
        }
        return isFree;
    }

    /** Writes the object, and returns the time at which the request was sent. */
    private long write() {
        long sentNanos = clock.bootNanos();
        client.putObject(put -> put.bucket(own.bucket()).key(own.key()),
                RequestBody.empty());
        return sentNanos;
    }

    private Object delete(S3Address object) {
        return client.deleteObject(delete -> delete.bucket(object.bucket()).key(object.key()));
    }

    private boolean renew() {
        if (!isValid()) {
            return false;
        }
        try {
            long sentNanos = retries.once("write", own, this::write);
            // After a lapse, another process may have had the lease in between.
            if (isValid()) {
                writtenNanos = sentNanos;
            }
        } catch (InputException | NamespaceException e) {
            LOG.log(System.Logger.Level.DEBUG, "cannot renew the lease " + own, e);
        }
        return true;
    }

    /** The last third of the lease is left for requests in flight. */
    private boolean isValid() {
        return clock.bootNanos() - writtenNanos < length.toNanos() / 3 * 2;
    }

    /** Fails unless the lease is still held. A lease that has lapsed stays lost. */
    void require() {
        if (!isValid() || renewals.isClosed()) {
            throw new NamespaceException(Reason.TIMEOUT,
                    "the lock " + own + " could not be renewed in time; repeat the backup to resume it");
        }
    }

    /** Ends the lease. If its object cannot be deleted, the next process waits until it expires. */
    @Override
    public void close() {
        try {
            renewals.closeAndWait();
            retries.once("delete", own, () -> delete(own));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (InputException | NamespaceException e) {
            LOG.log(System.Logger.Level.DEBUG, "cannot release the lease " + own, e);
        }
    }
}
