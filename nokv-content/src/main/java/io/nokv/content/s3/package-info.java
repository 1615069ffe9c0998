/**
 * The one policy for S3 of imports, backups, blobs and gateways. {@link io.nokv.content.s3.S3Clients} turns {@link io.nokv.content.s3.S3Settings} into
 * a client of the AWS SDK. {@code S3Credentials} chooses the source of its credentials, {@code RequestHeaders} adds the checksums, and
 * {@link io.nokv.content.s3.S3RetryPolicy} repeats failed requests.
 */
package io.nokv.content.s3;
