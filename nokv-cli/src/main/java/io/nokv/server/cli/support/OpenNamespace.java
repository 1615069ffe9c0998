package io.nokv.server.cli.support;

import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.load.tree.TreeWriter;

/** A namespace with what must be closed after it was used: a database, or a connection. */
public record OpenNamespace(Namespace namespace, Runnable closing) implements AutoCloseable {
    /** Returns the namespace for an import or a load. Its reads survive the same outages of a server as the loader's writes. */
    public Namespace forLoading() {
        return namespace instanceof NamespaceClient client ? client.withRetries(TreeWriter.RETRIES) : namespace;
    }

    @Override
    public void close() {
        closing.run();
    }
}
