package io.nokv.server.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.nokv.server.Programs;
import io.nokv.server.process.ClassArchive;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The hosts 10.0.0.1, 10.0.0.2 and so on, as network namespaces on a bridge that has no way out. Each has a directory with a {@code nokv} command. It
 * needs the permission to create namespaces, and skips the test otherwise.
 */
final class TestHosts implements AutoCloseable {
    private final Path directory;
    private final String prefix = "nokv-" + ProcessHandle.current().pid() + "-";
    private final List<String> namespaces = new ArrayList<>();
    private final List<Process> servers = new ArrayList<>();

    TestHosts(Path directory) {
        this.directory = directory;
    }

    void create(int count) throws IOException, InterruptedException {
        String hub = prefix + "hub";
        assumeTrue(Programs.run(Map.of(), "ip", "netns", "add", hub).code() == 0, "cannot create network namespaces");
        namespaces.add(hub);
        ip("-n " + hub + " link add name hub type bridge");
        ip("-n " + hub + " link set dev hub up");
        for (int host = 1; host <= count; host++) {
            String own = prefix + host;
            ip("netns add " + own);
            namespaces.add(own);
            ip("-n " + hub + " link add name port" + host + " type veth peer name eth0 netns " + own);
            ip("-n " + hub + " link set dev port" + host + " master hub up");
            ip("-n " + own + " address add " + address(host) + "/24 dev eth0");
            ip("-n " + own + " link set dev eth0 up");
            ip("-n " + own + " link set dev lo up");
            Path command = Files.writeString(Files.createDirectory(home(host)).resolve("nokv"),
                    "#!/bin/sh\n" + ClassArchive.nokv().shellLine(""));
            Files.setPosixFilePermissions(command, PosixFilePermissions.fromString("rwx------"));
        }
    }

    private static void ip(String words) throws InterruptedException {
        Programs.Ended ended = Programs.run(Map.of(), ("ip " + words).split(" ", -1));
        assertEquals(0, ended.code(), words + ": " + ended.out());
    }

    static String address(int host) {
        return "10.0.0." + host;
    }

    Path home(int host) {
        return directory.resolve(address(host));
    }

    /** Runs a shell script on a host, in its directory, up to the first command that fails. */
    Programs.Ended run(int host, String script) throws InterruptedException {
        return Programs.run(Map.of(), "ip", "netns", "exec", prefix + host, "bash", "-ec",
                "cd '" + home(host) + "'\n" + script);
    }

    /** Starts {@code ./nokv server} on a host. Its output goes to {@link #log}. */
    Process startServer(int host) throws IOException {
        Process server = new ProcessBuilder("ip", "netns", "exec", prefix + host, "./nokv", "server")
                .directory(home(host).toFile()).redirectErrorStream(true).redirectOutput(log(host).toFile()).start();
        servers.add(server);
        return server;
    }

    Path log(int host) {
        return home(host).resolve("server.log");
    }

    @Override
    public void close() {
        servers.forEach(server -> server.destroyForcibly().onExit().join());
        try {
            for (String namespace : namespaces) {
                ip("netns delete " + namespace);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted while deleting " + namespaces, e);
        }
    }
}
