package io.nokv.gateway.s3;

import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.fsmeta.api.XattrName;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;

/**
 * The directories to which a multipart upload belongs, although its parts are stored elsewhere. They are inodes, because a name can pass to another owner.
 *
 * @param bucket 0 if a gateway before release 0.7.0 has begun the upload
 * @param quotas the directories above the object that had a limit on bytes when the upload began
 */
record UploadScope(long bucket, List<Long> quotas) {
    static final XattrName XATTR = XattrName.of("s3.upload-scope");

    /** Returns the value of {@link #XATTR} for a new upload. */
    static String describe(Objects gateway, Request request) {
        long directory = gateway.bucket(request.bucket(), 0);
        StringBuilder text = new StringBuilder().append(directory);
        String key = request.key();
        for (int end = 0; directory != 0;) {
            if (limit(gateway, directory) > 0) {
                text.append(' ').append(directory);
            }
            end = key.indexOf('/', end) + 1;
            directory = end == 0 ? 0 : gateway.directory(request.bucket(), key.substring(0, end), 0);
        }
        return text.toString();
    }

    static UploadScope of(List<Xattr> xattrs) {
        String text = StoredObject.text(xattrs, XATTR.escaped());
        List<Long> inodes = Stream.of((text == null ? "0" : text).split(" ", -1)).map(Long::valueOf).toList();
        return new UploadScope(inodes.getFirst(), inodes.subList(1, inodes.size()));
    }

    boolean isIn(long bucketInode) {
        return bucket == 0 || bucket == bucketInode;
    }

    /** Requires that the parts of all uploads under each quota fit its limit. The quota's usage does not count, because the objects may replace files. */
    void requireRoom(Objects gateway, long addedBytes) {
        for (long quota : quotas) {
            long limit = limit(gateway, quota);
            // The total of the mount takes one call, and usually settles it.
            if (limit > 0
                    && gateway.namespace.du(gateway.mount, EntryPath.of("/" + Uploads.DIRECTORY), 0).bytes()
                            + addedBytes > limit
                    && stagedBytes(gateway, quota) + addedBytes > limit) {
                throw S3Error.QUOTA_EXCEEDED.because("the parts of the unfinished uploads exceed the quota of " + limit
                        + " bytes above the key; abort other uploads, or raise the quota");
            }
        }
    }

    private static long stagedBytes(Objects gateway, long quota) {
        long version = gateway.namespace.readVersion();
        LongAdder bytes = new LongAdder();
        UploadListing.forEach(gateway, version, upload -> {
            if (of(upload.xattrs()).quotas.contains(quota)) {
                bytes.add(gateway.namespace.du(gateway.mount, upload.entry().inode(), version).bytes());
            }
        });
        return bytes.sum();
    }

    private static long limit(Objects gateway, long directory) {
        try {
            return gateway.namespace.quota(gateway.mount, directory).limitBytes();
        } catch (NamespaceException e) {
            if (e.reason() != Reason.NOT_FOUND) {
                throw e;
            }
            return 0;
        }
    }
}
