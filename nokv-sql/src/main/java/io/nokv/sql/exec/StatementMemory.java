package io.nokv.sql.exec;

import io.nokv.base.memory.MemoryPool;
import io.nokv.base.memory.Reservation;
import io.nokv.base.memory.ServerMemory;
import io.nokv.sql.limit.RowMemory;

/** The memory accounts of one execution. Used by one thread. */
public final class StatementMemory {
    private final MemoryPool statements;
    private final ServerMemory server;
    /** The account of the rows that operators keep. */
    final MemoryBudget budget;
    /** The account of large values in the rows that are in flight. */
    final RowMemory rows;

    /** @param statements the pool of all statements */
    StatementMemory(MemoryPool statements, ServerMemory server) {
        this.statements = statements;
        this.server = server;
        this.budget = newBudget();
        this.rows = new RowMemory(server.rows());
    }

    /** Returns separate accounts in the same pools, for another thread. */
    StatementMemory part() {
        return new StatementMemory(statements, server);
    }

    /** Returns a budget for rows that outlive the execution. The caller closes it. */
    public MemoryBudget newBudget() {
        return new MemoryBudget(MemoryBudget.DEFAULT_BYTES, statements);
    }

    /** Returns an empty reservation for an execution that outlasts its request. The caller closes it. */
    public Reservation newSessionReservation() {
        return new Reservation(server.sessions(), 0);
    }

    void close() {
        budget.close();
        rows.close();
    }
}
