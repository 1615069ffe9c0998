package io.nokv.sql.exec.joinorder;

import io.nokv.sql.exec.Cursor;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.Operator;
import io.nokv.sql.exec.ReadRequest;
import io.nokv.sql.exec.StreamingOperator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;

/**
 * A prepared join of the rows joined so far with one more input, usually by lookups. It checks all conditions between that input and the required
 * ones, and keeps the order of its left side.
 *
 * @param required the bit mask of the inputs that must be joined before
 * @param feed the left side of {@code join}
 */
public record JoinStep(long required, Feed feed, Operator join, Cost cost) {
    /**
     * The {@link io.nokv.sql.exec.ReadCost} for one left row.
     *
     * @param bounds the positions of the conditions that limit the rows read; empty if it reads one row
     */
    public record Cost(int requests, double perRow, List<Integer> bounds) {}

    /** A placeholder for the operator that an execution puts before the step. */
    public static final class Feed implements StreamingOperator {
        private record Source(Operator rows, double expected) {}

        private AtomicReference<Source> source(Execution x) {
            return x.memos().stateOf(this, AtomicReference::new);
        }

        @Override
        public Cursor open(Execution x, ReadRequest request) {
            return Objects.requireNonNull(source(x).get()).rows.open(x, request);
        }

        @Override
        public double expectedRows(Execution x) {
            return Objects.requireNonNull(source(x).get()).expected;
        }
    }

    /** @param rows the estimated rows of {@code left} */
    Operator after(Operator left, double rows) {
        return (StreamingOperator) (x, request) -> {
            feed.source(x).set(new Feed.Source(left, rows));
            return join.open(x, request);
        };
    }
}
