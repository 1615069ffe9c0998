package io.nokv.sql.lock;

import io.nokv.fsmeta.api.RowLockRequest.Mode;
import io.nokv.fsmeta.api.RowLockRequest.Policy;
import io.nokv.fsmeta.api.StoredTable;
import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.exec.Cursor;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.Operator;
import io.nokv.sql.exec.RowOperators;
import io.nokv.sql.expr.Expr;
import io.nokv.sql.lock.StatementLocks.Request;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The operator that locks the rows of its input, and then applies OFFSET and LIMIT. As in PostgreSQL, it locks the rows before the offset, and none
 * after the limit. It reads ahead, so that one request to the lock table covers many rows.
 */
public final class LockRows implements Operator {
    private static final int MAX_BATCH = 256;

    /**
     * A locked table, with the fields of the input that have its mount and its inode.
     *
     * @param table null for a built-in table. Both fields of a permanent table have the row's key
     * @param parent the table's definition if the locks must hold off new children of foreign keys
     */
    public record Target(TableDefinition.@Nullable Stored table, int mountField, int inodeField, Mode mode,
            Policy policy, @Nullable TableDefinition parent) {
        Request keyOf(Object[] row) {
            if (table == null) {
                return new Request(new RowLock.Inode((String) row[mountField], ((Number) row[inodeField]).longValue()),
                        mode);
            }
            RowLock.Key key = new RowLock.Key(table, table.storage(), (byte[]) row[inodeField]);
            return new Request(parent == null ? key : new RowLock.Parent(key, parent), mode);
        }
    }

    private final Operator input;
    private final List<Target> targets;
    private final @Nullable Expr offset;
    private final @Nullable Expr fetch;
    /** The number of rows that the last execution skipped. It is a hint for how far to read ahead. */
    private volatile int lastSkipped;

    /** @param targets at least one */
    public LockRows(Operator input, List<Target> targets, @Nullable Expr offset, @Nullable Expr fetch) {
        this.input = input;
        this.targets = List.copyOf(targets);
        this.offset = offset;
        this.fetch = fetch;
    }

    @Override
    public Cursor open(Execution x) {
        for (Target target : targets) {
            if (target.table != null) {
                x.views().current().tables(target.table.mount()).require(target.table.table(), StoredTable.UPDATE);
                StatementLocks.of(x).lockDefinition(x, target.table.mount(), target.table.table(), Mode.WRITE,
                        target.policy == Policy.SKIP ? Policy.WAIT : target.policy);
            }
        }
        long dropped = offset == null ? 0 : RowOperators.count(offset.eval(null, x), "OFFSET");
        long limit = fetch == null ? Long.MAX_VALUE : RowOperators.count(fetch.eval(null, x), "FETCH");
        return limit == 0
                ? Cursor.empty()
                : new Rows(x, dropped, limit > Long.MAX_VALUE - dropped ? Long.MAX_VALUE : dropped + limit);
    }

    private final class Rows implements Cursor {
        private final Execution x;
        private final StatementLocks locks;
        private final Cursor rows;
        private final long dropped;
        private final long total;
        private final ArrayDeque<Object[]> ahead = new ArrayDeque<>();
        private boolean exhausted;
        private long locked;
        private long skipped;

        Rows(Execution x, long dropped, long total) {
            this.x = x;
            this.locks = StatementLocks.of(x);
            this.dropped = dropped;
            this.total = total;
            this.rows = input.open(x);
        }

        @Override
        public Object @Nullable [] next() {
            while (locked < total) {
                x.tick();
                readAhead(1);
                if (ahead.isEmpty()) {
                    locks.inputExhausted();
                    return null;
                }
                boolean isLocked = lockFirst();
                Object[] row = ahead.remove();
                if (!isLocked) {
                    skipped++;
                } else if (++locked > dropped) {
                    return row;
                }
            }
            return null;
        }

        private void readAhead(long count) {
            while (!exhausted && ahead.size() < count) {
                Object[] row = rows.next();
                if (row == null) {
                    exhausted = true;
                } else {
                    ahead.add(row);
                }
            }
        }

        /** Returns whether the first row is locked in all tables. */
        private boolean lockFirst() {
            for (Target target : targets) {
                Request key = target.keyOf(ahead.element());
                if (locks.decision(key) == null) {
                    int wanted = target.equals(targets.getFirst()) ? wanted() : 1;
                    locks.decide(x, candidates(target, wanted), target.policy, wanted);
                }
                if (!Boolean.TRUE.equals(locks.decision(key))) {
                    return false;
                }
            }
            return true;
        }

        /** Without a limit the consumer may stop at any row, so the batches stay small beside what it has taken. */
        private int wanted() {
            return Math.clamp(total == Long.MAX_VALUE ? locked / 4 : total - locked, 1, MAX_BATCH);
        }

        /** Returns the undecided locks of the next rows. It ends before a row that could fill the limit without a lock of its own. */
        private List<Request> candidates(Target target, int wanted) {
            long count = target.policy == Policy.SKIP && target.equals(targets.getFirst())
                    ? Math.min(MAX_BATCH, wanted + Math.max(skipped, lastSkipped))
                    : wanted;
            readAhead(count);
            String mount = target.keyOf(ahead.element()).row().mount();
            Set<Request> keys = new LinkedHashSet<>();
            for (Object[] row : ahead) {
                Request key = target.keyOf(row);
                Boolean decision = locks.decision(key);
                if (keys.size() == count || !key.row().mount().equals(mount) || Boolean.TRUE.equals(decision)
                        || (decision == null && !keys.add(key) && total != Long.MAX_VALUE)) {
                    break;
                }
            }
            return List.copyOf(keys);
        }

        @Override
        public void close() {
            lastSkipped = (int) Math.min(skipped, MAX_BATCH);
            rows.close();
        }
    }
}
