package io.nokv.server.blobs;

import io.nokv.base.error.Closer;
import io.nokv.base.memory.MemoryPool;
import io.nokv.base.net.Watchdog;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/** The memory of blobs in transit. Transfers wait for it in turn. One user gets at most half, so a slow link does not block the others. Thread-safe. */
final class TransferMemory {
    private static final long MAX_BYTES = 1 << 30;

    /** Memory that is reserved until this is closed. */
    interface Reservation extends AutoCloseable {
        @Override
        void close();
    }

    private final MemoryPool pool;
    private final int userBytes;
    private final Semaphore free;
    private final Map<String, Semaphore> freeByUser = new ConcurrentHashMap<>();

    /** Takes up to half of a pool. */
    TransferMemory(MemoryPool pool) {
        int limit = (int) Math.min(MAX_BYTES, pool.limitBytes() / 2);
        this.pool = pool;
        this.userBytes = limit / 2;
        this.free = new Semaphore(limit, true);
    }

    /**
     * Waits for memory. A transfer beyond the user's share runs alone within that share.
     *
     * @throws NamespaceException OVERLOADED before the client's watchdog expires
     */
    Reservation reserve(String user, long bytes) throws InterruptedException {
        int share = (int) Math.min(bytes, userBytes);
        Semaphore own = freeByUser.computeIfAbsent(user, _ -> new Semaphore(userBytes, true));
        try (Closer undo = new Closer()) {
            AtomicBoolean isReserved = new AtomicBoolean();
            for (Semaphore memory : List.of(own, free)) {
                if (!memory.tryAcquire(share, Watchdog.timeoutMillis() / 4, TimeUnit.MILLISECONDS)) {
                    throw overloaded();
                }
                undo.register(() -> memory.release(isReserved.get() ? 0 : share));
            }
            if (!pool.tryReserve(bytes)) {
                throw pool.exhausted(bytes);
            }
            isReserved.set(true);
        }
        return () -> {
            pool.release(bytes);
            free.release(share);
            own.release(share);
        };
    }

    private static NamespaceException overloaded() {
        return new NamespaceException(Reason.OVERLOADED,
                "other transfers of blobs use the server's memory; try again, or give the server more memory");
    }
}
