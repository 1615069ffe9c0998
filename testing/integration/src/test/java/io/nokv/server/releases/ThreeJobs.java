package io.nokv.server.releases;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.content.ContentOptions;
import io.nokv.content.MountContents;
import io.nokv.fsmeta.api.Capability;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.fsmeta.client.NamespaceClientOptions;
import io.nokv.gateway.s3.S3Server;
import io.nokv.gateway.s3.S3ServerOptions;
import io.nokv.server.cli.CapturedRun;
import io.nokv.testing.ChildProcess;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.Stream;

/** A workload of the current clients in rounds. Each round indexes a directory, versions a dataset and serves a file. A server of 0.9.0 gets its own import. */
final class ThreeJobs {
    private final Path directory;
    private int rounds;

    ThreeJobs(Path directory) {
        this.directory = directory;
    }

    /** Runs a current command against a server. */
    static CapturedRun nokv(ChildProcess server, String... arguments) {
        return CapturedRun.of(Stream.concat(Stream.of(arguments), Stream.of("--addr", server.address("grpc")))
                .toArray(String[]::new));
    }

    static NamespaceClientOptions optionsFor(String address) {
        return NamespaceClientOptions.of("127.0.0.1",
                Integer.parseInt(address.substring(address.lastIndexOf(':') + 1)));
    }

    private static List<String> sql(ChildProcess server, String mount, String... statements) throws SQLException {
        return ReleasedDefinitions.run("jdbc:nokv://" + server.address("jdbc") + "/" + mount, List.of(statements));
    }

    private static boolean isCurrent(ChildProcess server) {
        try (NamespaceClient client = NamespaceClient.connect(optionsFor(server.address("grpc")))) {
            return client.capabilities().contains(Capability.OWNED_TARGETS);
        }
    }

    private static String content(int round) {
        return ("round " + round + "\n").repeat(1_000 * round);
    }

    /** Runs the next round, and checks the data of all rounds. */
    void run(ChildProcess server) throws Exception {
        int round = ++rounds;
        if (round == 1) {
            nokv(server, "mount", "set-storage", "default", "--blob-store", directory.resolve("blobs").toString())
                    .expect(0);
            nokv(server, "blobs", "claim").expect(0);
            nokv(server, "mount", "register", "indexed").expect(0);
            sql(server, "indexed", "INSERT INTO nokv.journals (mount) VALUES ('indexed')");
        }
        Path folder = Files.createDirectories(directory.resolve("folder"));
        Files.writeString(folder.resolve("part-" + round), content(round));
        String[] command = {"import", folder.toString(), "--path", "/", "--mount", "indexed"};
        if (isCurrent(server)) {
            nokv(server, command).expect(0);
        } else {
            assertTrue(nokv(server, command).expect(1).err().contains("upgrade the server to release 0.10.0"));
            ChildProcess.run(UpgradedServers.previous().command(
                    Stream.concat(Stream.of(command), Stream.of("--addr", server.address("grpc")))
                            .toArray(String[]::new)));
        }
        sql(server, "indexed",
                "CREATE TABLE sizes" + round + " (path text PRIMARY KEY CHECK (path ~ '^/part'), size bigint)",
                "INSERT INTO sizes" + round + " SELECT path, size FROM files WHERE path LIKE '/part-%'",
                "CREATE VIEW total" + round + " AS SELECT sum(size) AS bytes FROM sizes" + round);
        nokv(server, "push", folder.toString(), "/dataset", "--label", "v" + round).expect(0);
        s3(server, "PUT", "/bucket" + round, "");
        s3(server, "PUT", "/bucket" + round + "/a/object", content(round));
        check(server);
    }

    /** Checks the data of all rounds. The server's own fsck reports any row that its release cannot read. */
    private void check(ChildProcess server) throws Exception {
        long bytes = 0;
        for (int round = 1; round <= rounds; round++) {
            bytes += content(round).length();
            assertEquals(List.of(Long.toString(bytes)), sql(server, "indexed", "SELECT bytes FROM total" + round));
            Path pulled = Files.createTempDirectory(directory, "pulled");
            nokv(server, "pull", "/dataset@v" + round, pulled.toString()).expect(0);
            for (int part = 1; part <= round; part++) {
                assertEquals(content(part), Files.readString(pulled.resolve("part-" + part)));
            }
            assertFalse(Files.exists(pulled.resolve("part-" + (round + 1))));
            assertEquals(content(round), s3(server, "GET", "/bucket" + round + "/a/object", ""));
        }
        assertEquals(List.of(Long.toString(bytes)),
                sql(server, "indexed", "SELECT sum(size) FROM files WHERE path LIKE '/part-%'"));
        nokv(server, "fsck").expect(0);
    }

    private static String s3(ChildProcess server, String method, String path, String body) throws Exception {
        try (NamespaceClient client = NamespaceClient.connect(optionsFor(server.address("grpc")));
                MountContents contents = MountContents.open(client, "default", ContentOptions.DEFAULT);
                S3Server gateway = S3Server.start(client, "default", contents, S3ServerOptions.onLoopback(0, null));
                HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            HttpResponse<String> response = http.send(
                    HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + gateway.port() + path))
                            .method(method, HttpRequest.BodyPublishers.ofString(body)).build(),
                    HttpResponse.BodyHandlers.ofString());
            assertEquals(200, response.statusCode(), response::body);
            return response.body();
        }
    }
}
