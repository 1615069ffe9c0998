package io.nokv.fsmeta.access;

import io.nokv.fsmeta.api.Actor;
import io.nokv.fsmeta.api.StepGuard;
import org.jspecify.annotations.Nullable;

/** A user as the actor of changes. Thread-safe. */
record UserActor(Rights rights) implements Actor {
    @Override
    public String principal() {
        return rights.principal();
    }

    @Override
    public @Nullable StepGuard newGuard() {
        return rights.isUnrestricted() ? null : new StepRights(rights);
    }
}
