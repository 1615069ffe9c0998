package io.nokv.sql.exec.tree;

import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.EntryBlock;
import io.nokv.fsmeta.api.EntryBlock.Field;
import io.nokv.fsmeta.api.Rows;
import io.nokv.sql.catalog.FileRow;
import io.nokv.sql.exec.AccessPath;
import io.nokv.sql.exec.BatchCursor;
import io.nokv.sql.exec.Division;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.ReadRequest;
import io.nokv.sql.exec.bounds.PathRange;
import io.nokv.sql.exec.column.BlockConditions;
import io.nokv.sql.exec.column.BlockConditions.Condition;
import io.nokv.sql.exec.column.BlockReader;
import io.nokv.sql.exec.column.EntryRows;
import io.nokv.sql.exec.scan.MountEntries;
import io.nokv.sql.expr.Expr;
import io.nokv.sql.expr.TextOrder;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The visible files below a directory that pass a filter, in the order of their paths. It starts as a walk. When its {@link Rule} says so, it scans the tree
 * instead and sorts the paths of the matches. If the scan finds too many, the walk continues.
 */
public final class SwitchingWalk implements Rows<FileRow>, FileWalk.Filter {
    /** Each match costs a lookup for every level of its path. */
    private static final int MAX_MATCHES = 8_192;

    /** The decision to switch to the scan, from the numbers of entries so far. */
    public interface Rule {
        boolean switches(long visited, long matched);
    }

    private final FileScan.Target at;
    private final Execution x;
    private final MountEntries.Tree tree;
    private final String prefix;
    private final List<Condition> filter;
    private final List<Condition> bound;
    private final Rule rule;
    private @Nullable Rows<FileRow> rows;
    private long visited;
    private long matched;
    /** The matches of a successful scan, until they replace the walk. */
    private @Nullable List<Entry> scanned;
    private boolean hasScanned;
    private String last = "";

    private SwitchingWalk(FileScan.Target at, MountEntries.Tree tree, String prefix, List<Condition> filter,
            Rule rule) {
        this.at = at;
        this.tree = tree;
        this.prefix = prefix;
        this.x = at.execution();
        this.filter = filter;
        this.bound = BlockConditions.bind(filter, x, at.mount());
        this.rule = rule;
    }

    /**
     * Returns a finder of the files that pass a filter.
     *
     * @param prefix returns the text with which all wanted paths start. Null if all paths are wanted
     * @param plain serves the executions in which the prefix is not that of a directory
     */
    public static FileScan.Finder finder(@Nullable Expr prefix, List<Condition> filter, Function<Execution, Rule> rule,
            FileScan.Finder plain) {
        return at -> {
            MountEntries.Tree tree = MountEntries.Tree.of(at.view(), at.mount());
            String text = prefix == null ? "/" : (String) prefix.eval(null, at.execution());
            return text != null && (prefix == null || tree.coversDirectory(text))
                    ? new SwitchingWalk(at, tree, text, filter, rule.apply(at.execution()))
                    : plain.open(at);
        };
    }

    @Override
    public boolean accepts(EntryBlock block, int i) {
        boolean holds = at.accepts(bound, block, i);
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
            Map<String, Long> roots = prefix.equals("/") ? at.reader().roots() : ScanRoots.of(tree, prefix, x).byPath();
            rows = FileScan.walk(at, roots, PathRange.ALL, at.walkOptions(this, null, Long.MAX_VALUE));
            if (!rule.switches(0, 0)) {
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
        BlockReader reader = at.columns().reader();
        TreeScan scan = new TreeScan(
                _ -> tree, (_, _) -> prefix,
                new MountEntries.Plan(reader, filter, (_, _, block, i) -> reader.read(tree.mount(), block, i)));
        AtomicInteger found = new AtomicInteger();
        List<Entry> all = new ArrayList<>();
        Division.<List<Entry>>gather(scan, ReadRequest.Form.BATCHES, x, all, ArrayList::new,
                (_, cursor, _, into) -> collect((BatchCursor) cursor, found, into)).ifPresent(all::addAll);
        return found.get() > MAX_MATCHES ? null : all;
    }

    private static void collect(BatchCursor cursor, AtomicInteger found, List<Entry> into) {
        while (found.get() <= MAX_MATCHES) {
            EntryRows entries = cursor.nextBatch(null);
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
