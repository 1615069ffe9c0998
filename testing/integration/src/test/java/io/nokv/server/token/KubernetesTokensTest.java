package io.nokv.server.token;

import static io.nokv.server.token.TokenPortsTest.run;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.server.KubernetesApiServer;
import io.nokv.server.Programs;
import io.nokv.server.cli.CapturedRun;
import io.nokv.server.config.ConfigFile;
import io.nokv.server.testing.LocalServer;
import io.nokv.server.tls.Certificates;
import io.nokv.testing.SourceTree;
import io.nokv.testing.Tier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Service account tokens of a real Kubernetes API server log in, with the configuration that {@code docs/guides/tokens.md} shows. */
@Tag(Tier.SYSTEM)
class KubernetesTokensTest {
    private static final String AUTHORITY = Certificates.file("ca.crt").toString();

    @TempDir
    private Path directory;

    private LocalServer startServer(KubernetesApiServer kubernetes) throws Exception {
        Files.copy(kubernetes.authorityFile(), directory.resolve("ca.crt"));
        Files.writeString(directory.resolve("token"), kubernetes.token("nokv", "server", kubernetes.url()));
        String guide = Files.readString(SourceTree.resolve("docs/guides/tokens.md"));
        int start = guide.indexOf("```json") + "```json".length();
        Path file = Files.writeString(directory.resolve("nokv.json"),
                guide.substring(start, guide.indexOf("```", start))
                        .replace("https://kubernetes.default.svc.cluster.local", kubernetes.url())
                        .replace("/var/run/secrets/kubernetes.io/serviceaccount", directory.toString()));
        return LocalServer.start(directory.resolve("data"), ConfigFile.find(file, directory)
                .withPorts(null, 0, 0, 0).withPostgresPort(0).withTls(Certificates.of("server")));
    }

    private Connection connect(LocalServer server, String file, String token) throws Exception {
        return DriverManager.getConnection("jdbc:nokv://" + server.jdbcAddress() + "/default?sslrootcert=" + AUTHORITY
                + "&tokenFile=" + Files.writeString(directory.resolve(file), token));
    }

    @Test
    void serviceAccountsLogInThroughARotationOfKeys() throws Exception {
        Programs.require("psql", "psql", "--version");
        try (KubernetesApiServer kubernetes = KubernetesApiServer.start(directory.resolve("kubernetes"))) {
            for (String command : new String[]{"namespace nokv", "namespace ml", "sa server -n nokv",
                    "sa admin -n nokv",
                    "sa trainer -n ml"}) {
                kubernetes.kubectl(("create " + command).split(" ", -1));
            }
            try (LocalServer server = startServer(kubernetes);
                    Connection admin = connect(server, "admin", kubernetes.token("nokv", "admin", "nokv"))) {
                run(admin, "CREATE ROLE ml");
                run(admin, "GRANT ALL ON MOUNT \"default\" TO ml");
                String token = kubernetes.token("ml", "trainer", "nokv");
                try (Connection trainer = connect(server, "trainer", token)) {
                    run(trainer, "INSERT INTO files (path) VALUES ('/model')");
                    String[] address = server.postgresAddress().split(":", -1);
                    assertEquals(new Programs.Ended(0, "ml.trainer\n"),
                            Programs.run(
                                    Map.of("PGPASSWORD", token, "PGSSLMODE", "verify-full", "PGSSLROOTCERT", AUTHORITY),
                                    "psql", "-XAt", "-h", address[0], "-p", address[1], "-U", "token", "-c",
                                    "SELECT current_user"));

                    String forKubernetes = kubernetes.token("ml", "trainer", kubernetes.url());
                    assertTrue(
                            assertThrows(SQLException.class, () -> connect(server, "other", forKubernetes)).toString()
                                    .contains("aud"));
                    String unmapped = kubernetes.token("nokv", "server", "nokv");
                    assertTrue(assertThrows(SQLException.class, () -> connect(server, "other", unmapped)).toString()
                            .contains("no rule"));

                    kubernetes.restartWithNewSigningKey();
                    Path file = Files.writeString(directory.resolve("trainer"),
                            kubernetes.token("ml", "trainer", "nokv"));
                    assertEquals("/model", run(trainer, "SELECT path FROM files WHERE type = 'FILE'"));
                    CapturedRun.of("rm", "/model", "--addr", server.grpcAddress(), "--sslrootcert", AUTHORITY,
                            "--token-file", file.toString()).expect(0);
                    assertEquals("0", run(admin, "SELECT count(*) FROM files WHERE type = 'FILE'"));
                }
            }
        }
    }
}
