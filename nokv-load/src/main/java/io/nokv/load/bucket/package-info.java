/**
 * An S3 bucket as a source. {@link io.nokv.load.bucket.BucketImport} reads the pages of a {@link io.nokv.load.bucket.BucketListing}, sorts the
 * keys with {@link io.nokv.load.list}, and passes them to the writer in {@link io.nokv.load.tree}. The caller supplies the S3 client, so that
 * the server does not depend on one.
 */
package io.nokv.load.bucket;
