package io.nokv.fsmeta.exec.column;

import io.nokv.base.codec.Bytes;
import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.api.DirectoryCount;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Rows;
import io.nokv.fsmeta.exec.read.DirectoryCounts;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.support.BackgroundRounds;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.txn.Peers;
import io.nokv.fsmeta.txn.Span;
import io.nokv.fsmeta.txn.View;
import java.lang.System.Logger.Level;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * Fills the column cache of a cluster's node in the background with the regions that it leads, because their fragments run here. A region is due when
 * the node begins to lead it, as after a split, a move or an election, and after a load. Thread-safe.
 */
final class RegionWarmer {
    private static final System.Logger LOG = System.getLogger(RegionWarmer.class.getName());

    private final ColumnCache cache;
    private final Peers peers;
    private final BackgroundRounds rounds;
    /** The keys that are due, by their start. */
    private final ConcurrentNavigableMap<byte[], Span> due = new ConcurrentSkipListMap<>(Bytes.ORDER);
    private volatile long lastDueNanos;

    RegionWarmer(ColumnCache cache, Peers peers) {
        this.cache = cache;
        this.peers = peers;
        this.rounds = new BackgroundRounds(cache.ports.scheduler(), "region-warmer", this::round);
    }

    void start() {
        peers.whenWarmingIsDue(span -> {
            lastDueNanos = cache.nowNanos();
            due.put(span.from(), span);
            rounds.wake();
        });
    }

    private long round() {
        while (!due.isEmpty() && !rounds.isClosed()) {
            // Leaders often change several times in a row, and a load splits one region after another.
            if (cache.nowNanos() - lastDueNanos < ColumnWarmer.QUIET_NANOS) {
                return ColumnWarmer.QUIET_NANOS;
            }
            Span span = due.pollFirstEntry().getValue();
            try {
                fill(span);
            } catch (NokvException | NamespaceException e) {
                LOG.log(Level.DEBUG, "cannot fill the column cache in the background; the next scan fills it", e);
            }
        }
        return BackgroundRounds.NEVER;
    }

    /** Fills the share of each mount in some keys. */
    private void fill(Span span) {
        byte[] data = Keys.mountPrefix(Keys.SYSTEM_MOUNT + 1);
        Span rest = new Span(Bytes.ORDER.compare(span.from(), data) < 0 ? data : span.from(), span.to());
        while (!rest.isEmpty() && goesOn(span)) {
            View view = cache.runner.latest();
            long mount;
            try (View.Rows rows = view.scan(rest.from(), rest.to(), false)) {
                if (!rows.next()) {
                    return;
                }
                mount = RowKey.parse(rows.key()).mount();
            }
            long from = Math.max(Inodes.ROOT_GROUP, Keys.firstGroupFrom(mount, span.from()));
            long to = Math.min(ColumnScan.END, Keys.firstGroupReaching(mount, span.to()));
            if (from < to && hasFullPage(reads(view, mount), from, to)) {
                // A node that stores the whole mount scans all of it for its own clients.
                boolean isWhole = ColumnCache.isLocal(view, mount, Inodes.ROOT_GROUP, ColumnScan.END);
                fill(span, mount, isWhole ? Inodes.ROOT_GROUP : from, isWhole ? ColumnScan.END : to);
            }
            rest = new Span(Keys.mountPrefix(mount + 1), span.to());
        }
    }

    private boolean goesOn(Span span) {
        return !rounds.isClosed() && peers.leads(span.from()) && cache.canGrow();
    }

    private static NamespaceReads reads(View view, long mount) {
        return ColumnScan.hiding(new NamespaceReads(view, mount, "number " + mount), NamespaceReads.NONE);
    }

    /** Returns whether some groups have enough entries for a page. Fewer are scanned quickly without the cache. */
    private boolean hasFullPage(NamespaceReads reads, long from, long to) {
        long entries = 0;
        try (Rows<DirectoryCount> counts = DirectoryCounts.ofMount(reads, Inodes.directory(from),
                Inodes.directory(to))) {
            for (DirectoryCount count = counts.next(); count != null; count = counts.next()) {
                entries += count.entries();
                if (entries >= cache.pageRows) {
                    return true;
                }
            }
        }
        return false;
    }

    private void fill(Span span, long mount, long from, long to) {
        for (long position = from; position < to && goesOn(span);) {
            position = ColumnWarmer.fillStep(cache, reads(cache.runner.latest(), mount), position, to);
            cache.ports.scheduler().makeWay();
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
