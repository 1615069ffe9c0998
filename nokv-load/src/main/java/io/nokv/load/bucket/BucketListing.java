package io.nokv.load.bucket;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The listing of the objects in a bucket. */
@FunctionalInterface
public interface BucketListing {
    /** An object. A field is null if the service does not report it. */
    record Item(String key, @Nullable Long size, @Nullable Instant lastModified, @Nullable String etag,
            @Nullable String storageClass) {}

    /** A page of objects. Its token stands for the next page, and is null if the listing is complete. */
    record Page(List<Item> items, @Nullable String nextToken) {}

    /** Returns one page of the objects below a prefix: the first after {@code startAfter}, or the one that {@code token} stands for. */
    Page list(S3Address prefix, @Nullable String startAfter, @Nullable String token);
}
