package io.nokv.sql.exec.scan;

import io.nokv.fsmeta.api.CachedRows;
import io.nokv.fsmeta.api.TableReader;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.StagedFilter;
import io.nokv.sql.exec.column.PageBuilder;
import io.nokv.sql.exec.column.PageCondition;
import io.nokv.sql.table.RowCodec;
import java.util.Arrays;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The state that one execution keeps for all openings of a {@link StoredScan}. Not thread-safe. */
final class ScanState {
    /** Reads of this cost never use the column cache, so point queries and short scans do not pay for it. */
    private static final int FREE_COST = 512;

    private final StoredScan scan;
    /** The cost at which the reads turn to the cache. */
    final int freeCost;
    private long cost;
    private @Nullable TableReader reader;
    private @Nullable CachedRows cached;
    private long indexCost;
    private @Nullable TableReader indexReader;
    private @Nullable CachedRows cachedIndex;
    /** The last result of {@link #conditions}, and its arguments. An execution can bind some parameters again. */
    private PageCondition[] conditions = {};
    private @Nullable StagedFilter filter;
    private Object[] parameters = {};
    /** The entries that {@link BatchedLookups} has read for the current left row of a join. */
    BatchedLookups.@Nullable Found found;

    ScanState(StoredScan scan, Execution x) {
        this.scan = scan;
        this.freeCost = Math.min(FREE_COST, x.longScan());
    }

    void addCost(long rows) {
        cost += rows;
    }

    /** Returns the access to the cache, or null if the reads have been cheap so far or there is none. */
    @SuppressWarnings("ReferenceEquality") // The access belongs to one instance.
    @Nullable
    CachedRows cache(TableReader of) {
        if (cost < freeCost) {
            return null;
        }
        if (reader != of) {
            RowCodec codec = scan.codec;
            reader = of;
            cached = of.cachedRows(scan.stored, Arrays.stream(codec.wantedPositions()).map(codec::idOf).toArray(),
                    ids -> new PageBuilder(codec, ids));
        }
        return cached;
    }

    /** Counts reads of a secondary index. Returns whether they have just become as dear as those that turn to the cache. */
    boolean addIndexCost(int entries) {
        indexCost += entries;
        return indexCost >= freeCost && indexCost - entries < freeCost;
    }

    /** Opens a range of a secondary index through the cache of a single server. Returns null if the reads have been cheap so far, or that is impossible. */
    @SuppressWarnings("ReferenceEquality") // The access belongs to one instance.
    CachedRows.@Nullable Cursor scanIndex(TableReader of, byte[] from, byte @Nullable [] to) {
        if (indexCost < freeCost) {
            return null;
        }
        if (indexReader != of) {
            indexReader = of;
            cachedIndex = of.cachedEntries(scan.stored, scan.space, new int[]{CachedEntries.VALUES},
                    _ -> new CachedEntries.Values());
        }
        CachedRows.Cursor runs = cachedIndex == null ? null : cachedIndex.scan(from, to, false);
        return runs == null ? null : new CachedEntries(runs);
    }

    /** Returns the conditions of a filter that cached runs can evaluate ahead. The parts of a divided scan share them, and thus their memos. */
    @SuppressWarnings("ReferenceEquality") // A filter is identified by its place in the plan.
    PageCondition[] conditions(StagedFilter of, Execution x) {
        if (filter != of || !hasSameParameters(x.parameters())) {
            Object[] row = scan.codec.newRow();
            filter = of;
            parameters = x.parameters().clone();
            conditions = new PageCondition[of.ofRowAlone()];
            Arrays.setAll(conditions,
                    i -> new PageCondition(of.conditions()[i], of.fields()[i], of.comparisons()[i], x, row));
        }
        return conditions;
    }

    @SuppressWarnings("ReferenceEquality") // Equal values may still print differently.
    private boolean hasSameParameters(Object[] now) {
        return IntStream.range(0, now.length).allMatch(i -> now[i] == parameters[i]);
    }

    /** Returns the entries that were read ahead for the current outer row, at most once. */
    BatchedLookups.@Nullable Found takeFound(Execution x) {
        BatchedLookups.Found taken = found;
        found = null;
        return taken != null && taken.isFor(x) ? taken : null;
    }
}
