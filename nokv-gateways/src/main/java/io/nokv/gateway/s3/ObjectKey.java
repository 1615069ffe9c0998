package io.nokv.gateway.s3;

import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.NamespaceException;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;

/**
 * The key of an object as a path below its bucket.
 *
 * @param names from the bucket down
 * @param isFolder whether the key ends in a slash and means a directory
 */
record ObjectKey(List<FileName> names, boolean isFolder) {
    private static final int MOST_BYTES = 1_024;

    static ObjectKey of(String key) {
        if (KeyText.bytes(key).length > MOST_BYTES) {
            throw S3Error.KEY_TOO_LONG.because("a key has at most " + MOST_BYTES + " bytes");
        }
        boolean isFolder = key.endsWith("/");
        List<FileName> names = new ArrayList<>();
        for (String part : (isFolder ? key.substring(0, key.length() - 1) : key).split("/", -1)) {
            try {
                names.add(FileName.of(KeyText.bytes(part)));
            } catch (NamespaceException e) {
                S3Error error = part.length() > 2 ? S3Error.KEY_TOO_LONG : S3Error.INVALID_ARGUMENT;
                throw (part.indexOf('\0') >= 0 ? S3Error.INVALID_ARGUMENT : error)
                        .because("no file can have the key: " + e.getMessage());
            }
        }
        return new ObjectKey(names, isFolder);
    }

    static boolean isValid(String key) {
        try {
            var _ = of(key);
            return true;
        } catch (S3Exception _) {
            return false;
        }
    }

    /** Returns the path below the bucket, without a trailing slash. */
    byte[] relativePath() {
        ByteArrayOutputStream path = new ByteArrayOutputStream();
        for (FileName name : names) {
            if (path.size() > 0) {
                path.write('/');
            }
            path.writeBytes(name.bytes());
        }
        return path.toByteArray();
    }

    /** Returns the absolute path in the mount, which follows no symlink. */
    EntryPath path(String bucket) {
        return below(Bytes.concat(new byte[]{'/'}, Objects.bucketName(bucket).bytes())).with(EntryPath.Symlinks.NONE);
    }

    /** Returns the path below the absolute path of a directory. */
    EntryPath below(byte[] top) {
        return EntryPath.of(Bytes.concat(Bytes.concat(top, new byte[]{'/'}), relativePath()));
    }
}
