package io.nokv.sql.exec.joinorder;

import io.nokv.sql.exec.Cursor;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.MemoryBudget;
import io.nokv.sql.exec.Operator;
import io.nokv.sql.limit.RowMemory;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/** The size of a subquery or function, from its first rows. The join then continues with these rows, so the input runs only once. */
public final class PrefetchedInput implements InputSize {
    /** The rows take at most this fraction of the statement's memory. */
    private static final int MEMORY_SHARE = 64;

    /** An input that has not ended is assumed to be this many times longer. */
    private static final int UNSEEN_FACTOR = 32;

    private final Execution x;
    private final Cursor rest;
    private final ArrayDeque<Object[]> fetched = new ArrayDeque<>();
    private final RowMemory.Slot memory;
    private long bytes;
    private boolean isComplete;
    private boolean isTaken;

    public PrefetchedInput(Operator rows, Execution x) {
        this.x = x;
        this.memory = x.rowMemory().newSlot();
        this.rest = rows.open(x);
    }

    @Override
    public boolean measure(long limit) {
        double before = total();
        while (!isComplete && fetched.size() <= limit && bytes < x.budget().limit() / MEMORY_SHARE) {
            Object[] row = rest.next();
            if (row == null) {
                isComplete = true;
            } else {
                fetched.add(row);
                bytes += MemoryBudget.weight(row);
                memory.set(bytes);
            }
        }
        return total() != before;
    }

    @Override
    public double rows() {
        return total();
    }

    @Override
    public double total() {
        return (double) fetched.size() * (isComplete ? 1 : UNSEEN_FACTOR);
    }

    /** A join that spills opens its input a second time, which then starts anew. */
    @Override
    public Operator finish(Operator planned) {
        return in -> {
            if (isTaken) {
                return planned.open(in);
            }
            isTaken = true;
            return new Cursor() {
                @Override
                public Object @Nullable [] next() {
                    return fetched.isEmpty() ? rest.next() : fetched.poll();
                }

                @Override
                public void close() {
                    PrefetchedInput.this.close();
                }
            };
        };
    }

    @Override
    public void close() {
        fetched.clear();
        memory.set(0);
        rest.close();
    }
}
