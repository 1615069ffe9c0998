package io.nokv.server.doctor;

import io.nokv.server.config.ConfigLayers;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.database.DataDirectory;
import io.nokv.server.http.StatsGroup;
import io.nokv.server.http.StatsText;
import io.nokv.server.metrics.ProcessMetrics;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** All checks, one after the other. */
public final class Doctor {
    /**
     * @param status of HTTP
     * @param body as text
     */
    public record Answer(int status, String body) {
        /** Returns the finding for a check that the server has rejected, or that it does not offer. */
        Finding notChecked(String check) {
            String message = "not checked: " + body.strip();
            return status == 404
                    ? Finding.ok(check, message)
                    : Finding.warning(check, message,
                            "run this command as an administrator, with --user or after nokv login");
        }
    }

    /** The HTTP port of a running server; shown as its address. */
    public interface Server {
        Answer get(String path) throws IOException;
    }

    private Doctor() {}

    /**
     * @param versions of this program and its Java
     * @param server that of a configuration; asked only when a process has the database open, unless {@code isNamed}
     * @param isNamed whether somebody said where the server is
     * @param checksStore whether to run the store's contract against the configured PostgreSQL database
     */
    public static List<Finding> examine(String versions, ConfigLayers layers, Function<NokvConfig, Server> server,
            boolean isNamed, boolean checksStore) {
        List<Finding> found = new ArrayList<>();
        found.add(Finding.ok("version", "nokv " + versions));
        List<String> wrong = layers.problems();
        if (!wrong.isEmpty()) {
            wrong.forEach(problem -> found
                    .add(Finding.problem("configuration", problem,
                            "correct the configuration; nokv config show lists every field")));
            return found;
        }
        NokvConfig config = layers.config();
        Path directory = Path.of(config.data()).toAbsolutePath().normalize();
        found.add(Finding.ok("configuration", "valid"));
        found.addAll(MachineCheck.check(config));
        found.addAll(BlobCheck.holds(config.backup()));
        found.addAll(DataCheck.check(directory, !config.store().isElsewhere()));
        boolean runs = DataDirectory.isOpen(directory);
        found.addAll(NetworkCheck.check(config, runs || isNamed));
        if (runs || isNamed) {
            Server running = server.apply(config);
            found.addAll(HealthCheck.check(running));
            found.addAll(PipelineCheck.messages(running));
            found.addAll(AclCheck.check(running));
            found.addAll(BlobCheck.check(running));
            found.addAll(HistoryReport.check(running));
        } else {
            found.add(Finding.ok("server", "no server is running on this data directory"));
            found.addAll(AclCheck.check(directory, config));
        }
        found.addAll(isNamed ? List.of(FormatCheck.check(server.apply(config))) : FormatCheck.check(directory, config));
        if (checksStore && config.store().isElsewhere()) {
            found.addAll(StoreCheck.check(config.store()));
        }
        return found;
    }

    /**
     * What a server finds about itself and its machine while it works, without measuring anything.
     *
     * @param groups what {@code /debug/vars} shows
     * @param metrics what {@code /metrics} has of the server
     */
    public static List<Finding> examineSelf(NokvConfig config, Path directory, List<StatsGroup> groups,
            String metrics) {
        List<Finding> found = new ArrayList<>(MachineCheck.check(config));
        found.addAll(DiskCheck.check(directory, false));
        found.addAll(BlobCheck.holds(config.backup()));
        if (config.tls().isOn()) {
            found.add(NetworkCheck.certificate(config.tls(), Instant.now()));
        }
        found.addAll(HealthCheck.counters(StatsText.tree(groups)));
        found.addAll(HealthCheck.metrics(metrics, ProcessMetrics.version()));
        return found;
    }
}
