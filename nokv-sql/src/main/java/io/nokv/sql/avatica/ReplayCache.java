package io.nokv.sql.avatica;

import io.nokv.base.memory.MemoryPool;
import io.nokv.base.memory.Reservation;
import io.nokv.base.port.Promise;
import io.nokv.base.port.Scheduler;
import java.util.Iterator;
import java.util.LinkedHashMap;

/**
 * The recent answers of one connection by request id, so that a request sent again because its answer was lost gets the
 * first answer and is not executed again. Thread-safe. Keeps at most 16 answers and, beyond the newest, 128 KiB, or less if memory is short. A large
 * answer to a {@linkplain #markRepeatable repeatable} request is not kept: the request is served again.
 */
public final class ReplayCache {
    private static final int MAX_ANSWERS = 16;
    private static final long MAX_BYTES = 128L << 10;
    private static final int LARGE_BYTES = 16 << 10;
    private static final long ALLOWANCE_BYTES = 8L << 10;

    /** @param status HTTP status */
    public record Answer(int status, byte[] body) {}

    private final Scheduler scheduler;
    private final LinkedHashMap<String, Promise<Answer>> answers = new LinkedHashMap<>();
    private final LinkedHashMap<String, Integer> sizes = new LinkedHashMap<>();
    private final Reservation memory;
    private boolean closed;
    private long bytes;
    private String askedAgain;
    /** The context of the latest repeatable request. */
    private volatile RequestContext repeatable;

    ReplayCache(Scheduler scheduler, MemoryPool pool) {
        this.scheduler = scheduler;
        this.memory = new Reservation(pool, ALLOWANCE_BYTES);
    }

    /** Releases the memory. Later answers still reach those who wait for them, but are not charged. */
    synchronized void close() {
        closed = true;
        memory.close();
    }

    /** Null when the caller is the first with this id and must {@link #settle} it; else the first one's answer. */
    public synchronized Promise<Answer> claim(String requestId) {
        Promise<Answer> first = answers.get(requestId);
        if (first == null) {
            answers.put(requestId, scheduler.promise());
        } else {
            askedAgain = requestId;
        }
        return first;
    }

    /** Whether a request with this id came again, the last of all that did. */
    public synchronized boolean wasAskedAgain(String requestId) {
        return requestId.equals(askedAgain);
    }

    /** Records that the request with this context only reads rows, and can be served again without side effects. */
    void markRepeatable(RequestContext context) {
        repeatable = context;
    }

    /**
     * Gives the answer to everybody who sent this id meanwhile, and keeps it.
     *
     * @param context the instance with which the request was served
     */
    public void settle(String requestId, Answer answer, RequestContext context) {
        Promise<Answer> promise;
        synchronized (this) {
            promise = answers.get(requestId);
            if (context == repeatable && answer.body().length > LARGE_BYTES) {
                answers.remove(requestId);
                promise.complete(answer);
                return;
            }
            sizes.put(requestId, answer.body().length);
            bytes += answer.body().length;
            Iterator<String> oldest = sizes.keySet().iterator();
            long maxBytes = bytes > ALLOWANCE_BYTES && memory.pool().isUnderPressure() ? ALLOWANCE_BYTES : MAX_BYTES;
            while (sizes.size() > 1 && (bytes > maxBytes || sizes.size() > MAX_ANSWERS)) {
                String id = oldest.next();
                bytes -= sizes.get(id);
                answers.remove(id);
                oldest.remove();
            }
            memory.overdraw(closed ? 0 : bytes);
        }
        promise.complete(answer);
    }
}
