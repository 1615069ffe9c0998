package io.nokv.examples.s3;

import io.nokv.content.ContentOptions;
import io.nokv.content.MountContents;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.fsmeta.client.RetryPolicy;
import io.nokv.gateway.s3.S3Server;
import io.nokv.gateway.s3.S3ServerOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The S3 gateway with the arguments of releases 0.2.0 and 0.3.0: a blob directory, and fixed access keys that belong to no user. New deployments use
 * {@code nokv s3}.
 */
public final class S3Gateway implements AutoCloseable {
    private final S3Server server;
    private final MountContents contents;

    private S3Gateway(S3Server server, MountContents contents) {
        this.contents = contents;
        this.server = server;
    }

    /**
     * Serves on loopback.
     *
     * @param directory the blob directory, which other gateways of the mount share
     * @param port 0 for any
     * @param secrets by access key; empty when requests need no signature
     */
    public static S3Gateway start(Namespace namespace, String mount, Path directory, int port,
            Map<String, String> secrets) throws IOException {
        MountContents contents = MountContents.open(namespace, mount,
                ContentOptions.DEFAULT.withBlobDirectory(directory));
        try {
            contents.startCollecting();
            return new S3Gateway(S3Server.start(namespace, mount, contents,
                    S3ServerOptions.onLoopback(port, secrets.isEmpty() ? null : Map.copyOf(secrets)::get)), contents);
        } catch (IOException | RuntimeException e) {
            contents.close();
            throw e;
        }
    }

    public static void main(String[] arguments) throws IOException {
        if (arguments.length < 5 || arguments.length > 6) {
            System.err.println("arguments: HOST PORT MOUNT DIRECTORY LISTEN-PORT [KEYS-FILE]");
            System.exit(2);
        }
        NamespaceClient client = NamespaceClient.connect(arguments[0], Integer.parseInt(arguments[1]))
                .withRetries(RetryPolicy.persistent(Duration.ofMinutes(1)));
        Map<String, String> secrets = secrets(arguments.length > 5 ? Path.of(arguments[5]) : null, System.getenv());
        S3Gateway gateway = start(client, arguments[2], Path.of(arguments[3]), Integer.parseInt(arguments[4]), secrets);
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            gateway.close();
            client.close();
        }));
        System.out.println("S3 at http://127.0.0.1:" + gateway.port()
                + (secrets.isEmpty() ? ", unsigned requests are welcome" : ""));
    }

    /** A line of the file is an access key, a space, and its secret. Without a file they are S3_ACCESS_KEY and S3_SECRET_KEY. */
    static Map<String, String> secrets(@Nullable Path file, Map<String, String> environment) throws IOException {
        Map<String, String> secrets = new TreeMap<>();
        if (file != null) {
            for (String line : Files.readAllLines(file)) {
                String[] words = line.strip().split("\\s+", -1);
                if (words.length == 2) {
                    secrets.put(words[0], words[1]);
                } else if (!line.isBlank()) {
                    throw new IOException("a line of " + file + " is not an access key and a secret");
                }
            }
            if (secrets.isEmpty()) {
                throw new IOException(file + " has no keys");
            }
        } else if (environment.containsKey("S3_ACCESS_KEY") && environment.containsKey("S3_SECRET_KEY")) {
            secrets.put(environment.get("S3_ACCESS_KEY"), environment.get("S3_SECRET_KEY"));
        } else if (environment.containsKey("S3_ACCESS_KEY") || environment.containsKey("S3_SECRET_KEY")) {
            throw new IOException("only one of S3_ACCESS_KEY and S3_SECRET_KEY is set; set both or neither");
        }
        return secrets;
    }

    public int port() {
        return server.port();
    }

    @Override
    public void close() {
        server.close();
        contents.close();
    }
}
