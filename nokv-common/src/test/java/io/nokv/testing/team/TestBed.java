package io.nokv.testing.team;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.nokv.testing.Await;
import io.nokv.testing.ChildProcess;
import io.nokv.testing.Jvm;
import io.nokv.testing.Minio;
import io.nokv.testing.Tools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;

/** Empty {@link Host}s on a private {@link Network}. It changes none of the machine's accounts, mounts or interfaces. Without root, it skips the test. */
public final class TestBed implements AutoCloseable {
    private final Path directory;
    private final Network network;
    private final List<Host> hosts = new ArrayList<>();

    /**
     * @param directory an empty directory for the disks and logs, which the caller deletes
     * @param nokv the JVM that the hosts run as {@code nokv}
     */
    public TestBed(Path directory, Jvm nokv) throws IOException, InterruptedException {
        assumeTrue(
                Files.isWritable(Path.of("/dev/net/tun"))
                        && succeeds("unshare --net --mount --pid --fork --mount-proc true"),
                "cannot create namespaces and TUN devices");
        Tools.require("iproute2", succeeds("ip -V"));
        this.directory = Files.setPosixFilePermissions(directory.toRealPath(),
                PosixFilePermissions.fromString("rwx------"));
        Installation.create(this.directory.resolve("programs"), nokv);
        network = new Network();
    }

    private static boolean succeeds(String command) throws IOException, InterruptedException {
        return new ProcessBuilder("sh", "-c", command + " >/dev/null 2>&1").start().waitFor() == 0;
    }

    /** Boots a host with an account of the same name. The addresses are 10.0.0.1, 10.0.0.2 and so on. */
    public Host add(String name) throws IOException {
        Host host = new Host(name, hosts.size() + 1, directory.resolve("host-" + name), directory.resolve("programs"));
        hosts.add(host);
        host.connect(network);
        return host;
    }

    /** Boots a host that runs MinIO on port 9000, with an empty bucket and the keys of {@link Minio}. */
    public Host addObjectStore(String bucket) throws IOException {
        Tools.require("minio", Files.isExecutable(Minio.PROGRAM));
        Host host = add("minio");
        ChildProcess server = host.start("mkdir -p data/" + bucket + "; MINIO_ROOT_USER=" + Minio.ACCESS_KEY
                + " MINIO_ROOT_PASSWORD="
                + Minio.SECRET_KEY + " MINIO_BROWSER=off MINIO_UPDATE=off MINIO_CI_CD=on minio server --quiet data");
        Await.until("MinIO to be ready", () -> {
            assertTrue(server.isAlive(), server::errors);
            return host.attempt("curl -fs --retry 1 --retry-connrefused http://127.0.0.1:9000/minio/health/cluster")
                    .code() == 0;
        });
        return host;
    }

    public Network network() {
        return network;
    }

    @Override
    public void close() {
        // An interrupted test must still end its processes.
        boolean wasInterrupted = Thread.interrupted();
        hosts.reversed().forEach(Host::powerOff);
        network.close();
        if (wasInterrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
