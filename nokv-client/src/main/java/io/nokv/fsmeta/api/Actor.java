package io.nokv.fsmeta.api;

import org.jspecify.annotations.Nullable;

/** The authenticated user for whom a change is made. Access control puts it into the {@link CallContext}. Thread-safe. */
public interface Actor {
    /** Returns the user in the form of {@link Principals}. */
    String principal();

    /** Returns the user's id, which becomes the owner of new sessions, snapshots and request ids. */
    default long id() {
        return Principals.id(principal());
    }

    /** Returns the guard for one attempt of a transaction, or null if the user may do everything. */
    @Nullable
    StepGuard newGuard();

    /** An actor as it arrives from another node. It permits nothing until access control has replaced it. */
    record Unresolved(String principal) implements Actor {
        @Override
        public StepGuard newGuard() {
            throw new NamespaceException(Reason.NOT_AUTHENTICATED,
                    "cannot run a change that another server forwarded for user " + Principals.name(principal)
                            + ": this server cannot check the privileges of users");
        }
    }
}
