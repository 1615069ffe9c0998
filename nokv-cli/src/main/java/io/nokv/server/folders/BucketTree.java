package io.nokv.server.folders;

import io.nokv.load.bucket.BucketListing;
import io.nokv.load.bucket.S3Address;
import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** The objects below a prefix of a bucket, as the source of a push. */
public final class BucketTree extends FileTree {
    private static final Details OF_DIRECTORY = new Details(0755, 0, "", false);

    private final BucketListing listing;
    private final Function<String, InputStream> downloads;
    private final S3Address prefix;

    private BucketTree(BucketListing listing, Function<String, InputStream> downloads, S3Address prefix) {
        this.listing = listing;
        this.downloads = downloads;
        this.prefix = prefix;
    }

    /**
     * Lists a prefix, which is empty or ends with a slash.
     *
     * @param downloads opens one version of the object at an address; thread-safe
     */
    public static BucketTree list(BucketListing listing, Function<String, InputStream> downloads, S3Address prefix)
            throws IOException {
        BucketTree tree = new BucketTree(listing, downloads, prefix);
        String token = null;
        do {
            BucketListing.Page page = listing.list(prefix, null, token);
            for (BucketListing.Item object : page.items()) {
                tree.visit(object);
            }
            token = page.nextToken();
        } while (token != null);
        if (tree.items.isEmpty()) {
            throw new IOException(prefix + " has no objects; check the prefix");
        }
        return tree;
    }

    private void visit(BucketListing.Item object) throws IOException {
        Long size = object.size();
        if (size == null) {
            throw new IOException("the listing of " + prefix + " has no size for " + object.key());
        }
        String[] names = object.key().substring(prefix.key().length()).split("/", -1);
        String path = "";
        for (int i = 0; i < names.length; i++) {
            boolean isLast = i == names.length - 1;
            // An empty object whose key ends with a slash marks a directory.
            if ((isLast && names[i].isEmpty() && size == 0) || RelativePaths.isReserved(names[i])) {
                return;
            }
            path = RelativePaths.child(path, names[i]);
            if (names[i].matches("\\.{0,2}") || (items.containsKey(path) && (isLast || item(path).isFile()))) {
                throw new IOException("the key " + object.key()
                        + " is no valid path, or uses one name for a file and a directory; rename the object");
            }
            if (isLast) {
                Instant modified = Objects.requireNonNullElseGet(object.lastModified(), Instant::now);
                add(path, Item.file(size, 0644, ""), new Details(0644,
                        TimeUnit.MILLISECONDS.toNanos(modified.toEpochMilli()), stamp(object), object.etag() != null));
            } else {
                add(path, Item.DIRECTORY, OF_DIRECTORY);
            }
        }
    }

    private static String stamp(BucketListing.Item object) {
        return object.etag() + " " + object.size() + " " + object.key();
    }

    @Override
    InputStream open(String path) {
        return downloads.apply(prefix + path);
    }

    @Override
    boolean hasListedStamp(String path) {
        BucketListing.Item now = listing.find(new S3Address(prefix.bucket(), prefix.key() + path));
        return now != null && stamp(now).equals(details(path).stamp());
    }
}
