package io.nokv.content.s3;

import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;

/**
 * The settings for reaching an S3 service. Null selects the default of the environment.
 *
 * @param endpoint the address of a service other than AWS
 * @param credentialsFile a file in the format of {@code ~/.aws/credentials}, which then is the only source of credentials
 * @param anonymous whether requests are not signed
 * @param credentials the application's own source of credentials, which replaces all others
 * @param caBundle a PEM file with certificate authorities that are trusted in addition to Java's
 * @param requesterPays whether the owner of the credentials accepts the charges of a bucket with Requester Pays
 * @param retryMillis how long a request is retried after its first temporary failure
 */
public record S3Settings(@Nullable URI endpoint, @Nullable String region, @Nullable Path credentialsFile,
        @Nullable String profile, boolean anonymous, @Nullable AwsCredentialsProvider credentials,
        @Nullable Path caBundle, boolean requesterPays, long retryMillis) {
    public static final long DEFAULT_RETRY_MILLIS = 120_000;
    public static final S3Settings DEFAULT = new S3Settings(null, null, null, null, false);

    public S3Settings {
        if (retryMillis < 0) {
            throw new S3SettingsException("the time for retries must not be negative, but is " + retryMillis + " ms");
        }
    }

    public S3Settings(@Nullable URI endpoint, @Nullable String region, @Nullable Path credentialsFile,
            @Nullable String profile, boolean anonymous, @Nullable AwsCredentialsProvider credentials) {
        this(endpoint, region, credentialsFile, profile, anonymous, credentials, null, false, DEFAULT_RETRY_MILLIS);
    }

    public S3Settings(@Nullable URI endpoint, @Nullable String region, @Nullable Path credentialsFile,
            @Nullable String profile, boolean anonymous) {
        this(endpoint, region, credentialsFile, profile, anonymous, null);
    }

    public S3Settings withEndpoint(@Nullable URI newEndpoint) {
        return new S3Settings(newEndpoint, region, credentialsFile, profile, anonymous, credentials, caBundle,
                requesterPays, retryMillis);
    }

    public S3Settings withRegion(@Nullable String newRegion) {
        return new S3Settings(endpoint, newRegion, credentialsFile, profile, anonymous, credentials, caBundle,
                requesterPays, retryMillis);
    }

    public S3Settings withCredentials(AwsCredentialsProvider provider) {
        return new S3Settings(endpoint, region, credentialsFile, profile, anonymous, provider, caBundle, requesterPays,
                retryMillis);
    }

    public S3Settings withCaBundle(@Nullable Path file) {
        return new S3Settings(endpoint, region, credentialsFile, profile, anonymous, credentials, file, requesterPays,
                retryMillis);
    }

    public S3Settings withRequesterPays(boolean pays) {
        return new S3Settings(endpoint, region, credentialsFile, profile, anonymous, credentials, caBundle, pays,
                retryMillis);
    }

    public S3Settings withRetryMillis(long millis) {
        return new S3Settings(endpoint, region, credentialsFile, profile, anonymous, credentials, caBundle,
                requesterPays, millis);
    }

    public S3Settings withKeys(String accessKeyId, String secretKey) {
        return withCredentials(StaticCredentialsProvider.create(AwsBasicCredentials.create(accessKeyId, secretKey)));
    }

    /** Parses the address of an S3 service. Throws {@link S3SettingsException} unless it is an HTTP or HTTPS URL. */
    public static URI parseEndpoint(String text) {
        try {
            URI uri = new URI(text);
            if (uri.getHost() != null && String.valueOf(uri.getScheme()).matches("https?")) {
                return uri;
            }
        } catch (URISyntaxException e) {
            // Reported below, like any other invalid address.
        }
        throw new S3SettingsException("the endpoint must be a URL such as http://localhost:9000, but is " + text);
    }

    /** Returns these settings with the endpoint of the environment variables, unless they have one. */
    public S3Settings withDefaultEndpoint() {
        String text = System.getenv().getOrDefault("AWS_ENDPOINT_URL_S3", System.getenv("AWS_ENDPOINT_URL"));
        return endpoint != null || text == null ? this : withEndpoint(parseEndpoint(text));
    }
}
