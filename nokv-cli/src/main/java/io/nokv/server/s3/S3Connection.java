package io.nokv.server.s3;

import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.sql.input.InputException;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AnonymousCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProviderChain;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.auth.credentials.EnvironmentVariableCredentialsProvider;
import software.amazon.awssdk.auth.credentials.ProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.profiles.Profile;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;
import software.amazon.awssdk.services.s3.model.EncodingType;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.S3Exception;

/** A client of an S3 service. With an explicit endpoint it contacts no other host: neither the instance metadata service nor AWS. */
public final class S3Connection implements AutoCloseable {
    private final S3Client client;

    public S3Connection(S3Settings settings) {
        URI endpoint = settings.endpoint();
        UrlConnectionHttpClient.Builder http = UrlConnectionHttpClient.builder();
        if (endpoint != null && String.valueOf(endpoint.getHost()).matches("localhost|127\\.[\\d.]+|\\[::1]")) {
            http.proxyConfiguration(proxy -> proxy.useSystemPropertyValues(false).useEnvironmentVariablesValues(false));
        }
        S3ClientBuilder builder = S3Client.builder().httpClientBuilder(http).defaultsMode(DefaultsMode.LEGACY)
                .credentialsProvider(credentials(settings));
        if (settings.credentialsFile() != null) {
            builder.overrideConfiguration(options -> options.defaultProfileFile(ProfileFile.aggregator().build()));
        } else if (settings.profile() != null) {
            builder.overrideConfiguration(options -> options.defaultProfileName(settings.profile()));
        }
        if (endpoint != null) {
            builder.endpointOverride(endpoint).forcePathStyle(true);
        } else {
            builder.crossRegionAccessEnabled(true);
        }
        // AWS redirects to the region of the bucket, so the region needs no discovery.
        String region = settings.region() != null
                ? settings.region()
                : Objects.requireNonNullElse(System.getenv("AWS_REGION"),
                        Objects.requireNonNullElse(System.getenv("AWS_DEFAULT_REGION"), "us-east-1"));
        client = builder.region(Region.of(region)).build();
    }

    private static AwsCredentialsProvider credentials(S3Settings settings) {
        String profile = settings.profile();
        if (settings.anonymous()) {
            return AnonymousCredentialsProvider.create();
        }
        if (settings.credentialsFile() != null) {
            return fromFile(settings.credentialsFile(), profile == null ? "default" : profile);
        }
        if (profile != null) {
            return ProfileCredentialsProvider.create(profile);
        }
        return settings.endpoint() == null
                ? DefaultCredentialsProvider.builder().build()
                : AwsCredentialsProviderChain.of(EnvironmentVariableCredentialsProvider.create(),
                        ProfileCredentialsProvider.create());
    }

    private static AwsCredentialsProvider fromFile(Path file, String name) {
        Profile profile;
        try (InputStream in = Files.newInputStream(file)) {
            profile = ProfileFile.builder().content(in).type(ProfileFile.Type.CREDENTIALS).build().profile(name)
                    .orElse(null);
        } catch (IOException | IllegalArgumentException e) {
            throw new InputException("cannot read the credentials file " + file + ": " + e, e);
        }
        String id = profile == null ? null : profile.properties().get("aws_access_key_id");
        String secret = profile == null ? null : profile.properties().get("aws_secret_access_key");
        if (profile == null || id == null || secret == null || id.isEmpty() || secret.isEmpty()) {
            throw new InputException(
                    file + " has no section [" + name + "] with aws_access_key_id and aws_secret_access_key");
        }
        String token = profile.properties().get("aws_session_token");
        return StaticCredentialsProvider.create(
                token == null
                        ? AwsBasicCredentials.create(id, secret)
                        : AwsSessionCredentials.create(id, secret, token));
    }

    /** Opens an object. */
    public InputStream open(String address) {
        S3Address object = S3Address.parse(address);
        return call(object, () -> client.getObject(get -> get.bucket(object.bucket()).key(object.key())));
    }

    /** Returns one page of the objects below a prefix: the first after {@code startAfter}, or the one that {@code token} stands for. */
    ListObjectsV2Response list(S3Address prefix, @Nullable String startAfter, @Nullable String token) {
        // URL encoding lets XML carry keys with control characters. The SDK decodes them.
        return call(prefix, () -> client.listObjectsV2(list -> list.bucket(prefix.bucket()).prefix(prefix.key())
                .encodingType(EncodingType.URL).startAfter(token == null ? startAfter : null)
                .continuationToken(token)));
    }

    private static <T> T call(S3Address address, Supplier<T> request) {
        try {
            return request.get();
        } catch (S3Exception e) {
            String message = "cannot read " + address + ": " + e.awsErrorDetails().errorCode() + " (HTTP "
                    + e.statusCode() + "): " + e.awsErrorDetails().errorMessage();
            throw e.statusCode() >= 500
                    ? new NamespaceException(Reason.OVERLOADED, message, e)
                    : new InputException(message, e);
        } catch (SdkException e) {
            String message = "cannot read " + address + ": " + e.getMessage();
            throw e.getCause() instanceof IOException
                    ? new NamespaceException(Reason.TIMEOUT, message, e)
                    : new InputException(message, e);
        }
    }

    @Override
    public void close() {
        client.close();
    }
}
