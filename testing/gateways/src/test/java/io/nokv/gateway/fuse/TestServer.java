package io.nokv.gateway.fuse;

import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.server.testing.LocalServer;
import java.io.IOException;
import java.nio.file.Path;

/**
 * The client of a server whose mount "default" is empty, for one test.
 *
 * @param release runs after the client is closed
 */
record TestServer(NamespaceClient client, Runnable release) implements AutoCloseable {
    /** A way to get a server. */
    interface Source {
        TestServer open(Path scratch) throws IOException;
    }

    /** Starts a single server in this process. */
    static TestServer standalone(Path scratch) throws IOException {
        LocalServer server = LocalServer.start(scratch.resolve("data"));
        return new TestServer(server.connect(), server::close);
    }

    /** Works like {@link #standalone}, for a test that names a blob directory. */
    static TestServer withoutBlobStore(Path scratch) {
        LocalServer server = LocalServer.start(scratch.resolve("data"), LocalServer.configWithoutBlobStores());
        return new TestServer(server.connect(), server::close);
    }

    @Override
    public void close() {
        client.close();
        release.run();
    }
}
