package io.nokv.kv.postgres;

import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;

/**
 * Counters in {@code nokv.claims} that hand out file numbers. They are not synced to disk, because the caller detects a repeated number. A server
 * that is the only user of a counter claims growing blocks. Thread-safe.
 */
final class Claims {
    private static final int MAX_BLOCK = 64;
    private static final int MAX_CACHED = 4_096;
    private static final int DELETE_STEP = 5_000;
    /**
     * A counter moves to a new row every 1,024 numbers, because PostgreSQL may have to keep and pass all replaced versions of a row. The new row
     * continues after the previous one.
     */
    private static final int GENERATION_BITS = 10;
    private static final String CLAIM = "INSERT INTO nokv.claims AS c (key, next, used)"
            + " VALUES (?, greatest(?, (SELECT next FROM nokv.claims WHERE key = ?)) + ?, now())"
            + " ON CONFLICT (key) DO UPDATE SET next = greatest(c.next + ?, excluded.next), used = now() RETURNING next";
    private static final Query ASYNCHRONOUS = new Query("SELECT set_config('synchronous_commit', 'off', true)");

    /** The unused numbers from {@code next} to before {@code end}, and the size of the next claim. */
    private record Block(long next, long end, int nextSize) {}

    private final SharedLease lease;
    /** Guarded by the monitor. The least recently used comes first. */
    private final LinkedHashMap<ByteBuffer, Block> blocks = new LinkedHashMap<>(16, 0.75f, true);

    Claims(SharedLease lease) {
        this.lease = lease;
    }

    /** Returns the first of {@code count} numbers, at least {@code floor}. */
    long claim(byte[] key, long floor, int count) {
        ByteBuffer name = ByteBuffer.wrap(key);
        Block last;
        synchronized (this) {
            last = blocks.getOrDefault(name, new Block(0, 0, 1));
            long first = Math.max(last.next, floor);
            if (first + count <= last.end) {
                blocks.put(name, new Block(first + count, last.end, last.nextSize));
                return first;
            }
        }
        int size = Math.max(count, last.nextSize);
        long generation = floor >>> GENERATION_BITS;
        long end = lease.connections.call(connection -> {
            Script script = new Script().begin().discard(ASYNCHRONOUS);
            List<Long> next = script.query(new Query(CLAIM, rowKey(key, generation), floor, rowKey(key, generation - 1),
                    (long) size, (long) size), row -> row.getLong(1));
            script.commit().run(connection);
            return next.getFirst();
        });
        long first = end - size;
        synchronized (this) {
            blocks.put(name, new Block(first + count, end, first == last.end ? Math.min(2 * size, MAX_BLOCK) : 1));
            if (blocks.size() > MAX_CACHED) {
                blocks.pollFirstEntry();
            }
        }
        return first;
    }

    private static byte[] rowKey(byte[] key, long generation) {
        return ByteBuffer.allocate(key.length + Long.BYTES).put(key).putLong(generation).array();
    }

    /** Deletes the counters that were not used for an hour. */
    void collect() {
        Query delete = new Query("DELETE FROM nokv.claims WHERE key IN (SELECT key FROM nokv.claims"
                + " WHERE used < now() - interval '1 hour' LIMIT " + DELETE_STEP
                + " FOR UPDATE SKIP LOCKED) RETURNING 1");
        int deleted;
        do {
            deleted = lease.query(delete, _ -> true).size();
        } while (deleted == DELETE_STEP);
    }
}
