package io.nokv.server.cli.transfer;

import io.nokv.content.s3.S3SettingsException;
import io.nokv.load.bucket.S3Address;
import io.nokv.server.cli.support.CommandFailure;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.cli.support.S3Options;
import io.nokv.server.cli.support.Terminal;
import io.nokv.server.s3.S3Connection;
import java.net.URI;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The options for {@code s3://} addresses, and the connection that they describe. */
final class S3Arguments extends S3Options implements AutoCloseable {
    private @Nullable S3Connection connection;

    /** Fails if an S3 option is given although {@code address} is not in a bucket. */
    void requireBucketIfGiven(String address) {
        if (given() && !S3Address.matches(address)) {
            throw new CommandFailure(ExitCode.USAGE, "the S3 options apply only to an s3:// address, not " + address);
        }
    }

    /** Returns the host and the port of the service, which tell buckets of one name apart. All endpoints of AWS have the same buckets. */
    String endpointName() {
        URI endpoint = settings().withDefaultEndpoint().endpoint();
        return endpoint == null || endpoint.getHost().endsWith(".amazonaws.com")
                ? "amazonaws.com"
                : endpoint.getHost().toLowerCase(Locale.ROOT)
                        + (endpoint.getPort() < 0 ? "" : ":" + endpoint.getPort());
    }

    /** Returns the connection. The first call loads the AWS SDK. */
    S3Connection connection(Terminal terminal) {
        if (connection == null) {
            try {
                connection = new S3Connection(settings().withDefaultEndpoint(),
                        notice -> StatusLine.print(terminal, notice));
            } catch (S3SettingsException e) {
                throw new CommandFailure(ExitCode.USAGE, String.valueOf(e.getMessage()));
            }
        }
        return connection;
    }

    @Override
    public void close() {
        if (connection != null) {
            connection.close();
        }
    }
}
