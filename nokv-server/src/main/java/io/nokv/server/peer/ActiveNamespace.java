package io.nokv.server.peer;

import io.nokv.base.error.NokvException;
import io.nokv.base.memory.ServerMemory;
import io.nokv.base.port.Ports;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.exec.NamespaceExecutor;
import io.nokv.fsmeta.forward.ForwardingNamespace;
import io.nokv.kv.postgres.SharedPostgresKv;
import org.jspecify.annotations.Nullable;

/** The namespace of one active server, connected to the others. Closing it leaves the store and the executor open. Thread-safe. */
public final class ActiveNamespace implements AutoCloseable {
    private final PeerOptions options;
    private final PeerPort port;
    private volatile @Nullable PeerCalls calls;
    private volatile @Nullable RowLockCalls rowLocks;

    /**
     * Starts to listen for the other servers.
     *
     * @throws NokvException IO_ERROR if the address cannot be used
     */
    public ActiveNamespace(PeerOptions options, ServerMemory memory) {
        this.options = options;
        this.port = new PeerPort(options, memory);
    }

    /** Returns the HOST:PORT with which this server joins. */
    public String address() {
        return port.address();
    }

    /** Connects an executor over {@code kv} with the other servers, and returns the namespace for clients. Call once. */
    public LocalNamespace serve(SharedPostgresKv kv, NamespaceExecutor executor, Ports ports) {
        PeerCalls peers = new PeerCalls(kv, executor, options.connecting(), ports);
        calls = peers;
        RowLockCalls locks = new RowLockCalls(kv, executor.rowLocks(), options.connecting(), ports);
        rowLocks = locks;
        executor.rowLocks().connect(locks::call);
        kv.marks().listen(peers::disconnectDeparted);
        executor.whenUsersChange(peers::reportChangedUsers);
        port.serve(kv.id(), executor);
        return ForwardingNamespace.create(() -> executor, () -> true, peers, ports.entropy());
    }

    /** Idempotent. */
    @Override
    public void close() {
        PeerCalls peers = calls;
        if (peers != null) {
            peers.close();
        }
        RowLockCalls locks = rowLocks;
        if (locks != null) {
            locks.close();
        }
        port.close();
    }
}
