package io.nokv.fsmeta.forward;

import io.nokv.fsmeta.access.AccessControl;
import io.nokv.fsmeta.api.FileLock;
import io.nokv.fsmeta.api.LockResult;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.Operation;
import io.nokv.fsmeta.api.RequestId;
import io.nokv.fsmeta.api.Session;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The operations that one server runs for another: a node for the other nodes of its cluster, or an active server for the others on its PostgreSQL
 * store. They behave as the methods of {@link Namespace} with the same names, and are sent as the same RPCs. Thread-safe.
 */
public interface ForwardedOperations {
    MutationResult apply(Mutation mutation, @Nullable RequestId id);

    MutationResult renameSubtree(Mutation.Rename rename, @Nullable RequestId id);

    List<MutationResult> transact(List<? extends Operation> steps, @Nullable RequestId id);

    Session renewSession(String mount, long session);

    LockResult setLock(String mount, FileLock wanted, long waitMillis);

    /** Returns the operations of a local executor, or of a client that is connected to another server. */
    static ForwardedOperations of(Namespace namespace) {
        return new NamespaceOperations(() -> namespace, null);
    }

    /**
     * Returns the operations that a server offers to the others. They run with the rights of the user that the call names. While the server is
     * stopping they fail with OVERLOADED, so that the caller repeats them at the next leader.
     *
     * @param executor may wait until the server's executor is open
     */
    static ForwardedOperations served(Supplier<? extends Namespace> executor, Supplier<AccessControl> access) {
        return new NamespaceOperations(executor, access);
    }
}
