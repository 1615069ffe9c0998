package io.nokv.fsmeta.api;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The check of a user's rights inside one transaction. Not thread-safe. */
public interface StepGuard {
    /**
     * Runs {@code action} if the user may perform {@code step}, and returns the part of its result that the user may see.
     *
     * @param view the transaction, including the changes of earlier steps
     * @param step a mutation or query whose references to earlier steps are resolved
     */
    MutationResult run(NamespaceView view, Operation step, Supplier<MutationResult> action);

    /** Returns the paths in a mount of the transaction {@code view} that a failure may name. */
    KnownPaths knownPaths(NamespaceView view, String mount);

    /** Returns the guard of the paths in a mount of the transaction {@code view}, or null if the user sees the whole mount. */
    @Nullable
    PathGuard paths(NamespaceView view, String mount);
}
