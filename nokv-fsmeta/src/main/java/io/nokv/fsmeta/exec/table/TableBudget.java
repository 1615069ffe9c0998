package io.nokv.fsmeta.exec.table;

import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.record.TableKeys;
import io.nokv.fsmeta.record.table.TableUsage;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.TxnRunner;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * The changes that one transaction makes to the bytes of its mounts' tables, and to their limits. The commit applies them as bounded deltas, so the
 * limit holds exactly and writers do not conflict. Not thread-safe.
 */
public final class TableBudget {
    /** The state for {@link #rollbackTo}. */
    public static final class Mark {
        private static final Mark EMPTY = new Mark(Map.of());

        private final Map<Long, Change> byMount;

        private Mark(Map<Long, Change> byMount) {
            this.byMount = byMount;
        }
    }

    /** @param limit 0 if the transaction has not set it */
    private record Change(long growth, long limit) {
        static final Change NONE = new Change(0, 0);

        TableUsage on(TableUsage stored) {
            return stored.after(limit == 0 ? stored.limit() : limit, growth);
        }
    }

    private final TxnRunner runner;
    private final Txn txn;
    private Mark state = Mark.EMPTY;
    /** The usage of each mount when it was last read. It only serves to fail early. */
    private final Map<Long, TableUsage> known = new HashMap<>();

    public TableBudget(TxnRunner runner, Txn txn) {
        this.runner = runner;
        this.txn = txn;
    }

    public Mark mark() {
        return state;
    }

    public void rollbackTo(Mark mark) {
        state = mark;
    }

    private Change of(long mount) {
        return state.byMount.getOrDefault(mount, Change.NONE);
    }

    private void set(long mount, Change change) {
        Map<Long, Change> all = new TreeMap<>(state.byMount);
        all.put(mount, change);
        state = new Mark(all);
    }

    /** Returns the usage with the transaction's changes. */
    TableUsage usage(long mount) {
        return of(mount).on(StoredTableReader.usageAt(txn, mount));
    }

    /** Adds to the usage. Throws QUOTA_EXCEEDED if {@code bytes} is positive and the transaction no longer fits. */
    void grow(long mount, long bytes) {
        Change change = new Change(of(mount).growth + bytes, of(mount).limit);
        if (bytes > 0) {
            requireRoom(mount, change, known.computeIfAbsent(mount, _ -> StoredTableReader.usageAt(txn, mount)));
        }
        set(mount, change);
    }

    /** Sets the limit, or removes it with 0. */
    void setLimit(long mount, long bytes) {
        if (bytes < 0 || bytes >= TableUsage.UNLIMITED) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "the limit on the bytes of tables must be between 1 and "
                            + (TableUsage.UNLIMITED - 1) + ", or 0 for none, not " + bytes);
        }
        set(mount, new Change(of(mount).growth, bytes == 0 ? TableUsage.UNLIMITED : bytes));
    }

    private void requireRoom(long mount, Change change, TableUsage seen) {
        if (change.growth > 0 && change.on(seen).room() < 0) {
            TableUsage latest = StoredTableReader.usageAt(runner.latest(), mount);
            known.put(mount, latest);
            TableUsage after = change.on(latest);
            if (after.room() < 0) {
                throw new NamespaceException(Reason.QUOTA_EXCEEDED,
                        "the tables of the mount would exceed their limit of "
                                + after.limit() + " bytes; delete rows, or ask a superuser to raise the limit");
            }
        }
    }

    /** Writes the changes. Call it once in each attempt to commit. */
    public void prepareCommit() {
        state.byMount.forEach((mount, change) -> {
            if (change.equals(Change.NONE)) {
                return;
            }
            byte[] key = TableKeys.part(mount, TableKeys.USAGE);
            byte[] row = txn.get(key);
            TableUsage stored = row == null ? TableUsage.EMPTY : TableUsage.decode(row);
            requireRoom(mount, change, stored);
            TableUsage after = change.on(stored);
            if (row == null) {
                txn.insert(key, after.encode());
            } else {
                txn.add(key, stored.deltas(after.limit(), change.growth));
            }
        });
    }
}
