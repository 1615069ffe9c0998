package io.nokv.load.bucket;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.KeptAttributes;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.load.input.InputException;
import io.nokv.load.tree.EntryField;
import io.nokv.load.tree.ImportedXattrs;
import io.nokv.load.tree.PathEntry;
import io.nokv.load.tree.Tasks;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Turns the objects below a prefix into entries.
 *
 * @param withMetadata whether each object's content type and user metadata are requested
 * @param withTags whether each object's tags are requested
 * @param listRequests the number of listing requests that run at once
 */
public record ObjectEntries(BucketListing s3, S3Address source, boolean withMetadata, boolean withTags,
        int listRequests, Consumer<String> notices) {
    public static final int DEFAULT_LIST_REQUESTS = 16;
    /** The number of requests for single objects that run at once. */
    static final int REQUESTS = 16;

    private static final XattrName ETAG = KeptAttributes.ETAG;
    private static final XattrName STORAGE_CLASS = KeptAttributes.STORAGE_CLASS;
    /** The attributes that every object has. They are not listed as imported. */
    static final List<XattrName> ATTRIBUTES = KeptAttributes.OF_OBJECTS;

    public ObjectEntries {
        source = source.asFolder();
    }

    public ObjectEntries(BucketListing s3, S3Address source, boolean withMetadata, boolean withTags,
            Consumer<String> notices) {
        this(s3, source, withMetadata, withTags, DEFAULT_LIST_REQUESTS, notices);
    }

    /** Starts to list the objects after a key, or all of them for null. */
    ParallelListing list(@Nullable String startAfter) {
        return new ParallelListing(s3, source, startAfter, listRequests);
    }

    boolean hasDetails() {
        return withMetadata || withTags;
    }

    byte[] relativeKey(BucketListing.Item object) {
        if (!object.key().startsWith(source.key())) {
            throw new InputException("the S3 server's listing of " + source + " contains the key " + object.key()
                    + ", which is outside the requested prefix");
        }
        return object.key().substring(source.key().length()).getBytes(UTF_8);
    }

    /** Returns the entry of each object. It has no path yet. */
    List<PathEntry> of(List<BucketListing.Item> objects) {
        return of(objects, (_, failure) -> {
            throw failure;
        });
    }

    /** Returns the entry of each object. An object whose metadata or tags the service denies goes to {@code denied}, and its entry lacks them. */
    List<PathEntry> of(List<BucketListing.Item> objects, BiConsumer<BucketListing.Item, InputException> denied) {
        if (!hasDetails()) {
            return objects.stream().map(object -> entry(object, false)).toList();
        }
        return Tasks.map(objects, REQUESTS, object -> {
            try {
                return entry(object, !object.key().endsWith("/"));
            } catch (InputException e) {
                denied.accept(object, e);
                return entry(object, false);
            }
        });
    }

    private PathEntry entry(BucketListing.Item object, boolean withDetails) {
        PathEntry entry = new PathEntry();
        if (object.size() != null) {
            entry.set(EntryField.SIZE, object.size());
        }
        if (object.lastModified() != null) {
            entry.set(EntryField.MTIME, Instant.EPOCH.until(object.lastModified(), ChronoUnit.NANOS));
        }
        List<Xattr> xattrs = withDetails
                ? ImportedXattrs.withList(details(object))
                : new ArrayList<>();
        // An S3 Inventory has the ETag without quotes.
        String etag = Objects.requireNonNullElse(object.etag(), "").replace("\"", "");
        if (object.etag() != null) {
            xattrs.add(new Xattr(ETAG, etag.getBytes(UTF_8)));
        }
        if (object.storageClass() != null) {
            xattrs.add(new Xattr(STORAGE_CLASS, object.storageClass().getBytes(UTF_8)));
        }
        entry.xattrs = xattrs;
        entry.content = Content.ofLocation(0, "s3://" + source.bucket() + "/" + object.key()).withChecksum(etag)
                .withPin(Objects.requireNonNullElse(object.versionId(), ""), etag);
        return entry;
    }

    /** The names are those that the S3 gateway serves. */
    private List<Xattr> details(BucketListing.Item object) {
        Map<String, String> values = new TreeMap<>();
        BucketListing.Metadata metadata = withMetadata ? s3.metadata(source.bucket(), object) : null;
        if (metadata != null) {
            metadata.user().forEach((name, value) -> values.put("user." + name, value));
            if (metadata.contentType() != null) {
                values.put("s3.content-type", metadata.contentType());
            }
        }
        Map<String, String> tags = withTags ? s3.tags(source.bucket(), object) : null;
        if (tags != null) {
            tags.forEach((name, value) -> values.put("s3.tag." + name, value));
        }
        List<Xattr> xattrs = new ArrayList<>();
        values.forEach((name, value) -> {
            if (name.getBytes(UTF_8).length > XattrName.MAX_BYTES || name.indexOf('\0') >= 0
                    || ATTRIBUTES.contains(XattrName.of(name))) {
                notices.accept("skipped " + name + " of " + object.key() + ": the name is too long or reserved");
            } else {
                xattrs.add(new Xattr(XattrName.of(name), value.getBytes(UTF_8)));
            }
        });
        return xattrs;
    }
}
