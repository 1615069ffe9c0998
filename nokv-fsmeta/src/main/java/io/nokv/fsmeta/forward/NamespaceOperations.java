package io.nokv.fsmeta.forward;

import io.nokv.fsmeta.access.AccessControl;
import io.nokv.fsmeta.api.FileLock;
import io.nokv.fsmeta.api.LockResult;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Operation;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.RequestId;
import io.nokv.fsmeta.api.Session;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The forwarded operations of a namespace.
 *
 * @param access checks the rights of the users of other servers; null if the caller is this server
 */
record NamespaceOperations(Supplier<? extends Namespace> namespace, @Nullable Supplier<AccessControl> access)
        implements
            ForwardedOperations {
    @Override
    public MutationResult apply(Mutation mutation, @Nullable RequestId id) {
        return run(target -> target.apply(mutation, id));
    }

    @Override
    public MutationResult renameSubtree(Mutation.Rename rename, @Nullable RequestId id) {
        return run(target -> target.renameSubtree(rename, id));
    }

    @Override
    public List<MutationResult> transact(List<? extends Operation> steps, @Nullable RequestId id) {
        return run(target -> target.transact(steps, id));
    }

    @Override
    public Session renewSession(String mount, long session) {
        return run(target -> target.renewSession(mount, session));
    }

    @Override
    public LockResult setLock(String mount, FileLock wanted, long waitMillis) {
        return run(target -> target.setLock(mount, wanted, waitMillis));
    }

    private <T> T run(Function<Namespace, T> call) {
        if (access == null) {
            return call.apply(namespace.get());
        }
        try {
            return access.get().onBehalf(() -> call.apply(namespace.get()));
        } catch (NamespaceException e) {
            throw e.reason() == Reason.CLOSED ? new NamespaceException(Reason.OVERLOADED, "the server is stopping") : e;
        }
    }
}
