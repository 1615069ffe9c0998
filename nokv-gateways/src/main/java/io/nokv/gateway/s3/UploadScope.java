package io.nokv.gateway.s3;

import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Quota;
import io.nokv.fsmeta.api.QuotaScope;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.WriteLimits;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.fsmeta.api.XattrName;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;

/**
 * The directories to which a multipart upload belongs, although its parts are stored elsewhere. They are inodes, because a name can pass to another owner.
 *
 * @param bucket 0 if a gateway before release 0.7.0 has begun the upload
 * @param quotas the directories above the object, and its owner and group, if they had a limit on bytes when the upload began
 */
record UploadScope(long bucket, List<Long> quotas) {
    static final XattrName XATTR = XattrName.of("s3.upload-scope");

    /** Returns the value of {@link #XATTR} for a new upload. */
    static String describe(Objects gateway, Objects user, Request request) {
        StringBuilder text = new StringBuilder().append(
                gateway.isConfined() ? gateway.findBucket(request.bucket(), 0) : gateway.bucket(request.bucket(), 0));
        limits(gateway, user, request).limits().stream().filter(limit -> limit.scope() != Namespace.ROOT_INODE)
                .forEach(limit -> text.append(' ').append(limit.scope()));
        return text.toString();
    }

    /** Returns the limits that the object will count towards, after checking that the user may write it. */
    static WriteLimits limits(Objects gateway, Objects user, Request request) {
        EntryPath path = ObjectKey.of(request.key()).path(request.bucket());
        try {
            return user.namespace.writeLimits(user.mount, path);
        } catch (NamespaceException e) {
            throw user.translatePut(e, request.bucket(), request.key());
        }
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
    void requireRoom(Objects gateway, UploadArea area, long addedBytes) {
        for (long quota : quotas) {
            long limit = limited(gateway, quota).map(Quota::limitBytes).orElse(0L);
            // The total of the mount takes one call, and usually settles it.
            if (limit > 0
                    && gateway.namespace.du(gateway.mount, area.path(), 0).bytes()
                            + addedBytes > limit
                    && stagedBytes(gateway, area, quota) + addedBytes > limit) {
                throw S3Error.QUOTA_EXCEEDED.because("the parts of the unfinished uploads exceed the quota of " + limit
                        + " bytes " + (QuotaScope.isOwner(quota) ? QuotaScope.describe(quota) : "above the key")
                        + "; abort other uploads, or raise the quota");
            }
        }
    }

    private static long stagedBytes(Objects gateway, UploadArea area, long quota) {
        long version = gateway.namespace.readVersion();
        LongAdder bytes = new LongAdder();
        UploadListing.forEach(gateway, area, version, upload -> {
            if (of(upload.xattrs()).quotas.contains(quota)) {
                bytes.add(gateway.namespace.du(gateway.mount, upload.entry().inode(), version).bytes());
            }
        });
        return bytes.sum();
    }

    private static Optional<Quota> limited(Objects caller, long scope) {
        try {
            return Optional.of(caller.namespace.quota(caller.mount, scope)).filter(quota -> quota.limitBytes() > 0);
        } catch (NamespaceException e) {
            if (e.reason() != Reason.NOT_FOUND && e.reason() != Reason.PERMISSION_DENIED) {
                throw e;
            }
            return Optional.empty();
        }
    }
}
