package io.nokv.gateway.s3;

import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Identifiers;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.api.TreePage;
import io.nokv.fsmeta.api.TreeRange;
import io.nokv.fsmeta.api.TreeRange.Directories;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * ListObjectVersions: the objects as they are, with the version {@code null}, and as the snapshots of the bucket or of the whole mount have them,
 * where that differs from what came after. A page costs a listing for each snapshot.
 */
final class Versions {
    private static final long PRESENT = 0;

    /** @param version of the snapshot, or {@link #PRESENT} */
    private record Found(long version, StoredObject object) {
        boolean isSameAs(Found later, Objects objects) {
            Attributes a = object.attributes();
            Attributes b = later.object.attributes();
            return a.inode() == b.inode() && a.mtimeNs() == b.mtimeNs()
                    && objects.hasSameBytes(a, object.version(), b, later.object.version());
        }
    }

    private Versions() {}

    static Xml list(Objects objects, Request request) {
        String delimiter = request.query().getOrDefault("delimiter", "");
        String prefix = request.query().getOrDefault("prefix", "");
        String marker = request.query().getOrDefault("key-marker", "");
        int most = Math.clamp(request.number("max-keys", Listing.MOST_KEYS), 1, Listing.MOST_KEYS);
        String versionMarker = request.query().getOrDefault("version-id-marker", "");
        long markedVersion = Request.version(versionMarker);
        if (marker.isEmpty() && !versionMarker.isEmpty()) {
            throw S3Error.INVALID_ARGUMENT.because("version-id-marker " + versionMarker + " requires a key-marker");
        }
        byte[] markedKey = KeyText.bytes(marker);
        byte[] after = marker.isEmpty() ? Bytes.EMPTY : Listing.after(marker, prefix, delimiter);
        boolean resumesKey = !versionMarker.isEmpty() && Arrays.equals(after, Bytes.successor(markedKey));
        TreeRange range = new TreeRange(KeyText.bytes(prefix), resumesKey ? markedKey : after,
                Bytes.EMPTY,
                delimiter.equals("/") ? Directories.GROUPS : Directories.EMPTY);
        long bucket = objects.bucket(request.bucket(), PRESENT);
        List<Long> versions = new ArrayList<>(List.of(PRESENT));
        // The bucket of a snapshot has only that version, which it lists as the latest.
        long latest = objects.version(request.bucket(), PRESENT);
        (latest == PRESENT ? objects.namespace.snapshots(objects.mount) : List.<SnapshotInfo>of()).stream()
                .filter(snapshot -> snapshot.rootInode() == bucket || snapshot.rootInode() == Namespace.ROOT_INODE)
                .map(SnapshotInfo::readVersion).sorted(Comparator.reverseOrder()).forEach(versions::add);

        // A common prefix has no versions.
        SortedMap<byte[], List<Found>> byKey = new TreeMap<>(Bytes.ORDER);
        byte[] end = null;
        for (long version : versions) {
            // The marked key may have no versions left, so a page needs another.
            TreePage page = page(objects, request, bucket, range, Math.max(most, 2), version, latest);
            end = end == null || page.next() != null && Bytes.ORDER.compare(page.next(), end) < 0 ? page.next() : end;
            List<StoredObject> described = objects.describe(page.items(), page.version());
            for (int i = 0; i < described.size(); i++) {
                TreePage.Item item = page.items().get(i);
                byte[] common = delimiter.isEmpty() ? null : Listing.commonPrefix(item.key(), prefix, delimiter);
                if (common != null) {
                    byKey.put(common, List.of());
                    continue;
                }
                Found found = new Found(version, described.get(i));
                List<Found> later = byKey.computeIfAbsent(item.key(), _ -> new ArrayList<>());
                if (later.isEmpty() || !found.isSameAs(later.getLast(), objects)) {
                    later.add(found);
                }
            }
        }

        byKey.computeIfPresent(markedKey, (_, found) -> {
            List<Found> older = found.stream()
                    .filter(one -> one.version != PRESENT && (markedVersion == PRESENT || one.version < markedVersion))
                    .toList();
            return older.isEmpty() ? null : older;
        });

        // Behind the end of the shortest page, versions are missing.
        SortedMap<byte[], List<Found>> whole = end == null ? byKey : byKey.headMap(end);
        Xml xml = Xml.of("ListVersionsResult").put("Name", request.bucket()).put("MaxKeys", most)
                .put("Prefix", Listing.name(request, range.prefix()))
                .put("KeyMarker", Listing.name(request, markedKey)).put("VersionIdMarker", versionMarker);
        if (!delimiter.isEmpty()) {
            xml.put("Delimiter", Listing.name(request, KeyText.bytes(delimiter)));
        }
        if (Listing.isEncoded(request)) {
            xml.put("EncodingType", "url");
        }
        int count = 0;
        byte[] last = null;
        boolean isTruncated = end != null;
        for (Map.Entry<byte[], List<Found>> key : whole.entrySet()) {
            List<Found> found = key.getValue();
            boolean isDeleted = !found.isEmpty() && found.getFirst().version != PRESENT
                    && !Arrays.equals(key.getKey(), markedKey);
            count += found.size() + (isDeleted || found.isEmpty() ? 1 : 0);
            if (last != null && count > most) {
                isTruncated = true;
                break;
            }
            last = key.getKey();
            putKey(xml, request, last, found, isDeleted);
        }
        if (isTruncated && last != null) {
            List<Found> found = whole.get(last);
            xml.put("NextKeyMarker", Listing.name(request, last)).put("NextVersionIdMarker",
                    id(found.isEmpty() ? PRESENT : found.getLast().version));
        }
        return xml.put("IsTruncated", isTruncated && last != null).close("ListVersionsResult");
    }

    private static String id(long version) {
        return version == PRESENT ? "null" : Long.toString(version);
    }

    private static void putKey(Xml xml, Request request, byte[] key, List<Found> found, boolean isDeleted) {
        if (found.isEmpty()) {
            xml.open("CommonPrefixes").put("Prefix", Listing.name(request, key)).close("CommonPrefixes");
        } else if (isDeleted) {
            // The time of the deletion is unknown. Clients sort by time, so the marker must be later than the object.
            Instant seen = Instant.ofEpochMilli(found.getFirst().version >>> Identifiers.VERSION_LOGICAL_BITS);
            xml.open("DeleteMarker").put("VersionId", id(PRESENT)).put("IsLatest", true)
                    .put("Key", Listing.name(request, key))
                    .put("LastModified",
                            Collections.max(List.of(seen, found.getFirst().object.modified().plusSeconds(1))))
                    .close("DeleteMarker");
        }
        for (Found one : found) {
            xml.open("Version").put("VersionId", id(one.version)).put("IsLatest", one.version == PRESENT);
            Listing.object(xml, request, key, one.object);
            xml.close("Version");
        }
    }

    /** Returns an empty page for a snapshot that was retired meanwhile, or in which the bucket does not have its name. GetObject reads a version by name. */
    private static TreePage page(Objects objects, Request request, long bucket, TreeRange range, int most, long version,
            long latest) {
        try {
            if (version != PRESENT && objects.findBucket(request.bucket(), version) != bucket) {
                return new TreePage(List.of(), null, version);
            }
            return new BucketTree(objects, request.bucket(), bucket).list(range, List.of(StoredObject.LEGACY_ETAG),
                    most,
                    version == PRESENT ? latest : version);
        } catch (S3Exception e) {
            if (version != PRESENT && e.error() == S3Error.NO_SUCH_VERSION) {
                return new TreePage(List.of(), null, version);
            }
            throw e;
        } catch (NamespaceException e) {
            if (version != PRESENT && (e.reason() == Reason.NOT_FOUND || e.reason() == Reason.VERSION_TOO_OLD)) {
                return new TreePage(List.of(), null, version);
            }
            throw e;
        }
    }
}
