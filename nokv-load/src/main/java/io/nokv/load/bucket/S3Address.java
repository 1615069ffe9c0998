package io.nokv.load.bucket;

import io.nokv.load.input.InputException;

/** A bucket with a key or a prefix. */
public record S3Address(String bucket, String key) {
    private static final String SCHEME = "s3://";

    public static boolean matches(String text) {
        return text.startsWith(SCHEME);
    }

    public static S3Address parse(String text) {
        String[] parts = text.substring(SCHEME.length()).split("/", 2);
        if (!parts[0].matches("[\\w.-]+")) {
            throw new InputException("expected an address such as s3://bucket/prefix, but found " + text);
        }
        return new S3Address(parts[0], parts.length == 1 ? "" : parts[1]);
    }

    /** Returns the address of the folder with this name, whose key is empty or ends with a slash. */
    S3Address asFolder() {
        return key.isEmpty() || key.endsWith("/") ? this : new S3Address(bucket, key + "/");
    }

    @Override
    public String toString() {
        return SCHEME + bucket + "/" + key;
    }
}
