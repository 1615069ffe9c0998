package io.nokv.fsmeta.exec.totals;

import io.nokv.base.codec.Bytes;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.memory.BoundedCache;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.usage.DirectoryTotals;
import io.nokv.fsmeta.record.usage.TotalsPage;
import io.nokv.fsmeta.txn.View;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.BiConsumer;

/** The totals of the directories of one mount at one version: the pages of a checkpoint, and a layer with the later changes. Not thread-safe. */
public final class TotalsView {
    private static final long MAX_CACHED_BYTES = 6 << 20;
    /** The heap size of a page's number and of its array header. */
    private static final int PAGE_OVERHEAD_BYTES = 40;

    /** The reads of the mount at a version at which its pages show the layer's checkpoint. */
    private final NamespaceReads pages;
    private final TotalsLayer layer;
    /** The pages that were read, by number; no bytes for a missing one. */
    private final BoundedCache<Long, byte[]> cached;

    TotalsView(NamespaceReads pages, TotalsLayer layer) {
        this(pages, layer, new BoundedCache<>(MAX_CACHED_BYTES, (_, page) -> PAGE_OVERHEAD_BYTES + page.length));
    }

    private TotalsView(NamespaceReads pages, TotalsLayer layer, BoundedCache<Long, byte[]> cached) {
        this.pages = pages;
        this.layer = layer;
        this.cached = cached;
    }

    long mount() {
        return pages.mount;
    }

    long version() {
        return layer.version;
    }

    TotalsLayer layer() {
        return layer;
    }

    /** Returns {@link DirectoryTotals#NONE} for a directory that does not exist. */
    public DirectoryTotals find(long directory) {
        DirectoryTotals changed = layer.find(directory);
        if (changed != null) {
            return changed;
        }
        long number = TotalsPage.number(directory);
        byte[] page = cached.get(number,
                _ -> Objects.requireNonNullElse(pages.view.get(Keys.totalsPage(pages.mount, number)), Bytes.EMPTY));
        try {
            return page.length == 0 ? DirectoryTotals.NONE : TotalsPage.find(page, directory);
        } catch (NokvException e) {
            throw e.code() == FailureCode.CORRUPTION ? damaged("page " + number + " cannot be decoded") : e;
        }
    }

    /** Reads the pages of these directories in one batch. */
    void prefetch(List<Long> directories) {
        TreeSet<Long> missing = new TreeSet<>();
        for (Long directory : directories) {
            Long number = TotalsPage.number(directory);
            if (cached.get(number) == null && layer.find(directory) == null) {
                missing.add(number);
            }
        }
        if (!missing.isEmpty()) {
            for (byte[] row : pages.view
                    .multiGet(missing.stream().map(number -> Keys.totalsPage(pages.mount, number)).toList())) {
                cached.put(missing.removeFirst(), row == null ? Bytes.EMPTY : row);
            }
        }
    }

    TotalsView withCommitted(DirectoryDeltas deltas, long changedAt, long version, long commits) {
        return new TotalsView(pages, layer.advance(Propagation.run(this, deltas), changedAt, version, commits), cached);
    }

    TotalsView withUncommitted(DirectoryDeltas deltas) {
        return new TotalsView(pages, layer.cover(Propagation.run(this, deltas)), cached);
    }

    /** Passes every directory with its totals, in any order. It may include directories with {@link DirectoryTotals#NONE}. */
    public void forEach(BiConsumer<Long, DirectoryTotals> action) {
        Map<Long, DirectoryTotals> changed = layer.flatten();
        changed.forEach(action);
        try (View.Rows rows = pages.view.scan(Keys.totalsPage(pages.mount, 1),
                Keys.kindEnd(pages.mount, Keys.MOUNT_GROUP, RowKind.TOTALS), false)) {
            while (rows.next()) {
                long page = ((RowKey.Totals) RowKey.parse(rows.key())).page();
                DirectoryTotals[] slots = TotalsPage.decode(page, rows.value());
                for (int slot = 0; slot < slots.length; slot++) {
                    if (!changed.containsKey(TotalsPage.directory(page, slot))) {
                        action.accept(TotalsPage.directory(page, slot), slots[slot]);
                    }
                }
            }
        }
    }

    NokvException damaged(String what) {
        return pages.damaged("the subtree totals are damaged: " + what + "; run nokv quota check --repair");
    }
}
