package io.nokv.fsmeta.exec.column;

import io.nokv.base.port.Clock;
import io.nokv.fsmeta.api.EntryBlock.Field;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import io.nokv.fsmeta.txn.WriteFeed;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * The chunks of all mounts, within a memory limit. A full cache evicts only chunks and columns that have been idle for a minute, and
 * otherwise admits nothing. Repeated scans of a larger mount therefore keep hitting the same part, whereas LRU would never hit. Thread-safe.
 */
@SuppressWarnings("EnumOrdinal") // The ordinals index arrays in memory.
public final class ColumnCache {
    /** The columns of every chunk. They are narrow, so caching them saves a second pass over the store at little cost. */
    static final Set<Field> BASE_FIELDS = Collections.unmodifiableSet(
            EnumSet.of(Field.PARENT, Field.INODE, Field.TYPE, Field.SIZE, Field.MODE, Field.UID, Field.GID));
    private static final long IDLE_NANOS = 60_000_000_000L;
    private static final long SWEEP_INTERVAL_NANOS = 1_000_000_000L;
    /** One slot of {@link GroupVersions} for this many bytes of the limit, which hold about one directory. */
    private static final int BYTES_PER_SLOT = 256;
    private static final int MIN_SLOTS = 64;
    private static final int MAX_SLOTS = 1 << 22;
    private static final int MAX_BYTES_PER_ROW = 256;

    /** The cached part of one mount. */
    static final class MountChunks {
        volatile ChunkList chunks = ChunkList.EMPTY;
        /** By the ordinal of the field. */
        final AtomicLongArray fieldUsedNanos = new AtomicLongArray(Field.values().length);
        /** The state of {@link ColumnReader}'s filling: the reads that have missed, and the group at which it continues. */
        final AtomicLong misses = new AtomicLong();
        final ReentrantLock filling = new ReentrantLock();
        long filledTo;
    }

    final int pageRows;
    private final TxnRunner runner;
    private final WriteFeed feed;
    private final Clock clock;
    private final long limitBytes;
    private final ConcurrentHashMap<Long, MountChunks> mounts = new ConcurrentHashMap<>();
    /** Guards the changes of the fields below and of the chunk lists. */
    private final ReentrantLock guard = new ReentrantLock();
    /** Null until the first chunk is cached, so that a server that does not scan pays nothing. */
    private volatile @Nullable GroupVersions versions;
    private volatile long usedBytes;
    private long sweptNanos;

    private ColumnCache(TxnRunner runner, WriteFeed feed, Clock clock, long limitBytes, int pageRows) {
        this.runner = runner;
        this.feed = feed;
        this.clock = clock;
        this.limitBytes = limitBytes;
        this.pageRows = pageRows;
        this.sweptNanos = clock.monotonicNanos();
    }

    /** Returns a cache, or null if the limit is 0 or the store does not report its writes. */
    public static @Nullable ColumnCache open(TxnRunner runner, Clock clock, long limitBytes, int pageRows) {
        WriteFeed feed = limitBytes == 0 ? null : runner.commitLog().writeFeed();
        return feed == null ? null : new ColumnCache(runner, feed, clock, limitBytes, pageRows);
    }

    public long usedBytes() {
        return usedBytes;
    }

    boolean servesVersion(long version) {
        return feed.isCompleteAt(version);
    }

    View committedView(long version) {
        return runner.viewAt(version);
    }

    long nowNanos() {
        return clock.monotonicNanos();
    }

    MountChunks of(long mount) {
        MountChunks known = mounts.get(mount);
        return known != null ? known : mounts.computeIfAbsent(mount, _ -> new MountChunks());
    }

    /** Returns the table of writes. A chunk must have been cached. */
    GroupVersions versions() {
        return Objects.requireNonNull(versions);
    }

    /** Returns whether this many more bytes and one page fit, if necessary after an eviction. */
    boolean hasRoomFor(long bytes) {
        long needed = bytes + (long) pageRows * MAX_BYTES_PER_ROW;
        if (usedBytes + needed > limitBytes) {
            evictIdle();
        }
        return usedBytes + needed <= limitBytes;
    }

    /** Caches a chunk in place of those that it overlaps, unless that exceeds the limit. */
    void publish(MountChunks mount, Chunk chunk) {
        guard.lock();
        try {
            if (versions == null) {
                versions = new GroupVersions(feed,
                        Integer.highestOneBit(Math.clamp(limitBytes / BYTES_PER_SLOT, MIN_SLOTS, MAX_SLOTS)));
            }
            ChunkList changed = mount.chunks.with(chunk);
            if (usedBytes + changed.bytes - mount.chunks.bytes <= limitBytes) {
                replace(mount, changed);
            }
        } finally {
            guard.unlock();
        }
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // The caller holds the guard.
    private void replace(MountChunks mount, ChunkList chunks) {
        usedBytes += chunks.bytes - mount.chunks.bytes;
        mount.chunks = chunks;
    }

    private void evictIdle() {
        guard.lock();
        try {
            long now = clock.monotonicNanos();
            if (now - sweptNanos >= SWEEP_INTERVAL_NANOS) {
                sweptNanos = now;
                mounts.values().forEach(mount -> evictIdle(mount, now));
            }
        } finally {
            guard.unlock();
        }
    }

    private void evictIdle(MountChunks mount, long now) {
        List<Chunk> kept = new ArrayList<>();
        for (Chunk chunk : mount.chunks.all()) {
            if (now - chunk.usedNanos < IDLE_NANOS) {
                Set<Field> used = EnumSet.copyOf(chunk.fields);
                used.removeIf(field -> !BASE_FIELDS.contains(field)
                        && now - mount.fieldUsedNanos.get(field.ordinal()) >= IDLE_NANOS);
                kept.add(used.equals(chunk.fields) ? chunk : chunk.withOnly(used));
            }
        }
        replace(mount, ChunkList.of(kept));
    }
}
