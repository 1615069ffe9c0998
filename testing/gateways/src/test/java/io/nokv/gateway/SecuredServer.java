package io.nokv.gateway;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.nokv.fsmeta.api.Change;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.MountStorage;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Privilege;
import io.nokv.fsmeta.api.ScramVerifier;
import io.nokv.fsmeta.client.NamespaceClientOptions;
import io.nokv.server.cli.CapturedRun;
import io.nokv.server.config.TlsSection;
import io.nokv.server.testing.LocalServer;
import io.nokv.server.tls.ClientTls;
import io.nokv.testing.SourceTree;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;

/** A server with TLS, a key file, and the users "admin" and "gateway". Every user has the same password. */
public final class SecuredServer implements AutoCloseable {
    public static final String MOUNT = "default";
    public static final String PASSWORD = "the password";
    public static final Path TLS = SourceTree.resolve("testing/integration/src/test/resources/tls");

    /** An access key with its secret. */
    public record Key(String id, String secret) {}

    private final LocalServer server;
    private final Path keyFile;
    private final Path passwordFile;

    public SecuredServer(Path directory, MountStorage storage) throws IOException {
        keyFile = Files.writeString(directory.resolve("s3.key"), "0123456789abcdef".repeat(3) + "\n");
        Files.setPosixFilePermissions(keyFile, PosixFilePermissions.fromString("rw-------"));
        passwordFile = Files.writeString(directory.resolve("password"), PASSWORD);
        server = LocalServer.start(directory.resolve("data"), LocalServer.config()
                .withTls(new TlsSection(TLS.resolve("server.crt").toString(), TLS.resolve("server.key").toString(),
                        null, null)));
        namespace().contents().setStorage(MOUNT, storage);
        namespace().users().create("admin", verifier(), true);
        createUser("gateway", "/", Privilege.WRITE);
    }

    private static ScramVerifier verifier() {
        return ScramVerifier.of(PASSWORD, new byte[ScramVerifier.SALT_BYTES]);
    }

    /** Returns the namespace without any access control. */
    public LocalNamespace namespace() {
        return server.database().namespace();
    }

    /** Returns the number of syncs of the server's log. */
    public long syncs() {
        return server.database().storeStats().log().syncs();
    }

    /** Returns the number of open pipelines. */
    public int pipelines() throws IOException {
        String stats = CapturedRun.of("stats", "--http", server.httpAddress(), "--sslrootcert",
                TLS.resolve("ca.crt").toString(), "--json").expect(0).out();
        return new ObjectMapper().readTree(stats).findValue("pipelines").asInt();
    }

    public String address() {
        return server.grpcAddress();
    }

    public String httpAddress() {
        return server.httpAddress();
    }

    public Path keyFile() {
        return keyFile;
    }

    /** Creates a user with one grant, and the directory of that grant. */
    public void createUser(String name, String path, Privilege privilege) {
        if (!path.equals("/")) {
            NewInode directory = NewInode.directory(0755);
            namespace().transact(
                    List.of(Change.create(MOUNT, EntryPath.of(path), directory).creatingParents(directory)
                            .allowingFailure()),
                    null);
        }
        namespace().users().create(name, verifier(), false);
        namespace().users().grant(name, MOUNT, namespace().stat(MOUNT, EntryPath.of(path), 0).entry().inode(),
                privilege);
    }

    public NamespaceClientOptions options(String user, String password) {
        return NamespaceClientOptions.of(address(), 1).withLogin(user, password)
                .withCredentials(
                        ClientTls.of(null, TLS.resolve("ca.crt"), new TlsSection(null, null, null, null)).grpc());
    }

    /** Returns the options with which a command connects as a user. */
    public List<String> arguments(String user) {
        return List.of("--sslrootcert", TLS.resolve("ca.crt").toString(), "--user", user, "--password-file",
                passwordFile.toString());
    }

    /** Runs {@code nokv user} as a user. */
    public CapturedRun userCommand(String user, String... arguments) {
        String url = "jdbc:nokv://" + server.jdbcAddress() + "?user=" + user + "&passwordFile=" + passwordFile
                + "&sslrootcert=" + TLS.resolve("ca.crt");
        return CapturedRun.of(Stream.of(Stream.of("user"), Stream.of(arguments), Stream.of("--url", url))
                .flatMap(part -> part).toArray(String[]::new));
    }

    public Key createKey(String user) throws IOException {
        JsonNode row = new ObjectMapper().readTree(
                userCommand("admin", "create-key", user, "--key-file", keyFile.toString(), "--json").expect(0).out())
                .get(0);
        return new Key(row.get("access_key_id").asText(), row.get("secret_access_key").asText());
    }

    /** Returns the trust managers for the authority of the tests. */
    public static TrustManager[] trust() {
        try (InputStream in = Files.newInputStream(TLS.resolve("ca.crt"))) {
            KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
            store.load(null, null);
            store.setCertificateEntry("ca", CertificateFactory.getInstance("X.509").generateCertificate(in));
            TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            factory.init(store);
            return factory.getTrustManagers();
        } catch (IOException | GeneralSecurityException e) {
            throw new AssertionError(e);
        }
    }

    /** Returns a client of the AWS SDK that does not retry, and trusts the authority of the tests. */
    public static S3Client s3(String endpoint, Key key) {
        TrustManager[] trust = trust();
        return S3Client.builder().endpointOverride(URI.create(endpoint)).forcePathStyle(true).region(Region.US_EAST_1)
                .credentialsProvider(StaticCredentialsProvider.create(AwsBasicCredentials.create(key.id, key.secret)))
                .httpClientBuilder(UrlConnectionHttpClient.builder().tlsTrustManagersProvider(() -> trust))
                .overrideConfiguration(more -> more.retryStrategy(retries -> retries.maxAttempts(1))).build();
    }

    @Override
    public void close() {
        server.close();
    }
}
