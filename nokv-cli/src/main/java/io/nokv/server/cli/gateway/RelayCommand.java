package io.nokv.server.cli.gateway;

import io.nokv.fsmeta.api.ChangeClaim;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.server.cli.support.ClientArguments;
import io.nokv.server.cli.support.CommandFailure;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.cli.support.HelpOption;
import io.nokv.server.cli.support.Millis;
import io.nokv.server.cli.support.Terminal;
import io.nokv.server.relay.ChangeLine;
import io.nokv.server.relay.KafkaSink;
import io.nokv.server.relay.Relay;
import io.nokv.server.relay.Sink;
import io.nokv.server.relay.WebhookSink;
import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command {@code nokv relay}. */
@Command(name = "relay", sortOptions = false, description = {"Delivers a consumer's changes to a webhook or to Kafka.",
        "Changes arrive as JSON lines, in order and at least once. Without a destination, they are printed."}, footer = {
                "",
                "Example: nokv relay search --webhook https://search.example/changes"})
public final class RelayCommand implements Callable<Integer> {
    private static final long MIN_TIMEOUT_MILLIS = 1_000;
    private static final long MAX_TIMEOUT_MILLIS = 3_600_000;
    /** The deadline of a call to the database, which is independent of the receiver's speed. */
    private static final Duration CALL_DEADLINE = Duration.ofMinutes(1);

    private final Terminal terminal;

    @Parameters(paramLabel = "CONSUMER", description = "The name of an existing consumer.")
    private String consumer = "";

    @Option(names = "--mount", paramLabel = "MOUNT", description = "The mount of the consumer. Default: that of the URL or the project, or default.")
    private @Nullable String mount;

    @Option(names = "--webhook", paramLabel = "URL", description = "Posts each batch to this URL as application/x-ndjson. Only a status of 2xx accepts it; redirects are not followed.")
    private @Nullable String webhook;

    @Option(names = "--webhook-token-file", paramLabel = "FILE", description = "A file with the webhook's bearer token on its first line. It is read for each request, and needs HTTPS or a "
            + "loopback address.")
    private @Nullable Path tokenFile;

    @Option(names = "--kafka", paramLabel = "HOST:PORT", description = "Writes the changes to these Kafka brokers, separated by commas. Each change is a record whose key is its id.")
    private @Nullable String brokers;

    @Option(names = "--topic", paramLabel = "TOPIC", description = "The Kafka topic.")
    private @Nullable String topic;

    @Option(names = "--partition", paramLabel = "N", description = "The partition of the topic that receives all changes. Default: 0.")
    private @Nullable Integer partition;

    @Option(names = "--kafka-config", paramLabel = "FILE", description = "A properties file with settings of the Kafka producer, such as TLS, SASL or max.request.size.")
    private @Nullable Path kafkaConfig;

    @Option(names = "--batch", paramLabel = "N", description = "The most changes in one delivery, up to 10,000. A batch also ends at about 1 MiB. Default: 1000.")
    private int batch = 1_000;

    @Option(names = "--timeout", paramLabel = "TIME", converter = Millis.class, description = "How long a delivery may take. Another relay takes over after three times this long. Default: 10s.")
    private long timeoutMillis = 10_000;

    @Option(names = "--skip-after", paramLabel = "N", description = "Sets a change aside once the receiver has rejected it N times, and continues with the next. Default: never skip.")
    private @Nullable Integer skipAfter;

    @Option(names = "--once", description = "Exits when no change is left. If another relay is active for the consumer, this one first waits to take over.")
    private boolean once;

    @Mixin
    private ClientArguments client = new ClientArguments();

    @Mixin
    @SuppressWarnings("UnusedVariable") // Picocli reads it.
    private @Nullable HelpOption help;

    RelayCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        require(batch >= 1 && batch <= ChangeClaim.MAX_CHANGES,
                "--batch must be between 1 and " + ChangeClaim.MAX_CHANGES);
        require(timeoutMillis >= MIN_TIMEOUT_MILLIS && timeoutMillis <= MAX_TIMEOUT_MILLIS,
                "--timeout must be between 1s and 1h");
        require(skipAfter == null || skipAfter >= 1, "--skip-after must be at least 1");
        require(webhook == null || brokers == null, "specify either --webhook or --kafka, not both");
        require(webhook != null || tokenFile == null, "--webhook-token-file needs --webhook");
        require((brokers == null) == (topic == null), "specify --kafka and --topic together");
        require(brokers != null || (partition == null && kafkaConfig == null),
                "--partition and --kafka-config need --kafka");
        Duration timeout = Duration.ofMillis(timeoutMillis);
        try (Sink sink = openSink(timeout);
                NamespaceClient namespace = NamespaceClient.connect(client.connect(CALL_DEADLINE))) {
            run(new Relay(namespace,
                    new Relay.Options(client.mount(mount), consumer, batch, timeout, once,
                            skipAfter == null ? 0 : skipAfter),
                    sink,
                    state -> terminal.err().println("nokv relay: " + state)));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        return ExitCode.OK;
    }

    /** Runs the relay. After SIGINT or SIGTERM, it finishes its batch and releases its lease. */
    private void run(Relay relay) throws InterruptedException {
        CountDownLatch ended = new CountDownLatch(1);
        Runtime.getRuntime().addShutdownHook(Thread.ofPlatform().name("nokv-shutdown").unstarted(() -> {
            relay.stop();
            try {
                var _ = ended.await(2 * timeoutMillis, TimeUnit.MILLISECONDS);
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
        }));
        try {
            relay.run();
        } finally {
            ended.countDown();
        }
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw new CommandFailure(ExitCode.USAGE, message);
        }
    }

    private Sink openSink(Duration timeout) {
        try {
            if (brokers != null && topic != null) {
                return new KafkaSink(brokers, topic, partition == null ? 0 : partition, kafkaSettings(), timeout);
            }
            return webhook != null ? new WebhookSink(webhook, tokenFile) : (changes, _) -> print(changes);
        } catch (IOException e) {
            throw new CommandFailure(ExitCode.USAGE, e.getMessage());
        }
    }

    private Properties kafkaSettings() throws IOException {
        Properties settings = new Properties();
        if (kafkaConfig != null) {
            try (Reader text = Files.newBufferedReader(kafkaConfig)) {
                settings.load(text);
            } catch (IOException | IllegalArgumentException e) {
                throw new IOException("cannot read " + kafkaConfig + " as a properties file", e);
            }
        }
        return settings;
    }

    private void print(List<ChangeLine> changes) {
        changes.forEach(change -> terminal.data().println(change.json()));
        if (terminal.data().checkError()) {
            throw new CommandFailure(ExitCode.FAILED,
                    "cannot write to the standard output; the changes stay unfinished");
        }
    }
}
