package io.nokv.sql.exec.join;

import io.nokv.sql.exec.Cursor;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.MemoryBudget;
import io.nokv.sql.exec.Operator;
import io.nokv.sql.exec.RowKey;
import io.nokv.sql.limit.RowMemory;
import io.nokv.sql.scratch.RowLog;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The join of rows with the results of a function that has an effect. It makes each call only when its consumer requests that row. */
public final class CallJoin implements Operator {
    /**
     * The way in which the calls are made.
     *
     * @param slot where the function finds its row
     * @param isOuter whether a row without a result is kept
     * @param guard the field that must be true for a call, or -1
     * @param identity the fields whose equal values share one call; null if each row has its own
     * @param readsAhead whether all rows are computed before the first call, so that they neither see its effect nor fail after it
     */
    public record Options(int slot, boolean isOuter, int guard, @Nullable List<Integer> identity, boolean readsAhead) {}

    /** The positions of the rows of one call in a log. */
    private record Span(int start, int end) {}

    private static final long ENTRY_BYTES = 96;

    private final Operator rows;
    private final Operator function;
    private final int resultFields;
    private final Options options;

    public CallJoin(Operator rows, Operator function, int resultFields, Options options) {
        this.rows = rows;
        this.function = function;
        this.resultFields = resultFields;
        this.options = options;
    }

    @Override
    public Cursor open(Execution x) {
        return new Calls(x);
    }

    private final class Calls implements Cursor {
        private final Execution x;
        private final RowLog inputs;
        private final RowLog results;
        private final RowMemory.Slot inputMemory;
        private final RowMemory.Slot resultMemory;
        private final Map<RowKey, Span> made = new HashMap<>();
        private long rememberedBytes;
        private @Nullable Cursor joined;

        Calls(Execution x) {
            this.x = x;
            this.inputs = new RowLog(x.terms().workspace().scratch());
            this.results = new RowLog(x.terms().workspace().scratch());
            this.inputMemory = x.rowMemory().newSlot();
            this.resultMemory = x.rowMemory().newSlot();
        }

        @Override
        public Object @Nullable [] next() {
            if (joined == null) {
                Operator left = options.readsAhead
                        ? _ -> read(inputs.reader(null, inputMemory), store(rows, inputs))
                        : rows;
                RowLog.Reader stored = results.reader(null, resultMemory);
                joined = new NestedJoin(left, _ -> call(stored), options.slot, resultFields,
                        options.isOuter ? JoinKind.LEFT : JoinKind.INNER, null, null).open(x);
            }
            return joined.next();
        }

        private Cursor call(RowLog.Reader stored) {
            Object[] row = x.outer(options.slot);
            if (options.guard >= 0 && !Boolean.TRUE.equals(row[options.guard])) {
                return Cursor.empty();
            }
            if (options.identity == null) {
                return function.open(x);
            }
            Object[] key = options.identity.stream().map(field -> row[field]).toArray();
            return read(stored, made.computeIfAbsent(new RowKey(key), _ -> {
                long bytes = ENTRY_BYTES + MemoryBudget.weight(key);
                x.budget().remember(bytes);
                rememberedBytes += bytes;
                return store(function, results);
            }));
        }

        private Span store(Operator source, RowLog log) {
            int start = log.size();
            long used = x.budget().used();
            try (Cursor cursor = source.open(x)) {
                for (Object[] row = cursor.next(); row != null; row = cursor.next()) {
                    x.tick();
                    log.append(row);
                }
            } finally {
                x.budget().release(x.budget().used() - used);
            }
            return new Span(start, log.size());
        }

        private Cursor read(RowLog.Reader reader, Span span) {
            return new Cursor() {
                private int position = span.start;

                @Override
                public Object @Nullable [] next() {
                    x.tick();
                    return position < span.end ? reader.get(position++) : null;
                }

                @Override
                public void close() {}
            };
        }

        @Override
        public void close() {
            try (inputs; results; Cursor _ = joined) {
                joined = Cursor.empty();
                inputMemory.set(0);
                resultMemory.set(0);
                x.budget().forget(rememberedBytes);
                rememberedBytes = 0;
            }
        }
    }
}
