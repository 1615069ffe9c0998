package io.nokv.benchmark.files;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The start of the other systems, each with one copy of the data and with its settings for syncing writes. */
record Peers(Daemons daemons, Path tools) {
    /** MooseFS accepts no address in 127.0.0.0/8. This one is on the loopback interface of a network namespace that has no other interface. */
    private static final String MOOSEFS_HOST = "192.0.2.1";

    /** The two ends of the link between the namespaces of a MooseFS client and of its servers. */
    private static final String SERVER_END = "198.51.100.1";
    private static final String CLIENT_END = "198.51.100.2";
    private static final int MASTER_PORT = 9_421;
    private static final int CHUNK_PORT = 9_422;
    private static final List<Object> IN_NEW_NETWORK = List.of("unshare", "--net", "sh", "-c",
            "ip link set lo up && ip address add " + MOOSEFS_HOST + "/32 dev lo && exec \"$@\"", "sh");

    private Path tool(String name) throws IOException {
        Path file = tools.resolve(name).toAbsolutePath();
        if (!Files.exists(file)) {
            throw new IOException(file + " is missing; run build-tools/install-test-clients --files");
        }
        return file;
    }

    Target<Path> mooseFs(Target.Kind kind, Duration roundTrip) throws IOException {
        Path home = daemons.directory(kind.name());
        Files.copy(tool("moosefs/var/lib/mfs/metadata.mfs.empty"), home.resolve("metadata.mfs"));
        Path settings = Files.writeString(home.resolve("mfs.cfg"),
                """
                        WORKING_USER = root
                        WORKING_GROUP = root
                        NICE_LEVEL = 0
                        DISABLE_OOM_KILLER = 0
                        CHANGELOG_SAVE_MODE = 2
                        HDD_FSYNC_BEFORE_CLOSE = 1
                        MASTER_HOST = %s
                        DATA_PATH = %s
                        EXPORTS_FILENAME = %s
                        HDD_CONF_FILENAME = %s
                        """.formatted(MOOSEFS_HOST, home,
                        Files.writeString(home.resolve("exports.cfg"), "* / rw,alldirs,admin,maproot=0:0\n"),
                        Files.writeString(home.resolve("hdd.cfg"), daemons.directory(kind + "/chunks") + "\n")));
        Daemons.Readiness initialized = log -> log.contains("initialized properly");
        ProcessHandle master = daemons.start(Daemons.command(Stream.concat(IN_NEW_NETWORK.stream(),
                Stream.of(tool("moosefs/usr/sbin/mfsmaster"), "-f", "-c", settings)).toArray()), initialized);
        ProcessHandle chunks = daemons.start(
                Daemons.command("nsenter", networkOf(master), tool("moosefs/usr/sbin/mfschunkserver"), "-f", "-c",
                        settings),
                initialized);
        String network = networkOf(roundTrip.isZero() ? master : startDelay(master, roundTrip));
        Path root = daemons.directory(kind + "/mounted");
        ProcessHandle client = daemons
                .mount(Daemons.command("nsenter", network, tool("moosefs/usr/bin/mfsmount"), root, "-f", "-H",
                        MOOSEFS_HOST, "-o",
                        "mfsnice=0,mfsallowoomkiller"
                                + (kind == Target.Kind.MOOSEFS ? "" : ",mfsentrycacheto=0,mfsdirentrycacheto=0")),
                        root);
        Daemons.run("nsenter", network, tool("moosefs/usr/bin/mfssetgoal"), 1, root);
        Files.writeString(root.resolve("ready"), "This write waits until the chunk server has registered.");
        return new Target<>(kind, root, List.of(master, chunks, client));
    }

    private static String networkOf(ProcessHandle process) {
        return "--net=/proc/" + process.pid() + "/ns/net";
    }

    /** Starts a proxy in a new network namespace. It has the address that the master announces for itself and the chunk server. */
    private ProcessHandle startDelay(ProcessHandle master, Duration roundTrip) throws IOException {
        ProcessHandle proxy = DelayProcess.start(daemons, IN_NEW_NETWORK, roundTrip, MOOSEFS_HOST, SERVER_END,
                MASTER_PORT, MASTER_PORT, CHUNK_PORT, CHUNK_PORT);
        Daemons.run("nsenter", networkOf(proxy), "sh", "-ec", "ip link add link0 type veth peer name link1 netns "
                + master.pid() + "; ip address add " + CLIENT_END + "/30 dev link0; ip link set link0 up");
        Daemons.run("nsenter", networkOf(master), "sh", "-ec",
                "ip address add " + SERVER_END + "/30 dev link1; ip link set link1 up");
        return proxy;
    }

    MinioServer startMinio(String name) throws IOException {
        return daemons.own(MinioServer.start(tool("minio/bin/minio"), daemons.directory(name)));
    }

    Target<S3Connection.Endpoint> minio() throws IOException {
        MinioServer minio = startMinio("minio");
        S3Connection.Endpoint endpoint = new S3Connection.Endpoint(minio.endpoint().getPort(), MinioServer.ACCESS_KEY,
                MinioServer.SECRET_KEY);
        endpoint.createBucket();
        return new Target<>(Target.Kind.MINIO, endpoint, List.of(minio.process().handle()));
    }

    Target<S3Connection.Endpoint> seaweedFs() throws IOException {
        Path weed = tool("seaweedfs/bin/weed");
        Path home = daemons.directory("seaweedfs");
        S3Connection.Endpoint endpoint = new S3Connection.Endpoint(daemons.freePort(), MinioServer.ACCESS_KEY,
                MinioServer.SECRET_KEY);
        Path users = Files.writeString(home.resolve("s3.json"),
                """
                        {"identities": [{"name": "benchmark", "actions": ["Admin"], "credentials": [{"accessKey": "%s", "secretKey": "%s"}]}]}
                        """
                        .formatted(endpoint.accessKey(), endpoint.secretKey()));
        ProcessBuilder command = Daemons.command(weed, "-logtostderr", "server", "-dir=" + home, "-ip=127.0.0.1",
                "-ip.bind=127.0.0.1",
                "-master.telemetry=false", "-master.peers=none", "-volume.max=100", "-master.volumeSizeLimitMB=1024",
                "-s3",
                "-s3.config=" + users, "-s3.port=" + endpoint.port(), "-s3.port.grpc=" + daemons.freePort(),
                "-s3.port.iceberg=0",
                "-s3.localSocket=" + home.resolve("s3.sock"), "-filer.localSocket=" + home.resolve("filer.sock"));
        String master = addPorts(command, "master");
        String filer = addPorts(command, "filer");
        addPorts(command, "volume");
        command.environment().put("HOME", home.toString());
        ProcessHandle server = daemons.start(command,
                log -> log.contains("Start Seaweed S3 API Server") && log.contains("at http port"));
        Path script = Files.writeString(home.resolve("script"),
                "fs.configure -locationPrefix=/buckets/ -fsync -apply\n");
        ProcessBuilder shell = Daemons.command(weed, "-logtostderr", "shell", "-master=" + master, "-filer=" + filer)
                .redirectInput(script.toFile());
        shell.environment().putAll(Map.of("HOME", home.toString(), "TMPDIR", home.toString()));
        String configured = Daemons.run(shell);
        if (!configured.contains("\"fsync\"")) {
            throw new IOException("cannot enable fsync in SeaweedFS: " + configured);
        }
        endpoint.createBucket();
        return new Target<>(Target.Kind.SEAWEEDFS, endpoint, List.of(server));
    }

    /** Gives a service of SeaweedFS free ports, and returns its address. */
    private String addPorts(ProcessBuilder command, String service) throws IOException {
        int http = daemons.freePort();
        int grpc = daemons.freePort();
        command.command().addAll(List.of("-" + service + ".port=" + http, "-" + service + ".port.grpc=" + grpc));
        return "127.0.0.1:" + http + "." + grpc;
    }
}
