package io.nokv.sql.engine;

import io.nokv.fsmeta.api.StoredTable;
import io.nokv.fsmeta.api.TableWriter;
import io.nokv.sql.error.SqlState;
import java.util.HashMap;
import java.util.Map;

/**
 * The version at which a transaction first read each permanent table. At REPEATABLE READ, its DDL must not discard rows that this read has
 * missed, because it may have made a copy.
 */
final class TableReads {
    private record Read(long id, String name, long definition, long version) {}

    private final Map<Long, Read> ofEarlierStatements = new HashMap<>();
    /** The reads of the latest statement. If it starts again, only its last attempt counts. */
    private final Map<Long, Read> ofStatement = new HashMap<>();

    void beginStatement() {
        if (!ofStatement.isEmpty()) {
            ofStatement.forEach(ofEarlierStatements::putIfAbsent);
            ofStatement.clear();
        }
    }

    void add(StoredTable table, long version) {
        ofStatement.put(table.id(), new Read(table.id(), table.name(), table.version(), version));
    }

    void clear() {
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
