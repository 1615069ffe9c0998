/** Programs on the mount beside MooseFS, and S3 requests beside MinIO and SeaweedFS. Start at {@link io.nokv.benchmark.files.FilesBenchmark}. */
package io.nokv.benchmark.files;
