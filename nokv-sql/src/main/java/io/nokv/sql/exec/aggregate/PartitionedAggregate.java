package io.nokv.sql.exec.aggregate;

import io.nokv.sql.exec.BatchCursor;
import io.nokv.sql.exec.Cursor;
import io.nokv.sql.exec.Division;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.Operator;
import io.nokv.sql.exec.ReadRequest;
import io.nokv.sql.exec.column.BatchRows;
import io.nokv.sql.scratch.RowLog;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * GROUP BY for entries whose groups do not fit into memory. It writes the needed columns to a temporary file, partitioned by a hash of the
 * group, and then aggregates one partition at a time.
 */
public final class PartitionedAggregate implements Operator {
    private final Operator input;
    private final EntryPartitions.Layout layout;
    private final UnaryOperator<Operator> aggregate;
    private final Operator otherwise;
    private final long minRows;

    private PartitionedAggregate(Operator input, EntryPartitions.Layout layout, UnaryOperator<Operator> aggregate,
            Operator otherwise, long minRows) {
        this.input = input;
        this.layout = layout;
        this.aggregate = aggregate;
        this.otherwise = otherwise;
        this.minRows = minRows;
    }

    /**
     * Returns an operator with the groups of {@code inMemory} in another order, or null if that aggregate cannot work on entries.
     *
     * @param aggregate returns the same aggregate over other rows
     * @param otherwise runs instead if an execution's input has only rows
     * @param minRows groups with fewer rows may be left out
     */
    public static @Nullable Operator of(Operator input, Aggregate inMemory, UnaryOperator<Operator> aggregate,
            Operator otherwise, long minRows) {
        int[] group = inMemory.groupFields();
        return group.length == 0 || !inMemory.takesEntries()
                || !EntryPartitions.fits(group.length + inMemory.argumentFields().length)
                        ? null
                        : new PartitionedAggregate(input,
                                new EntryPartitions.Layout(input.batchColumns(), group, inMemory.argumentFields()),
                                aggregate,
                                otherwise, minRows);
    }

    @Override
    public Cursor open(Execution x) {
        return new Groups(x);
    }

    private final class Groups implements Cursor {
        private final Execution x;
        private final RowLog log;
        private @Nullable List<EntryPartitions> written;
        private Cursor groups = Cursor.empty();
        /** The memory that {@link #groups} has charged. */
        private long charged;
        private int nextPartition;

        Groups(Execution x) {
            this.x = x;
            this.log = new RowLog(x.terms().workspace().scratch());
        }

        @Override
        public Object @Nullable [] next() {
            List<EntryPartitions> partitions = written == null ? write() : written;
            written = partitions;
            while (true) {
                long used = x.budget().used();
                Object[] row = groups.next();
                charged += x.budget().used() - used;
                if (row != null || nextPartition == EntryPartitions.COUNT) {
                    return row;
                }
                closeGroups();
                int partition = nextPartition++;
                groups = aggregate.apply(_ -> EntryPartitions.read(partitions, partition, minRows, x)).open(x);
            }
        }

        private List<EntryPartitions> write() {
            x.budget().charge(EntryPartitions.MEMORY_BYTES);
            EntryPartitions own = new EntryPartitions(layout, log);
            List<EntryPartitions> all = Division
                    .gather(input, ReadRequest.Form.BATCHES, x, own, () -> new EntryPartitions(layout, log),
                            this::gather)
                    .map(other -> List.of(own, other)).orElse(List.of(own));
            all.forEach(EntryPartitions::flush);
            x.budget().release(EntryPartitions.MEMORY_BYTES);
            return all;
        }

        private void gather(int part, Cursor cursor, Execution in, EntryPartitions into) {
            if (!(cursor instanceof BatchCursor batches)) {
                groups = otherwise.open(x);
                nextPartition = EntryPartitions.COUNT;
                return;
            }
            for (BatchRows rows = batches.nextBatch(null); rows != null; rows = batches.nextBatch(null)) {
                in.tick(rows.count());
                into.add(rows);
            }
        }

        private void closeGroups() {
            long used = x.budget().used();
            groups.close();
            x.budget().release(charged + x.budget().used() - used);
            charged = 0;
            groups = Cursor.empty();
        }

        @Override
        public void close() {
            groups.close();
            groups = Cursor.empty();
            written = List.of();
            nextPartition = EntryPartitions.COUNT;
            log.close();
        }
    }
}
