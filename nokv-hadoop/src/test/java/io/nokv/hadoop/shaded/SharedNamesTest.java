package io.nokv.hadoop.shaded;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.nokv.hadoop.NokvFileSystem;
import io.nokv.hadoop.shaded.NameCall.Action;
import io.nokv.hadoop.shaded.NameCall.Client;
import io.nokv.testing.TestSeed;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import org.apache.hadoop.conf.Configuration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * FUSE, Python, S3 and Hadoop take turns on four names, without pauses. Each result must be that of a {@link NameModel}, so a call acts on what its name
 * means now, and reads what the previous writer has closed. {@code -Dnokv.seconds=N} continues for N seconds, on three nodes instead of one.
 */
@Tag(Tier.CLUSTER)
class SharedNamesTest {
    private static final long SECONDS = Long.getLong("nokv.seconds", 0);
    private static final int MIN_ROUNDS = Tier.size(300, 2_000);
    private static final int ROUNDS_BETWEEN_FULL_READS = 20;
    private static final int SHOWN_CALLS = 40;
    private static final String USER = "ada";
    private static final String GATEWAY_USER = "gateway";

    @TempDir
    private Path directory;
    private final Deque<String> history = new ArrayDeque<>();

    @Test
    void everyCallActsOnWhatItsNameMeansNow() throws Exception {
        FuseClient.assumeMountable();
        try (SecureCluster cluster = new SecureCluster(directory, SECONDS > 0 ? 3 : 1)) {
            cluster.start();
            cluster.run("mount", "set-storage", "default", "--blob-store",
                    Files.createDirectory(directory.resolve("blobs")).toString());
            cluster.createUsers(USER, GATEWAY_USER);
            try (PythonSession python = PythonSession.withClient(directory, Map.of());
                    FuseClient fuse = new FuseClient(cluster, USER, Map.of());
                    GatewayClient s3 = new GatewayClient(cluster, GATEWAY_USER, USER, Map.of());
                    NokvFileSystem hadoop = connectHadoop(cluster);
                    NameClients names = new NameClients()) {
                ScriptedClient.connectFsspec(python, cluster, USER);
                s3.connect();
                fuse.awaitMount();
                Client mounted = names.fuse(Files.createDirectory(cluster.file("mounted/shared")));
                // FUSE has the most caches, so it gets two of five turns.
                List<Client> clients = List.of(NameClients.python(python), NameClients.s3(s3.client()),
                        NameClients.hadoop(hadoop), mounted, mounted);
                TestSeed.check(SharedNamesTest.class, random -> run(new NameModel(random), clients));
            }
            assertTrue(cluster.run("fsck").strip().endsWith("clean"));
        }
    }

    private static NokvFileSystem connectHadoop(SecureCluster cluster) throws IOException {
        Configuration configuration = new Configuration(false);
        configuration.set("fs.nokv.host.cluster.servers", cluster.addresses("grpc"));
        configuration.set("fs.nokv.user", USER);
        configuration.set("fs.nokv.password", SecureCluster.PASSWORD);
        configuration.set("fs.nokv.ca.file", cluster.file("ca.crt").toString());
        NokvFileSystem files = new NokvFileSystem();
        files.initialize(URI.create("nokv://cluster"), configuration);
        return files;
    }

    private void run(NameModel model, List<Client> clients) {
        model.setUp().forEach(call -> check(model, clients.getFirst(), call));
        long endNanos = System.nanoTime() + Duration.ofSeconds(SECONDS).toNanos();
        int rounds = 0;
        while (rounds < MIN_ROUNDS || System.nanoTime() - endNanos < 0) {
            Client client = model.pick(clients);
            round(model, client, model.pick(clients));
            if (++rounds % ROUNDS_BETWEEN_FULL_READS == 0) {
                model.readAll().forEach(call -> check(model, client, call));
            }
        }
        clients.forEach(client -> model.readAll().forEach(call -> check(model, client, call)));
        System.out.println(rounds + " rounds agreed with the model");
    }

    /** A cache can be outdated only for a moment, so a client uses a path just before and just after another client, which often renames it. */
    private void round(NameModel model, Client client, Client other) {
        String path = model.anyPath();
        check(model, client, model.next(model.pick(List.of(Action.READ, Action.WRITE)), path));
        Action between = other.actions().contains(Action.RENAME)
                ? model.pick(List.of(Action.RENAME, anyAction(model, other)))
                : anyAction(model, other);
        check(model, other, model.next(between, path));
        check(model, client, model.next(anyAction(model, client), path));
    }

    private static Action anyAction(NameModel model, Client client) {
        return model.pick(List.copyOf(client.actions()));
    }

    private void check(NameModel model, Client client, NameCall call) {
        String expected = model.apply(call, client);
        history.add(client.name() + ": " + call + " -> " + NameModel.abbreviated(expected));
        if (history.size() > SHOWN_CALLS) {
            history.remove();
        }
        try {
            String actual = client.caller().call(call);
            if (!actual.equals(expected)) {
                fail("the last of these calls returned " + NameModel.abbreviated(actual) + ":\n"
                        + String.join("\n", history));
            }
        } catch (IOException | RuntimeException e) {
            fail("the last of these calls failed:\n" + String.join("\n", history), e);
        }
    }
}
