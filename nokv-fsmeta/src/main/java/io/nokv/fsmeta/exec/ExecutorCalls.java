package io.nokv.fsmeta.exec;

import io.nokv.fsmeta.api.LocalNamespace;

/** The state that each group of calls of a {@link NamespaceExecutor} uses. */
interface ExecutorCalls extends LocalNamespace {
    NamespaceParts parts();

    CallGate gate();
}
