package io.nokv.sql.exec.index;

import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.api.ColumnIndex;
import io.nokv.fsmeta.api.IndexedColumn;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.NamespaceView.EntryKey;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.XattrIndex;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.MemoryBudget;
import io.nokv.sql.exec.Operator;
import io.nokv.sql.exec.bounds.KeyBounds;
import io.nokv.sql.exec.bounds.KeyRanges;
import io.nokv.sql.exec.bounds.PathRange;
import io.nokv.sql.exec.bounds.WalkBounds;
import io.nokv.sql.exec.tree.FileReader;
import io.nokv.sql.expr.Expr;
import io.nokv.sql.expr.TextOrder;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The search for an index that is cheaper than a scan, for one table of entries in one execution. It needs no statistics: it reads all suitable
 * indexes in turns, and stops when one has returned all its keys or when a scan would be cheaper. The keys are then sorted into the order of the
 * table, so the plan above receives the same rows in the same order as from a scan. Immutable.
 */
public final class IndexSelector {
    /** A scan reads about this many entries in the time that fetching one by its key takes. */
    private static final long SCANNED_PER_KEY = 32;
    /** Up to {@link #FEW_KEYS}, either plan is fast, and the index needs only this advantage. */
    private static final long SCANNED_PER_FEW_KEYS = 4;
    private static final long FEW_KEYS = 64;
    /** This many keys are always preferred to a scan of the whole mount. */
    private static final long FIRST_KEYS = 16;
    private static final long MAX_KEYS = 100_000;
    private static final long KEY_BYTES = 96;
    /** The owner of the mark for {@link #hasConcealedChoice}. */
    private static final Object CONCEALED = new Object();

    /**
     * The table that is read.
     *
     * @param key the bounds of its mount
     * @param walk the bounds of the scan
     * @param byPath whether the rows are needed in the order of their paths instead of their keys
     */
    public record Table(KeyBounds key, @Nullable Expr asOf, WalkBounds walk, boolean byPath) {}

    /**
     * The rows that the plan above needs.
     *
     * @param orders if not empty, the first {@code count} rows in each of these orders are sufficient
     * @param count without orders, the number of rows after which the reading probably stops; null if unknown
     * @param withTies whether the rows that equal the last one are needed as well
     */
    public record Demand(List<IndexTerms.Order> orders, @Nullable Expr count, boolean withTies) {
        public static final Demand ALL = new Demand(List.of(), null, false);
    }

    /** The mount that one execution reads. */
    record Source(Execution execution, NamespaceView view, String mount, Object owner) {
        FileReader files() {
            return FileReader.of(owner, execution, view, mount);
        }

        boolean isRestricted() {
            return view.grantedDirectories(mount) != null;
        }
    }

    private record Selection(Source source, String index, List<EntryKey> keys, long bytes) {}

    /** The last choice of an execution. */
    private static final class State {
        private boolean decided;
        private @Nullable Selection selection;
    }

    /** The probes of one choice. */
    private static final class Probes implements AutoCloseable {
        private final List<IndexProbe> opened = new ArrayList<>();
        private final List<IndexProbe> competing = new ArrayList<>();
        /** Includes the indexes that are not usable at the moment. */
        private final List<String> suitable = new ArrayList<>();

        @Override
        public void close() {
            opened.forEach(IndexProbe::close);
        }
    }

    private final Table table;
    private final IndexTerms terms;
    private final Demand demand;
    private final IndexedRows filtered;
    private final Operator rows;

    /**
     * @param filtered reads the columns of the conditions and of the orders
     * @param output reads the columns of the conditions and of the result
     */
    public IndexSelector(Table table, IndexTerms terms, Demand demand, IndexedRows filtered, IndexedRows output) {
        this.table = table;
        this.terms = terms;
        this.demand = demand;
        this.filtered = filtered;
        this.rows = x -> {
            Selection selection = Objects.requireNonNull(x.memos().stateOf(this, State::new).selection);
            x.examine(selection.keys.size());
            return output.cursor(selection.source, selection.keys);
        };
    }

    /** Returns the operator that reads the selected rows. It may be opened only after {@link #select} has returned true. */
    public Operator rows() {
        return rows;
    }

    /**
     * Probes the indexes, and returns whether {@link #rows} can now be opened.
     *
     * @param atAnyCost whether to take an index even if the scan is cheaper
     */
    public boolean select(Execution x, boolean atAnyCost) {
        State state = x.memos().stateOf(this, State::new);
        x.budget().release(state.selection == null ? 0 : state.selection.bytes);
        state.selection = null;
        state.decided = true;
        Source source = source(x);
        if (source != null) {
            try (Probes probes = new Probes()) {
                open(source, probes);
                if (!probes.suitable.isEmpty() && source.isRestricted()) {
                    x.memos().stateOf(CONCEALED, () -> true);
                }
                IndexProbe winner = probes.competing.isEmpty() ? null : race(source, probes.competing, atAnyCost);
                state.selection = winner == null ? null : sorted(source, winner);
            }
        }
        return state.selection != null;
    }

    /** Returns whether a choice of this execution may have depended on entries that the user cannot see. */
    public static boolean hasConcealedChoice(Execution x) {
        return x.memos().stateIfPresent(CONCEALED) != null;
    }

    /** Returns the names of the indexes that might serve a user who sees only a part of the mount. Returns null for any other user. */
    public @Nullable List<String> concealedIndexes(Execution x) {
        Source source = source(x);
        if (source == null || !source.isRestricted()) {
            return null;
        }
        try (Probes probes = new Probes()) {
            open(source, probes);
            return probes.suitable.stream().distinct().toList();
        }
    }

    /** Returns the index that the execution has selected last, or would select. Returns null for none. */
    public @Nullable String selectedIndex(Execution x, boolean atAnyCost) {
        State state = x.memos().stateOf(this, State::new);
        if (!state.decided) {
            select(x, atAnyCost);
        }
        return state.selection == null ? null : state.selection.index;
    }

    /** Returns null unless the query reads one mount, and that mount has an index that might help. */
    private @Nullable Source source(Execution x) {
        NamespaceView view = x.views().tables(table.asOf, x);
        List<String> mounts = KeyRanges.texts(table.key, 0, null, x);
        try {
            return mounts == null || mounts.size() != 1 || (view.columnIndexes(mounts.getFirst()).isEmpty()
                    && (terms.attributes().isEmpty() || view.indexes(mounts.getFirst()).isEmpty()))
                            ? null
                            : new Source(x, view, mounts.getFirst(), rows);
        } catch (NamespaceException e) {
            if (e.reason() != Reason.MOUNT_NOT_FOUND) {
                throw e;
            }
            return null;
        }
    }

    private void open(Source source, Probes probes) {
        List<ColumnIndex> indexes = source.view.columnIndexes(source.mount).stream().filter(ColumnIndex::ready)
                .toList();
        Function<IndexedColumn, @Nullable List<PathRange>> ranges = terms.rangesIn(source.execution);
        if (!demand.orders.isEmpty()) {
            openOrdered(source, probes, indexes, ranges);
        }
        for (ColumnIndex index : indexes) {
            IndexTerms.Access access = terms.access(index, ranges, null, source.execution);
            ColumnIndex.Scan scan = access == null ? null : scan(source, probes, access);
            if (scan != null) {
                probes.opened.add(new IndexProbe.OfRanges(index.name(), scan));
                probes.competing.add(probes.opened.getLast());
            }
        }
        for (XattrIndex index : terms.attributes().isEmpty()
                ? List.<XattrIndex>of()
                : source.view.indexes(source.mount)) {
            String name = index.attribute().escaped();
            AttributeFilter filter = AttributeFilter.allOf(name,
                    terms.attributes().stream().filter(_ -> index.ready())
                            .flatMap(term -> term.bind(source.execution).stream())
                            .filter(each -> each.name().equals(name)).toList());
            if (filter != null) {
                probes.suitable.add(index.name());
                probes.opened.add(new IndexProbe.OfAttribute(index, source, Objects.requireNonNull(filter.values()),
                        filter.test()));
                probes.competing.add(probes.opened.getLast());
            }
        }
    }

    private static ColumnIndex.@Nullable Scan scan(Source source, Probes probes, IndexTerms.Access access) {
        probes.suitable.add(access.query().index());
        return source.view.scanIndex(source.mount, access.query());
    }

    private void openOrdered(Source source, Probes probes, List<ColumnIndex> indexes,
            Function<IndexedColumn, @Nullable List<PathRange>> ranges) {
        List<IndexTerms.Access> accesses = new ArrayList<>();
        for (IndexTerms.Order order : demand.orders) {
            indexes.stream().map(index -> terms.access(index, ranges, order, source.execution)).filter(Objects::nonNull)
                    .max(Comparator.comparingInt(IndexTerms.Access::boundColumns)).ifPresent(accesses::add);
        }
        long count = accesses.size() < demand.orders.size() ? 0 : count(source.execution);
        if (count == 0 || count > MAX_KEYS) {
            return;
        }
        List<IndexProbe> each = new ArrayList<>();
        for (int i = 0; i < accesses.size(); i++) {
            ColumnIndex.Scan scan = scan(source, probes, accesses.get(i));
            if (scan != null) {
                // Hidden entries influence the choice of the plan, so they must not influence which of several equal rows a user gets.
                each.add(new IndexProbe.OfFirstRows(accesses.get(i).query().index(), scan, source, filtered,
                        demand.orders.get(i).field(), count, demand.withTies || source.isRestricted()));
                probes.opened.add(each.getLast());
            }
        }
        if (each.size() == accesses.size()) {
            probes.competing.add(each.size() == 1 ? each.getFirst() : new IndexProbe.OfAll(each));
        }
    }

    private long count(Execution x) {
        return demand.count == null ? Long.MAX_VALUE : (Long) demand.count.eval(null, x);
    }

    /** Returns the probe that completes first, or null if a scan is cheaper. */
    private @Nullable IndexProbe race(Source source, List<IndexProbe> probes, boolean atAnyCost) {
        ScanSize size = new ScanSize(source, table.walk);
        long stopsAfter = demand.orders.isEmpty() ? Math.clamp(count(source.execution), 1, MAX_KEYS) : MAX_KEYS;
        boolean wholeMount = table.walk.equals(WalkBounds.NONE);
        for (long wanted = FIRST_KEYS;; wanted *= 2) {
            long allowed = atAnyCost || (wanted == FIRST_KEYS && wholeMount)
                    ? Math.min(wanted, MAX_KEYS)
                    : affordable(size, wanted, stopsAfter);
            IndexProbe winner = null;
            for (IndexProbe probe : probes) {
                if (probe.advanceTo(allowed, source.execution)
                        && (winner == null || probe.keys.size() < winner.keys.size())) {
                    winner = probe;
                }
            }
            if (winner != null || allowed < wanted) {
                return winner;
            }
        }
    }

    /**
     * Returns how many keys, up to {@code wanted}, are cheaper than the scan. A scan that stops after n of k matching rows reads about n / k of the
     * entries.
     */
    private static long affordable(ScanSize size, long wanted, long stopsAfter) {
        long perKey = wanted <= FEW_KEYS ? SCANNED_PER_FEW_KEYS : SCANNED_PER_KEY;
        long entries = size.upTo(perKey * wanted * Math.ceilDiv(wanted, stopsAfter));
        long keys = Math.min(entries / perKey, (long) Math.sqrt((double) stopsAfter * entries / perKey));
        return Math.min(keys, Math.min(wanted, MAX_KEYS));
    }

    /** Returns null if the keys do not fit into the statement's memory. */
    private @Nullable Selection sorted(Source source, IndexProbe probe) {
        MemoryBudget budget = source.execution.budget();
        long bytes = probe.keys.stream().mapToLong(key -> KEY_BYTES + key.name().length()).sum();
        if (!budget.tryCharge(bytes)) {
            return null;
        }
        List<EntryKey> keys = probe.keys;
        keys.sort(Comparator.comparingLong(EntryKey::parent).thenComparing(EntryKey::name));
        if (table.byPath && keys.size() > 1) {
            keys = sortedByPath(source, keys);
        }
        if (keys == null) {
            budget.release(bytes);
            return null;
        }
        return new Selection(source, probe.index(), keys, bytes);
    }

    private static @Nullable List<EntryKey> sortedByPath(Source source, List<EntryKey> keys) {
        MemoryBudget budget = source.execution.budget();
        FileReader files = source.files();
        Map<EntryKey, byte[]> paths = new HashMap<>();
        long bytes = 0;
        try {
            for (EntryKey key : keys) {
                source.execution.tick();
                byte[] path = Bytes.concat(TextOrder.bytes(files.pathOf(key.parent()) + "/"), key.name().bytes());
                if (!budget.tryCharge(KEY_BYTES + path.length)) {
                    return null;
                }
                bytes += KEY_BYTES + path.length;
                paths.put(key, path);
            }
            return paths.entrySet().stream().sorted(Map.Entry.comparingByValue(Bytes.ORDER)).map(Map.Entry::getKey)
                    .toList();
        } finally {
            budget.release(bytes);
        }
    }
}
