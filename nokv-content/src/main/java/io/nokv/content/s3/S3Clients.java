package io.nokv.content.s3;

import io.nokv.content.s3.RequestSigner.Method;
import java.net.URI;
import java.nio.file.Path;
import java.util.function.Consumer;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.client.builder.AwsClientBuilder;
import software.amazon.awssdk.awscore.client.builder.AwsSyncClientBuilder;
import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.http.urlconnection.ProxyConfiguration;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;

/**
 * The factory of all S3 clients. An instance owns one client, its credentials and its retry policy. Send every request within
 * {@link #retries}. Thread-safe.
 */
public final class S3Clients implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(S3Clients.class.getName());

    private final S3Credentials credentials;
    private final S3Client client;
    private final RequestShortcut shortcut;
    private final S3RetryPolicy retries;

    private S3Clients(S3Credentials credentials, S3Client client, RequestShortcut shortcut, S3RetryPolicy retries) {
        this.shortcut = shortcut;
        this.credentials = credentials;
        this.client = client;
        this.retries = retries;
    }

    /** Creates a client that logs its retries. See {@link #open(S3Settings, Consumer)}. */
    public static S3Clients open(S3Settings given) {
        return open(given, notice -> LOG.log(System.Logger.Level.INFO, notice));
    }

    /**
     * Creates a client without sending a request. A service other than AWS is addressed in the path style.
     *
     * @param notices receives a message for each retry
     * @throws S3SettingsException if a setting is invalid, or if no source of credentials is configured
     */
    public static S3Clients open(S3Settings given, Consumer<String> notices) {
        S3Settings settings = given.withDefaultEndpoint();
        S3Credentials credentials = new S3Credentials(settings);
        URI endpoint = settings.endpoint();
        S3ClientBuilder builder = configure(S3Client.builder(), endpoint, credentials);
        RequestShortcut shortcut = new RequestShortcut(credentials, trusted(endpoint, credentials), proxy(endpoint));
        builder.overrideConfiguration(builder.overrideConfiguration().toBuilder()
                .addExecutionInterceptor(new RequestHeaders(settings.requesterPays()))
                .addExecutionInterceptor(shortcut).build());
        if (endpoint != null) {
            // Many other services reject the checksum trailers that the SDK sends by default.
            builder.endpointOverride(endpoint).forcePathStyle(true)
                    .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED);
        } else {
            builder.crossRegionAccessEnabled(true);
        }
        try {
            return new S3Clients(credentials, new HeadErrors(builder.build()), shortcut,
                    new S3RetryPolicy(credentials, settings.retryMillis(), notices));
        } catch (RuntimeException e) {
            throw new S3SettingsException("the AWS settings are invalid: " + e.getMessage(), e);
        }
    }

    /** Gives the client of another AWS service, at {@code endpoint}, the credentials, the region and the trust of this one. */
    public <B extends AwsClientBuilder<B, ?> & AwsSyncClientBuilder<B, ?>> B configure(B builder, URI endpoint) {
        return configure(builder, endpoint, credentials);
    }

    private static <B extends AwsClientBuilder<B, ?> & AwsSyncClientBuilder<B, ?>> B configure(B builder,
            @Nullable URI endpoint, S3Credentials credentials) {
        return builder.httpClient(new WatchedHttpClient(proxy(endpoint), trusted(endpoint, credentials)))
                .defaultsMode(DefaultsMode.LEGACY)
                .credentialsProvider(credentials).region(credentials.region())
                .overrideConfiguration(options -> options.defaultProfileFile(credentials.profiles())
                        .defaultProfileName(credentials.profileName()));
    }

    /** Returns the proxy of the system properties or the environment, which does not apply to a service on this machine. */
    private static ProxyConfiguration proxy(@Nullable URI endpoint) {
        return endpoint != null && String.valueOf(endpoint.getHost()).matches("localhost|127\\.[\\d.]+|\\[::1]")
                ? ProxyConfiguration.builder().useSystemPropertyValues(false).useEnvironmentVariablesValues(false)
                        .build()
                : ProxyConfiguration.builder().build();
    }

    /** Returns null if Java's trust store is enough. */
    private static TrustManager @Nullable [] trusted(@Nullable URI endpoint, S3Credentials credentials) {
        Path bundle = credentials.caBundle();
        return bundle != null && (endpoint == null || !"http".equals(endpoint.getScheme()))
                ? CaBundle.trustManagers(bundle)
                : null;
    }

    /**
     * Fills an array that is not empty with the bytes of an object from {@code offset}, at a small part of the client's CPU time.
     *
     * @return the range, the ETag and the version of the response, or null if the caller must use the {@link #client}, as after any failure
     */
    public @Nullable GetObjectResponse tryRead(String bucket, String key, @Nullable String versionId, long offset,
            byte[] into) {
        return shortcut.read(bucket, key, versionId, offset, into);
    }

    /**
     * Stores the start of an array as an object, at a small part of the client's CPU time.
     *
     * @return false if the caller must use the {@link #client}, as after any failure. The object may exist even then
     */
    public boolean tryWrite(String bucket, String key, byte[] bytes, int length) {
        return shortcut.write(Method.PUT, bucket, key, bytes, length);
    }

    /** Works like {@link #tryWrite} with the condition that the object does not exist. */
    public boolean tryCreate(String bucket, String key, byte[] bytes, int length) {
        return shortcut.write(Method.PUT_IF_ABSENT, bucket, key, bytes, length);
    }

    /** Returns the client. Its calls can also throw {@link CredentialsUnavailableException}. */
    public S3Client client() {
        return client;
    }

    public S3RetryPolicy retries() {
        return retries;
    }

    @Override
    public void close() {
        retries.close();
        shortcut.close();
        client.close();
        credentials.close();
    }
}
