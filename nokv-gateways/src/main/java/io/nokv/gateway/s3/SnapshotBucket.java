package io.nokv.gateway.s3;

import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.gateway.ServedSnapshot;

/** A read-only bucket that serves a directory of a snapshot. Each request still reads with its own user's privileges. Thread-safe. */
final class SnapshotBucket {
    private final ServedSnapshot snapshot;
    /** The gateway's own client. */
    private final Namespace namespace;
    private volatile long verifiedUntilNanos = System.nanoTime();

    SnapshotBucket(ServedSnapshot snapshot, Namespace namespace) {
        this.snapshot = snapshot;
        this.namespace = namespace;
    }

    ServedSnapshot snapshot() {
        return snapshot;
    }

    /**
     * Returns the version at which a request reads.
     *
     * @param requested the version that the request names, or 0
     * @throws S3Exception SNAPSHOT_RETIRED, or NO_SUCH_VERSION for another version
     */
    long version(long requested) {
        long now = System.nanoTime();
        if (now - verifiedUntilNanos >= 0) {
            try {
                snapshot.verify(namespace);
            } catch (NamespaceException e) {
                // The message of the exception has the path, which the request's user may have no right to see.
                throw switch (e.reason()) {
                    case SNAPSHOT_NOT_FOUND ->
                        S3Error.SNAPSHOT_RETIRED.because("the bucket's snapshot has been retired");
                    case NOT_PERMITTED ->
                        S3Error.ACCESS_DENIED.because("the gateway may no longer read the bucket's snapshot");
                    default -> e;
                };
            }
            verifiedUntilNanos = now + ServedSnapshot.CHECK_INTERVAL.toNanos();
        }
        if (requested != 0 && requested != snapshot.version()) {
            throw S3Error.NO_SUCH_VERSION.because("the bucket is a snapshot, and has no version " + requested);
        }
        return snapshot.version();
    }
}
