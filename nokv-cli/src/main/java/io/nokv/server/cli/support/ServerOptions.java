package io.nokv.server.cli.support;

import io.nokv.server.config.ConfigLayers;
import java.util.List;
import picocli.CommandLine.Option;

/** What the command line of a server says of its configuration. */
public final class ServerOptions {
    @Option(names = "--listen", paramLabel = "ADDRESS", description = "Default: 127.0.0.1.")
    private String listen;

    @Option(names = "--jdbc-port", paramLabel = "PORT", description = "Default: 8765; 0: any free one.")
    private Integer jdbcPort;

    @Option(names = "--postgres-port", paramLabel = "PORT", description = "Default: 8432, or any free one when that is taken; 0: any free one.")
    private Integer postgresPort;

    @Option(names = "--grpc-port", paramLabel = "PORT", description = "Default: 8090; 0: any free one.")
    private Integer grpcPort;

    @Option(names = "--http-port", paramLabel = "PORT", description = "Default: 9101; 0: any free one.")
    private Integer httpPort;

    @Option(names = "--memory", paramLabel = "SIZE", description = "What the process may take, such as 2G; default: a heap of a quarter of the machine's memory.")
    private String memory;

    @Option(names = "--insecure", description = "Lets others than this machine connect without TLS and without users.")
    private boolean insecure;

    @Option(names = "--store", paramLabel = "URL", description = "Keeps the namespace in a PostgreSQL database, postgresql://USER@HOST:PORT/DATABASE, instead of the data directory. The password is in the variable NOKV_STORE_PASSWORD or in a file. Further servers on the same database stand by, unless all have --store-active.")
    private String store;

    @Option(names = "--store-password-file", paramLabel = "FILE", description = "With --store: a file with the password in its first line.")
    private String storePasswordFile;

    @Option(names = "--store-active", description = "With --store: serves at the same time as the other servers that have this option.")
    private boolean storeActive;

    @Option(names = "--store-peer-address", paramLabel = "HOST:PORT", description = "With --store-active: where the other active servers reach this one; default: the listen address and any free port.")
    private String storePeerAddress;

    @Option(names = "--join", paramLabel = "HOST:PORT", split = ",", description = "Takes part in the cluster of these nodes, with an empty data directory: gets all rows, then votes. A directory that has joined goes on by itself.")
    private List<String> join;

    @Option(names = "--gateway", description = "With --join: it answers clients and stores nothing. Any number of gateways may come and go.")
    private boolean gateway;

    @Option(names = "--spare", description = "With --join: it gets all rows and does not vote before it takes the place of a lost node.")
    private boolean spare;

    @Option(names = "--cluster-address", paramLabel = "HOST:PORT", description = "Where the other nodes of a cluster reach this one; default: the listen address and port 7300. Without --join it begins a cluster of one, with the database that the data directory has.")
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
}
