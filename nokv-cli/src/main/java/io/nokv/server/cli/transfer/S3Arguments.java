package io.nokv.server.cli.transfer;

import io.nokv.server.cli.support.CommandFailure;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.cli.support.Millis;
import io.nokv.server.cli.support.Terminal;
import io.nokv.server.s3.S3Connection;
import io.nokv.server.s3.S3Settings;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options for reading {@code s3://} addresses, and the connection that they describe. */
final class S3Arguments implements AutoCloseable {
    private static final long DEFAULT_RETRY_MILLIS = 120_000;

    @Option(names = "--endpoint", paramLabel = "URL", description = "The address of an S3 service other than AWS. Default: the environment variable "
            + "AWS_ENDPOINT_URL_S3 or AWS_ENDPOINT_URL.")
    private @Nullable String endpoint;

    @Option(names = "--region", paramLabel = "REGION", description = "The S3 region. Default: the environment variable AWS_REGION, or else the region of the "
            + "profile, or else us-east-1.")
    private @Nullable String region;

    @Option(names = "--credentials-file", paramLabel = "FILE", description = "A file with S3 credentials, in the format of ~/.aws/credentials. Default: the "
            + "credentials that the AWS SDK finds.")
    private @Nullable Path credentialsFile;

    @Option(names = "--profile", paramLabel = "NAME", description = "The AWS profile to read the credentials and the region from.")
    private @Nullable String profile;

    @Option(names = "--no-sign-request", description = "Reads a public bucket without credentials.")
    private boolean anonymous;

    @Option(names = "--retry-for", paramLabel = "TIME", converter = Millis.class, description = "How long an S3 request is retried after a temporary failure. Default: 2min.")
    private @Nullable Long retryMillis;

    private @Nullable S3Connection connection;

    boolean given() {
        return endpoint != null || region != null || credentialsFile != null || profile != null || anonymous
                || retryMillis != null;
    }

    /** Returns the connection. The first call loads the AWS SDK. */
    S3Connection connection(Terminal terminal) {
        if (connection == null) {
            if (region != null && region.isBlank()) {
                throw new CommandFailure(ExitCode.USAGE, "--region must not be empty");
            }
            connection = new S3Connection(new S3Settings(endpoint(), region, credentialsFile, profile, anonymous,
                    retryMillis == null ? DEFAULT_RETRY_MILLIS : retryMillis),
                    notice -> StatusLine.print(terminal, notice));
        }
        return connection;
    }

    private @Nullable URI endpoint() {
        String text = endpoint != null
                ? endpoint
                : System.getenv().getOrDefault("AWS_ENDPOINT_URL_S3", System.getenv("AWS_ENDPOINT_URL"));
        if (text == null) {
            return null;
        }
        try {
            URI uri = new URI(text);
            if (uri.getHost() != null && String.valueOf(uri.getScheme()).matches("https?")) {
                return uri;
            }
        } catch (URISyntaxException _) {
            // Reported below, like any other invalid address.
        }
        throw new CommandFailure(ExitCode.USAGE,
                "the endpoint must be a URL such as http://localhost:9000, but is " + text);
    }

    @Override
    public void close() {
        if (connection != null) {
            connection.close();
        }
    }
}
