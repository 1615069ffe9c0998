package io.nokv.server.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The console of every node shows the cluster and its database, to users only. */
@Tag(Tier.CLUSTER)
@Tag(Tier.PRIORITY)
class ClusterConsoleTest {
    @TempDir
    private Path directory;

    private final HttpClient client = HttpClient.newHttpClient();

    private HttpResponse<String> ask(ClusterNode node, String login, String name) throws Exception {
        HttpRequest.Builder request = HttpRequest.newBuilder(
                URI.create("http://" + node.httpAddress() + (name.startsWith("/") ? name : "/console/api/" + name)));
        if (login != null) {
            request.header("Authorization",
                    "Basic " + Base64.getEncoder().encodeToString(login.getBytes(StandardCharsets.UTF_8)));
        }
        return client.send(request.build(), BodyHandlers.ofString());
    }

    private JsonNode json(ClusterNode node, String name) throws Exception {
        HttpResponse<String> response = ask(node, "admin:secret", name);
        assertEquals(200, response.statusCode(), response.body());
        return new ObjectMapper().readTree(response.body());
    }

    private static List<String> states(JsonNode page) {
        return page.get("nodes").valueStream().map(node -> node.get("state").asText()).sorted().toList();
    }

    @Test
    void everyNodeShowsAll() throws Exception {
        Path password = Files.writeString(directory.resolve("password"), "secret");
        try (TestCluster cluster = new TestCluster(directory,
                config -> config.withAdminPasswordFile(password.toString()))) {
            ClusterNode follower = cluster.follower();
            cluster.running().forEach(TestCluster::awaitReads);
            Await.until("the follower to apply the first user",
                    () -> ask(follower, null, "overview").statusCode() != 200);
            for (String name : List.of("overview", "space", "statements", "hot", "past", "nodes")) {
                assertEquals(401, ask(follower, null, name).statusCode(), name);
                assertEquals(200, ask(follower, "admin:secret", name).statusCode(), name);
            }
            assertEquals(401, ask(follower, null, "/debug/vars?names=true").statusCode());
            JsonNode page = json(follower, "nodes");
            assertEquals(List.of("follows", "follows", "leads"), states(page));
            assertEquals("The cluster serves. 1 more of its nodes may fail.",
                    page.get("summary").asText());
            assertTrue(page.at("/nodes/0/disk_size").asLong() > page.at("/nodes/0/disk_free").asLong());
            assertEquals("[\"default\"] [1,2,3]", page.at("/regions/0/mounts") + " " + page.at("/regions/0/nodes"));
            try (Connection admin = DriverManager
                    .getConnection("jdbc:nokv://" + follower.jdbcAddress() + "/default?user=admin&password=secret");
                    Statement statement = admin.createStatement()) {
                statement.execute("CREATE USER ada PASSWORD 'p'");
            }
            HttpResponse<String> ofAda = ask(follower, "ada:p", "nodes");
            assertEquals(200, ofAda.statusCode(), ofAda.body());
            assertFalse(ofAda.body().contains("default"), ofAda.body());

            cluster.stop(cluster.leader());
            cluster.stop(cluster.leader());
            ClusterNode last = cluster.running().getFirst();
            JsonNode alone = json(last, "nodes");
            assertEquals(2, states(alone).stream().filter("does not answer"::equals).count(), alone::toString);
            assertFalse(json(last, "overview").get("problem").asText().isEmpty());
            // Until its election timeout, the node reports the last leader as unreachable.
            Await.until("the node to give up its leader",
                    () -> json(last, "overview").get("problem").asText().equals("this node knows no leader"));
            assertEquals(401, ask(last, null, "overview").statusCode());
            assertEquals(401, ask(last, null, "/debug/vars?names=true").statusCode());
        }
    }

    /** What the rows of a replica are called stays as secret as on the leader. */
    @Test
    @Tag(Tier.SLOW)
    void countersOfAFollowerHaveNoNames() throws Exception {
        try (TestCluster cluster = new TestCluster(directory)) {
            ClusterNode follower = cluster.follower();
            String address = TestCluster.awaitReads(follower).getReplicaGrpcAddress();
            try (NamespaceClient reader = NamespaceClient.connect("127.0.0.1",
                    Integer.parseInt(address.substring(address.lastIndexOf(':') + 1)))) {
                FileName name = FileName.of("redundancies-2027");
                // A read of the latest version goes to the leader; the follower's replica serves a version that it has.
                long version = reader.readVersion();
                for (int round = 0; !ask(follower, null, "/debug/vars?names=true").body()
                        .contains("redundancies"); round++) {
                    assertTrue(round < 200, "the follower's store saw no reads of the name");
                    for (int i = 0; i < 500; i++) {
                        assertThrows(NamespaceException.class,
                                () -> reader.lookup("default", Namespace.ROOT_INODE, name, version));
                    }
                }
            }
            String counters = ask(follower, null, "/debug/vars").body();
            assertTrue(counters.contains("an entry of directory " + Namespace.ROOT_INODE), counters);
            assertFalse(counters.contains("redundancies"), counters);
        }
    }
}
