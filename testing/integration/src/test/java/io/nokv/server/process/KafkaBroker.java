package io.nokv.server.process;

import io.nokv.server.Programs;
import io.nokv.testing.ChildProcess;
import io.nokv.testing.Jvm;
import io.nokv.testing.Tools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A Kafka broker in its own process, on loopback ports. It creates topics on demand. Its clients wait until it is ready. */
final class KafkaBroker implements AutoCloseable {
    private static final Path JARS = Programs.installed("kafka");

    private final String address;
    private final ChildProcess process;

    KafkaBroker(Path directory, int port, int controllerPort) throws IOException, InterruptedException {
        Tools.require("the Kafka broker", Files.isDirectory(JARS));
        address = "127.0.0.1:" + port;
        Path config = Files.writeString(directory.resolve("kafka.properties"), """
                process.roles=broker,controller
                node.id=1
                controller.quorum.voters=1@127.0.0.1:%2$d
                controller.listener.names=CONTROLLER
                listeners=PLAINTEXT://%1$s,CONTROLLER://127.0.0.1:%2$d
                log.dirs=%3$s
                log.cleaner.dedupe.buffer.size=4194304
                offsets.topic.replication.factor=1
                broker.session.timeout.ms=3000
                broker.heartbeat.interval.ms=500
                """.formatted(address, controllerPort, directory.resolve("kafka")));
        ChildProcess.run(Jvm.of("kafka.tools.StorageTool").withClassPath(JARS + "/*").command("format", "--cluster-id",
                "bm9rdi1yZWxheS10ZXN0cw", "--config", config.toString()));
        process = new ChildProcess(Jvm.of("kafka.Kafka").withClassPath(JARS + "/*").command(config.toString()),
                directory.resolve("kafka.log"));
    }

    String address() {
        return address;
    }

    /** Starts the broker again after a kill, with the same data and ports. */
    void start() throws IOException {
        process.restart();
    }

    void kill() {
        process.kill();
    }

    @Override
    public void close() {
        kill();
    }
}
