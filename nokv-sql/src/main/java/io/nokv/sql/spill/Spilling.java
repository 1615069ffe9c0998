package io.nokv.sql.spill;

import io.nokv.base.memory.MemoryExhausted;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.exec.Cursor;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.Operator;
import io.nokv.sql.exec.ReadRequest;
import io.nokv.sql.exec.StreamingOperator;
import io.nokv.sql.exec.Workspace;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * An operator that works in memory if it can, and otherwise on disk. The in-memory operator must read all that it keeps before it returns its first
 * row. If that fails for lack of memory, the input is read again by the external operator. So the in-memory operators need no code for spilling.
 */
public final class Spilling implements StreamingOperator {
    private final Operator inMemory;
    private final Operator external;
    private final Object owner;

    public Spilling(Operator inMemory, Operator external) {
        this(inMemory, external, new Object());
    }

    /** @param owner identifies the operator within an execution, which may create it anew for each opening */
    public Spilling(Operator inMemory, Operator external, Object owner) {
        this.owner = owner;
        this.inMemory = inMemory;
        this.external = external;
    }

    @Override
    public Cursor open(Execution x, ReadRequest request) {
        AtomicBoolean spilled = x.memos().stateOf(owner, AtomicBoolean::new);
        return spilled.get() ? external.open(x) : new Attempt(x, spilled, request);
    }

    private final class Attempt implements Cursor {
        private final Execution x;
        private final AtomicBoolean spilled;
        private Cursor cursor;
        private boolean started;
        private boolean divided;

        Attempt(Execution x, AtomicBoolean spilled, ReadRequest request) {
            this.x = x;
            this.spilled = spilled;
            this.cursor = inMemory.open(x, request.ordered().through(part -> {
                divided = true;
                return part;
            }));
        }

        @Override
        public Object @Nullable [] next() {
            if (started) {
                return cursor.next();
            }
            started = true;
            long used = x.budget().used();
            long effects = x.memos().effects();
            Workspace session = x.terms().workspace();
            Workspace.Position position = session.position();
            try {
                return cursor.next();
            } catch (SqlFailure e) {
                if (!e.reason().equals(SqlState.OUT_OF_MEMORY.name()) || x.memos().effects() != effects || divided) {
                    throw e;
                }
            } catch (MemoryExhausted e) {
                if (x.memos().effects() != effects || divided) {
                    throw e;
                }
            }
            cursor.close();
            x.budget().release(x.budget().used() - used);
            x.budget().shrink();
            session.restore(position);
            spilled.set(true);
            cursor = external.open(x);
            return cursor.next();
        }

        @Override
        public void close() {
            cursor.close();
        }
    }
}
