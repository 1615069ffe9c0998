package io.nokv.server.doctor;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.nokv.server.log.Amounts;
import io.nokv.server.metrics.ProcessMetrics;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** How a running server is, as it says itself. */
final class HealthCheck {
    private static final long SLOW_SYNC_NANOS = 50_000_000;

    private static final Pattern VERSION = Pattern.compile("(?m)^nokv_build_info\\{version=\"([^\"]*)\"");
    private static final Pattern SILENT = Pattern
            .compile("(?m)^nokv_cluster_silent_seconds\\{node=\"([0-9]+)\"} (.+)$");
    private static final int SILENT_SECONDS = 10;

    private HealthCheck() {}

    static List<Finding> check(Doctor.Server server) {
        List<Finding> found = new ArrayList<>();
        try {
            Doctor.Answer ready = server.get("/readyz");
            found.add(ready.status() == 200
                    ? Finding.ok("server", "running and ready at " + server)
                    : Finding.problem("server", "running at " + server + " but not ready: " + ready.body().strip(),
                            "wait if the server has just started; otherwise check its log"));
            found.addAll(counters(new ObjectMapper().readTree(server.get("/debug/vars").body())));
            found.addAll(metrics(server.get("/metrics").body(), ProcessMetrics.version()));
        } catch (IOException e) {
            found.add(Finding.problem("server",
                    "a process has the database open, and " + server + " does not answer: " + e.getMessage(),
                    "specify the server's HTTP address with --http, or check its log"));
        }
        return found;
    }

    /** @param version of this program */
    static List<Finding> metrics(String text, String version) {
        List<Finding> found = new ArrayList<>();
        VERSION.matcher(text).results().map(running -> running.group(1)).filter(running -> !running.equals(version))
                .forEach(running -> found.add(Finding.warning("version",
                        "the running server has version " + running + ", but this command has version " + version,
                        "restart the server to run the installed version")));
        SILENT.matcher(text).results().filter(node -> Double.parseDouble(node.group(2)) >= SILENT_SECONDS)
                .forEach(node -> found.add(Finding.warning("cluster",
                        "node " + node.group(1) + " has sent no heartbeat for "
                                + Amounts.time((long) (Double.parseDouble(node.group(2)) * 1e9)),
                        "check its machine and its log; nokv cluster nodes lists all nodes")));
        found.addAll(PipelineCheck.metrics(text));
        return found;
    }

    static List<Finding> counters(JsonNode vars) {
        List<Finding> found = new ArrayList<>();
        JsonNode engine = vars.path("nokv_engine");
        if (engine.path("failure").isTextual()) {
            found.add(Finding.problem("store", "writes are rejected: " + engine.path("failure").textValue(),
                    "free some space if the disk is full; "
                            + "after a failed write, check the disk (dmesg) and restart the server"));
        }
        long sync = engine.path("log").path("sync_times").path("p99_nanos").asLong();
        if (sync >= SLOW_SYNC_NANOS) {
            found.add(Finding.warning("store",
                    "the 99th percentile of log sync time is " + Amounts.time(sync),
                    "check what else is using the disk (iostat -x 1)"));
        }
        long stopped = engine.path("stalls").path("stopped").asLong();
        if (stopped > 0) {
            found.add(Finding.warning("store",
                    Amounts.count(stopped, "write", "writes") + " stalled waiting for compaction",
                    "writes arrive faster than the disk can handle; raise \"memoryBytes\" or use a faster disk"));
        }
        return found;
    }
}
