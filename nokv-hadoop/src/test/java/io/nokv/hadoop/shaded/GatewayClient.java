package io.nokv.hadoop.shaded;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.nokv.server.cli.CapturedRun;
import io.nokv.testing.ChildProcess;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import javax.net.ssl.TrustManagerFactory;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CompletedPart;

/** A process of {@code nokv s3} with TLS, and an AWS client with a user's access key. It writes a file in two parts. */
final class GatewayClient implements FileClient, AutoCloseable {
    private static final String BUCKET = "shared";

    private final AwsBasicCredentials key;
    private final TrustManagerFactory trust;
    private final ChildProcess process;
    private final List<CompletedPart> parts = new ArrayList<>();
    private S3Client client;
    private String name;
    private String upload;

    GatewayClient(SecureCluster cluster, String gatewayUser, String user, Map<String, String> environment)
            throws IOException, GeneralSecurityException {
        Path keyFile = Files.writeString(cluster.file("gateway.key"), "the key file of a test, at least 32 bytes long");
        Files.setPosixFilePermissions(keyFile, PosixFilePermissions.fromString("rw-------"));
        JsonNode created = new ObjectMapper().readTree(CapturedRun.of("user", "create-key", user, "--key-file",
                keyFile.toString(), "--url", cluster.adminUrl(), "--json").expect(0).out()).get(0);
        key = AwsBasicCredentials.create(created.get("access_key_id").asText(),
                created.get("secret_access_key").asText());
        KeyStore authorities = KeyStore.getInstance(KeyStore.getDefaultType());
        authorities.load(null, null);
        try (InputStream in = Files.newInputStream(cluster.file("ca.crt"))) {
            authorities.setCertificateEntry("ca", CertificateFactory.getInstance("X.509").generateCertificate(in));
        }
        trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(authorities);
        process = cluster.startGateway(gatewayUser, environment, "s3", "--mount", "default", "--key-file",
                keyFile.toString(), "--port",
                "0", "--tls-cert", cluster.file("node.crt").toString(), "--tls-key",
                cluster.file("node.key").toString());
    }

    void connect() throws IOException {
        URI endpoint = URI.create(process.awaitLine("serving mount default at "));
        client = S3Client.builder().endpointOverride(endpoint).forcePathStyle(true).region(Region.US_EAST_1)
                .credentialsProvider(() -> key)
                .httpClientBuilder(UrlConnectionHttpClient.builder().tlsTrustManagersProvider(trust::getTrustManagers)
                        .proxyConfiguration(
                                proxy -> proxy.useSystemPropertyValues(false).useEnvironmentVariablesValues(false)))
                .build();
    }

    S3Client client() {
        return client;
    }

    void killAndRestart() throws IOException {
        close();
        process.restart();
        connect();
    }

    @Override
    public void begin(String newName, byte[] head) {
        name = newName;
        upload = client.createMultipartUpload(request -> request.bucket(BUCKET).key(name)).uploadId();
        parts.clear();
        addPart(head);
    }

    private void addPart(byte[] bytes) {
        int number = parts.size() + 1;
        String etag = client.uploadPart(request -> request.bucket(BUCKET).key(name).uploadId(upload).partNumber(number),
                RequestBody.fromBytes(bytes)).eTag();
        parts.add(CompletedPart.builder().partNumber(number).eTag(etag).build());
    }

    @Override
    public void finish(byte[] tail) {
        addPart(tail);
        client.completeMultipartUpload(request -> request.bucket(BUCKET).key(name).uploadId(upload)
                .multipartUpload(completed -> completed.parts(parts)));
    }

    @Override
    public String hash(String file) {
        return FileClient.sha256(client.getObjectAsBytes(request -> request.bucket(BUCKET).key(file)).asByteArray());
    }

    @Override
    public void close() {
        process.close();
        if (client != null) {
            client.close();
        }
    }
}
