package io.nokv.fsmeta.access;

import io.nokv.fsmeta.api.Actor;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.Operation;
import io.nokv.fsmeta.api.StepGuard;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A user as the actor of changes. Thread-safe. */
record UserActor(LocalNamespace all, Rights rights) implements Actor {
    @Override
    public String principal() {
        return rights.principal();
    }

    @Override
    public @Nullable StepGuard newGuard() {
        return rights.isUnrestricted() ? null : new StepRights(rights);
    }

    /**
     * Checks the steps against the latest version. A reference to the result of a step cannot be resolved here, so it is checked as the inode
     * whose rights cover that result: the step's own inode or its directory.
     */
    @Override
    public List<MutationResult> checkAndForward(List<? extends Operation> steps,
            Supplier<List<MutationResult>> forward) {
        if (rights.isUnrestricted()) {
            return forward.get();
        }
        StepRights checks = new StepRights(rights);
        List<Long> covering = new ArrayList<>();
        LongUnaryOperator resolve = inode -> (inode < 0 && -1 - inode < covering.size())
                ? covering.get((int) (-1 - inode))
                : inode;
        try (NamespaceView view = CallGuard.latest(all)) {
            for (Operation step : steps) {
                checks.require(view, step, resolve);
                covering.add(resolve.applyAsLong(StepRights.inodesOf(step).getLast()));
            }
        }
        List<MutationResult> results = new ArrayList<>(forward.get());
        try (NamespaceView view = CallGuard.latest(all)) {
            StepRights after = new StepRights(rights);
            for (int i = 0; i < results.size(); i++) {
                results.set(i, after.shown(view, steps.get(i), results.get(i)));
            }
        }
        return results;
    }
}
