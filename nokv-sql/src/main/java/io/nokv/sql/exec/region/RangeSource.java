package io.nokv.sql.exec.region;

import io.nokv.fsmeta.api.DirectoryCount;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.RegionScans;
import io.nokv.fsmeta.api.Rows;
import io.nokv.sql.exec.Cursor;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.Fragment;
import io.nokv.sql.exec.Operator;
import io.nokv.sql.exec.Pushdown;
import io.nokv.sql.exec.ReadRequest;
import io.nokv.sql.exec.ScanExtent;
import io.nokv.sql.exec.StatementFragments;
import io.nokv.sql.exec.StreamingOperator;
import io.nokv.sql.exec.column.BatchColumn;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A scan of key ranges of a built-in table that runs in the regions when this node lacks their rows, and otherwise runs as planned. */
public record RangeSource(Fragment.RangeScan scan, Fragment fragment) implements StreamingOperator {
    /** Returns {@code scan} as an operator that may run in the regions. Its residual condition must need nothing but the row and the parameters. */
    public static Operator of(Fragment.RangeScan scan, String description) {
        StatementFragments statement = StatementFragments.planned();
        return statement == null || scan.regionTable() == null
                ? scan
                : new RangeSource(scan, Fragment.of(statement, scan, scan.filters(), description));
    }

    @Override
    public List<BatchColumn> batchColumns() {
        return scan.batchColumns();
    }

    @Override
    public Cursor open(Execution x, ReadRequest read) {
        if (x.slice(scan) != null || !x.views().current().hasRegions()) {
            return scan.open(x, read);
        }
        Pushdown offer = read.pushdownTo(scan);
        Fragment chosen = offer == null ? fragment : offer.fragment();
        ScanExtent.Slice whole = scan.wholeSlice(x);
        Cursor results = FragmentResults.of(chosen, x, whole.extents().stream()
                .map(extent -> new FragmentResults.Input(whole.view(), extent,
                        inRegions(x, whole.view(), extent, chosen.reduces())))
                .toList());
        if (results == null) {
            return x.open(scan, read, scan, whole);
        }
        scan.accessPath().record(x);
        if (offer == null) {
            return results;
        }
        offer.handOver(results);
        return Cursor.empty();
    }

    private @Nullable RegionScans inRegions(Execution x, NamespaceView view, ScanExtent extent, boolean reduces) {
        RegionScans.Table table = Objects.requireNonNull(scan.regionTable());
        List<RegionScans.Range> ranges = extent.ranges();
        long points = ranges.stream().filter(range -> range.from() == range.to()).count();
        // Single inodes are looked up, not scanned. A plain listing needs no planner on the store.
        boolean isLookup = table == RegionScans.Table.INODES
                ? points > 0
                : ranges.size() == 1 && points == 1 && (table != RegionScans.Table.ENTRIES || !reduces);
        try (Rows<DirectoryCount> totals = scan.totals(x, view, extent.mount())) {
            return totals != null || isLookup || extent.names().isEmpty()
                    ? null
                    : view.inRegions(extent.mount(), table, ranges);
        } catch (NamespaceException e) {
            if (e.reason() == Reason.MOUNT_NOT_FOUND) {
                return null;
            }
            throw e;
        }
    }
}
