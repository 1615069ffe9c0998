package io.nokv.server.doctor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.nokv.server.cli.CapturedRun;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.config.ConfigFile;
import io.nokv.server.doctor.Finding.Severity;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.Tier;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What is wrong is found, called as bad as it is, and comes with what to do. */
@Tag(Tier.INTEGRATION)
class DoctorTest {
    @TempDir
    Path directory;

    private static void found(Severity severity, String part, Finding finding) {
        assertEquals(severity, finding.severity(), finding.toString());
        assertTrue(finding.message().contains(part), finding.toString());
        assertEquals(severity == Severity.OK, finding.advice().isEmpty(), finding.toString());
    }

    private static long[] all(long nanos) {
        long[] times = new long[25];
        Arrays.fill(times, nanos);
        return times;
    }

    @Test
    void disks() {
        found(Severity.OK, "ext4", DiskCheck.kind(directory, "ext4"));
        found(Severity.WARNING, "nfs4", DiskCheck.kind(directory, "nfs4"));
        found(Severity.WARNING, "container", DiskCheck.kind(directory, "overlay"));
        found(Severity.PROBLEM, "tmpfs", DiskCheck.kind(directory, "tmpfs"));
        found(Severity.OK, "50 GiB of 100 GiB are free", DiskCheck.space(directory, 50L << 30, 100L << 30));
        found(Severity.OK, "3.0 GiB", DiskCheck.space(directory, 3L << 30, 100L << 30));
        found(Severity.WARNING, "1.0 GiB", DiskCheck.space(directory, 1L << 30, 100L << 30));
        found(Severity.PROBLEM, "rejects writes", DiskCheck.space(directory, 10L << 20, 100L << 30));
        found(Severity.OK, "800 µs", DiskCheck.sync(all(800_000), false));
        found(Severity.WARNING, "12 ms", DiskCheck.sync(all(12_000_000), false));
        found(Severity.PROBLEM, "70 ms", DiskCheck.sync(all(70_000_000), false));
        found(Severity.PROBLEM, "no disk is that fast", DiskCheck.sync(all(2_000), false));
        found(Severity.OK, "2 µs", DiskCheck.sync(all(2_000), true));
    }

    @Test
    void machines() {
        found(Severity.OK, "2.0 GiB for the server", MachineCheck.memory(2L << 30, 4L << 30));
        found(Severity.OK, "a quarter", MachineCheck.memory(0, 4L << 30));
        found(Severity.PROBLEM, "will kill", MachineCheck.memory(2L << 30, 1L << 30));
        found(Severity.WARNING, "256 MiB", MachineCheck.memory(0, 256L << 20));
        Instant now = Instant.parse("2027-01-01T00:00:00Z");
        found(Severity.OK, "synchronized", MachineCheck.clock(now, Optional.of(true)));
        found(Severity.OK, "2027", MachineCheck.clock(now, Optional.empty()));
        found(Severity.WARNING, "is not synchronized", MachineCheck.clock(now, Optional.of(false)));
        found(Severity.PROBLEM, "1970", MachineCheck.clock(Instant.EPOCH, Optional.of(true)));
        found(Severity.OK, "20000", MachineCheck.files(20_000));
        found(Severity.WARNING, "only 1024", MachineCheck.files(1_024));
        found(Severity.WARNING, "only 1000", MachineCheck.maps(1_000));
    }

    @Test
    void whatARunningServerCounts() throws Exception {
        JsonNode bad = new ObjectMapper().readTree("""
                {"nokv_engine": {"failure": "the disk is full", "log": {"sync_times": {"p99_nanos": 80000000}},
                 "stalls": {"stopped": 3}}}""");
        var found = HealthCheck.counters(bad);
        found(Severity.PROBLEM, "the disk is full", found.get(0));
        found(Severity.WARNING, "80 ms", found.get(1));
        found(Severity.WARNING, "3 writes", found.get(2));
        assertEquals(0,
                HealthCheck.counters(new ObjectMapper().readTree("{\"nokv_engine\": {\"failure\": null}}")).size());
    }

    @Test
    void whatMetricsTellOfVersionsAndNodes() {
        String text = """
                # TYPE nokv_build_info gauge
                nokv_build_info{version="0.1.0",java="25"} 1
                nokv_cluster_silent_seconds{node="1"} 0
                nokv_cluster_silent_seconds{node="2"} 75.5
                """;
        List<Finding> found = HealthCheck.metrics(text, "0.2.0");
        assertEquals(2, found.size(), found.toString());
        found(Severity.WARNING, "the running server has version 0.1.0, but this command has version 0.2.0",
                found.get(0));
        found(Severity.WARNING, "node 2 has sent no heartbeat for 1 min 15 s", found.get(1));
        assertEquals(1, HealthCheck.metrics(text, "0.1.0").size());
    }

    @Test
    void metricsShowDeadFollowersAndExpiredConsumers() {
        List<Finding> found = HealthCheck.metrics("""
                nokv_source_active{mount="a",directory="7"} 0
                nokv_source_active{mount="a",directory="8"} 1
                nokv_source_problem{mount="a",directory="8"} 0
                nokv_source_lag_seconds{mount="a",directory="8"} 901
                nokv_consumer_expired{mount="a",consumer="labels"} 1
                nokv_consumer_lag_seconds{mount="a",consumer="quick"} 0.25
                nokv_consumer_directory_gone{mount="a",consumer="lost"} 1
                nokv_consumer_failing{mount="a",consumer="stuck"} 1
                nokv_consumer_set_aside{mount="a",consumer="picky"} 2
                nokv_consumer_set_aside{mount="a",consumer="quick"} 0
                """, "0.1.0");
        assertEquals(6, found.size(), found.toString());
        found(Severity.WARNING, "directory 7 of mount a has no active follower", found.get(0));
        found(Severity.WARNING, "directory 8 of mount a is more than 15 minutes behind", found.get(1));
        found(Severity.WARNING, "consumer labels of mount a has expired", found.get(2));
        found(Severity.WARNING, "consumer lost of mount a follows a directory that is gone", found.get(3));
        found(Severity.WARNING, "consumer stuck of mount a has failed", found.get(4));
        found(Severity.WARNING, "consumer picky of mount a has set changes aside", found.get(5));
    }

    private Map<String, String> examine(String config, int code) throws Exception {
        Path file = Files.writeString(directory.resolve("c.json"), config);
        CapturedRun run = CapturedRun.of("doctor", "--json", "--config", file.toString(), "--data",
                directory.resolve("data").toString());
        Map<String, String> checks = new TreeMap<>();
        for (JsonNode finding : new ObjectMapper().readTree(run.out())) {
            checks.put(finding.get("check").textValue(), finding.get("severity").textValue() + ": "
                    + finding.get("message").textValue());
        }
        if (code >= 0) {
            run.expect(code);
        }
        return checks;
    }

    @Test
    void aConfigurationThatCannotBeUsedIsAProblem() throws Exception {
        Map<String, String> found = examine("{ \"jdbc\": { \"prot\": 1 } }", ExitCode.FAILED);
        assertTrue(found.get("configuration").contains("did you mean \"port\"?"), found.toString());
    }

    @Test
    @Tag(Tier.SYSTEM)
    void aTakenPortIsAProblem() throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Map<String, String> found = examine("{ \"jdbc\": {\"port\": " + taken.getLocalPort()
                    + "}, \"grpc\": {\"port\": 0}, \"http\": {\"port\": 0} }", ExitCode.FAILED);
            assertTrue(found.get("ports").startsWith("problem: cannot listen on 127.0.0.1:" + taken.getLocalPort()),
                    found.toString());
        }
    }

    @Test
    @Tag(Tier.SYSTEM)
    void aRunningServerIsAsked() throws Exception {
        String config = "{ \"jdbc\": {\"port\": 0}, \"grpc\": {\"port\": 0}, \"http\": {\"port\": %s} }";
        Map<String, String> before = examine(config.formatted(0), -1);
        assertEquals("ok: no server is running on this data directory", before.get("server"), before.toString());
        assertTrue(before.get("data").endsWith(" does not exist yet and can be created"), before.toString());
        assertTrue(before.containsKey("sync") && before.containsKey("memory") && before.containsKey("clock"),
                before.toString());
        Path file = Files.writeString(directory.resolve("server.json"),
                config.formatted("0"));
        try (LocalServer server = LocalServer.start(directory.resolve("data"),
                ConfigFile.find(file, directory))) {
            Map<String, String> found = examine(config.formatted(server.httpAddress().split(":")[1]), -1);
            assertEquals("ok: running and ready at http://" + server.httpAddress(), found.get("server"),
                    found.toString());
            assertTrue(found.get("data").endsWith(" contains a database"), found.toString());
        }
    }
}
