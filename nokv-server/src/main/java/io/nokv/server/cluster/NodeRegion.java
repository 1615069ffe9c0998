package io.nokv.server.cluster;

import io.nokv.base.error.NokvException;
import io.nokv.base.system.WaitFree;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.exec.NamespaceExecutor;
import io.nokv.fsmeta.runtime.ReplicaTxnRunner;
import io.nokv.kv.LocalKv;
import io.nokv.kv.replica.ReplicaKv;
import java.util.function.Function;

/** A region as one node sees it: what it leads of it, and how it reads its replica. Thread-safe. */
final class NodeRegion implements AutoCloseable {
    /** What the leader of a region has open. */
    record Led(LocalKv kv, NamespaceExecutor namespace) {}

    private final long id;
    private final ReplicaKv rows;
    private final ReplicaTxnRunner replica;
    private final Function<ReplicaTxnRunner, NamespaceExecutor> opening;
    private volatile Led led;
    /** Opened by the first who reads it. */
    private volatile NamespaceExecutor reads;
    private volatile boolean closed;

    /** @param opening the namespace that a replica has; fails while nobody leads the region */
    NodeRegion(long id, ReplicaKv rows, Function<ReplicaTxnRunner, NamespaceExecutor> opening) {
        this.id = id;
        this.rows = rows;
        this.replica = new ReplicaTxnRunner(rows);
        this.opening = opening;
    }

    long id() {
        return id;
    }

    /** Null while another node leads. */
    Led led() {
        return led;
    }

    void lead(Led now) {
        led = now;
    }

    /** Whether {@code asked} is what this node led the region with, and what has not ended yet. */
    boolean isToEnd(LocalNamespace asked) {
        Led now = led;
        if (now == null || now.namespace != asked) {
            return false;
        }
        try {
            now.kv.readVersion();
            return false;
        } catch (NokvException e) {
            return true;
        }
    }

    ReplicaKv rows() {
        return rows;
    }

    ReplicaTxnRunner replica() {
        return replica;
    }

    /** What this node reads of its replica. May wait for a leader; OVERLOADED when there is none. */
    NamespaceExecutor reads() {
        NamespaceExecutor open = reads;
        if (open != null) {
            return open;
        }
        WaitFree.refuse();
        synchronized (this) {
            if (reads == null) {
                reads = opening.apply(replica);
                if (closed) {
                    reads.close();
                }
            }
            return reads;
        }
    }

    /** Whether it can be read without a wait for a leader. */
    boolean isOpen() {
        return led != null || reads != null;
    }

    /** As {@link #reads}; null when nobody has asked for that. Waits for one that is being opened, which may have read something already. */
    synchronized NamespaceExecutor openReads() {
        return reads;
    }

    /** The best that this node has of it. */
    LocalNamespace best() {
        Led now = led;
        return now == null ? reads() : now.namespace;
    }

    /** Does not wait for a task that opens {@link #reads}: that waits for a leader, and the next one is chosen only after this. */
    @Override
    public void close() {
        closed = true;
        if (reads != null) {
            reads.close();
        }
        replica.close();
    }
}
