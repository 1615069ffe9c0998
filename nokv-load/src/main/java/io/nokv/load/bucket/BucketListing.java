package io.nokv.load.bucket;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Instant;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The objects of a bucket. It shows the current version of each object. Thread-safe. */
public interface BucketListing {
    /** The order of S3's listings. */
    Comparator<String> KEY_ORDER = Comparator.comparing(key -> key.getBytes(UTF_8), Arrays::compareUnsigned);

    /** An object. A field is null if the service does not report it. */
    record Item(String key, @Nullable Long size, @Nullable Instant lastModified, @Nullable String etag,
            @Nullable String storageClass, @Nullable String versionId) {}

    /**
     * A page of objects.
     *
     * @param nextToken stands for the next page; null if the listing is complete
     * @param noncurrentBytes the size of the page's noncurrent versions by key; null if the user may not list versions
     */
    record Page(List<Item> items, @Nullable String nextToken, @Nullable Map<String, Long> noncurrentBytes) {
        /** Creates a page of a bucket without versions. */
        public Page(List<Item> items, @Nullable String nextToken) {
            this(items, nextToken, Map.of());
        }
    }

    /** The headers of an object. The names of its user metadata have no prefix. */
    record Metadata(@Nullable String contentType, Map<String, String> user) {}

    /** Returns one page of the objects below a prefix: the first after {@code startAfter}, or the one that {@code token} stands for. */
    Page list(S3Address prefix, @Nullable String startAfter, @Nullable String token);

    /** Returns the first common prefixes directly below a prefix and after a key, each with its final slash. It may omit any of them. */
    List<String> prefixes(S3Address directory, String startAfter);

    /** Returns an object as {@link #list} shows it, or null if the bucket exists and the object does not. */
    @Nullable
    Item find(S3Address object);

    /** Returns whether the key of any object starts with this prefix. */
    boolean hasObjects(S3Address prefix);

    /** Returns null if the object has been deleted since it was listed. */
    @Nullable
    Metadata metadata(String bucket, Item object);

    /** Returns null if the object has been deleted since it was listed. */
    @Nullable
    Map<String, String> tags(String bucket, Item object);
}
