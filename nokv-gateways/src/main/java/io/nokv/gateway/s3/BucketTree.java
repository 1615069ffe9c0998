package io.nokv.gateway.s3;

import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.api.TreePage;
import io.nokv.fsmeta.api.TreeRange;
import io.nokv.fsmeta.api.XattrName;
import java.util.Arrays;
import java.util.List;

/**
 * The directory from which the keys with a prefix are listed: the bucket, or the prefix's own directory if the user has a privilege only inside the bucket.
 */
final class BucketTree {
    private final Objects objects;
    private final long directory;
    /** The part of each key that leads to the directory. */
    private final byte[] base;
    private final String bucket;

    /** @throws S3Exception NO_SUCH_BUCKET or ACCESS_DENIED */
    BucketTree(Objects objects, String bucket, String prefix, long version) {
        this.objects = objects;
        this.bucket = bucket;
        long found = objects.findBucket(bucket, version);
        int end = 0;
        if (found == 0 && objects.isConfined()) {
            while (found == 0 && prefix.indexOf('/', end) >= 0) {
                end = prefix.indexOf('/', end) + 1;
                found = objects.directory(bucket, prefix.substring(0, end), version);
            }
        }
        this.directory = found != 0 ? found : objects.bucket(bucket, version);
        this.base = KeyText.bytes(prefix.substring(0, found != 0 ? end : 0));
    }

    /** Creates the tree of a bucket whose directory is known. */
    BucketTree(Objects objects, String bucket, long directory) {
        this.objects = objects;
        this.bucket = bucket;
        this.directory = directory;
        this.base = Bytes.EMPTY;
    }

    /** Returns a page of keys of the bucket. The range has the prefix of this tree, and no end. */
    TreePage list(TreeRange range, List<XattrName> xattrs, int limit, long version) {
        TreePage page = list(directory, base, range, xattrs, limit, version);
        if (!page.items().isEmpty() || page.next() != null) {
            return page;
        }
        // Keys can be read through a symlink to a directory, so such a prefix must not appear empty.
        String prefix = KeyText.of(range.prefix());
        String folder = prefix.substring(0, prefix.lastIndexOf('/') + 1);
        StoredObject target = ObjectKey.isValid(folder) ? objects.served(bucket, folder, page.version()) : null;
        return target == null
                ? page
                : list(target.attributes().inode(), KeyText.bytes(folder), range, xattrs, limit, page.version());
    }

    private TreePage list(long directory, byte[] base, TreeRange range, List<XattrName> xattrs, int limit,
            long version) {
        if (base.length == 0) {
            return objects.namespace.listSubtree(objects.mount, directory, range, xattrs, limit, version);
        }
        boolean startsInside = Bytes.startsWith(range.start(), base);
        if (!startsInside && Bytes.ORDER.compare(range.start(), base) > 0) {
            return new TreePage(List.of(), null, version);
        }
        TreePage page = objects.namespace.listSubtree(objects.mount, directory,
                new TreeRange(relative(base, range.prefix()),
                        startsInside ? relative(base, range.start()) : Bytes.EMPTY,
                        Bytes.EMPTY, range.directories()),
                xattrs, limit, version);
        return new TreePage(
                page.items().stream()
                        .map(item -> new TreePage.Item(Bytes.concat(base, item.key()), item.entry(), item.xattrs()))
                        .toList(),
                page.next() == null ? null : Bytes.concat(base, page.next()), page.version());
    }

    private static byte[] relative(byte[] base, byte[] key) {
        return Arrays.copyOfRange(key, base.length, key.length);
    }
}
