package io.nokv.gateway.s3;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.MountOption;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Quota;
import io.nokv.fsmeta.api.QuotaScope;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.fsmeta.api.XattrName;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The directories to which a multipart upload belongs, although its parts are stored elsewhere. They are inodes, because a name can pass to another owner.
 *
 * @param bucket 0 if a gateway before release 0.7.0 has begun the upload
 * @param quotas the directories above the object, and its owner and group, if they had a limit on bytes when the upload began
 */
record UploadScope(long bucket, List<Long> quotas) {
    static final XattrName XATTR = XattrName.of("s3.upload-scope");

    private static final int SETGID = 02000;

    /** Returns the value of {@link #XATTR} for a new upload. */
    static String describe(Objects gateway, Objects user, Request request) {
        StringBuilder text = new StringBuilder().append(
                gateway.isConfined() ? gateway.findBucket(request.bucket(), 0) : gateway.bucket(request.bucket(), 0));
        limits(gateway, user, request, replaced(gateway, request))
                .forEach(quota -> text.append(' ').append(quota.scope()));
        return text.toString();
    }

    /** Returns the size above which a body is rejected early. Up to the size of the replaced object, only the commit checks the quotas. */
    static long maxObjectBytes(Objects gateway, Objects user, Request request) {
        Attributes old = replaced(gateway, request);
        return Math.max(old == null ? 0 : old.size(),
                Stream.concat(limits(gateway, user, request, old).stream(),
                        limited(gateway, Namespace.ROOT_INODE).stream())
                        .mapToLong(Quota::limitBytes).min().orElse(Long.MAX_VALUE));
    }

    private static @Nullable Attributes replaced(Objects gateway, Request request) {
        StoredObject old = gateway.stat(ObjectKey.of(request.key()).path(request.bucket()), 0);
        return old == null || old.attributes().type() != FileType.FILE ? null : old.attributes();
    }

    /** Returns the quotas with a limit on bytes that the object will count towards, apart from that of the mount. */
    private static List<Quota> limits(Objects gateway, Objects user, Request request, @Nullable Attributes old) {
        // A replaced file keeps its owner only if the user could have written it.
        Attributes replaced = old != null && user.mayApply(
                new Mutation.SetAttr(user.mount, old.inode(), null, null, null, old.size(), null, null, null),
                ObjectKey.of(request.key()).path(request.bucket())) ? old : null;
        List<Quota> quotas = new ArrayList<>();
        long directory = gateway.findBucket(request.bucket(), 0);
        long deepest = 0;
        String key = request.key();
        for (int end = 0; directory != 0;) {
            deepest = directory;
            limited(gateway, directory).ifPresent(quotas::add);
            end = key.indexOf('/', end) + 1;
            directory = end == 0 ? 0 : gateway.directory(request.bucket(), key.substring(0, end), 0);
        }
        Attributes parent = deepest == 0
                ? null
                : gateway.namespace.batchGetAttr(gateway.mount, List.of(deepest), 0).getFirst();
        Attributes givesOwner = replaced == null && parent != null && givesOwner(gateway, user, request, parent)
                ? parent
                : replaced;
        Attributes givesGroup = replaced == null && parent != null && (parent.mode() & SETGID) != 0
                ? parent
                : givesOwner;
        (givesOwner == null
                ? limited(user, QuotaScope.OWN_USER)
                : limited(gateway, QuotaScope.ofUser(givesOwner.uid())))
                .ifPresent(quotas::add);
        (givesGroup == null
                ? limited(user, QuotaScope.OWN_GROUP)
                : limited(gateway, QuotaScope.ofGroup(givesGroup.gid()))).ifPresent(quotas::add);
        return quotas;
    }

    /** Returns whether a new object gets the owner of its directory. A user with a uid owns it instead, and may not give the directory away. */
    private static boolean givesOwner(Objects gateway, Objects user, Request request, Attributes directory) {
        return (directory.uid() != 0 || directory.gid() != 0)
                && gateway.namespace.mount(gateway.mount).has(MountOption.POSIX_DEFAULTS)
                && user.mayApply(new Mutation.SetAttr(user.mount, directory.inode(), null, directory.uid() ^ 1, null,
                        null, null, null, null), ObjectKey.of(request.key()).path(request.bucket()));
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
