package io.nokv.gateway.s3;

import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.api.TreePage;
import io.nokv.fsmeta.api.TreeRange;
import io.nokv.fsmeta.api.TreeRange.Directories;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * ListObjectVersions: the objects as they are, with the version {@code null}, and as the snapshots of the bucket or of the whole mount have them,
 * where that differs from what came after. A page costs a listing for each snapshot.
 */
final class Versions {
    private static final long PRESENT = 0;

    /** @param version of the snapshot, or {@link #PRESENT} */
    private record Found(long version, TreePage.Item item, StoredObject object) {
        boolean isSameAs(Found later) {
            Attributes a = item.entry().attributes();
            Attributes b = later.item.entry().attributes();
            return a.inode() == b.inode() && a.mtimeNs() == b.mtimeNs() && a.size() == b.size();
        }
    }

    private Versions() {}

    static Xml list(Objects objects, Request request) {
        if (request.has("delimiter") && !request.query().get("delimiter").isEmpty()) {
            throw S3Error.NOT_IMPLEMENTED.because("versions are listed without a delimiter");
        }
        String prefix = request.query().getOrDefault("prefix", "");
        String marker = request.query().getOrDefault("key-marker", "");
        int most = Math.clamp(request.number("max-keys", Listing.MOST_KEYS), 1, Listing.MOST_KEYS);
        TreeRange range = new TreeRange(prefix.getBytes(StandardCharsets.UTF_8),
                marker.isEmpty() ? Bytes.EMPTY : Bytes.successor(marker.getBytes(StandardCharsets.UTF_8)), Bytes.EMPTY,
                Directories.EMPTY);
        long bucket = objects.bucket(request.bucket(), PRESENT);
        List<Long> versions = new ArrayList<>(List.of(PRESENT));
        // The bucket of a snapshot has only that version, which it lists as the latest.
        long latest = objects.version(request.bucket(), PRESENT);
        (latest == PRESENT ? objects.namespace.snapshots(objects.mount) : List.<SnapshotInfo>of()).stream()
                .filter(snapshot -> snapshot.rootInode() == bucket || snapshot.rootInode() == Namespace.ROOT_INODE)
                .map(SnapshotInfo::readVersion).sorted(Comparator.reverseOrder()).forEach(versions::add);

        SortedMap<byte[], List<Found>> byKey = new TreeMap<>(Bytes.ORDER);
        byte[] end = null;
        for (long version : versions) {
            TreePage page = page(objects, bucket, range, most, version, latest);
            end = end == null || page.next() != null && Bytes.ORDER.compare(page.next(), end) < 0 ? page.next() : end;
            List<StoredObject> described = objects.describe(page.items(), page.version());
            for (int i = 0; i < described.size(); i++) {
                TreePage.Item item = page.items().get(i);
                Found found = new Found(version, item, described.get(i));
                List<Found> later = byKey.computeIfAbsent(item.key(), _ -> new ArrayList<>());
                if (later.isEmpty() || !found.isSameAs(later.getLast())) {
                    later.add(found);
                }
            }
        }

        // Behind the end of the shortest page, versions are missing.
        SortedMap<byte[], List<Found>> whole = end == null ? byKey : byKey.headMap(end);
        Xml xml = Xml.of("ListVersionsResult").put("Name", request.bucket()).put("MaxKeys", most)
                .put("Prefix", Listing.name(request, range.prefix()))
                .put("KeyMarker", Listing.name(request, marker.getBytes(StandardCharsets.UTF_8)));
        if (Listing.isEncoded(request)) {
            xml.put("EncodingType", "url");
        }
        int count = 0;
        byte[] last = null;
        boolean isTruncated = end != null;
        for (List<Found> found : whole.values()) {
            if (count > 0 && count + found.size() > most) {
                isTruncated = true;
                break;
            }
            for (Found one : found) {
                xml.open("Version").put("VersionId", one.version == PRESENT ? "null" : one.version)
                        .put("IsLatest", one.version == PRESENT);
                Listing.object(xml, request, one.item.key(), one.object);
                xml.close("Version");
            }
            count += found.size();
            last = found.getFirst().item.key();
        }
        if (isTruncated && last != null) {
            xml.put("NextKeyMarker", Listing.name(request, last));
        }
        return xml.put("IsTruncated", isTruncated && last != null).close("ListVersionsResult");
    }

    /** Empty for a snapshot that is older than the bucket, or was retired meanwhile. */
    private static TreePage page(Objects objects, long bucket, TreeRange range, int most, long version, long latest) {
        try {
            return objects.namespace.listSubtree(objects.mount, bucket, range, List.of(StoredObject.LEGACY_ETAG), most,
                    version == PRESENT ? latest : version);
        } catch (NamespaceException e) {
            if (version != PRESENT && (e.reason() == Reason.NOT_FOUND || e.reason() == Reason.VERSION_TOO_OLD)) {
                return new TreePage(List.of(), null, version);
            }
            throw e;
        }
    }
}
