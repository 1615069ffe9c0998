package io.nokv.fsmeta.exec.totals;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.record.usage.DirectoryTotals;
import io.nokv.fsmeta.record.usage.TotalsHeader;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The computation of one mount's totals at a version, from its pages, this node's cache and the change log. Thread-safe. */
public final class TotalsReader {
    /** A checkpoint, and a version at which the pages show it. */
    private record Located(long checkpoint, long pagesAt) {}

    private final TxnRunner runner;
    private final long mount;
    private final String name;
    final TotalsCache cache = new TotalsCache();
    private volatile Located lastLocated = new Located(0, 0);
    private volatile @Nullable TotalsLayer lastStored;

    TotalsReader(TxnRunner runner, long mount, String name) {
        this.runner = runner;
        this.mount = mount;
        this.name = name;
    }

    /** Returns the totals at the version of a view without using a cache, or null if the mount has none that readers could use. */
    public static @Nullable TotalsView stored(TxnRunner runner, View view, long mount, String name) {
        StoredHeader header = StoredHeader.read(view, mount);
        if (header == null || !header.value().isBuilt()) {
            return null;
        }
        TotalsReader reader = new TotalsReader(runner, mount, name);
        try {
            return reader.advance(reader.closest(view, header.value(), view.version()), view.version(), Long.MAX_VALUE,
                    () -> {});
        } catch (NokvException e) {
            if (e.code() != FailureCode.VERSION_TOO_OLD) {
                throw e;
            }
            return null;
        }
    }

    /** Returns the totals that are closest to {@code version} and not after it, without reading the log. The header is that of the view. */
    TotalsView closest(View view, TotalsHeader header, long version) {
        return new TotalsView(
                new NamespaceReads(header.pagesAt() == 0 ? view : runner.viewAt(header.pagesAt()), mount, name),
                cache.closest(header.checkpoint(), version));
    }

    /**
     * Applies the log up to {@code version}. Returns null if it has a large commit, or if too many directories have changed.
     *
     * @throws NokvException VERSION_TOO_OLD if the log has expired
     */
    @Nullable
    TotalsView advance(TotalsView start, long version, long maxDirectories, Runnable tick) {
        if (start.version() >= version) {
            return start;
        }
        long room = maxDirectories - start.layer().size();
        if (room <= 0) {
            return null;
        }
        LogTail tail = new LogTail(start);
        LogTail.read(runner, List.of(tail), version, room, tick);
        TotalsView result = tail.apply();
        cache.add(result.layer());
        return result.version() == version ? result : null;
    }

    /** Returns the totals that were stored for a snapshot at the version of {@code view}, or null. They do not need the log. */
    @Nullable
    TotalsView ofSnapshot(View view) {
        long version = view.version();
        TotalsLayer layer = lastStored;
        if (layer == null || layer.version != version) {
            Map<Long, DirectoryTotals> changed = SnapshotTotals.load(runner.latest(), mount, version);
            if (changed == null) {
                return version < runner.history().safePoint() ? null : atCheckpoint(version);
            }
            layer = TotalsLayer.empty(version).cover(changed);
            lastStored = layer;
        }
        return new TotalsView(new NamespaceReads(view, mount, name), layer);
    }

    /**
     * Returns the totals from the checkpoint that was taken at exactly {@code version}, or null if there is none. A snapshot that keeps all later versions
     * has such a checkpoint. It was committed after the snapshot, so this searches the later versions of the header.
     */
    private @Nullable TotalsView atCheckpoint(long version) {
        Located located = lastLocated;
        if (located.checkpoint != version) {
            located = new Located(version, search(version));
            lastLocated = located;
        }
        return located.pagesAt == 0
                ? null
                : new TotalsView(new NamespaceReads(runner.viewAt(located.pagesAt), mount, name),
                        TotalsLayer.empty(version));
    }

    private long search(long checkpoint) {
        long low = checkpoint;
        long high = runner.readVersion();
        while (low <= high) {
            long middle = low + (high - low) / 2;
            StoredHeader header = StoredHeader.read(runner.viewAt(middle), mount);
            if (header != null && header.value().checkpoint() == checkpoint) {
                return header.value().pagesAt() == 0 ? middle : header.value().pagesAt();
            }
            // A build that is in progress started after the checkpoint or before it; assume the first.
            if (header != null && (!header.value().isBuilt() || header.value().checkpoint() > checkpoint)) {
                high = Math.min(middle, header.version()) - 1;
            } else {
                low = middle + 1;
            }
        }
        return 0;
    }
}
