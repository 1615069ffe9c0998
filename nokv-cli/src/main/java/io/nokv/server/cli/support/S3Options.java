package io.nokv.server.cli.support;

import io.nokv.content.s3.S3Settings;
import io.nokv.content.s3.S3SettingsException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that select an S3 service and the credentials for it. */
public class S3Options {
    @Option(names = "--endpoint", paramLabel = "URL", description = "The address of an S3 service other than AWS. Default: the environment variable "
            + "AWS_ENDPOINT_URL_S3 or AWS_ENDPOINT_URL.")
    private @Nullable String endpoint;

    @Option(names = "--region", paramLabel = "REGION", description = "The S3 region. Default: the environment variable AWS_REGION or AWS_DEFAULT_REGION, or else the region of the "
            + "profile, or else us-east-1.")
    private @Nullable String region;

    @Option(names = "--credentials-file", paramLabel = "FILE", description = "A file with S3 credentials, in the format of ~/.aws/credentials. It is read again when it changes. Default: the "
            + "credentials that the AWS SDK finds.")
    private @Nullable Path credentialsFile;

    @Option(names = "--profile", paramLabel = "NAME", description = "The AWS profile to read the credentials and the region from. It can have keys, a role, a web identity, SSO or a "
            + "credential_process.")
    private @Nullable String profile;

    @Option(names = "--no-sign-request", description = "Reads a public bucket without credentials.")
    private boolean anonymous;

    @Option(names = "--ca-bundle", paramLabel = "FILE", description = "A PEM file with private certificate authorities of the S3 service. Default: the "
            + "environment variable AWS_CA_BUNDLE, or else ca_bundle of the profile.")
    private @Nullable Path caBundle;

    @Option(names = "--requester-pays", description = "Accepts the charges of a bucket with Requester Pays.")
    private boolean requesterPays;

    @Option(names = "--retry-for", paramLabel = "TIME", converter = Millis.class, description = "How long an S3 request is retried after a temporary failure. Default: 2min.")
    private @Nullable Long retryMillis;

    /** Returns whether the command line has one of the options. */
    public boolean given() {
        return endpoint != null || region != null || credentialsFile != null || profile != null || anonymous
                || caBundle != null || requesterPays || retryMillis != null;
    }

    /** Returns the settings that the command line gives. They do not include the endpoint of the environment. */
    public S3Settings settings() {
        if (region != null && region.isBlank()) {
            throw new CommandFailure(ExitCode.USAGE, "--region must not be empty");
        }
        try {
            return new S3Settings(endpoint == null ? null : S3Settings.parseEndpoint(endpoint), region, credentialsFile,
                    profile, anonymous, null, caBundle, requesterPays,
                    retryMillis == null ? S3Settings.DEFAULT_RETRY_MILLIS : retryMillis);
        } catch (S3SettingsException e) {
            throw new CommandFailure(ExitCode.USAGE, String.valueOf(e.getMessage()));
        }
    }
}
