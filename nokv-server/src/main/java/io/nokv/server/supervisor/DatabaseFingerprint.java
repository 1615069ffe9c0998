package io.nokv.server.supervisor;

import com.google.protobuf.ByteString;
import io.nokv.fsmeta.exec.read.Restores;
import io.nokv.proto.fsmeta.v1.Fingerprint;
import io.nokv.server.database.ServedDatabase;
import java.nio.ByteBuffer;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A digest of the registration time of a database's first mount, and of its last restore. Thread-safe. */
final class DatabaseFingerprint {
    private final ServedDatabase database;
    private @Nullable CompletableFuture<Fingerprint> latest;
    private long startNanos;

    DatabaseFingerprint(ServedDatabase database) {
        this.database = database;
    }

    /** Returns without blocking. The callers have not logged in, so they share one read per second. */
    synchronized CompletableFuture<Fingerprint> get() {
        if (latest == null || (latest.isDone() && System.nanoTime() - startNanos > TimeUnit.SECONDS.toNanos(1))) {
            startNanos = System.nanoTime();
            latest = CompletableFuture.supplyAsync(this::read, Thread::startVirtualThread);
        }
        return latest;
    }

    private Fingerprint read() {
        long created = database.namespace().mounts().stream().mapToLong(mount -> mount.registeredAtMillis()).min()
                .orElseThrow();
        byte[] identity = ByteBuffer.allocate(2 * Long.BYTES).putLong(created)
                .putLong(Restores.last(database.store().latest()).id()).array();
        return Fingerprint.newBuilder().setDigest(ByteString.copyFromUtf8(UUID.nameUUIDFromBytes(identity).toString()))
                .build();
    }
}
