package io.nokv.server.s3;

import com.google.common.base.Strings;
import io.nokv.load.bucket.BucketListing;
import io.nokv.load.bucket.S3Address;
import io.nokv.load.input.InputException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CommonPrefix;
import software.amazon.awssdk.services.s3.model.EncodingType;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;
import software.amazon.awssdk.services.s3.model.ListObjectVersionsResponse;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.ObjectVersion;
import software.amazon.awssdk.services.s3.model.S3Exception;

/** Lists buckets. It lists the versions of a bucket that has them, because a plain listing lacks their ids. Thread-safe. */
final class S3Listing implements BucketListing {
    private static final int FORBIDDEN = 403;
    private static final int NOT_FOUND = 404;
    /** The responses of services that lack versioning. */
    private static final Set<Integer> UNSUPPORTED = Set.of(400, 404, 405, 501);

    private final S3Client client;
    private final S3Retries retries;
    private final Consumer<String> notices;
    private final Map<String, Boolean> versioned = new ConcurrentHashMap<>();
    /** The buckets that may have versions which the user cannot list. */
    private final Set<String> denied = ConcurrentHashMap.newKeySet();

    S3Listing(S3Client client, S3Retries retries, Consumer<String> notices) {
        this.client = client;
        this.retries = retries;
        this.notices = notices;
    }

    @Override
    public Page list(S3Address prefix, @Nullable String startAfter, @Nullable String token) {
        // Versioning may have been enabled since the last listing.
        return ((startAfter == null && token == null) ? checkVersioning(prefix) : isVersioned(prefix))
                ? versions(prefix, token == null ? startAfter : token)
                : objects(prefix, startAfter, token, null);
    }

    /** A policy or a service may reject the delimiter. The caller then lists serially, and reports any failure that affects that. */
    @Override
    public List<String> prefixes(S3Address directory, String startAfter) {
        try {
            return retries.run(directory,
                    () -> client.listObjectsV2(list -> list.bucket(directory.bucket()).prefix(directory.key())
                            .delimiter("/").encodingType(EncodingType.URL).startAfter(startAfter)))
                    .commonPrefixes().stream().map(CommonPrefix::prefix).toList();
        } catch (InputException _) {
            return List.of();
        }
    }

    private boolean isVersioned(S3Address prefix) {
        Boolean known = versioned.get(prefix.bucket());
        return known != null ? known : checkVersioning(prefix);
    }

    private boolean checkVersioning(S3Address prefix) {
        boolean hasVersions = retries.run(prefix, () -> {
            boolean isEnabled = false;
            try {
                isEnabled = client.getBucketVersioning(get -> get.bucket(prefix.bucket())).statusAsString() != null;
                if (isEnabled) {
                    client.listObjectVersions(list -> list.bucket(prefix.bucket()).prefix(prefix.key()).maxKeys(1));
                }
                denied.remove(prefix.bucket());
                return isEnabled;
            } catch (S3Exception e) {
                if (e.statusCode() != FORBIDDEN && !UNSUPPORTED.contains(e.statusCode())) {
                    throw e;
                }
                if (e.statusCode() == FORBIDDEN && !versioned.containsKey(prefix.bucket())) {
                    // If the credentials are wrong, this fails with the better message.
                    client.listObjectsV2(list -> list.bucket(prefix.bucket()).prefix(prefix.key()).maxKeys(1));
                    notices.accept("the objects of " + prefix + " are pinned by ETag only, because the permission "
                            + (isEnabled ? "s3:ListBucketVersions" : "s3:GetBucketVersioning") + " is missing");
                }
                if (e.statusCode() == FORBIDDEN) {
                    denied.add(prefix.bucket());
                }
                return false;
            }
        });
        versioned.put(prefix.bucket(), hasVersions);
        return hasVersions;
    }

    private Page objects(S3Address prefix, @Nullable String startAfter, @Nullable String token,
            @Nullable Integer limit) {
        ListObjectsV2Response page = retries.run(prefix, () -> {
            // URL encoding lets XML carry keys with control characters. The SDK decodes them.
            ListObjectsV2Response response = client.listObjectsV2(list -> list.bucket(prefix.bucket())
                    .prefix(prefix.key()).encodingType(EncodingType.URL).startAfter(token == null ? startAfter : null)
                    .continuationToken(token).maxKeys(limit));
            requirePage(response.isTruncated());
            return response;
        });
        return new Page(
                page.contents().stream().map(object -> new Item(object.key(), object.size(), object.lastModified(),
                        object.eTag(), object.storageClassAsString(), null)).toList(),
                page.isTruncated() ? requireToken(prefix, page.nextContinuationToken()) : null,
                denied.contains(prefix.bucket()) ? null : Map.of());
    }

    /** Returns a page with all versions of its keys, so that a token is a key. A response can end inside a key, which is then left to the next page. */
    private Page versions(S3Address prefix, @Nullable String afterKey) {
        List<Item> items = new ArrayList<>();
        Map<String, Long> noncurrent = new HashMap<>();
        NavigableSet<String> keys = new TreeSet<>(BucketListing.KEY_ORDER);
        ListObjectVersionsResponse page = requestVersions(prefix, afterKey, null, null);
        while (true) {
            items.addAll(currentItems(page));
            for (ObjectVersion version : page.versions()) {
                keys.add(version.key());
                if (!Boolean.TRUE.equals(version.isLatest()) && version.size() != null) {
                    noncurrent.merge(version.key(), version.size(), Long::sum);
                }
            }
            page.deleteMarkers().forEach(marker -> keys.add(marker.key()));
            if (!page.isTruncated()) {
                return new Page(items, null, noncurrent);
            } else if (keys.size() > 1) {
                String unfinished = keys.removeLast();
                items.removeIf(item -> item.key().equals(unfinished));
                noncurrent.remove(unfinished);
                return new Page(items, keys.last(), noncurrent);
            }
            page = requestVersions(prefix, requireToken(prefix, page.nextKeyMarker()), page.nextVersionIdMarker(),
                    null);
        }
    }

    private ListObjectVersionsResponse requestVersions(S3Address prefix, @Nullable String keyMarker,
            @Nullable String versionMarker, @Nullable Integer limit) {
        return retries.run(prefix, () -> {
            ListObjectVersionsResponse response = client.listObjectVersions(list -> list.bucket(prefix.bucket())
                    .prefix(prefix.key()).encodingType(EncodingType.URL).keyMarker(keyMarker)
                    .versionIdMarker(Strings.emptyToNull(versionMarker)).maxKeys(limit));
            requirePage(response.isTruncated());
            return response;
        });
    }

    private static List<Item> currentItems(ListObjectVersionsResponse page) {
        return page.versions().stream().filter(version -> Boolean.TRUE.equals(version.isLatest()))
                .map(version -> new Item(version.key(), version.size(), version.lastModified(), version.eTag(),
                        version.storageClassAsString(), version.versionId()))
                .toList();
    }

    /** The SDK takes an empty body, or any other XML document, for an empty page. */
    private static void requirePage(@Nullable Boolean isTruncated) throws IOException {
        if (isTruncated == null) {
            throw new IOException("the response is not a complete listing page, because it lacks IsTruncated");
        }
    }

    private static String requireToken(S3Address prefix, @Nullable String token) {
        if (token == null || token.isEmpty()) {
            throw new InputException("the listing of " + prefix + " is incomplete and has no continuation token;"
                    + " the server must support ListObjectsV2");
        }
        return token;
    }

    /** HEAD would round the time to seconds, and could not tell a missing object from a missing bucket. */
    @Override
    public @Nullable Item find(S3Address object) {
        List<Item> first = isVersioned(object)
                ? currentItems(requestVersions(object, null, null, 1))
                : firstObject(object).items();
        return first.stream().filter(item -> item.key().equals(object.key())).findFirst().orElse(null);
    }

    @Override
    public boolean hasObjects(S3Address prefix) {
        return !firstObject(prefix).items().isEmpty();
    }

    /** A page may be empty although it is not the last. */
    private Page firstObject(S3Address prefix) {
        Page page = objects(prefix, null, null, 1);
        while (page.items().isEmpty() && page.nextToken() != null) {
            page = objects(prefix, null, page.nextToken(), 1);
        }
        return page;
    }

    @Override
    public @Nullable Metadata metadata(String bucket, Item object) {
        HeadObjectResponse head = ifPresent(bucket, object,
                () -> client.headObject(get -> get.bucket(bucket).key(object.key()).versionId(object.versionId())));
        return head == null ? null : new Metadata(head.contentType(), head.metadata());
    }

    @Override
    public @Nullable Map<String, String> tags(String bucket, Item object) {
        return ifPresent(bucket, object, () -> {
            Map<String, String> tags = new HashMap<>();
            client.getObjectTagging(get -> get.bucket(bucket).key(object.key()).versionId(object.versionId())).tagSet()
                    .forEach(tag -> tags.put(tag.key(), tag.value()));
            return tags;
        });
    }

    private <T> @Nullable T ifPresent(String bucket, Item object, Supplier<T> request) {
        return retries.run(new S3Address(bucket, object.key()), () -> {
            try {
                return Optional.of(request.get());
            } catch (S3Exception e) {
                if (e.statusCode() != NOT_FOUND) {
                    throw e;
                }
                return Optional.<T>empty();
            }
        }).orElse(null);
    }
}
