package io.nokv.sql.engine;

import io.nokv.fsmeta.api.RowLockRequest;
import io.nokv.fsmeta.api.StoredTable;
import io.nokv.fsmeta.api.TableWriter;
import io.nokv.sql.api.TableLock;
import io.nokv.sql.catalog.Catalog;
import io.nokv.sql.catalog.DefinitionCodec;
import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.parse.RelationStatement;
import java.util.List;
import java.util.Objects;

/** The execution of LOCK TABLE. The readers' modes hold off DDL. */
record TableLocking(SessionContext context, SessionPlans plans, DefinitionRun run) {
    private static final int MODIFY = StoredTable.UPDATE | StoredTable.DELETE | StoredTable.TRUNCATE;

    void lock(List<TableLock> requests) {
        if (requests.stream().anyMatch(request -> request.name().equals(Catalog.HIDDEN_RELATIONS))) {
            throw SqlState.NOT_PERMITTED
                    .failure("permission denied for some tables, sequences or views of mount "
                            + context.options().mount() + ", so a dump would be incomplete")
                    .withHint("grant SELECT on all of them, or omit them with pg_dump --exclude-table=public."
                            + Catalog.HIDDEN_RELATIONS);
        }
        requests.forEach(request -> plans.prepareStatement("SELECT 1 FROM " + request.written(), List.of()));
        TableLock.Mode mode = requests.getFirst().mode();
        SessionTransaction transaction = context.transaction;
        // A reader that keeps its snapshot needs no lock, because it sees no later DDL.
        boolean protectsReader = isOfReaders(mode) && context.isReadCommitted() && transaction.readsLatest();
        if (!isAboveRowExclusive(mode) && transaction.isReadOnly() && !protectsReader) {
            return;
        }
        if (!isOfReaders(mode)) {
            transaction.requireWritable("lock a table in this mode");
        }
        run.atomically(() -> {
            requests.forEach(this::lock);
            // The previous holder may have changed other tables or files.
            if (!transaction.hasRunStatement() || (!context.keepsSnapshot() && isAboveRowExclusive(mode))) {
                transaction.advanceAfterStatement();
            }
            return 0;
        });
    }

    private static boolean isOfReaders(TableLock.Mode mode) {
        return mode == TableLock.Mode.ACCESS_SHARE || mode == TableLock.Mode.ROW_SHARE;
    }

    private static boolean isAboveRowExclusive(TableLock.Mode mode) {
        return mode.compareTo(TableLock.Mode.ROW_EXCLUSIVE) > 0;
    }

    private static RowLockRequest.Policy policy(TableLock request) {
        return request.waits() ? RowLockRequest.Policy.WAIT : RowLockRequest.Policy.NOWAIT;
    }

    private void lock(TableLock request) {
        // Release 0.5.0 accepted the modes up to ROW EXCLUSIVE for every relation that the user can see.
        boolean isOptional = !isAboveRowExclusive(request.mode());
        TableDefinition table = plans.table(new RelationStatement.Name(request.schema(), request.name()));
        if (table == null && !isOptional) {
            // The table may have been dropped during the wait.
            plans.prepare("SELECT 1 FROM " + request.written(), List.of());
            throw SqlState.NOT_SUPPORTED
                    .failure("cannot lock the view or built-in table \"" + request.name()
                            + "\" in a mode that blocks other sessions")
                    .withHint("use SELECT ... FOR UPDATE, or an advisory lock");
        }
        if (table == null) {
            // The lock of a view applies to its tables.
            plans.prepare("SELECT 1 FROM " + request.written(), List.of()).tables()
                    .forEachRead(source -> lock(
                            Objects.requireNonNull(DefinitionCodec.decode(context.options().mount(), source).stored()),
                            request));
        }
        TableDefinition.Stored stored = table == null ? null : table.stored();
        if (stored != null) {
            lock(stored, request);
        }
    }

    private void lock(TableDefinition.Stored stored, TableLock request) {
        boolean isOptional = !isAboveRowExclusive(request.mode());
        if (isOfReaders(request.mode())) {
            run.withLocks((execution, locks) -> locks.lockDefinition(execution, stored.mount(), stored.table(),
                    RowLockRequest.Mode.WRITE, policy(request)));
        } else if ((run.txn().tables(stored.mount()).privileges(stored.table())
                & (MODIFY | (isOptional ? StoredTable.INSERT : 0))) != 0) {
            acquire(stored, request);
        } else if (!isOptional) {
            throw SqlState.NOT_PERMITTED.failure("permission denied for table " + request.name());
        }
    }

    private void acquire(TableDefinition.Stored table, TableLock request) {
        TableWriter storage = run.txn().tables(table.mount()).forConstraints();
        RowLockRequest.Policy policy = policy(request);
        RowLockRequest.Mode mode = switch (request.mode()) {
            case ROW_EXCLUSIVE, SHARE_UPDATE_EXCLUSIVE -> RowLockRequest.Mode.WRITE;
            case SHARE -> RowLockRequest.Mode.SHARE;
            default -> RowLockRequest.Mode.EXCLUSIVE;
        };
        run.withLocks((execution, locks) -> {
            if (request.mode().compareTo(TableLock.Mode.EXCLUSIVE) >= 0) {
                locks.lockDefinition(execution, table.mount(), table.table(), mode, policy);
            }
            locks.lockTable(execution, storage, table.table(), mode, policy);
            if (request.mode() == TableLock.Mode.SHARE_UPDATE_EXCLUSIVE) {
                locks.lockUnusedKey(execution, table, policy);
            }
        });
        if (mode != RowLockRequest.Mode.WRITE) {
            // The lock can be lost in a fail-over.
            storage.requireUnchanged(table.table());
            context.transaction.changed(1);
        }
    }
}
