package io.nokv.sql.exec.tree;

import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.EntryBlock;
import io.nokv.fsmeta.api.EntryBlock.Field;
import io.nokv.fsmeta.api.Rows;
import io.nokv.sql.catalog.FileRow;
import io.nokv.sql.exec.BatchCursor;
import io.nokv.sql.exec.Division;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.ReadRequest;
import io.nokv.sql.exec.StreamingOperator;
import io.nokv.sql.exec.column.BlockConditions;
import io.nokv.sql.exec.column.BlockConditions.Condition;
import io.nokv.sql.exec.column.EntryRows;
import io.nokv.sql.exec.scan.MountEntries;
import io.nokv.sql.expr.TextOrder;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The files of a whole mount that pass a filter, in the order of their paths. It starts as a walk. If the walk finds very few matches, it
 * scans the mount instead and sorts the paths of the matches. If the scan finds many after all, the walk continues.
 */
final class RareFiles implements Rows<FileRow>, FileWalk.Filter {
    /** The walk is abandoned if fewer than one in this many entries match. */
    private static final int ENTRIES_PER_MATCH = 1_000;
    /** Each match costs a lookup for every level of its path. */
    private static final int MAX_MATCHES = 8_192;

    private final Execution x;
    private final MountEntries.Tree tree;
    private final MountEntries.Plan scan;
    private final List<Condition> conditions;
    private final Function<List<Entry>, List<FileRow>> toRows;
    private @Nullable Rows<FileRow> rows;
    private final Function<FileWalk.Filter, Rows<FileRow>> walk;
    private long visited;
    private long matched;
    private boolean isPaused;
    private boolean hasScanned;
    private String last = "";

    RareFiles(Execution x, MountEntries.Tree tree, MountEntries.Plan scan,
            Function<FileWalk.Filter, Rows<FileRow>> walk, Function<List<Entry>, List<FileRow>> toRows) {
        this.x = x;
        this.tree = tree;
        this.scan = scan;
        this.conditions = BlockConditions.bind(scan.conditions(), x, tree.mount());
        this.walk = walk;
        this.toRows = toRows;
    }

    @Override
    public boolean accepts(EntryBlock block, int i) {
        boolean holds = BlockConditions.allHold(conditions, block, i);
        visited++;
        matched += holds ? 1 : 0;
        return holds;
    }

    @Override
    public boolean pauses() {
        isPaused = !hasScanned && visited >= x.longScan() && matched * ENTRIES_PER_MATCH < visited;
        return isPaused;
    }

    @Override
    public @Nullable FileRow next() {
        rows = rows == null ? walk.apply(this) : rows;
        FileRow row = rows.next();
        if (row == null && isPaused) {
            isPaused = false;
            hasScanned = true;
            List<Entry> all = scanAll();
            if (all != null) {
                rows.close();
                rows = FileRows.of(toRows.apply(all).stream().filter(each -> TextOrder.compare(each.path(), last) > 0)
                        .sorted(Comparator.comparing(FileRow::path, TextOrder::compare)).toList());
            }
            row = rows.next();
        }
        last = row == null ? last : row.path();
        return row;
    }

    /** Returns all matches, or null if there are too many. */
    private @Nullable List<Entry> scanAll() {
        AtomicInteger found = new AtomicInteger();
        List<Entry> all = new ArrayList<>();
        Division.<List<Entry>>gather((StreamingOperator) (_, request) -> new MountEntries(x, tree, scan, request),
                ReadRequest.Form.BATCHES, x, all, ArrayList::new,
                (_, cursor, _, into) -> {
                    while (found.get() <= MAX_MATCHES) {
                        EntryRows entries = ((BatchCursor) cursor).nextBatch(null);
                        if (entries == null || found.addAndGet(entries.count()) > MAX_MATCHES) {
                            return;
                        }
                        EntryBlock block = entries.block();
                        for (int k = 0; k < entries.count(); k++) {
                            int i = entries.places()[k];
                            into.add(block.entry(i, block.number(Field.PARENT, i), block.name(i)));
                        }
                    }
                }).ifPresent(all::addAll);
        return found.get() > MAX_MATCHES ? null : all;
    }

    @Override
    public void close() {
        if (rows != null) {
            rows.close();
        }
    }
}
