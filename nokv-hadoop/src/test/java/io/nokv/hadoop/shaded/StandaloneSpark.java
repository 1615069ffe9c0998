package io.nokv.hadoop.shaded;

import io.nokv.testing.Await;
import io.nokv.testing.ChildProcess;
import io.nokv.testing.HeldPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The processes of a standalone Spark cluster: a master, and two workers with one core each on different loopback addresses. */
final class StandaloneSpark implements AutoCloseable {
    private static final String JVM_OPTIONS = "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC";

    private final Path directory;
    private final HeldPorts ports = new HeldPorts(1);
    private final List<ChildProcess> processes = new ArrayList<>();

    StandaloneSpark(Path directory) {
        this.directory = directory;
    }

    void start() throws IOException {
        Files.writeString(directory.resolve("log4j2.properties"), """
                rootLogger.level = info
                rootLogger.appenderRef.console.ref = console
                appender.console.type = Console
                appender.console.name = console
                appender.console.target = SYSTEM_ERR
                appender.console.layout.type = PatternLayout
                appender.console.layout.pattern = %d{HH:mm:ss} %p %c{1}: %m%n%ex
                """);
        launch("master.Master", "127.0.0.1", "--port", Integer.toString(ports.get(0)));
        processes.getFirst().awaitLogged("I have been elected leader");
        for (String host : List.of("127.0.0.2", "127.0.0.3")) {
            launch("worker.Worker", host, "--cores", "1", "--memory", "1g", "--work-dir",
                    directory.resolve(host).toString(), url());
        }
    }

    private void launch(String daemon, String host, String... arguments) throws IOException {
        Path home = PythonSession.installed("spark/lib/python3.12/site-packages/pyspark");
        ProcessBuilder command = new ProcessBuilder(Stream.concat(Stream.of(home.resolve("bin/spark-class").toString(),
                "org.apache.spark.deploy." + daemon, "--host", host, "--webui-port", "0"), Stream.of(arguments))
                .toList());
        command.environment().putAll(PythonSession.sparkEnvironment(directory));
        command.environment()
                .putAll(Map.of("SPARK_HOME", home.toString(), "SPARK_LOCAL_IP", host, "SPARK_LOG_DIR",
                        directory.toString(),
                        "SPARK_DAEMON_JAVA_OPTS", JVM_OPTIONS + " -Dspark.master.rest.enabled=false"));
        processes.add(new ChildProcess(command, directory.resolve(host + ".log")));
    }

    private String url() {
        return "spark://127.0.0.1:" + ports.get(0);
    }

    /** Returns the lines of {@code spark-defaults.conf} for a driver. */
    String properties() {
        return "spark.master " + url() + "\nspark.executor.extraJavaOptions " + JVM_OPTIONS + "\n";
    }

    void killAnExecutor() {
        ProcessHandle worker = ProcessHandle.of(processes.getLast().pid()).orElseThrow();
        ProcessHandle executor = Await.value("an executor", () -> worker.children().findFirst(), Optional::isPresent)
                .orElseThrow();
        List<ProcessHandle> python = executor.descendants().toList();
        executor.destroyForcibly();
        python.forEach(ProcessHandle::destroyForcibly);
    }

    @Override
    public void close() {
        List<ProcessHandle> descendants = processes.stream()
                .flatMap(process -> ProcessHandle.of(process.pid()).stream())
                .flatMap(ProcessHandle::descendants).toList();
        processes.forEach(ChildProcess::kill);
        descendants.forEach(ProcessHandle::destroyForcibly);
        processes.forEach(ChildProcess::close);
        ports.close();
    }
}
