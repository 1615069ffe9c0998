package io.nokv.gateway.s3;

import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.TreePage;
import io.nokv.fsmeta.api.TreeRange;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.Consumer;

/** ListMultipartUploads. The uploads are stored by id, so each page reads all of them and keeps the first ones in the order of keys. */
final class UploadListing {
    private static final int MAX_UPLOADS = 1_000;
    private static final Comparator<Item> ORDER = Comparator
            .<Item, byte[]>comparing(item -> KeyText.bytes(item.key), Bytes.ORDER)
            .thenComparing(Item::id);

    /** An upload, or a common prefix with an empty id. */
    private record Item(String key, String id, long createdNs) {}

    private final Objects gateway;
    private final Objects user;
    private final Request request;
    private final String prefix;
    private final String delimiter;
    private final String keyMarker;
    private final String idMarker;
    private final int max;
    /** The page, and one more item if it is truncated. */
    private final NavigableSet<Item> items = new TreeSet<>(ORDER);

    UploadListing(Objects gateway, Objects user, Request request) {
        this.gateway = gateway;
        this.user = user;
        this.request = request;
        this.prefix = request.query().getOrDefault("prefix", "");
        this.delimiter = request.query().getOrDefault("delimiter", "");
        this.keyMarker = request.query().getOrDefault("key-marker", "");
        this.idMarker = request.query().getOrDefault("upload-id-marker", "");
        this.max = Math.clamp(request.number("max-uploads", MAX_UPLOADS), 1, MAX_UPLOADS);
    }

    Xml answer() {
        // The user needs the same privilege as for ListObjects.
        var _ = new BucketTree(user, request.bucket(), prefix, 0).list(
                new TreeRange(KeyText.bytes(prefix), Bytes.EMPTY, Bytes.EMPTY, TreeRange.Directories.GROUPS), List.of(),
                1, 0);
        read();
        boolean isTruncated = items.size() > max;
        Xml xml = Xml.of("ListMultipartUploadsResult").put("Bucket", request.bucket()).put("Prefix", name(prefix))
                .put("KeyMarker", name(keyMarker)).put("UploadIdMarker", idMarker).put("MaxUploads", max)
                .put("IsTruncated", isTruncated);
        if (isTruncated) {
            items.removeLast();
            xml.put("NextKeyMarker", name(items.getLast().key)).put("NextUploadIdMarker", items.getLast().id);
        }
        if (!delimiter.isEmpty()) {
            xml.put("Delimiter", name(delimiter));
        }
        if (Listing.isEncoded(request)) {
            xml.put("EncodingType", "url");
        }
        items.stream().filter(item -> !item.id.isEmpty())
                .forEach(item -> xml.open("Upload").put("Key", name(item.key)).put("UploadId", item.id)
                        .put("StorageClass", "STANDARD").put("Initiated", Instant.ofEpochSecond(0, item.createdNs))
                        .close("Upload"));
        items.stream().filter(item -> item.id.isEmpty())
                .forEach(item -> xml.open("CommonPrefixes").put("Prefix", name(item.key)).close("CommonPrefixes"));
        return xml.close("ListMultipartUploadsResult");
    }

    private Xml.Key name(String key) {
        return Listing.name(request, KeyText.bytes(key));
    }

    private void read() {
        long version = gateway.namespace.readVersion();
        long inode = gateway.findBucket(request.bucket(), version);
        String bucket = "/" + request.bucket() + "/";
        UploadArea.above(user, request.bucket(), prefix).forEach(area -> forEach(gateway, area, version, upload -> {
            String path = StoredObject.text(upload.xattrs(), Uploads.TARGET.escaped());
            if (path != null && path.startsWith(bucket + prefix) && UploadScope.of(upload.xattrs()).isIn(inode)) {
                add(path.substring(bucket.length()), upload.entry());
            }
        }));
    }

    /** Visits the directories of an area's unfinished uploads, each with its target and its scope. */
    static void forEach(Objects gateway, UploadArea area, long version, Consumer<TreePage.Item> action) {
        long directory = gateway.directory(area.path(),
                version);
        byte[] next = directory == 0 ? null : Bytes.EMPTY;
        while (next != null) {
            TreePage page = gateway.namespace.listSubtree(gateway.mount, directory,
                    new TreeRange(Bytes.EMPTY, next, Bytes.EMPTY, TreeRange.Directories.GROUPS),
                    List.of(Uploads.TARGET, UploadScope.XATTR), MAX_UPLOADS, version);
            page.items().stream().filter(upload -> StoredObject.text(upload.xattrs(), Uploads.TARGET.escaped()) != null)
                    .forEach(action);
            next = page.next();
        }
    }

    private void add(String key, Entry upload) {
        int at = delimiter.isEmpty() ? -1 : key.indexOf(delimiter, prefix.length());
        Item item = at < 0
                ? new Item(key, upload.name().escaped(), upload.attributes().createdNs())
                : new Item(key.substring(0, at + delimiter.length()), "", 0);
        int order = Bytes.ORDER.compare(KeyText.bytes(item.key), KeyText.bytes(keyMarker));
        if (order > 0 || (order == 0 && !idMarker.isEmpty() && item.id.compareTo(idMarker) > 0)) {
            items.add(item);
            if (items.size() > max + 1) {
                items.removeLast();
            }
        }
    }
}
