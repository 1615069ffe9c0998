package io.nokv.server.console;

import io.nokv.base.port.Scheduler;
import io.nokv.fsmeta.access.AccessControl;
import io.nokv.fsmeta.api.Authenticator;
import io.nokv.fsmeta.grpc.BlobService;
import io.nokv.fsmeta.txn.History;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.server.database.HotDirectory;
import io.nokv.server.metrics.Durations;
import io.nokv.sql.api.SqlEngine;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What serves clients, as the console needs it.
 *
 * @param access to the namespace
 * @param logins who is who
 * @param statements of SQL, that run or took long
 * @param counts what clients did so far; quick
 * @param hot directories that are read or changed much
 * @param holds who holds versions of the past
 * @param data null on a dedicated store, which serves no clients
 */
public record ConsoleClients(AccessControl access, Authenticator logins, Statements statements,
        Supplier<Counts> counts, Supplier<List<HotDirectory>> hot, Supplier<List<History.Hold>> holds,
        @Nullable DataAccess data) {
    public ConsoleClients(AccessControl access, Authenticator logins, Statements statements, Supplier<Counts> counts,
            Supplier<List<HotDirectory>> hot, Supplier<List<History.Hold>> holds) {
        this(access, logins, statements, counts, hot, holds, null);
    }

    /**
     * The services that the data pages use.
     *
     * @param sql the engine of the client ports, which applies quotas and lists running statements
     * @param store for the checks of {@code nokv doctor}
     * @param blobs the reads of blobs for a principal
     */
    public record DataAccess(SqlEngine sql, Scheduler scheduler, Supplier<TxnRunner> store,
            Function<String, BlobService> blobs) {}

    /**
     * @param statements of SQL
     * @param failedStatements of these
     * @param calls of gRPC
     * @param failedCalls of these
     * @param connections open now, of all protocols
     */
    public record Counts(Durations statements, long failedStatements, Durations calls, long failedCalls,
            int connections) {
        /** Of two servers of one node. */
        Counts plus(Counts other) {
            return new Counts(statements.plus(other.statements), failedStatements + other.failedStatements,
                    calls.plus(other.calls), failedCalls + other.failedCalls, connections + other.connections);
        }
    }
}
