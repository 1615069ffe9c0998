package io.nokv.fsmeta.access;

import io.nokv.fsmeta.api.LocalNamespace;

/** The state that each group of calls of a {@link GuardedNamespace} uses. */
interface GuardedCalls extends LocalNamespace {
    /** Returns the namespace without checks. */
    LocalNamespace all();

    Rights rights();

    CallGuard guard();
}
