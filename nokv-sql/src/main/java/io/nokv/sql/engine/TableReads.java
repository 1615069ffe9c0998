package io.nokv.sql.engine;

import io.nokv.fsmeta.api.NamespaceTxn;
import io.nokv.fsmeta.api.StoredTable;
import io.nokv.fsmeta.api.TableWriter;
import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.change.ChangePart;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.parse.Change;
import io.nokv.sql.plan.PlannedStatement;
import java.util.HashMap;
import java.util.Map;

/**
 * The version at which a transaction first read each permanent table. A transaction that has advanced since then must not discard rows that this read has
 * missed, because it may have made a copy.
 */
final class TableReads {
    private record Read(long id, String name, long definition, long version) {}

    private final Map<Long, Read> ofEarlierStatements = new HashMap<>();
    /** The reads of the latest statement. If it starts again, only its last attempt counts. */
    private final Map<Long, Read> ofStatement = new HashMap<>();

    /** The latest read of each table by a statement that stored its result in another table. */
    private final Map<Long, Read> copies = new HashMap<>();

    void beginStatement() {
        if (!ofStatement.isEmpty()) {
            ofStatement.forEach(ofEarlierStatements::putIfAbsent);
            ofStatement.clear();
        }
    }

    void add(StoredTable table, long version) {
        ofStatement.put(table.id(), new Read(table.id(), table.name(), table.version(), version));
    }

    /** Records that the latest statement has stored what it read. A statement with a locking clause is exempt, because its rows cannot change. */
    void addCopies(PlannedStatement plan) {
        for (Read read : ofStatement.values()) {
            if (!plan.locks() && !plan.hasPart(part -> part.change() != null && !part.change().isTemporary()
                    && part.change().tableName().equals(read.name))) {
                copies.put(read.id, read);
            }
        }
    }

    /** Fails with 40001 if a deletion could find rows that the latest copy of its table lacks. Plain queries do not count, so that work queues do not conflict. */
    void requireCurrentCopies(PlannedStatement plan, NamespaceTxn txn) {
        for (ChangePart part : plan.parts()) {
            Change change = part.change();
            TableDefinition.Stored stored = change == null || change.definition() == null
                    ? null
                    : change.definition().stored();
            if (change != null && stored != null && deletes(change)) {
                requireCurrentCopy(stored.table(), txn, stored.mount());
            }
        }
    }

    private static boolean deletes(Change change) {
        return change.verb() == Change.Verb.DELETE
                || change.actions().stream().anyMatch(action -> deletes(action.change()));
    }

    private void requireCurrentCopy(StoredTable table, NamespaceTxn txn, String mount) {
        Read copy = copies.get(table.id());
        if (copy != null && copy.version < txn.version()
                && txn.tables(mount).hasChangedSince(table.withVersion(copy.definition), copy.version)) {
            throw SqlState.CONFLICT.failure("could not serialize access: table \"" + table.name()
                    + "\" has changes that this transaction did not see when it copied rows of the table; run the transaction again")
                    .withHint("take all locks before the copy");
        }
    }

    void clear() {
        copies.clear();
        ofEarlierStatements.clear();
        ofStatement.clear();
    }

    /** Fails with 40001 if another transaction has changed or replaced a locked table after an earlier statement read it. */
    void requireCurrent(StoredTable table, TableWriter storage) {
        for (Read read : ofEarlierStatements.values()) {
            boolean isSame = read.id == table.id();
            if ((isSame || read.name.equals(table.name()))
                    && storage.hasChangedSince(isSame ? table.withVersion(read.definition) : table, read.version)) {
                throw SqlState.CONFLICT.failure("could not serialize access: table \"" + table.name()
                        + "\" has changes that this transaction did not see when it read the table; run the transaction again")
                        .withHint("to block other writers, use LOCK TABLE before you read the table");
            }
        }
    }
}
