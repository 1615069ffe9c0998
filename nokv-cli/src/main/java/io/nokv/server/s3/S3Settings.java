package io.nokv.server.s3;

import java.net.URI;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The settings for reaching an S3 service. Null selects the default of the AWS SDK.
 *
 * @param endpoint the address of a service other than AWS
 * @param credentialsFile a file in the format of {@code ~/.aws/credentials}, which then is the only source of credentials
 * @param anonymous whether requests are not signed
 * @param retryMillis how long a request is retried after its first failure
 */
public record S3Settings(@Nullable URI endpoint, @Nullable String region, @Nullable Path credentialsFile,
        @Nullable String profile, boolean anonymous, long retryMillis) {}
