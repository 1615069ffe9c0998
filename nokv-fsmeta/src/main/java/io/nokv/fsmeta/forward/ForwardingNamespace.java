package io.nokv.fsmeta.forward;

import io.nokv.base.port.Entropy;
import io.nokv.fsmeta.api.Change;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.FileLock;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.LockResult;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.NamespaceLimits;
import io.nokv.fsmeta.api.Operation;
import io.nokv.fsmeta.api.RequestId;
import io.nokv.fsmeta.api.Session;
import io.nokv.fsmeta.api.StepHomes;
import io.nokv.fsmeta.api.Users;
import io.nokv.fsmeta.exec.NamespaceExecutor;
import io.nokv.fsmeta.exec.mount.LedMounts;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The namespace of one node of a cluster. Session renewals and lock requests must run at the leader of their mount's group 0, which has their timers
 * and waiters. Changes run at the leader of their {@linkplain HomeKeys home}, where their reads and their commit need no further round trips. All other
 * calls run on the local executor, and need no method here. Thread-safe.
 */
public final class ForwardingNamespace implements ForwardedOperations {
    private final Supplier<NamespaceExecutor> executor;
    private final Users users;
    private final Leaders leaders;
    private final Entropy entropy;
    private final PathHomes pathHomes = new PathHomes();

    private ForwardingNamespace(Supplier<NamespaceExecutor> executor, BooleanSupplier isOpen, Leaders leaders,
            Entropy entropy) {
        this.executor = executor;
        this.users = new AwaitedUsers(() -> executor.get().users(), isOpen);
        this.leaders = leaders;
        this.entropy = entropy;
    }

    /**
     * Creates the namespace.
     *
     * @param executor waits until the node's executor is open
     * @param isOpen returns whether it is, without waiting
     */
    public static LocalNamespace create(Supplier<NamespaceExecutor> executor, BooleanSupplier isOpen, Leaders leaders,
            Entropy entropy) {
        return Delegation.of(new ForwardingNamespace(executor, isOpen, leaders, entropy), executor);
    }

    public MutationResult apply(Change change, @Nullable RequestId id) {
        return transact(List.of(change), id).getFirst();
    }

    @Override
    public MutationResult apply(Mutation mutation, @Nullable RequestId id) {
        return atHome(mutation, id, (there, sent) -> there.apply(mutation, sent));
    }

    @Override
    public MutationResult renameSubtree(Mutation.Rename rename, @Nullable RequestId id) {
        return atHome(rename, id, (there, sent) -> there.renameSubtree(rename, sent));
    }

    @Override
    public List<MutationResult> transact(List<? extends Operation> steps, @Nullable RequestId id) {
        if (steps.isEmpty() || steps.size() > NamespaceLimits.MAX_STEPS) {
            return executor.get().transact(steps, id);
        }
        Operation first = steps.getFirst();
        List<MutationResult> results = atHome(first, id, (there, sent) -> there.transact(steps, sent));
        EntryPath path = StepHomes.pathOf(first);
        if (path != null) {
            pathHomes.learn(executor.get().cachedMountNumber(first.mount()), path, results.getFirst());
        }
        return results;
    }

    private <T> T atHome(Operation first, @Nullable RequestId id,
            BiFunction<ForwardedOperations, @Nullable RequestId, T> change) {
        // The first change of a mount runs here. It caches the mount's number, or fails with the executor's own error.
        long mount = first.mount() == null ? 0 : executor.get().cachedMountNumber(first.mount());
        EntryPath path = StepHomes.pathOf(first);
        byte[] home = mount == 0 ? null : path == null ? HomeKeys.of(mount, first) : pathHomes.home(mount, path);
        if (home == null || leaders.isLocal(home)) {
            return change.apply(ForwardedOperations.of(executor.get()), id);
        }
        RequestId sent = id != null ? id : new RequestId(entropy.nextLong(), entropy.nextLong());
        return leaders.call(home, Leaders.Retry.BY_REQUEST_ID, there -> change.apply(there, sent));
    }

    @Override
    public Session renewSession(String mount, long session) {
        return atSessions(mount, there -> there.renewSession(mount, session));
    }

    @Override
    public LockResult setLock(String mount, FileLock wanted, long waitMillis) {
        return atSessions(mount, there -> there.setLock(mount, wanted, waitMillis));
    }

    private <T> T atSessions(String mount, Function<ForwardedOperations, T> call) {
        if (executor.get().cachedMountNumber(mount) == 0) {
            executor.get().mount(mount);
        }
        return leaders.call(LedMounts.leaderKey(executor.get().cachedMountNumber(mount)), Leaders.Retry.IDEMPOTENT,
                call);
    }

    /** Returns users whose calls wait for the executor, so that a server can start before it is open. */
    public Users users() {
        return users;
    }

    /** Leaves the executor open, because the node closes it. */
    public void close() {}
}
