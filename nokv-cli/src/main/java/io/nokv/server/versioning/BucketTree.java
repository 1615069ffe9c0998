package io.nokv.server.versioning;

import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.merge.Digest;
import io.nokv.fsmeta.merge.Item;
import io.nokv.fsmeta.merge.RelativePaths;
import io.nokv.load.bucket.BucketListing;
import io.nokv.load.bucket.S3Address;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** The objects below a prefix of a bucket, as the source of a push. */
public final class BucketTree extends FileTree {
    private final BucketListing listing;
    private final Function<String, InputStream> downloads;
    private final S3Address prefix;
    private final IgnoreRules rules = new IgnoreRules();

    private BucketTree(BucketListing listing, Function<String, InputStream> downloads, S3Address prefix) {
        super(new TreeMap<>());
        this.listing = listing;
        this.downloads = downloads;
        this.prefix = prefix;
    }

    /**
     * Lists a prefix, which is empty or ends with a slash.
     *
     * @param downloads opens one version of the object at an address; thread-safe
     */
    public static BucketTree list(BucketListing listing, Function<String, InputStream> downloads, S3Address prefix,
            FolderState state)
            throws IOException {
        BucketTree tree = new BucketTree(listing, downloads, prefix);
        String token = null;
        do {
            BucketListing.Page page = listing.list(prefix, null, token);
            for (BucketListing.Item object : page.items()) {
                tree.visit(object, state.record);
            }
            token = page.nextToken();
        } while (token != null);
        if (tree.items.isEmpty()) {
            throw new IOException(prefix + " has no objects; check the prefix");
        }
        tree.skipIgnored();
        return tree;
    }

    private void skipIgnored() throws IOException {
        for (String file : paths((path, item) -> item.isFile() && RelativePaths.hasName(path, IgnoreRules.FILE))) {
            ByteArrayOutputStream text = new ByteArrayOutputStream();
            copy(file, text, _ -> {});
            rules.add(RelativePaths.parent(file), IgnoreRules.decode(text.toByteArray(), file));
        }
        paths((path, item) -> ignores(path, Item.isDirectory(item))).forEach(this::skip);
    }

    @Override
    boolean ignores(String path, boolean isDirectory) {
        return rules.matches(path, isDirectory);
    }

    private void visit(BucketListing.Item object, FolderRecord known) throws IOException {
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
                Item item = Item
                        .of(FileType.FILE, size, "", 0644, TimeUnit.MILLISECONDS.toNanos(modified.toEpochMilli()))
                        .withStamp(0, stamp(object), object.etag() != null);
                Map.Entry<String, Item> earlier = known.hashed.find(known.base, path);
                items.put(path,
                        earlier != null && item.isCachedBy(earlier.getValue())
                                ? item.withDigest(earlier.getValue().digest())
                                : item);
            } else {
                items.put(path, Item.DIRECTORY);
            }
        }
    }

    private static long stamp(BucketListing.Item object) {
        return Digest.ofText(object.etag() + " " + object.size() + " " + object.key()).a();
    }

    @Override
    InputStream open(String path) {
        return downloads.apply(prefix + path);
    }

    @Override
    boolean hasListedStamp(String path) {
        BucketListing.Item now = listing.find(new S3Address(prefix.bucket(), prefix.key() + path));
        return now != null && stamp(now) == item(path).stamp();
    }
}
