package io.nokv.server.releases;

import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.server.config.NewMountsSection;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.standalone.StandaloneServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The addresses of a server of any release, each as HOST:PORT. */
record Endpoints(String jdbc, String grpc, String http, String postgres) {
    /** Starts the current server on free ports, with a new database below {@code directory}. */
    static StandaloneServer start(Path directory) throws IOException {
        return start(directory, NokvConfig.defaults());
    }

    /** Works like {@link #start(Path)} with the mounts of an in-memory database, which have no blob store. */
    static StandaloneServer startWithoutBlobStores(Path directory) throws IOException {
        return start(directory, NokvConfig.defaults()
                .withNewMounts(new NewMountsSection(Content.MAX_INLINE_BYTES, "", null, null)));
    }

    private static StandaloneServer start(Path directory, NokvConfig config) throws IOException {
        return StandaloneServer.start(Files.createTempDirectory(directory, "server").resolve("data"),
                config.withPorts(null, 0, 0, 0).withPostgresPort(0));
    }

    static Endpoints of(StandaloneServer server) {
        return new Endpoints(server.jdbcAddress(), server.grpcAddress(), server.httpAddress(),
                server.postgresAddress());
    }

    /** Creates the {@link SampleTree} on the server. */
    Endpoints planted() {
        int colon = grpc.lastIndexOf(':');
        try (NamespaceClient client = NamespaceClient.connect(grpc.substring(0, colon),
                Integer.parseInt(grpc.substring(colon + 1)))) {
            SampleTree.plant(client);
        }
        return this;
    }

    String jdbcUrl() {
        return "jdbc:nokv://" + jdbc + "/" + SampleTree.MOUNT;
    }

    String postgresUrl() {
        return "jdbc:postgresql://" + postgres + "/" + SampleTree.MOUNT;
    }
}
