package io.nokv.server.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.server.Programs;
import io.nokv.server.cli.UserShell;
import io.nokv.server.project.Project;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.Await;
import io.nokv.testing.ChildProcess;
import io.nokv.testing.HeldPorts;
import io.nokv.testing.Tier;
import io.nokv.testing.Tools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands and the DAG of the Airflow guide, with unmodified Airflow as an invited user of a secured project. */
@Tag(Tier.SYSTEM)
final class AirflowGuideTest {
    private static final String DAG = "label_delivery";
    private static final String LABELED_RUNS = "SELECT count(*), count(DISTINCT label) FROM dag_run"
            + " JOIN snapshots ON label = run_id WHERE state = 'success'";

    private final Page page = Page.of("docs/guides/airflow.md");
    private final int postgresPort = HeldPorts.reserve();
    private final int apiPort = HeldPorts.reserve();
    private final List<ChildProcess> running = new ArrayList<>();
    @TempDir
    private Path home;
    private UserShell owner;
    private LocalServer server;
    /** The guide's commands that set Airflow's variables. */
    private String exports;

    @BeforeEach
    void migrate() throws IOException, InterruptedException {
        Tools.require("the conda-forge environment airflow", Files.exists(Programs.installed("airflow/installed")));
        owner = UserShell.at(home).cd("project");
        owner.ok("init");
        owner.ok("secure --host localhost");
        startServer();
        String password = owner.ok(lines(0).getFirst().substring("nokv ".length())).out().lines().toList().getLast();
        sql(lines(0).getLast());
        exports = String.join("\n", lines(1).subList(0, lines(1).size() - 1)).replace("PASSWORD", password)
                .replace(":8432/", ":" + postgresPort + "/");
        ChildProcess.run(command(lines(1).getLast()));
        Files.writeString(Files.createDirectories(home.resolve("airflow/dags")).resolve(DAG + ".py"),
                page.blocks().get(2).text());
    }

    @AfterEach
    void stop() {
        // The workers of a scheduler would outlive it.
        List<ProcessHandle> workers = running.stream().filter(ChildProcess::isAlive)
                .flatMap(process -> ProcessHandle.of(process.pid()).stream()).flatMap(ProcessHandle::descendants)
                .toList();
        running.forEach(ChildProcess::close);
        workers.forEach(ProcessHandle::destroyForcibly);
        if (server != null) {
            server.close();
        }
    }

    private void startServer() {
        server = LocalServer.start(owner.file("nokv-data"), Project.read(owner.directory()).layers().config()
                .withPorts("127.0.0.1", 0, 0, 0).withPostgresPort(postgresPort));
    }

    private List<String> lines(int block) {
        return page.blocks().get(block).text().lines().toList();
    }

    /** Runs the statement of a line {@code nokv sql -e QUOTED}, and returns its last row. */
    private String sql(String line) {
        return owner.sql(line.substring("nokv sql -e '".length(), line.length() - 1));
    }

    /** Returns a command of Airflow that sends no telemetry and listens only on loopback. */
    private ProcessBuilder command(String line) {
        ProcessBuilder process = owner.prepare(new ProcessBuilder("sh", "-c", exports + "\nexec " + line + " >&2"));
        Map<String, String> variables = process.environment();
        variables.put("PATH", Programs.installed("airflow/bin") + ":" + variables.get("PATH"));
        variables.putAll(
                Map.of("AIRFLOW_HOME", home.resolve("airflow").toString(), "DO_NOT_TRACK", "1", "SCARF_ANALYTICS",
                        "false", "PYTHONUNBUFFERED", "1"));
        Map.of("CORE__LOAD_EXAMPLES", "False", "CORE__HOSTNAME_CALLABLE", "socket.gethostname", "CORE__PARALLELISM",
                "2",
                "CORE__DAGS_ARE_PAUSED_AT_CREATION", "False", "API__HOST", "127.0.0.1", "API__PORT", "" + apiPort,
                "API__WORKERS", "1", "CORE__EXECUTION_API_SERVER_URL", "http://127.0.0.1:" + apiPort + "/execution/",
                "API_AUTH__JWT_SECRET", "test".repeat(16))
                .forEach((name, value) -> variables.put("AIRFLOW__" + name, value));
        return process;
    }

    private ChildProcess start(String line) throws IOException {
        running.add(new ChildProcess(command(line), home.resolve("airflow-" + running.size() + ".log")));
        return running.getLast();
    }

    @Test
    @Tag(Tier.SLOW)
    void aDagWaitsForAFileAndTakesASnapshot() throws IOException {
        ChildProcess run = start(lines(3).getFirst().replace(" &", ""));
        Await.until("the sensor has missed the file", () -> {
            assertTrue(run.isAlive(), "Airflow has exited");
            return Files.readString(home.resolve("airflow-0.log")).split("Poking callable", -1).length > 2;
        });
        assertEquals("0", owner.sql("SELECT count(*) FROM snapshots"));

        sql(lines(3).get(1));
        assertEquals(0, run.await(), run::errors);
        String[] row = sql(lines(3).getLast()).split(",", -1);
        assertEquals("success", row[0]);
        assertEquals(row[2], owner.sql("SELECT value FROM xcom WHERE task_id = 'take_snapshot'"));
        assertEquals("/deliveries/_SUCCESS",
                owner.sql("SELECT path FROM files FOR VERSION AS OF " + row[2] + " WHERE type = 'FILE'"));
    }

    @Test
    @Tag(Tier.SLOW)
    void twoSchedulersContinueAfterARestartOfTheServer() throws IOException, InterruptedException {
        ChildProcess.run(command("airflow dags reserialize"));
        start("airflow api-server --apps execution");
        Await.until("Airflow's API server listens",
                () -> Programs.run(Map.of(), "curl", "-s", "http://127.0.0.1:" + apiPort + "/").code() == 0);
        List<ChildProcess> schedulers = List.of(start("airflow scheduler --skip-serve-logs"),
                start("airflow scheduler --skip-serve-logs"));
        sql(lines(3).get(1));
        completeRuns(3, schedulers);
        server.close();
        startServer();
        completeRuns(6, schedulers);
    }

    /** Triggers three runs, and waits for them. Like a supervisor, it restarts a scheduler that has exited. */
    private void completeRuns(int total, List<ChildProcess> schedulers) throws IOException, InterruptedException {
        for (int i = 0; i < 3; i++) {
            ChildProcess.run(command("airflow dags trigger " + DAG));
        }
        Await.until(total + " runs have succeeded under two schedulers", Duration.ofMinutes(4), () -> {
            for (ChildProcess scheduler : schedulers) {
                if (!scheduler.isAlive()) {
                    scheduler.restart();
                }
            }
            return owner.sql(LABELED_RUNS).equals(total + "," + total) && owner.sql("SELECT count(*) FROM job"
                    + " WHERE job_type = 'SchedulerJob' AND latest_heartbeat > now() - INTERVAL '8 seconds'")
                    .equals("2");
        });
    }
}
