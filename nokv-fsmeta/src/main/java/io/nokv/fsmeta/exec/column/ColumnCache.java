package io.nokv.fsmeta.exec.column;

import io.nokv.base.port.Ports;
import io.nokv.base.vfs.Vfs;
import io.nokv.fsmeta.api.EntryBlock.Field;
import io.nokv.fsmeta.exec.support.ExecutorOptions;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.txn.LocalStamp;
import io.nokv.fsmeta.txn.Peers;
import io.nokv.fsmeta.txn.RemoteReads;
import io.nokv.fsmeta.txn.Span;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import io.nokv.fsmeta.txn.WriteFeed;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The chunks of all mounts and the pages of their permanent tables, within limits of memory and disk space. When the memory is full, the cache evicts only chunks and columns that have
 * been idle for a minute, and otherwise admits nothing. Repeated scans of a larger mount therefore keep hitting the same part, whereas LRU would
 * never hit. They read the other part from its files. Thread-safe.
 */
public final class ColumnCache implements AutoCloseable {
    /** The columns of every chunk. They are narrow, so caching them saves a second pass over the store at little cost. */
    static final int BASE_FIELDS = FieldMasks
            .of(EnumSet.of(Field.PARENT, Field.INODE, Field.TYPE, Field.SIZE, Field.MODE, Field.UID, Field.GID));
    private static final long IDLE_NANOS = 60_000_000_000L;
    private static final long SWEEP_INTERVAL_NANOS = 1_000_000_000L;
    /** One slot of {@link GroupVersions} for this many bytes of the limit, which hold about one directory. */
    private static final int BYTES_PER_SLOT = 256;
    private static final int MIN_SLOTS = 64;
    private static final int MAX_SLOTS = 1 << 22;
    private static final int MAX_BYTES_PER_ROW = 256;
    /** One file for this many bytes of the limit, so that the summaries of the pages add about a fifth to it at most. */
    private static final int BYTES_PER_FILE = 2_048;
    private static final int MIN_FILES = 1_024;

    final int pageRows;
    final Ports ports;
    final TxnRunner runner;
    /** Null in a cluster. */
    final @Nullable WriteFeed feed;
    /** Set whenever the list of chunks changes. */
    final AtomicBoolean isChanged = new AtomicBoolean();
    final RowSegments tables;
    private final @Nullable ColumnFiles files;
    private final long limitBytes;
    private final ConcurrentHashMap<Long, MountChunks> mounts = new ConcurrentHashMap<>();
    /** Guards the changes of the fields below, of the chunk lists and of the resident columns. It is never held during I/O. */
    private final ReentrantLock guard = new ReentrantLock();
    /** Null until the first chunk is cached, so that a server that does not scan pays nothing. */
    private volatile @Nullable WriteTracker writes;
    private volatile long usedBytes;
    private volatile long sweptNanos;
    private @Nullable ColumnPersistence persistence;
    private @Nullable ColumnWarmer warmer;
    /** Null on a single server. */
    private @Nullable RegionWarmer regionWarmer;
    private final MemoryLoan loan;

    private ColumnCache(TxnRunner runner, Ports ports, ExecutorOptions options, boolean hasFiles) {
        this.runner = runner;
        this.feed = runner.commitLog().writeFeed();
        this.ports = ports;
        this.limitBytes = options.columnCacheBytes();
        this.loan = new MemoryLoan(limitBytes);
        this.pageRows = options.columnPageRows();
        this.tables = new RowSegments(this, limitBytes / 2);
        this.files = hasFiles
                ? new ColumnFiles(ports.vfs(), options.columnFileBytes(),
                        Math.max(MIN_FILES, limitBytes / BYTES_PER_FILE))
                : null;
        this.sweptNanos = ports.clock().monotonicNanos();
    }

    /** Returns a cache with the valid files of earlier runs, or null if the memory limit is 0 or this process stores no rows. */
    public static @Nullable ColumnCache open(TxnRunner runner, Ports ports, ExecutorOptions options) {
        LocalStamp stamp = runner.localStamp();
        if (options.columnCacheBytes() == 0 || (stamp == null && runner.commitLog().writeFeed() == null)) {
            return null;
        }
        ColumnCache cache = new ColumnCache(runner, ports, options, stamp != null && options.columnFileBytes() > 0);
        cache.warmer = new ColumnWarmer(cache);
        if (stamp != null && cache.files != null) {
            // The markers are read first, because the persistence deletes the files that it does not know.
            cache.warmer.resume(cache.files);
            cache.persistence = ColumnPersistence.start(cache, cache.files, stamp);
            cache.warmer.start();
        }
        Peers peers = runner.peers();
        if (peers != null) {
            cache.regionWarmer = new RegionWarmer(cache, peers);
            cache.regionWarmer.start();
        }
        return cache;
    }

    /** Deletes the files of earlier runs from a data directory whose cache may use no disk space. The caller must have locked the directory. */
    public static void deleteAllFiles(Vfs vfs) {
        new ColumnFiles(vfs, 0, 0).deleteAll();
    }

    /** Notes that a commit of this node has added entries to a mount. After a load, the cache fills itself. */
    public void grew(long mount, String mountName, long entries) {
        Objects.requireNonNull(warmer).grew(mount, mountName, entries);
    }

    /** Lends the unused memory to another cache. The borrower receives each new amount, and must not wait. */
    public void lendTo(LongConsumer borrower) {
        guard.lock();
        try {
            loan.start(borrower, usedBytes);
        } finally {
            guard.unlock();
        }
    }

    /** Leaves the filling after a load to the next process. */
    public void postponeFills() {
        Objects.requireNonNull(warmer).postpone();
    }

    /** Waits for the filling that is due. */
    public void awaitFilled() {
        Objects.requireNonNull(warmer).await();
        if (regionWarmer != null) {
            regionWarmer.await();
        }
    }

    boolean servesVersion(long version) {
        return feed == null || feed.isCompleteAt(version);
    }

    /** Returns false if this node is part of a cluster, and lacks some of a range of groups. */
    static boolean isLocal(View view, long mount, long from, long to) {
        RemoteReads remote = view.remote();
        return remote == null || remote.regions() == null
                || !remote.isRemote(List.of(new Span(Keys.groupPrefix(mount, from), Keys.groupPrefix(mount, to))));
    }

    long nowNanos() {
        return ports.clock().monotonicNanos();
    }

    MountChunks of(long mount) {
        MountChunks known = mounts.get(mount);
        return known != null ? known : mounts.computeIfAbsent(mount, MountChunks::new);
    }

    Collection<MountChunks> mounts() {
        return mounts.values();
    }

    /** Returns the tracker of writes. A chunk must have been cached. */
    WriteTracker writes() {
        return Objects.requireNonNull(writes);
    }

    /** Returns the tracker of writes, and starts it if necessary. */
    WriteTracker startWrites() {
        guard.lock();
        try {
            if (writes == null) {
                writes = new WriteTracker(runner.commitLog(), ports.scheduler(),
                        Integer.highestOneBit(Math.clamp(limitBytes / BYTES_PER_SLOT, MIN_SLOTS, MAX_SLOTS)));
            }
            return writes();
        } finally {
            guard.unlock();
        }
    }

    /** Returns a generous size of one page. This much stays free, so that stale pages can be replaced. */
    long pageBytes() {
        return (long) pageRows * MAX_BYTES_PER_ROW;
    }

    /** Subscribes the tables to the writes of a single server. */
    void subscribeTables(RowSegments segments) {
        guard.lock();
        try {
            segments.subscribe(Objects.requireNonNull(feed));
        } finally {
            guard.unlock();
        }
    }

    void accountTables(long bytes) {
        guard.lock();
        try {
            account(bytes);
        } finally {
            guard.unlock();
        }
    }

    /** Returns whether this many more bytes of entries and one page fit into memory, if necessary after an eviction. Tables yield even if they are in use. */
    boolean hasRoomFor(long bytes) {
        if (hasFreeRoomFor(bytes)) {
            return true;
        }
        tables.removeIf(_ -> usedBytes + bytes + pageBytes() > limitBytes);
        return usedBytes + bytes + pageBytes() <= limitBytes;
    }

    /** Works like {@link #hasRoomFor}, but evicts only what is idle. */
    boolean hasFreeRoomFor(long bytes) {
        long needed = bytes + pageBytes();
        if (usedBytes + needed > limitBytes) {
            evictIdle();
        }
        return usedBytes + needed <= limitBytes;
    }

    /** Returns whether another page fits into memory or onto the disk. */
    boolean canGrow() {
        return hasRoomFor(0) || (files != null && files.hasRoomFor(pageBytes()));
    }

    /** Writes a page to a file, or returns null. The caller must publish or {@linkplain #deleteFiles delete} it. */
    @Nullable
    PageFile store(ColumnPage page) {
        return files == null ? null : files.write(page);
    }

    void deleteFiles(List<CachedPage> pages) {
        for (CachedPage page : pages) {
            if (files != null && page.file != null) {
                files.delete(page.file);
            }
        }
    }

    /**
     * Returns a page with the given fields, and with its names if requested. It keeps what it reads from the file if the memory has room.
     *
     * @param loaded the part of the page that the caller has
     * @return null if the columns were evicted and there is no readable file
     */
    @Nullable
    ColumnPage read(CachedPage page, @Nullable ColumnPage loaded, int fields, boolean withNames) {
        if (loaded != null && loaded.has(fields, withNames)) {
            return loaded;
        }
        ColumnPage read = files == null || page.file == null ? null : files.read(page, loaded, fields, withNames);
        if (read != null && hasRoomFor(read.bytes() - page.residentBytes())) {
            guard.lock();
            try {
                if (!page.isDropped && usedBytes + read.bytes() - page.residentBytes() <= limitBytes) {
                    setResident(page, read);
                }
            } finally {
                guard.unlock();
            }
        }
        return read;
    }

    private void setResident(CachedPage page, @Nullable ColumnPage columns) {
        account(-page.residentBytes());
        page.resident = columns;
        account(page.residentBytes());
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // The caller holds the guard.
    private void account(long bytes) {
        usedBytes += bytes;
        loan.adjust(usedBytes);
    }

    /** Caches a chunk in place of those that it overlaps, unless it needs more memory than is left. */
    void publish(MountChunks mount, Chunk chunk) {
        WriteTracker tracker = startWrites();
        List<Chunk> removed = List.of(chunk);
        guard.lock();
        try {
            List<Chunk> replaced = mount.chunks.overlapping(chunk);
            long room = limitBytes - usedBytes + replaced.stream().mapToLong(Chunk::residentBytes).sum();
            if (chunk.isStored && chunk.residentBytes() > room) {
                chunk.pages.forEach(page -> page.resident = null);
            }
            if (chunk.residentBytes() <= room) {
                tracker.begin(mount, chunk);
                replaced.forEach(this::release);
                account(chunk.residentBytes());
                mount.chunks = mount.chunks.with(chunk);
                isChanged.set(true);
                removed = replaced;
            }
        } finally {
            guard.unlock();
        }
        removed.forEach(gone -> deleteFiles(gone.pages));
    }

    private void release(Chunk chunk) {
        account(-chunk.residentBytes());
        chunk.pages.forEach(page -> page.isDropped = true);
    }

    /** Removes the chunks of a mount that match a condition, which must not wait. */
    void removeIf(MountChunks mount, Predicate<Chunk> condition) {
        List<Chunk> removed = new ArrayList<>();
        guard.lock();
        try {
            List<Chunk> kept = new ArrayList<>();
            mount.chunks.all().forEach(chunk -> (condition.test(chunk) ? removed : kept).add(chunk));
            if (!removed.isEmpty()) {
                removed.forEach(this::release);
                mount.chunks = ChunkList.of(kept);
                isChanged.set(true);
            }
        } finally {
            guard.unlock();
        }
        removed.forEach(gone -> deleteFiles(gone.pages));
    }

    void evictIdle() {
        long now = nowNanos();
        if (now - sweptNanos < SWEEP_INTERVAL_NANOS) {
            return;
        }
        sweptNanos = now;
        tables.removeIf(segment -> now - segment.usedNanos >= IDLE_NANOS);
        for (MountChunks mount : mounts.values()) {
            removeIf(mount, chunk -> (files == null || !chunk.isStored) && now - chunk.usedNanos >= IDLE_NANOS);
            evictColumns(mount, now);
        }
    }

    private void evictColumns(MountChunks mount, long now) {
        int used = BASE_FIELDS;
        for (int field = 0; field < FieldMasks.FIELD_COUNT; field++) {
            used |= now - mount.fieldUsedNanos.get(field) < IDLE_NANOS ? 1 << field : 0;
        }
        guard.lock();
        try {
            List<Chunk> kept = new ArrayList<>();
            for (Chunk chunk : mount.chunks.all()) {
                boolean isIdle = chunk.isStored && now - chunk.usedNanos >= IDLE_NANOS;
                for (CachedPage page : chunk.pages) {
                    ColumnPage resident = page.resident;
                    if (resident != null) {
                        setResident(page, isIdle ? null : resident.withOnly(used, true));
                    }
                }
                kept.add(chunk.isStored || FieldMasks.containsAll(used, chunk.fields)
                        ? chunk
                        : new Chunk(chunk.from, chunk.to, chunk.version, chunk.fields & used, chunk.pages,
                                chunk.usedNanos));
            }
            mount.chunks = ChunkList.of(kept);
        } finally {
            guard.unlock();
        }
    }

    /** Saves the manifest for the next start. Call it before the store closes. */
    @Override
    public void close() {
        Objects.requireNonNull(warmer).close();
        if (regionWarmer != null) {
            regionWarmer.close();
        }
        if (persistence != null) {
            warmer.saveUnfinished(Objects.requireNonNull(files));
            persistence.close();
        }
    }
}
