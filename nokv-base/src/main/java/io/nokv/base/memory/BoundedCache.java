package io.nokv.base.memory;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Function;
import java.util.function.ToLongBiFunction;
import org.jspecify.annotations.Nullable;

/**
 * A cache with a limit in bytes. When it is full, it evicts the oldest entries that have not been read recently (the CLOCK algorithm). Any entry can
 * be evicted at any time, so a caller must be able to compute it again.
 *
 * <p>Thread-safe. Reads take no lock, and may miss an entry during a write. The cache uses no thread and no clock, so a simulation replays its
 * evictions exactly.
 */
public final class BoundedCache<K, V> {
    /** The heap size of an entry without its key and value. */
    public static final int ENTRY_BYTES = 48;
    /** The heap size of a {@link Long}. */
    public static final int LONG_BYTES = 16;
    /** A {@linkplain #sharded sharded} cache has shards of at least this size, so that writers rarely wait and growing a hash table takes little time. */
    private static final long MIN_SHARD_BYTES = 16L << 20;
    private static final int MAX_SHARDS = 64;
    /** One eviction passes at most this many recently read entries, which bounds the time of a write. */
    private static final int MAX_SECOND_CHANCES = 64;
    /** A bucket takes no more keys than this, so that keys with equal hash codes cannot make the cache slow. */
    private static final int MAX_CHAIN = 256;
    private static final int FIRST_BUCKETS = 4;

    /** A node of the hash table. A separate map would nearly double the size of a small entry. */
    private static final class Entry<K, V> {
        final K key;
        final int hash;
        /** Null if the key's last value was too large for the cache. */
        volatile @Nullable V value;
        /** Points only to an entry that was linked earlier, so a reader reaches the end even while the table grows. */
        volatile @Nullable Entry<K, V> next;
        int bytes;
        /** Set without synchronization. A lost update only changes which entry is evicted. */
        boolean wasRead;

        Entry(K key, int hash) {
            this.key = key;
            this.hash = hash;
        }
    }

    /** A hash table with its order of eviction. Writes hold its monitor. */
    private static final class Shard<K, V> {
        private volatile @Nullable Entry<K, V>[] buckets = newBuckets(FIRST_BUCKETS);
        private final Deque<Entry<K, V>> oldestFirst = new ArrayDeque<>(FIRST_BUCKETS);
        volatile long bytes;

        @SuppressWarnings("unchecked") // Java cannot create a generic array.
        private static <K, V> @Nullable Entry<K, V>[] newBuckets(int count) {
            return (Entry<K, V>[]) new Entry<?, ?>[count];
        }

        @Nullable
        Entry<K, V> find(K key, int hash) {
            @Nullable
            Entry<K, V>[] table = buckets;
            Entry<K, V> entry = table[hash & (table.length - 1)];
            while (entry != null && (entry.hash != hash || !entry.key.equals(key))) {
                entry = entry.next;
            }
            return entry;
        }

        synchronized void put(K key, int hash, V value, long size, long limitBytes) {
            boolean fits = size <= limitBytes;
            Entry<K, V> entry = find(key, hash);
            if (entry == null && fits && chainLength(hash) < MAX_CHAIN) {
                trimTo(limitBytes - size);
                entry = new Entry<>(key, hash);
                add(entry);
            }
            if (entry != null && fits) {
                entry.value = value;
                bytes = bytes + size - entry.bytes;
                entry.bytes = (int) size;
                trimTo(limitBytes);
            } else if (entry != null) {
                entry.value = null;
            }
        }

        private int chainLength(int hash) {
            int length = 0;
            for (Entry<K, V> entry = buckets[hash & (buckets.length - 1)]; entry != null; entry = entry.next) {
                length++;
            }
            return length;
        }

        private void add(Entry<K, V> entry) {
            if (oldestFirst.size() == buckets.length) {
                @Nullable
                Entry<K, V>[] larger = newBuckets(2 * buckets.length);
                oldestFirst.forEach(old -> link(old, larger));
                buckets = larger;
            }
            link(entry, buckets);
            oldestFirst.add(entry);
        }

        private void link(Entry<K, V> entry, @Nullable Entry<K, V>[] table) {
            int index = entry.hash & (table.length - 1);
            entry.next = table[index];
            table[index] = entry;
        }

        private void unlink(Entry<K, V> entry) {
            @Nullable
            Entry<K, V>[] table = buckets;
            int index = entry.hash & (table.length - 1);
            Entry<K, V> before = null;
            for (Entry<K, V> at = table[index]; at != null && at != entry; at = at.next) {
                before = at;
            }
            if (before == null) {
                table[index] = entry.next;
            } else {
                before.next = entry.next;
            }
        }

        synchronized void trimTo(long limitBytes) {
            int spared = 0;
            while (bytes > limitBytes) {
                Entry<K, V> oldest = oldestFirst.remove();
                if (oldest.wasRead && spared++ < MAX_SECOND_CHANCES) {
                    oldest.wasRead = false;
                    oldestFirst.add(oldest);
                } else {
                    unlink(oldest);
                    bytes = bytes - oldest.bytes;
                }
            }
        }
    }

    private final Shard<K, V>[] shards;
    private final long shardBytes;
    private final ToLongBiFunction<K, V> weigher;

    /** @param weigher returns the estimated heap size of a key and its value; the cache adds {@link #ENTRY_BYTES} */
    public BoundedCache(long limitBytes, ToLongBiFunction<K, V> weigher) {
        this(limitBytes, weigher, 1);
    }

    /** Returns a cache of small entries that many threads write. Each of its shards has an equal part of the limit. */
    public static <K, V> BoundedCache<K, V> sharded(long limitBytes, ToLongBiFunction<K, V> weigher) {
        return new BoundedCache<>(limitBytes, weigher, Math.clamp(limitBytes / MIN_SHARD_BYTES, 1, MAX_SHARDS));
    }

    @SuppressWarnings("unchecked") // Java cannot create a generic array.
    private BoundedCache(long limitBytes, ToLongBiFunction<K, V> weigher, int shardCount) {
        this.shards = (Shard<K, V>[]) new Shard<?, ?>[shardCount];
        this.shardBytes = Math.min(limitBytes / shards.length, Integer.MAX_VALUE);
        this.weigher = weigher;
        for (int i = 0; i < shards.length; i++) {
            shards[i] = new Shard<>();
        }
    }

    private static int hash(Object key) {
        return (int) ((key.hashCode() * 0x9E3779B97F4A7C15L) >>> Integer.SIZE);
    }

    /** The high bits of a hash select the shard, and the low bits the bucket. */
    private Shard<K, V> shard(int hash) {
        return shards[(int) ((Integer.toUnsignedLong(hash) * shards.length) >>> Integer.SIZE)];
    }

    /** Returns the value of a key, or null if it is not cached. */
    public @Nullable V get(K key) {
        int hash = hash(key);
        Entry<K, V> entry = shard(hash).find(key, hash);
        if (entry == null) {
            return null;
        }
        if (!entry.wasRead) {
            entry.wasRead = true;
        }
        return entry.value;
    }

    /** Returns the value of a key, and computes and caches it if necessary. {@code load} runs without a lock, so it may wait and use this cache. */
    public V get(K key, Function<K, V> load) {
        V value = get(key);
        if (value == null) {
            value = load.apply(key);
            put(key, value);
        }
        return value;
    }

    /** Replaces the value of a key. A value that is too large for the cache is not stored, and the key then has none. */
    public void put(K key, V value) {
        int hash = hash(key);
        shard(hash).put(key, hash, value, ENTRY_BYTES + weigher.applyAsLong(key, value), shardBytes);
    }

    /** Returns the estimated heap size of all entries. */
    public long bytes() {
        long sum = 0;
        for (Shard<K, V> shard : shards) {
            sum += shard.bytes;
        }
        return sum;
    }

    /** Evicts entries until at most {@code maxBytes} remain, for an owner that is short of memory. */
    public void trimTo(long maxBytes) {
        for (Shard<K, V> shard : shards) {
            shard.trimTo(maxBytes / shards.length);
        }
    }

    /** Removes all entries. */
    public void clear() {
        trimTo(0);
    }
}
