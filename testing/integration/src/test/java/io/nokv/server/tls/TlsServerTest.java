package io.nokv.server.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.ChannelCredentials;
import io.grpc.InsecureChannelCredentials;
import io.grpc.TlsChannelCredentials;
import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Privilege;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.Users;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.fsmeta.client.NamespaceClientOptions;
import io.nokv.server.Programs;
import io.nokv.server.cli.CapturedRun;
import io.nokv.server.config.ClusterSection;
import io.nokv.server.config.Exposure;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.config.TlsSection;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.security.cert.X509Certificate;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.FutureTask;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLServerSocket;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each port of a server takes TLS connections, and clients find out whom they speak to. */
@Tag(Tier.INTEGRATION)
class TlsServerTest {
    private static final String EXPIRY = "nokv_tls_expiry_timestamp_seconds{file=\"certificate\"} ";
    private static final String ROOT = "sslrootcert=" + Certificates.file("ca.crt");
    private static final String OWN = "&sslcert=" + Certificates.file("client.crt") + "&sslkey="
            + Certificates.file("client.key");

    @TempDir
    private Path directory;

    private LocalServer start(TlsSection tls) {
        return LocalServer.start(directory.resolve("data"),
                LocalServer.config().withTls(tls));
    }

    /** What a JDBC client with these properties gets: "ok", or why not. */
    private static String jdbc(String address, String properties) {
        try (Connection connection = DriverManager.getConnection("jdbc:nokv://" + address + "/default?" + properties);
                Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery("SELECT 'ok'")) {
            assertTrue(rows.next());
            return rows.getString(1);
        } catch (SQLException e) {
            return e.getSQLState() + " " + e.getMessage();
        }
    }

    private static Reason grpc(String address, ChannelCredentials credentials) {
        int colon = address.lastIndexOf(':');
        NamespaceClientOptions options = NamespaceClientOptions
                .of(address.substring(0, colon), Integer.parseInt(address.substring(colon + 1)))
                .withCredentials(credentials).withMaxAttempts(1);
        try (NamespaceClient client = NamespaceClient.connect(options)) {
            return client.readVersion() > 0 ? null : Reason.INTERNAL;
        } catch (NamespaceException e) {
            return e.reason();
        }
    }

    private static void assertHas(String part, String text) {
        assertTrue(text.contains(part), text);
    }

    @Test
    @Tag(Tier.SYSTEM)
    void psycopgReceivesResultsOfEverySizeAroundARecord() throws InterruptedException {
        try (LocalServer server = start(Certificates.of("server"))) {
            assertEquals(new Programs.Ended(0, "ok\n"),
                    Programs.run(Map.of(), Programs.python("psycopg"),
                            "testing/integration/src/test/resources/io/nokv/server/clients/tls_with_psycopg.py",
                            "postgresql://ada@" + server.postgresAddress() + "/default?sslmode=require"));
        }
    }

    @Test
    @Tag(Tier.SYSTEM)
    void aJdbcClientChecksWhatItWasTold() {
        String unknown = "is signed by an unknown certificate authority";
        Map<String, String> good = new TreeMap<>();
        try (LocalServer server = start(Certificates.of("server"))) {
            String at = server.jdbcAddress();
            for (String properties : List.of(ROOT, "ssl=true&" + ROOT, "sslmode=require", "sslmode=verify-ca&" + ROOT,
                    "sslmode=verify-full&" + ROOT)) {
                good.put(properties, jdbc(at, properties));
            }
            assertEquals(List.of("ok", "ok", "ok", "ok", "ok"), List.copyOf(good.values()), good::toString);
            assertHas(unknown, jdbc(at, "ssl=true"));
            assertHas(unknown, jdbc(at, "sslmode=verify-ca"));
            assertHas(unknown, jdbc(at, "sslrootcert=" + Certificates.file("stranger.crt")));
            assertHas("08001 this server accepts only TLS connections", jdbc(at, ""));
            assertHas("08001 this server accepts only TLS connections", jdbc(at, "sslmode=disable&" + ROOT));
            assertHas("08001 this server accepts only TLS connections", jdbc(at, "user=admin&password=secret"));
            assertHas("08001", jdbc(at, "sslmode=prefer"));
            assertHas("cannot read no-such-file", jdbc(at, "sslrootcert=no-such-file"));
        }
    }

    @Test
    @Tag(Tier.SYSTEM)
    void aCertificateForAnotherHostIsRefusedUnlessOnlyTheAuthorityCounts() {
        try (LocalServer server = start(Certificates.of("elsewhere"))) {
            String refused = jdbc(server.jdbcAddress(), ROOT);
            assertHas("08001", refused);
            assertHas("127.0.0.1", refused);
            assertEquals("ok", jdbc(server.jdbcAddress(), "sslmode=verify-ca&" + ROOT));
            String http = server.httpAddress();
            String root = Certificates.file("ca.crt").toString();
            CapturedRun.of("stats", "--http", http, "--sslrootcert", root).expect(3);
            CapturedRun.of("stats", "--http", http, "--sslrootcert", root, "--sslmode", "verify-ca").expect(0);
            String grpc = server.grpcAddress();
            CapturedRun.of("mount", "list", "--addr", grpc, "--sslrootcert", root).expect(3);
            CapturedRun.of("mount", "list", "--addr", grpc, "--sslrootcert", root, "--sslmode", "verify-ca").expect(0);
            CapturedRun.of("mount", "list", "--addr", grpc, "--sslmode", "require").expect(0);
            CapturedRun.of("mount", "list", "--addr", grpc, "--sslmode", "require", "--sslrootcert", root).expect(0);
            CapturedRun.of("mount", "list", "--addr", grpc, "--sslmode", "require", "--sslrootcert",
                    Certificates.file("stranger.crt").toString()).expect(3);
            CapturedRun.of("mount", "list", "--addr", grpc).expect(3);
        }
    }

    @Test
    @Tag(Tier.SYSTEM)
    void aClientThatWantsTlsIsToldOfAServerWithout() {
        try (LocalServer server = start(new TlsSection(null, null, null, null))) {
            assertHas("does not use TLS", jdbc(server.jdbcAddress(), ROOT));
            assertEquals("ok", jdbc(server.jdbcAddress(), "ssl=false"));
        }
    }

    @Test
    @Tag(Tier.SYSTEM)
    void clientsShowACertificateWhereItIsRequired() throws IOException {
        ChannelCredentials without = TlsChannelCredentials.newBuilder()
                .trustManager(Certificates.file("ca.crt").toFile()).build();
        ChannelCredentials with = TlsChannelCredentials.newBuilder().trustManager(Certificates.file("ca.crt").toFile())
                .keyManager(Certificates.file("client.crt").toFile(), Certificates.file("client.key").toFile()).build();
        try (LocalServer server = start(Certificates.withAuthority("server", true))) {
            assertEquals("ok", jdbc(server.jdbcAddress(), ROOT + OWN));
            assertHas("08001", jdbc(server.jdbcAddress(), ROOT));
            assertHas("08001", jdbc(server.jdbcAddress(), ROOT + "&sslcert=" + Certificates.file("stranger.crt")
                    + "&sslkey=" + Certificates.file("stranger.key")));
            assertEquals(null, grpc(server.grpcAddress(), with));
            assertEquals(Reason.IO_ERROR, grpc(server.grpcAddress(), without));
            assertEquals(Reason.IO_ERROR, grpc(server.grpcAddress(), InsecureChannelCredentials.create()));
        }
    }

    @Test
    @Tag(Tier.SYSTEM)
    void aCertificateNamesItsUser() throws Exception {
        try (LocalServer server = start(Certificates.withAuthority("server", false))) {
            Users users = server.database().namespace().users();
            users.create("root", null, true);
            String refused = jdbc(server.jdbcAddress(), ROOT + OWN);
            assertHas("28000", refused);
            users.create("alice", null, false);
            users.grant("alice", "default", Namespace.ROOT_INODE, Privilege.READ);
            assertEquals("ok", jdbc(server.jdbcAddress(), ROOT + OWN));
            assertHas("28000", jdbc(server.jdbcAddress(), ROOT));
            assertHas("28P01", jdbc(server.jdbcAddress(), ROOT + OWN + "&user=alice&password=guessed"));
            ChannelCredentials own = TlsChannelCredentials.newBuilder()
                    .trustManager(Certificates.file("ca.crt").toFile())
                    .keyManager(Certificates.file("client.crt").toFile(), Certificates.file("client.key").toFile())
                    .build();
            assertEquals(null, grpc(server.grpcAddress(), own));
            assertEquals(Reason.NOT_AUTHENTICATED, grpc(server.grpcAddress(), TlsChannelCredentials.newBuilder()
                    .trustManager(Certificates.file("ca.crt").toFile()).build()));
        }
    }

    @Test
    @Tag(Tier.SYSTEM)
    void changedFilesCountForNewConnections() throws Exception {
        TlsSection files = copied("server");
        try (LocalServer server = start(files);
                Connection before = DriverManager
                        .getConnection("jdbc:nokv://" + server.jdbcAddress() + "/default?" + ROOT)) {
            assertEquals("CN=server", shownBy(server));
            replace("renewed", "crt", 1);
            replace("renewed", "key", 1);
            String shown = Await.value("the new certificate", () -> shownBy(server), name -> !name.equals("CN=server"));
            assertEquals("CN=renewed", shown);
            assertEquals("ok", jdbc(server.jdbcAddress(), ROOT));
            assertTrue(before.isValid(10));
        }
    }

    @Test
    void filesThatDoNotBelongTogetherAreNotTaken() throws IOException {
        ServerTls tls = ServerTls.read(copied("server"), List::of);
        assertFalse(tls.readIfChanged(Instant.now()));
        replace("renewed", "crt", 1);
        NokvException half = assertThrows(NokvException.class, () -> tls.readIfChanged(Instant.now()));
        assertHas("does not match the certificate", half.getMessage());
        replace("renewed", "key", 1);
        assertTrue(tls.readIfChanged(Instant.now()));
        Files.writeString(directory.resolve("now.key"), "-----BEGIN RSA PRIVATE KEY-----\n");
        Files.setLastModifiedTime(directory.resolve("now.key"), FileTime.fromMillis(5_000));
        assertHas("openssl pkcs8",
                assertThrows(NokvException.class, () -> tls.readIfChanged(Instant.now())).getMessage());
        Files.delete(directory.resolve("now.key"));
        assertHas("now.key", assertThrows(NokvException.class, () -> tls.readIfChanged(Instant.now())).getMessage());
    }

    @Test
    @Tag(Tier.SYSTEM)
    void anExpiredCertificateDoesNotReplaceAValidOne() throws Exception {
        SSLContext trust = ClientTls.of(null, Certificates.file("ca.crt"), new TlsSection(null, null, null, null))
                .http();
        TlsSection files = copied("server");
        long expiry = ServerTls.validUntil(files).getEpochSecond();
        try (LocalServer server = start(files);
                HttpClient http = HttpClient.newBuilder().sslContext(trust).build()) {
            HttpRequest request = HttpRequest.newBuilder(URI.create("https://" + server.httpAddress() + "/metrics"))
                    .build();
            replace("expired", "crt", 1);
            String metrics = Await.value("the rejection", () -> http.send(request, BodyHandlers.ofString()).body(),
                    text -> text.contains("nokv_tls_reload_failed 1"));
            assertHas(EXPIRY + expiry + "\n", metrics);
            assertEquals("CN=server", shownBy(server));
        }
    }

    @Test
    void aCertificateIsLoadedWhenItBecomesValid() throws IOException {
        ServerTls tls = ServerTls.read(copied("server"), List::of);
        replace("future", "crt", 1);
        assertHas("CN=future is not valid before 2100-01-01",
                assertThrows(NokvException.class, () -> tls.readIfChanged(Instant.now())).getMessage());
        tls.reload(Instant.now());
        assertHas("nokv_tls_reload_failed 1", tls.metrics());
        tls.reload(Instant.parse("2100-01-01T00:00:01Z"));
        assertHas("nokv_tls_reload_failed 0", tls.metrics());
        assertHas(EXPIRY + Instant.parse("2110-01-01T00:00:00Z").getEpochSecond(), tls.metrics());
    }

    @Test
    void anExpiredAuthorityOrIntermediateIsNotLoaded() throws IOException {
        TlsSection own = copied("server");
        Path authority = Files.copy(Certificates.file("ca.crt"), directory.resolve("authority"));
        ServerTls tls = ServerTls.read(new TlsSection(own.certificate(), own.key(), authority.toString(), null),
                List::of);
        String expired = Files.readString(Certificates.file("expired.crt"));
        Files.writeString(authority, expired);
        assertHas("authority: the certificate CN=expired expired on 2021-01-01",
                assertThrows(NokvException.class, () -> tls.readIfChanged(Instant.now())).getMessage());
        Files.writeString(authority, expired + Files.readString(Certificates.file("ca.crt")));
        assertTrue(tls.readIfChanged(Instant.now()));
        Files.writeString(Path.of(own.certificate()), Files.readString(Certificates.file("server.crt")) + expired);
        assertHas("now.crt: the certificate CN=expired",
                assertThrows(NokvException.class, () -> tls.readIfChanged(Instant.now())).getMessage());
    }

    @Test
    void aServerThatStartedWithAnExpiredCertificateLoadsItsRenewal() throws IOException {
        TlsSection files = copied("server");
        replace("expired", "crt", 0);
        ServerTls tls = ServerTls.read(files, List::of);
        assertHas(EXPIRY + Instant.parse("2021-01-01T00:00:00Z").getEpochSecond(), tls.metrics());
        replace("server", "crt", 0);
        assertTrue(tls.readIfChanged(Instant.now()));
    }

    @Test
    @Tag(Tier.SYSTEM)
    void othersConnectWithTlsUnlessToldOtherwise() {
        NokvConfig open = NokvConfig.defaults().withPorts("0.0.0.0", 0, 0, 0);
        assertHas("--insecure", assertThrows(NokvException.class,
                () -> LocalServer.start(directory.resolve("data"), open)).getMessage());
        assertHas("nokv user create", assertThrows(NokvException.class, () -> LocalServer
                .start(directory.resolve("data"), open.withTls(Certificates.of("server")))).getMessage());
        Exposure.check(open.withInsecure(true));
        Exposure.check(open.withTls(Certificates.of("server")));
        ClusterSection elsewhere = new ClusterSection(1, Map.of(1, "192.0.2.1:7301"));
        assertHas("192.0.2.1", assertThrows(NokvException.class,
                () -> Exposure.check(NokvConfig.defaults().withCluster(elsewhere))).getMessage());
    }

    private TlsSection copied(String name) throws IOException {
        replace(name, "crt", 0);
        replace(name, "key", 0);
        return new TlsSection(directory.resolve("now.crt").toString(), directory.resolve("now.key").toString(), null,
                null);
    }

    /** With a time of its own, as file systems may not tell two writes in a row apart. */
    private void replace(String name, String kind, int second) throws IOException {
        Path next = directory.resolve("next");
        Files.copy(Certificates.file(name + "." + kind), next, StandardCopyOption.REPLACE_EXISTING);
        Files.setLastModifiedTime(next, FileTime.fromMillis(1_000L * second));
        Files.move(next, directory.resolve("now." + kind), StandardCopyOption.ATOMIC_MOVE);
    }

    private static String shownBy(LocalServer server) throws IOException {
        SSLContext context = ClientTls.of(null, Certificates.file("ca.crt"), new TlsSection(null, null, null, null))
                .http();
        int colon = server.jdbcAddress().lastIndexOf(':');
        try (SSLSocket socket = (SSLSocket) context.getSocketFactory().createSocket("127.0.0.1",
                Integer.parseInt(server.jdbcAddress().substring(colon + 1)))) {
            var parameters = socket.getSSLParameters();
            parameters.setEndpointIdentificationAlgorithm("HTTPS");
            socket.setSSLParameters(parameters);
            socket.startHandshake();
            return ((X509Certificate) socket.getSession().getPeerCertificates()[0]).getSubjectX500Principal()
                    .getName();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
    @Tag(Tier.SYSTEM)
    void aResumedSessionDoesNotOutliveItsAuthority(String protocol) throws Exception {
        Path authority = Files.copy(Certificates.file("ca.crt"), directory.resolve("authority.crt"));
        TlsSection own = Certificates.of("server");
        ServerTls tls = ServerTls.read(new TlsSection(own.certificate(), own.key(), authority.toString(), true),
                List::of);
        SSLContext client = ClientTls.of(null, Certificates.file("ca.crt"), Certificates.of("client")).http();
        try (SSLServerSocket port = (SSLServerSocket) tls.clientPortContext().getServerSocketFactory()
                .createServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            port.setNeedClientAuth(true);
            port.setEnabledProtocols(new String[]{protocol});
            assertTrue(accepts(port, client));
            assertTrue(accepts(port, client));
            Files.write(authority, Files.readAllBytes(Certificates.file("stranger.crt")));
            Files.setLastModifiedTime(authority, FileTime.fromMillis(5_000));
            tls.reload(Instant.now());
            assertFalse(accepts(port, client));
        }
    }

    private static boolean accepts(SSLServerSocket port, SSLContext client) throws Exception {
        try (Socket outgoing = client.getSocketFactory().createSocket("127.0.0.1", port.getLocalPort());
                Socket incoming = port.accept()) {
            FutureTask<Integer> read = new FutureTask<>(() -> outgoing.getInputStream().read());
            Thread.ofVirtual().start(read);
            incoming.getOutputStream().write(1);
            return read.get() == 1;
        } catch (SSLException _) {
            return false;
        }
    }
}
