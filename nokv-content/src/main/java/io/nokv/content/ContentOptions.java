package io.nokv.content;

import io.nokv.content.s3.S3Settings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a client that the mount does not record.
 *
 * @param s3 the credentials for S3. An endpoint or a region replaces that of the mount
 * @param blobDirectory for a mount without a blob store: a directory that keeps its blobs in {@code contents/MOUNT-TIME/blobs}
 * @param blobBytes the limit on the data of a new blob
 * @param access the way to the blobs, or null for that of the variable {@value #ACCESS_VARIABLE}
 */
public record ContentOptions(S3Settings s3, @Nullable Path blobDirectory, int blobBytes, @Nullable Access access) {
    public static final String ACCESS_VARIABLE = "NOKV_BLOB_ACCESS";
    public static final int MAX_BLOB_BYTES = 16 << 20;
    public static final ContentOptions DEFAULT = new ContentOptions(S3Settings.DEFAULT, null, MAX_BLOB_BYTES);

    /** The ways in which a client of a server reads and writes blobs. */
    public enum Access {
        /** Directly if the client can, and otherwise through the server. */
        AUTO,
        /** Always through the server. */
        SERVER;

        /** Parses the value of a setting. Returns null if it is empty. */
        public static @Nullable Access parse(String setting, String value) throws IOException {
            if (!value.matches("(?i)|auto|server")) {
                throw new IOException(setting + " must be auto or server, not " + value);
            }
            return value.isEmpty() ? null : valueOf(value.toUpperCase(Locale.ROOT));
        }
    }

    public ContentOptions(S3Settings s3, @Nullable Path blobDirectory, int blobBytes) {
        this(s3, blobDirectory, blobBytes, null);
    }

    public ContentOptions {
        if (blobBytes < 1 || blobBytes > MAX_BLOB_BYTES) {
            throw new IllegalArgumentException(
                    "the size of a blob must be between 1 and " + MAX_BLOB_BYTES + " bytes, not " + blobBytes);
        }
    }

    boolean prefersServer() throws IOException {
        return (access != null
                ? access
                : Access.parse(ACCESS_VARIABLE, System.getenv().getOrDefault(ACCESS_VARIABLE, ""))) == Access.SERVER;
    }

    public ContentOptions withAccess(@Nullable Access way) {
        return new ContentOptions(s3, blobDirectory, blobBytes, way);
    }

    public ContentOptions withS3(S3Settings settings) {
        return new ContentOptions(settings, blobDirectory, blobBytes, access);
    }

    public ContentOptions withBlobDirectory(@Nullable Path directory) {
        return new ContentOptions(s3, directory, blobBytes, access);
    }

    public ContentOptions withBlobBytes(int bytes) {
        return new ContentOptions(s3, blobDirectory, bytes, access);
    }
}
