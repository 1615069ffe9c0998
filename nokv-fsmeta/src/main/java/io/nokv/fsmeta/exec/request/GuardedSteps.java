package io.nokv.fsmeta.exec.request;

import io.nokv.fsmeta.api.Actor;
import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.Operation;
import io.nokv.fsmeta.api.PathGuard;
import io.nokv.fsmeta.api.StepGuard;
import io.nokv.fsmeta.exec.change.ChangeSet;
import io.nokv.fsmeta.txn.View;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The link between the steps of one attempt of a transaction and the {@link StepGuard} of the call's actor. Not thread-safe. */
final class GuardedSteps {
    private final ChangeSet changes;
    private final Function<View, NamespaceView> views;
    private final @Nullable StepGuard guard;
    private @Nullable NamespaceView view;

    GuardedSteps(ChangeSet changes, Function<View, NamespaceView> views) {
        Actor actor = CallContext.current().actor();
        this.changes = changes;
        this.views = views;
        this.guard = actor == null ? null : actor.newGuard();
        if (guard != null) {
            changes.asView = this::view;
        }
    }

    boolean isUnrestricted() {
        return guard == null;
    }

    /** Runs a resolved step under the guard, which reads the transaction. */
    MutationResult run(Operation step, Supplier<MutationResult> action) {
        if (guard == null) {
            return action.get();
        }
        return guard.run(view(), step, action);
    }

    /** Returns the guard of the paths in a mount, or null if nothing there is hidden. */
    @Nullable
    PathGuard paths(String mount) {
        return guard == null ? null : guard.paths(view(), mount);
    }

    private NamespaceView view() {
        if (view == null) {
            view = views.apply(changes.txn);
        }
        return view;
    }
}
