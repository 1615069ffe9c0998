package io.nokv.benchmark.namespace;

import io.grpc.TlsChannelCredentials;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.fsmeta.client.NamespaceClientOptions;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options for measuring a server or a cluster that already runs, instead of systems that the benchmark starts. */
final class RemoteCluster {
    @Option(names = "--address", paramLabel = "HOST:PORT", description = "Measures only the server or cluster with this gRPC address, in a new mount that is purged afterwards.")
    private @Nullable String address;

    @Option(names = "--user", paramLabel = "NAME", description = "A superuser for --address, whose password is in the environment variable NOKV_PASSWORD.")
    private @Nullable String user;

    @Option(names = "--sslrootcert", paramLabel = "FILE", description = "Connects to --address with TLS, and trusts the CA certificates in this file.")
    private @Nullable Path rootCertificates;

    boolean isGiven() {
        return address != null;
    }

    /** Connects, and registers the mount of the run. */
    Target open() throws IOException {
        Namespace namespace = NamespaceClient.connect(options());
        String mount = "benchmark-" + System.currentTimeMillis();
        try {
            namespace.registerMount(mount);
        } catch (RuntimeException e) {
            namespace.close();
            throw e;
        }
        System.err.printf("measuring in the mount %s%n", mount);
        return new Target() {
            @Override
            public String name() {
                return "nokv";
            }

            @Override
            public PathSession open() {
                return new NamespaceSession(namespace, mount, false);
            }

            @Override
            public void close() {
                try (namespace) {
                    namespace.retireMount(mount);
                    namespace.purgeMount(mount);
                }
            }
        };
    }

    private NamespaceClientOptions options() throws IOException {
        if (address == null || !address.matches(".+:\\d{1,5}")) {
            throw new IllegalArgumentException("--address must be HOST:PORT, not " + address);
        }
        int colon = address.lastIndexOf(':');
        NamespaceClientOptions options = NamespaceClientOptions.of(address.substring(0, colon),
                Integer.parseInt(address.substring(colon + 1)));
        if (rootCertificates != null) {
            options = options
                    .withCredentials(
                            TlsChannelCredentials.newBuilder().trustManager(rootCertificates.toFile()).build());
        }
        if (user == null) {
            return options;
        }
        String password = System.getenv("NOKV_PASSWORD");
        if (password == null) {
            throw new IllegalArgumentException("--user needs the environment variable NOKV_PASSWORD");
        }
        return options.withLogin(user, password);
    }
}
