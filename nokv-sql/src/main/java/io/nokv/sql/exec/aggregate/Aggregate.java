package io.nokv.sql.exec.aggregate;

import io.nokv.sql.exec.BatchCursor;
import io.nokv.sql.exec.Cursor;
import io.nokv.sql.exec.Division;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.MemoryBudget;
import io.nokv.sql.exec.Operator;
import io.nokv.sql.exec.Pushdown;
import io.nokv.sql.exec.ReadRequest;
import io.nokv.sql.exec.RowKey;
import io.nokv.sql.exec.RowOrder;
import io.nokv.sql.exec.aggregate.Accumulators.Accumulator;
import io.nokv.sql.exec.column.BatchColumn;
import io.nokv.sql.exec.column.BatchRows;
import io.nokv.sql.exec.column.PageField;
import io.nokv.sql.expr.Values;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * GROUP BY. With an input sorted by the group it streams and keeps one group; otherwise it keeps all groups in a hash
 * table within the budget and gives them in the order of their first rows. Without a group there is exactly one row.
 */
public final class Aggregate implements Operator {
    /** Bits: a part of a scan has fewer groups than that. */
    private static final int PLACES_OF_PART = 40;
    private static final int MOST_REMEMBERED_VALUES = 16_384;

    private final Operator input;
    private final int[] group;
    private final List<boolean[]> sets;
    private final List<Call> calls;
    private final boolean sorted;
    private final boolean mergeable;
    private final boolean sorts;
    /** Of the group and of the calls' arguments, null for none, when entries need not become rows; else null. */
    private final BatchColumn[] groupColumns;
    private final BatchColumn[] argumentColumns;
    /** By call, whether its BIGINT arguments are summed in an array first. */
    private final boolean[] sumsAhead;
    private final boolean countsRows;
    /** Whether the batches are of entries. No rows come between those, and their equal values have equal cells. */
    private final boolean areOfEntries;

    /**
     * One aggregate function.
     *
     * @param arguments fields of the input
     * @param filter field of the input that must be TRUE, or -1
     * @param takesNulls whether rows with a NULL argument count
     * @param order null, or the order in which the values of a group are added
     * @param perSet null, or the result by grouping set (GROUPING)
     * @param mergeable whether {@link Accumulator#merge} gives what adding all values to one does
     */
    public record Call(Supplier<Accumulator> function, int[] arguments, boolean distinct, int filter,
            boolean takesNulls, RowOrder order, Object[] perSet, boolean mergeable) {}

    /**
     * @param group fields of the input, in the order of the output
     * @param sets grouping sets: which of {@code group} each has; a plain GROUP BY has one with all
     * @param sorted whether the rows of a group are adjacent; only with one set
     */
    public Aggregate(Operator input, int[] group, List<boolean[]> sets, List<Call> calls, boolean sorted) {
        this.input = input;
        this.group = group;
        this.sets = sets;
        this.calls = calls;
        this.sorted = sorted;
        this.mergeable = calls.stream().allMatch(Call::mergeable);
        this.sorts = calls.stream().anyMatch(call -> call.order != null);
        List<BatchColumn> columns = sorted || !mergeable || sets.size() > 1 ? null : input.batchColumns();
        boolean plain = columns != null && Arrays.stream(group).allMatch(field -> columns.get(field) != null)
                && calls.stream().allMatch(call -> isPlain(call, columns));
        this.groupColumns = plain
                ? Arrays.stream(group).mapToObj(columns::get).toArray(BatchColumn[]::new)
                : null;
        this.argumentColumns = plain
                ? calls.stream().map(call -> call.arguments.length == 0 ? null : columns.get(call.arguments[0]))
                        .toArray(BatchColumn[]::new)
                : null;
        this.sumsAhead = new boolean[calls.size()];
        for (int c = 0; plain && c < sumsAhead.length; c++) {
            sumsAhead[c] = argumentColumns[c] != null && argumentColumns[c].isBigint() && !calls.get(c).distinct
                    && calls.get(c).function.get().isAdditive();
        }
        this.areOfEntries = columns != null && columns.stream().noneMatch(PageField.class::isInstance);
        this.countsRows = calls.stream().anyMatch(call -> call.arguments.length == 0);
    }

    private static boolean isPlain(Call call, List<BatchColumn> columns) {
        return call.filter < 0 && call.order == null && call.perSet == null && !call.takesNulls
                && (call.arguments.length == 0 && !call.distinct
                        || call.arguments.length == 1 && columns.get(call.arguments[0]) != null);
    }

    private final class Group {
        private final RowKey key;
        private final int set;
        private long place;
        /** The index among the groups of its table. */
        private int number;
        private final Accumulator[] states = new Accumulator[calls.size()];
        /** By call, the rows to be sorted first, or null; null when all calls take them as they come. */
        private final List<List<Object[]>> waiting = sorts ? new ArrayList<>() : null;

        /** @param place groups come in its order */
        Group(RowKey key, int set, long place) {
            this.key = key;
            this.set = set;
            this.place = place;
            for (int i = 0; i < states.length; i++) {
                Call call = calls.get(i);
                if (call.perSet == null) {
                    Accumulator state = call.function.get();
                    states[i] = call.distinct ? Accumulators.distinct(state) : state;
                }
                if (sorts) {
                    waiting.add(call.order == null ? null : new ArrayList<>());
                }
            }
        }

        void add(Object[] row, Execution x) {
            for (int i = 0; i < states.length; i++) {
                Call call = calls.get(i);
                if (states[i] == null || call.filter >= 0 && !Boolean.TRUE.equals(row[call.filter])) {
                    continue;
                }
                if (sorts && waiting.get(i) != null) {
                    x.budget().charge(MemoryBudget.weight(row));
                    waiting.get(i).add(row);
                } else {
                    accumulate(i, row, x);
                }
            }
        }

        private void accumulate(int i, Object[] row, Execution x) {
            Call call = calls.get(i);
            if (call.arguments.length == 1) {
                Object argument = row[call.arguments[0]];
                if (argument != null || call.takesNulls) {
                    states[i].addOne(argument, x.budget());
                }
                return;
            }
            Object[] arguments = call.arguments.length == 0
                    ? Accumulators.NO_ARGUMENTS
                    : new Object[call.arguments.length];
            for (int a = 0; a < arguments.length; a++) {
                arguments[a] = row[call.arguments[a]];
                if (arguments[a] == null && !call.takesNulls) {
                    return;
                }
            }
            states[i].add(arguments, x.budget());
        }

        /** Returns the number of the grouping set, the key, and the state of each call. */
        Object[] partial() {
            Object[] row = Arrays.copyOf(new Object[]{set, key.values}, 2 + states.length);
            for (int i = 0; i < states.length; i++) {
                row[2 + i] = states[i] == null ? null : states[i].partial();
            }
            return row;
        }

        /** Adds the {@link #partial} of a group with the same key. */
        void merge(Object[] partial, MemoryBudget budget) {
            for (int i = 0; i < states.length; i++) {
                if (states[i] != null) {
                    states[i].merge(partial[2 + i], budget);
                }
            }
        }

        Object[] result(Execution x) {
            Object[] row = new Object[group.length + states.length];
            System.arraycopy(key.values, 0, row, 0, group.length);
            for (int i = 0; i < states.length; i++) {
                if (sorts && waiting.get(i) != null) {
                    waiting.get(i).sort(x.cancellation().ticking(calls.get(i).order));
                    for (Object[] each : waiting.get(i)) {
                        x.tick();
                        accumulate(i, each, x);
                    }
                }
                row[group.length + i] = states[i] == null ? calls.get(i).perSet[set] : states[i].result(x);
            }
            return row;
        }
    }

    @Override
    public Cursor open(Execution x) {
        return open(x, (Pushdown) null);
    }

    /** @param pushdown offers a fragment that returns {@link #partials} to the scan of the input; null for none */
    public Cursor open(Execution x, Pushdown pushdown) {
        return sorted
                ? stream(input.open(x, ReadRequest.ORDERED.with(pushdown)), pushdown, x)
                : results(() -> collect(x, pushdown), x);
    }

    boolean takesEntries() {
        return groupColumns != null && areOfEntries;
    }

    int[] groupFields() {
        return group;
    }

    int[] argumentFields() {
        return calls.stream().flatMapToInt(call -> Arrays.stream(call.arguments)).toArray();
    }

    public boolean isMergeable() {
        return mergeable;
    }

    /** Reads the whole input, and returns its groups as rows that the aggregate of another node merges. */
    public Cursor partials(Execution x) {
        long before = x.budget().used();
        List<Object[]> rows = collect(x, null).stream().map(Group::partial).toList();
        x.budget().release(x.budget().used() - before);
        return Cursor.of(rows);
    }

    private void addPartials(Cursor partials, Gathered into, Execution x) {
        try (partials) {
            for (Object[] row = partials.next(); row != null; row = partials.next()) {
                int set = (Integer) row[0];
                RowKey key = new RowKey((Object[]) row[1]);
                Group same = into.tables.get(set).find(key);
                (same == null ? into.add(key, set, x) : same).merge(row, x.budget());
            }
        }
    }

    private boolean isIn(Object[] row, RowKey key) {
        for (int i = 0; i < group.length; i++) {
            if (!Values.same(row[group[i]], key.values[i])) {
                return false;
            }
        }
        return true;
    }

    private Cursor results(Supplier<List<Group>> collect, Execution x) {
        return new Cursor() {
            private Iterator<Group> groups;

            @Override
            public Object[] next() {
                if (groups == null) {
                    groups = collect.get().iterator();
                }
                return groups.hasNext() ? groups.next().result(x) : null;
            }

            @Override
            public void close() {
                groups = List.<Group>of().iterator();
            }
        };
    }

    private List<Group> collect(Execution x, Pushdown pushdown) {
        Gathered gathered = new Gathered();
        Optional<Gathered> others = Optional.empty();
        if (mergeable) {
            others = Division.gather(input, inputForm(), pushdown, x, gathered, Gathered::new, this::gather);
        } else {
            try (Cursor cursor = input.open(x)) {
                gather(0, cursor, x, gathered);
            }
        }
        gathered.settle(x);
        others.ifPresent(each -> merge(each, gathered, x));
        if (pushdown != null) {
            addPartials(pushdown.results(), gathered, x);
        }
        List<Group> all = new ArrayList<>();
        for (GroupTable<Group> table : gathered.tables) {
            List<Group> groups = new ArrayList<>(table.groups());
            if (others.isPresent()) {
                groups.sort(Comparator.comparingLong(each -> each.place));
            }
            all.addAll(groups);
        }
        return all;
    }

    /** The groups of the rows that one thread reads. */
    private final class Gathered {
        /** By grouping set. */
        private final List<GroupTable<Group>> tables = new ArrayList<>();
        private final EntryGroups numbering = groupColumns == null ? null : new EntryGroups(groupColumns);
        /** For a table, the group of each number of {@link #numbering}. */
        private int[] groupOf = {};
        /** By call with DISTINCT: groups with a value that the call has had. */
        private final EntryGroups[] had = new EntryGroups[calls.size()];
        /** By group, the entries that came side by side. */
        private long[] entries = {};
        /** By call and group, the sum that the accumulator has not yet received. */
        private final GroupSums[] sums = new GroupSums[calls.size()];
        /** Of the next new group: groups come in the order of their first rows. */
        private long place;

        Gathered() {
            for (boolean[] set : sets) {
                int[] fields = new int[group.length];
                boolean total = true;
                for (int i = 0; i < fields.length; i++) {
                    fields[i] = set[i] ? group[i] : -1;
                    total &= !set[i];
                }
                GroupTable<Group> table = new GroupTable<>(fields);
                if (total) {
                    RowKey key = table.key(null);
                    table.add(key, new Group(key, tables.size(), place++));
                }
                tables.add(table);
            }
        }

        /** Writes the number of each row's group. */
        private void find(BatchRows rows, int[] groups, Execution x) {
            if (areOfEntries) {
                numbering.find(rows, groups, values -> add(new RowKey(values), 0, x));
                return;
            }
            numbering.find(rows, groups, values -> {
                RowKey key = new RowKey(values);
                Group known = tables.getFirst().find(key);
                int numbered = numbering.count();
                groupOf = numbered < groupOf.length ? groupOf : Arrays.copyOf(groupOf, 2 * numbered + 1);
                groupOf[numbered] = (known == null ? add(key, 0, x) : known).number;
            });
            for (int i = 0; i < rows.count(); i++) {
                groups[i] = groupOf[groups[i]];
            }
        }

        private void count(int[] groups, int rows) {
            if (!countsRows) {
                return;
            }
            int known = tables.getFirst().groups().size();
            if (entries.length < known) {
                entries = Arrays.copyOf(entries, 2 * known);
            }
            for (int i = 0; i < rows; i++) {
                entries[groups[i]]++;
            }
        }

        private void sum(int call, int[] groups, long[] cells, int rows, Execution x) {
            List<Group> known = tables.getFirst().groups();
            if (sums[call] == null) {
                sums[call] = new GroupSums();
            }
            sums[call].add(groups, cells, rows, known.size(), accumulatorsOf(call, x));
        }

        private GroupSums.Totals accumulatorsOf(int call, Execution x) {
            List<Group> known = tables.getFirst().groups();
            return (number, sum) -> known.get(number).states[call].addBigint(sum, x.budget());
        }

        /** Adds the counts and sums of the entries to the accumulators. */
        private void settle(Execution x) {
            List<Group> known = tables.getFirst().groups();
            for (int c = 0; c < sums.length; c++) {
                if (sums[c] != null) {
                    sums[c].flush(accumulatorsOf(c, x));
                }
            }
            for (int i = 0; i < entries.length && i < known.size(); i++) {
                for (int c = 0; c < argumentColumns.length; c++) {
                    if (argumentColumns[c] == null) {
                        known.get(i).states[c].addRows(entries[i], x.budget());
                    }
                }
            }
        }

        Group add(RowKey key, int set, Execution x) {
            x.budget().charge(MemoryBudget.weight(key.values) + 96 + 64L * calls.size());
            Group group = new Group(key, set, place++);
            group.number = tables.get(set).groups().size();
            tables.get(set).add(key, group);
            return group;
        }
    }

    private ReadRequest.Form inputForm() {
        if (groupColumns != null) {
            return ReadRequest.Form.BATCHES;
        }
        return mergeable ? ReadRequest.Form.UNORDERED_ROWS : ReadRequest.Form.ORDERED_ROWS;
    }

    private void gather(int part, Cursor cursor, Execution x, Gathered into) {
        into.place = Math.max(into.place, (long) part << PLACES_OF_PART);
        if (groupColumns != null && cursor instanceof BatchCursor batches) {
            addEntries(batches, into, x);
        } else {
            addRows(cursor, into, x);
        }
    }

    private void addRows(Cursor cursor, Gathered into, Execution x) {
        for (Object[] row = cursor.next(); row != null; row = cursor.next()) {
            addRow(row, into, x);
        }
    }

    private void addRow(Object[] row, Gathered into, Execution x) {
        x.tick();
        for (int i = 0; i < into.tables.size(); i++) {
            GroupTable<Group> table = into.tables.get(i);
            Group found = table.find(row);
            (found == null ? into.add(table.key(row), i, x) : found).add(row, x);
        }
    }

    /** Adds the rows that precede the next batch, and returns that batch or null. */
    private BatchRows nextBatch(BatchCursor cursor, Gathered into, Execution x) {
        for (Object[] row = cursor.nextUnbatched(); row != null; row = cursor.nextUnbatched()) {
            addRow(row, into, x);
        }
        return cursor.nextBatch(null);
    }

    /** As {@link #addRows}, of entries side by side. */
    private void addEntries(BatchCursor cursor, Gathered into, Execution x) {
        List<Group> known = into.tables.getFirst().groups();
        int[] groups = {};
        long[] cells = {};
        for (BatchRows rows = nextBatch(cursor, into, x); rows != null; rows = nextBatch(cursor, into, x)) {
            int count = rows.count();
            x.tick(count);
            if (groups.length < count) {
                groups = new int[count];
                cells = new long[count];
            }
            if (group.length > 0) {
                into.find(rows, groups, x);
            }
            into.count(groups, count);
            for (int c = 0; c < argumentColumns.length; c++) {
                BatchColumn argument = argumentColumns[c];
                if (argument == null) {
                    continue;
                }
                if (calls.get(c).distinct) {
                    addNewValues(rows, groups, c, into, x);
                    continue;
                }
                argument.read(rows, cells);
                if (sumsAhead[c]) {
                    into.sum(c, groups, cells, count, x);
                    continue;
                }
                boolean isBigint = argument.isBigintIn(rows);
                byte[] bytes = isBigint ? null : argument.bytes(rows);
                for (int i = 0; i < count; i++) {
                    Accumulator state = known.get(groups[i]).states[c];
                    if (isBigint) {
                        state.addBigint(cells[i], x.budget());
                    } else if (argument.value(bytes, cells[i]) instanceof Object value) {
                        state.addOne(value, x.budget());
                    }
                }
            }
        }
    }

    /** Makes objects only of the values that a call with DISTINCT has not had lately in their group. */
    private void addNewValues(BatchRows rows, int[] groups, int call, Gathered into, Execution x) {
        if (into.had[call] == null || into.had[call].count() > MOST_REMEMBERED_VALUES) {
            BatchColumn[] columns = Arrays.copyOf(groupColumns, group.length + 1);
            columns[group.length] = argumentColumns[call];
            into.had[call] = new EntryGroups(columns);
        }
        int before = into.had[call].count();
        int[] numbers = new int[rows.count()];
        List<Object> values = new ArrayList<>();
        into.had[call].find(rows, numbers, found -> values.add(found[group.length]));
        for (int i = 0, added = 0; added < values.size(); i++) {
            if (numbers[i] == before + added && values.get(added++) instanceof Object value) {
                into.tables.getFirst().groups().get(groups[i]).states[call].addOne(value, x.budget());
            }
        }
    }

    /** Adds what another thread gathered. */
    private void merge(Gathered others, Gathered into, Execution x) {
        others.settle(x);
        for (int i = 0; i < sets.size(); i++) {
            for (Group each : others.tables.get(i).groups()) {
                x.tick();
                Group same = into.tables.get(i).find(each.key);
                if (same == null) {
                    same = into.add(each.key, i, x);
                    same.place = each.place;
                }
                same.place = Math.min(same.place, each.place);
                same.merge(each.partial(), x.budget());
            }
        }
    }

    private Cursor stream(Cursor rows, Pushdown pushdown, Execution x) {
        return new Cursor() {
            private Cursor cursor = rows;
            private boolean arePartials;
            private Group current;
            private boolean ended;

            @Override
            public Object[] next() {
                while (!ended) {
                    x.tick();
                    Object[] row = cursor.next();
                    if (row == null && pushdown != null && !arePartials) {
                        arePartials = true;
                        cursor.close();
                        cursor = pushdown.results();
                        continue;
                    }
                    if (row == null) {
                        ended = true;
                        return current == null ? null : current.result(x);
                    }
                    RowKey key = arePartials ? new RowKey((Object[]) row[1]) : null;
                    Group done = current != null && !(arePartials ? key.equals(current.key) : isIn(row, current.key))
                            ? current
                            : null;
                    if (current == null || done != null) {
                        current = new Group(arePartials ? key : RowKey.of(row, group), 0, 0);
                    }
                    if (arePartials) {
                        current.merge(row, x.budget());
                    } else {
                        current.add(row, x);
                    }
                    if (done != null) {
                        return done.result(x);
                    }
                }
                return null;
            }

            @Override
            public void close() {
                ended = true;
                cursor.close();
            }
        };
    }
}
