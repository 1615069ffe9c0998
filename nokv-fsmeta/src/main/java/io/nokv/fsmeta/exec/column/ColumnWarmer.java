package io.nokv.fsmeta.exec.column;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.base.error.NokvException;
import io.nokv.base.vfs.Vfs;
import io.nokv.base.vfs.VfsIo;
import io.nokv.fsmeta.api.EntryBlock.Field;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView.EntryRange;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.read.ScanMemory;
import io.nokv.fsmeta.exec.support.BackgroundRounds;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.txn.Peers;
import io.nokv.fsmeta.txn.Span;
import io.nokv.fsmeta.txn.View;
import java.lang.System.Logger.Level;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Fills the column cache in the background after an import or a load, so that the first scan need not read the store. It recognizes them by their
 * transactions, which add many entries each, and starts when they have ended. A process that stops first, such as a command that loads a data
 * directory, leaves a marker file for each such mount, and the next process continues. Thread-safe.
 */
final class ColumnWarmer {
    private static final System.Logger LOG = System.getLogger(ColumnWarmer.class.getName());
    /** Smaller transactions are ordinary changes, so a server that never loads or scans still pays nothing for the cache. */
    private static final int MIN_TRANSACTION_ENTRIES = 32;
    /** Fewer new entries are scanned quickly without the cache. */
    private static final int MIN_PAGES = 16;
    static final long QUIET_NANOS = 2_000_000_000L;
    /** A marker is named after the mount's number, and contains its name. */
    private static final Pattern MARKER = Pattern.compile("fill-([0-9]{1,18})");
    /** The pages of one step, which reads one version. */
    private static final int PAGES_PER_STEP = 8;

    /** The columns of a report on space and age. A query that needs any missing column reads every row again. */
    private static final int REPORT_FIELDS = ColumnCache.BASE_FIELDS
            | FieldMasks.of(EnumSet.of(Field.LINK_COUNT, Field.ATIME,
                    Field.MTIME, Field.ALLOCATED_BYTES, Field.OWNER_NAME, Field.GROUP_NAME, Field.MOUNT_POINT,
                    Field.UNREAD, Field.EXCLUDED));

    /** The entries that large transactions have added to a mount since it was last filled. */
    private static final class Growth {
        private final String mountName;
        private final AtomicLong entries = new AtomicLong();
        private volatile long lastNanos;
        /** The group at which an interrupted fill continues. Only the background task uses it. */
        private long position;

        Growth(String mountName) {
            this.mountName = mountName;
        }
    }

    private final ColumnCache cache;
    private final BackgroundRounds rounds;
    private final Map<Long, Growth> mounts = new ConcurrentSkipListMap<>();
    private volatile boolean isPostponed;

    ColumnWarmer(ColumnCache cache) {
        this.cache = cache;
        this.rounds = new BackgroundRounds(cache.ports.scheduler(), "column-warmer", this::round);
    }

    /** Takes over the fills that the previous process has not finished. */
    void resume(ColumnFiles files) {
        Vfs vfs = cache.ports.vfs();
        try {
            for (String file : vfs.exists(ColumnFiles.DIRECTORY)
                    ? vfs.list(ColumnFiles.DIRECTORY)
                    : List.<String>of()) {
                Matcher marker = MARKER.matcher(file);
                if (marker.matches()) {
                    Growth growth = new Growth(
                            new String(VfsIo.readAll(vfs, ColumnFiles.DIRECTORY + "/" + file), UTF_8));
                    growth.entries.set(dueEntries());
                    // The start of the server and short commands come first.
                    growth.lastNanos = cache.nowNanos() + QUIET_NANOS;
                    mounts.put(Long.parseLong(marker.group(1)), growth);
                }
            }
        } catch (NokvException e) {
            files.warn("cannot read the column cache; the next scan fills it", e);
        }
    }

    /** Starts the fills of {@link #resume}. */
    void start() {
        if (!mounts.isEmpty()) {
            rounds.wake();
        }
    }

    /** Leaves all fills to the next process. */
    void postpone() {
        isPostponed = true;
    }

    /** Writes the markers for {@link #resume}, after {@link #close}. */
    void saveUnfinished(ColumnFiles files) {
        Vfs vfs = cache.ports.vfs();
        try {
            mounts.forEach((mount, growth) -> {
                if (isDue(growth.entries.get())) {
                    vfs.makeDirectories(ColumnFiles.DIRECTORY);
                    VfsIo.replace(vfs, ColumnFiles.DIRECTORY, "fill-" + mount, growth.mountName.getBytes(UTF_8));
                }
            });
        } catch (NokvException e) {
            files.warn("cannot save the column cache, so large queries may be slower after the next start", e);
        }
    }

    void grew(long mount, String mountName, long entries) {
        if (entries >= MIN_TRANSACTION_ENTRIES) {
            Growth growth = mounts.computeIfAbsent(mount, _ -> new Growth(mountName));
            growth.lastNanos = cache.nowNanos();
            long before = growth.entries.getAndAdd(entries);
            if (!isDue(before) && isDue(before + entries)) {
                rounds.wake();
            }
        }
    }

    private boolean isDue(long entries) {
        return entries >= dueEntries();
    }

    private long dueEntries() {
        return (long) MIN_PAGES * cache.pageRows;
    }

    private long round() {
        long dueNanos = BackgroundRounds.NEVER;
        if (isPostponed) {
            return dueNanos;
        }
        for (Map.Entry<Long, Growth> mount : mounts.entrySet()) {
            Growth growth = mount.getValue();
            long entries = growth.entries.get();
            if (isDue(entries) && fill(mount.getKey(), growth)) {
                growth.entries.addAndGet(-entries);
            }
            if (isDue(growth.entries.get())) {
                dueNanos = QUIET_NANOS;
            }
        }
        return dueNanos;
    }

    /** Returns false if it has stopped early, because the load goes on or the cache is closing. */
    private boolean fill(long mount, Growth growth) {
        while (growth.position != ColumnScan.END) {
            if (rounds.isClosed() || cache.nowNanos() - growth.lastNanos < QUIET_NANOS) {
                // Cached chunks are skipped cheaply, and the load may change some of them.
                growth.position = 0;
                return false;
            }
            try {
                View view = cache.runner.latest();
                if (!cache.servesVersion(view.version())) {
                    // A large transaction is still being converted to row versions.
                    return false;
                }
                Peers peers = cache.runner.peers();
                if (growth.position == 0 && peers != null) {
                    peers.requestWarming(Span.ofPrefix(Keys.mountPrefix(mount)));
                }
                growth.position = step(new NamespaceReads(view, mount, growth.mountName), growth.position);
            } catch (NokvException | NamespaceException e) {
                LOG.log(Level.DEBUG, "cannot fill the column cache in the background; the next scan fills it", e);
                break;
            }
            cache.ports.scheduler().makeWay();
        }
        growth.position = 0;
        return true;
    }

    /** Returns the group at which to continue. */
    private long step(NamespaceReads reads, long from) {
        if (!cache.canGrow() || !ColumnCache.isLocal(reads.view, reads.mount, Inodes.ROOT_GROUP, ColumnScan.END)) {
            return ColumnScan.END;
        }
        return fillStep(cache, reads, from, ColumnScan.END);
    }

    /** Caches a few pages of some groups that this node stores, and returns the group at which to continue. */
    static long fillStep(ColumnCache cache, NamespaceReads reads, long from, long to) {
        try (ColumnScan scan = new ColumnScan(cache, ColumnScan.hiding(reads, NamespaceReads.NONE),
                new EntryRange(Inodes.directory(from), null, Inodes.directory(to), null),
                FieldMasks.fields(REPORT_FIELDS), new ScanMemory.Spare())) {
            return scan.fill((long) PAGES_PER_STEP * cache.pageRows);
        }
    }

    /** Runs the work that is due, and waits for it. */
    void await() {
        rounds.wake();
        rounds.await();
    }

    void close() {
        rounds.close();
    }
}
