/**
 * Reads S3 buckets with the AWS SDK. No other package refers to the SDK, so only a command with an {@code s3://} address loads its classes.
 */
package io.nokv.server.s3;
