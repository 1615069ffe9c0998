package io.nokv.server.cli.support;

import io.nokv.server.config.ConfigLayers;
import java.util.List;
import picocli.CommandLine.Option;

/** What the command line of a server says of its configuration. */
public final class ServerOptions {
    @Option(names = "--listen", paramLabel = "ADDRESS", description = "The address to listen on. Default: 127.0.0.1.")
    private String listen;

    @Option(names = "--jdbc-port", paramLabel = "PORT", description = "The JDBC port, or 0 for any free port. Default: 8765.")
    private Integer jdbcPort;

    @Option(names = "--postgres-port", paramLabel = "PORT", description = "The PostgreSQL protocol port, or 0 for any free port. Default: 8432, or any free port if "
            + "8432 is in use.")
    private Integer postgresPort;

    @Option(names = {"--project-defaults", "--postgres-mode",
            "--postgres-defaults"}, hidden = true, description = "States the behavior of every database.")
    private boolean[] statedDefaults;

    @Option(names = "--grpc-port", paramLabel = "PORT", description = "The gRPC port, or 0 for any free port. Default: 8090.")
    private Integer grpcPort;

    @Option(names = "--http-port", paramLabel = "PORT", description = "The HTTP port, or 0 for any free port. Default: 9101.")
    private Integer httpPort;

    @Option(names = "--memory", paramLabel = "SIZE", description = "The total memory limit of the process, such as 2G. Default: the heap can use a quarter "
            + "of the machine's memory.")
    private String memory;

    @Option(names = "--insecure", description = "Allows connections from other machines without TLS and without users. It disables neither.")
    private boolean insecure;

    @Option(names = "--store", paramLabel = "URL", description = "Stores the namespace in a PostgreSQL database instead of the data directory: "
            + "postgresql://USER@HOST:PORT/DATABASE. Give the password in NOKV_STORE_PASSWORD or with "
            + "--store-password-file.")
    private String store;

    @Option(names = "--store-password-file", paramLabel = "FILE", description = "With --store: a file with the PostgreSQL password on its first line.")
    private String storePasswordFile;

    @Option(names = "--store-active", description = "With --store: serves clients at the same time as the other servers that have this "
            + "option. Without it, one server is active and the others are standbys.")
    private boolean storeActive;

    @Option(names = "--store-peer-address", paramLabel = "HOST:PORT", description = "With --store-active: the address at which the other active servers reach this one. "
            + "Default: the listen address and any free port.")
    private String storePeerAddress;

    @Option(names = "--join", paramLabel = "HOST:PORT", split = ",", description = "Joins the cluster of these nodes, separated by commas. A node that stores data needs it only at its first start, "
            + "with an empty data directory. A gateway without a data directory needs it, or cluster.join, at every start.")
    private List<String> join;

    @Option(names = "--gateway", description = "With --join: runs a gateway, which serves clients and stores no data. Gateways can be "
            + "started and stopped at any time.")
    private boolean gateway;

    @Option(names = "--spare", description = "With --join: runs a spare node, which does not vote until it replaces a lost node.")
    private boolean spare;

    @Option(names = "--cluster-address", paramLabel = "HOST:PORT", description = "The address at which the other nodes reach this one. Without --join, it starts a one-node cluster from the existing "
            + "database. Default: the node's entry in cluster.members, its previous address, or the listen address and port 7300.")
    private String clusterAddress;

    /** Lays these over what file and environment say. */
    public ConfigLayers over(ConfigLayers layers) {
        return layers.flag("--listen", "listen", listen).flag("--jdbc-port", "jdbc.port", jdbcPort)
                .flag("--postgres-port", "postgres.port", postgresPort)
                .flag("--grpc-port", "grpc.port", grpcPort).flag("--http-port", "http.port", httpPort)
                .flag("--memory", "memoryBytes", memory).flag("--insecure", "insecure", insecure ? true : null)
                .flag("--store", "store.url", store)
                .flag("--store-password-file", "store.passwordFile", storePasswordFile)
                .flag("--store-active", "store.active", storeActive ? true : null)
                .flag("--store-peer-address", "store.peerAddress", storePeerAddress)
                .flag("--join", "cluster.join", join)
                .flag("--gateway", "cluster.role", gateway ? "gateway" : null)
                .flag("--spare", "cluster.spare", spare ? true : null)
                .flag("--cluster-address", "cluster.address", clusterAddress);
    }

    /** Returns whether the command line has {@code --store}. */
    public boolean namesStore() {
        return store != null;
    }
}
