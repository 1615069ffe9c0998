package io.nokv.sql.exec.tree;

import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.EntryBlock;
import io.nokv.fsmeta.api.EntryBlock.Field;
import io.nokv.fsmeta.api.Rows;
import io.nokv.sql.catalog.FileRow;
import io.nokv.sql.exec.AccessPath;
import io.nokv.sql.exec.BatchCursor;
import io.nokv.sql.exec.Cursor;
import io.nokv.sql.exec.Division;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.Fragment;
import io.nokv.sql.exec.ReadRequest;
import io.nokv.sql.exec.StreamingOperator;
import io.nokv.sql.exec.bounds.PathRange;
import io.nokv.sql.exec.column.BlockConditions;
import io.nokv.sql.exec.column.BlockConditions.Condition;
import io.nokv.sql.exec.column.EntryRows;
import io.nokv.sql.exec.scan.PathConditions;
import io.nokv.sql.exec.scan.ScannedTree;
import io.nokv.sql.expr.TextOrder;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * The visible files below a directory that pass a filter, in the order of their paths. It starts as a walk. When its {@link Rule} says so, it scans the tree
 * instead and sorts the paths of the matches. If the scan finds too many, the walk continues.
 */
public final class SwitchingWalk implements Rows<FileRow>, FileWalk.Filter {
    /** Each match costs a lookup for every level of its path. */
    private static final int MAX_MATCHES = 8_192;

    /** The number of remote entries that a walk reads for a statement with a limit, and the ratio of them to the matches above which it ends. */
    private static final int REMOTE_ENTRIES = 1_024;
    private static final int REMOTE_ENTRIES_PER_MATCH = 16;

    /** The decision to switch to the scan, from the numbers of entries so far. */
    public interface Rule {
        boolean switches(long visited, long matched);
    }

    private final FileScan.Target at;
    private final Execution x;
    private final ScannedTree tree;
    private final String prefix;
    private final TreeScan scan;
    private final List<Condition> bound;
    private final long maxDepth;
    private final Rule rule;
    /** The directory whose entry is being tested. */
    private @Nullable BlockListing listing;
    private @Nullable Rows<FileRow> rows;
    private Map<String, Long> roots = Map.of();
    private long visited;
    private long matched;
    /** The matches of a successful scan, until they replace the walk. */
    private @Nullable List<Entry> scanned;
    private boolean hasScanned;
    private String last = "";

    private SwitchingWalk(FileScan.Target at, ScannedTree tree, String prefix, TreeScan scan, Rule rule) {
        PathConditions onPaths = scan.pathConditions(at.execution());
        this.at = at;
        this.tree = tree;
        this.prefix = prefix;
        this.x = at.execution();
        this.scan = scan;
        this.bound = onPaths == null
                ? BlockConditions.bind(scan.filter().onEntries(), x, at.mount())
                : onPaths.bind(x, at.mount(), _ -> Objects.requireNonNull(listing).path());
        this.maxDepth = onPaths == null ? Long.MAX_VALUE : onPaths.bounds().maxDepth(x);
        this.rule = rule;
    }

    /**
     * Returns a finder of the files that pass a filter.
     *
     * @param scan a scan with the filter and the columns of the walk
     * @param rule takes the rule that suits the place of the rows, or null for the usual one
     * @param plain serves the executions in which the prefix is not that of a directory
     */
    public static FileScan.Finder finder(TreeScan scan, BiFunction<Execution, @Nullable Rule, Rule> rule,
            FileScan.Finder plain) {
        return at -> {
            ScannedTree tree = ScannedTree.of(at.view(), at.mount());
            String text = scan.prefix(tree, at.execution());
            boolean filters = !scan.filter().onEntries().isEmpty() || scan.pathConditions(at.execution()) != null;
            return text != null && (scan.filter().prefix() == null || tree.coversDirectory(text))
                    ? new SwitchingWalk(at, tree, text, scan,
                            rule.apply(at.execution(), filters ? clusterRule(tree, scan) : null))
                    : plain.open(at);
        };
    }

    /**
     * Returns the rule for a cluster, or null for the usual one. A walk fetches every remote entry, whereas the regions of a scan send only the
     * matches. Only a limit can make the walk cheaper.
     */
    private static @Nullable Rule clusterRule(ScannedTree tree, TreeScan scan) {
        Fragment fragment = scan.fragment();
        if (fragment == null || !tree.view().hasRegions() || !tree.hasPrivilege()) {
            return null;
        }
        if (!fragment.statement().hasLimit()) {
            return (_, _) -> true;
        }
        return tree.hasRemoteRegions()
                ? (visited, matched) -> visited >= REMOTE_ENTRIES && matched * REMOTE_ENTRIES_PER_MATCH < visited
                : null;
    }

    @Override
    public boolean accepts(BlockListing current) {
        listing = current;
        boolean holds = at.accepts(bound, current);
        visited++;
        matched += holds ? 1 : 0;
        return holds;
    }

    /** Scans once the rule says so, and ends the walks of all roots if that succeeds. */
    @Override
    public boolean ends() {
        if (!hasScanned && rule.switches(visited, matched)) {
            hasScanned = true;
            scanned = scanAll();
            if (scanned == null) {
                AccessPath.WALK.record(x);
            }
        }
        return scanned != null;
    }

    @Override
    public @Nullable FileRow next() {
        if (rows == null) {
            roots = prefix.equals("/") ? at.reader().roots() : ScanRoots.of(tree, prefix, x).byPath();
            boolean scansFirst = rule.switches(0, 0);
            rows = scansFirst && ends()
                    ? FileRows.of(List.of())
                    : FileScan.walk(at, roots, PathRange.ALL, at.walkOptions(this, null, maxDepth));
            if (!scansFirst) {
                AccessPath.WALK.record(x);
            }
        }
        FileRow row = rows.next();
        if (scanned != null) {
            rows.close();
            rows = FileRows.of(at.reader().rowsOf(scanned, at.columns()).stream()
                    .filter(each -> TextOrder.compare(each.path(), last) > 0)
                    .sorted(Comparator.comparing(FileRow::path, TextOrder::compare)).toList());
            scanned = null;
            row = rows.next();
        }
        last = row == null ? last : row.path();
        return row;
    }

    /** Returns all matches, or null if there are too many. */
    private @Nullable List<Entry> scanAll() {
        List<Long> directories = List.copyOf(roots.values());
        StreamingOperator entries = (in, request) -> scan.open(in, tree, directories, request);
        AtomicInteger found = new AtomicInteger();
        List<Entry> all = new ArrayList<>();
        Division.<List<Entry>>gather(entries, ReadRequest.Form.BATCHES, x, all, ArrayList::new,
                (_, cursor, _, into) -> collect(cursor, found, into)).ifPresent(all::addAll);
        return found.get() > MAX_MATCHES ? null : all;
    }

    private static void collect(Cursor cursor, AtomicInteger found, List<Entry> into) {
        // A scan without roots returns an empty cursor.
        while (cursor instanceof BatchCursor batches && found.get() <= MAX_MATCHES) {
            EntryRows entries = (EntryRows) batches.nextBatch(null);
            if (entries == null || found.addAndGet(entries.count()) > MAX_MATCHES) {
                return;
            }
            EntryBlock block = entries.block();
            for (int k = 0; k < entries.count(); k++) {
                int i = entries.places()[k];
                into.add(block.entry(i, block.number(Field.PARENT, i), block.name(i)));
            }
        }
    }

    @Override
    public void close() {
        if (rows != null) {
            rows.close();
        }
    }
}
