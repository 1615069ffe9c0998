package io.nokv.sql.exec.subquery;

import io.nokv.sql.exec.Cursor;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.Operator;
import io.nokv.sql.exec.Workspace;
import io.nokv.sql.limit.RowMemory;
import io.nokv.sql.scratch.RowLog;
import org.jspecify.annotations.Nullable;

/**
 * The rows of a query that runs once in an execution and has several readers. The query runs only as far as a reader needs, and its rows are stored
 * like those of a temporary table. Immutable: each execution has its own state.
 */
public final class SharedRows {
    /** Returns an operator that reads the rows from the start. It runs {@code query} unless another reader has already started its own. */
    public Operator reader(Operator query) {
        return x -> state(x).reader(query);
    }

    /** Makes the next reader run its query again. */
    public void discard(Execution x) {
        state(x).reset();
    }

    private State state(Execution x) {
        return x.memos().stateOf(this, () -> {
            State state = new State(x);
            x.memos().onClose(state::reset);
            return state;
        });
    }

    private static final class State {
        private final Execution x;
        private RowLog log;
        private @Nullable Cursor source;
        private boolean ended;
        /** The failure after which the stored rows are incomplete. */
        private @Nullable RuntimeException failure;
        /** The memory of the open query. */
        private long heldBytes;

        State(Execution x) {
            this.x = x;
            this.log = new RowLog(x.terms().workspace().scratch());
        }

        Cursor reader(Operator query) {
            return new Cursor() {
                private final RowMemory.Slot slot = x.rowMemory().newSlot();
                private RowLog.@Nullable Reader stored;
                private int position;

                @Override
                public Object @Nullable [] next() {
                    x.tick();
                    if (failure != null) {
                        throw failure;
                    }
                    if (position < log.size()) {
                        stored = stored == null ? log.reader(null, slot) : stored;
                        return stored.get(position++);
                    }
                    Object[] row = ended ? null : produce(query);
                    position += row == null ? 0 : 1;
                    return row;
                }

                @Override
                public void close() {
                    slot.set(0);
                }
            };
        }

        private Object @Nullable [] produce(Operator query) {
            long used = x.budget().used();
            Workspace session = x.terms().workspace();
            Workspace.Position position = session.position();
            try {
                source = source == null ? query.open(x) : source;
                Object[] row = source.next();
                // The query outlives its reader, whose consumer releases all that was charged since it opened.
                long added = x.budget().used() - used;
                x.budget().release(added);
                x.budget().remember(added);
                heldBytes += added;
                session.keepDrawnSince(position);
                if (row == null) {
                    ended = true;
                    closeSource();
                } else {
                    log.append(row);
                }
                return row;
            } catch (RuntimeException e) {
                // An operator that ran out of memory reads its input again. The query may restart only if nobody has seen its rows.
                failure = log.size() == 0 ? null : e;
                x.budget().release(x.budget().used() - used);
                closeSource();
                throw e;
            }
        }

        private void closeSource() {
            long used = x.budget().used();
            if (source != null) {
                source.close();
                source = null;
            }
            x.budget().release(x.budget().used() - used);
            x.budget().forget(heldBytes);
            heldBytes = 0;
        }

        void reset() {
            closeSource();
            log.close();
            log = new RowLog(x.terms().workspace().scratch());
            ended = false;
            failure = null;
        }
    }
}
