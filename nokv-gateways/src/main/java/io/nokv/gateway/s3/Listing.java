package io.nokv.gateway.s3;

import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.api.TreePage;
import io.nokv.fsmeta.api.TreeRange;
import io.nokv.fsmeta.api.TreeRange.Directories;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

/**
 * ListObjects and ListObjectsV2. A page takes one listing, which is in the order of keys, and one read of the contents for the ETags. A delimiter
 * other than the slash takes a listing for each common prefix.
 */
final class Listing {
    static final int MOST_KEYS = 1_000;

    private final Objects objects;
    private final Request request;
    private final String prefix;
    private final String delimiter;
    private final int maxKeys;
    private final List<TreePage.Item> found = new ArrayList<>();
    private final List<byte[]> commonPrefixes = new ArrayList<>();
    /** Where the next page begins; null at the end. */
    private byte[] next;
    /** The version of all reads; 0 before the first. */
    private long version;

    Listing(Objects objects, Request request) {
        this.objects = objects;
        this.request = request;
        this.prefix = request.query().getOrDefault("prefix", "");
        this.delimiter = request.query().getOrDefault("delimiter", "");
        this.maxKeys = Math.min(request.number("max-keys", MOST_KEYS), MOST_KEYS);
    }

    Xml answer() {
        boolean second = request.query().getOrDefault("list-type", "").equals("2");
        String token = request.query().get("continuation-token");
        String after = request.query().getOrDefault(second ? "start-after" : "marker", "");
        next = second && token != null
                ? decode(token)
                : after.isEmpty() ? Bytes.EMPTY : after(after, prefix, delimiter);
        BucketTree bucket = new BucketTree(objects, request.bucket(), prefix, request.version());
        if (maxKeys > 0) {
            read(bucket);
        } else {
            next = null;
        }
        Xml xml = Xml.of("ListBucketResult").put("Name", request.bucket())
                .put("Prefix", name(request, KeyText.bytes(prefix)))
                .put("MaxKeys", maxKeys).put("IsTruncated", next != null);
        if (!delimiter.isEmpty()) {
            xml.put("Delimiter", name(request, KeyText.bytes(delimiter)));
        }
        if (isEncoded(request)) {
            xml.put("EncodingType", "url");
        }
        if (second) {
            xml.put("KeyCount", found.size() + commonPrefixes.size());
            if (token != null) {
                xml.put("ContinuationToken", token);
            }
            if (!after.isEmpty()) {
                xml.put("StartAfter", name(request, KeyText.bytes(after)));
            }
            if (next != null) {
                xml.put("NextContinuationToken", Base64.getUrlEncoder().withoutPadding().encodeToString(next));
            }
        } else {
            xml.put("Marker", name(request, KeyText.bytes(after)));
            if (next != null) {
                xml.put("NextMarker", name(request, last()));
            }
        }
        List<StoredObject> described = objects.describe(found, version);
        for (int i = 0; i < found.size(); i++) {
            xml.open("Contents");
            object(xml, request, found.get(i).key(), described.get(i));
            if (Boolean.parseBoolean(request.query().get("fetch-owner"))) {
                xml.open("Owner").put("ID", objects.mount).close("Owner");
            }
            xml.close("Contents");
        }
        commonPrefixes.forEach(common -> xml.open("CommonPrefixes").put("Prefix", name(request, common)).close(
                "CommonPrefixes"));
        return xml.close("ListBucketResult");
    }

    /** As S3 has it, a common prefix that {@code after} begins with is over. */
    static byte[] after(String after, String prefix, String delimiter) {
        int end = delimiter.isEmpty() || !after.startsWith(prefix) ? -1 : after.indexOf(delimiter, prefix.length());
        return end < 0
                ? Bytes.successor(KeyText.bytes(after))
                : Bytes.prefixEnd(KeyText.bytes(after.substring(0, end + delimiter.length())));
    }

    private byte[] last() {
        byte[] key = found.isEmpty() ? null : found.getLast().key();
        byte[] common = commonPrefixes.isEmpty() ? null : commonPrefixes.getLast();
        return key == null || common != null && Bytes.ORDER.compare(common, key) > 0 ? common : key;
    }

    private void read(BucketTree bucket) {
        boolean grouped = delimiter.equals("/");
        version = objects.version(request.bucket(), request.version());
        while (next != null && found.size() + commonPrefixes.size() < maxKeys) {
            int left = maxKeys - found.size() - commonPrefixes.size();
            TreePage page = bucket.list(new TreeRange(KeyText.bytes(prefix), next, Bytes.EMPTY,
                    grouped ? Directories.GROUPS : Directories.EMPTY),
                    List.of(StoredObject.LEGACY_ETAG), left, version);
            next = page.next();
            version = page.version();
            for (TreePage.Item item : page.items()) {
                if (UploadArea.contains(item)) {
                    continue;
                }
                byte[] common = delimiter.isEmpty() ? null : commonPrefix(item.key(), prefix, delimiter);
                if (common == null) {
                    found.add(item);
                } else {
                    commonPrefixes.add(common);
                    if (!grouped) {
                        next = nextBehind(common, bucket);
                        break;
                    }
                }
            }
        }
    }

    /** The first key behind all that begin with {@code common}; null when there is none. */
    private byte[] nextBehind(byte[] common, BucketTree bucket) {
        byte[] end = Bytes.prefixEnd(common);
        List<TreePage.Item> behind = end == null
                ? List.of()
                : bucket.list(new TreeRange(KeyText.bytes(prefix), end, Bytes.EMPTY, Directories.EMPTY), List.of(), 1,
                        version)
                        .items();
        return behind.isEmpty() ? null : behind.getFirst().key();
    }

    /** Null for a key that has no delimiter behind the prefix. */
    static byte[] commonPrefix(byte[] key, String prefix, String delimiter) {
        // One char a byte, so that places in the text are places in the key.
        String text = new String(key, StandardCharsets.ISO_8859_1);
        String wanted = new String(KeyText.bytes(delimiter), StandardCharsets.ISO_8859_1);
        int at = text.indexOf(wanted, KeyText.bytes(prefix).length);
        return at < 0 ? null : text.substring(0, at + wanted.length()).getBytes(StandardCharsets.ISO_8859_1);
    }

    /** Writes the fields of a listed object. */
    static void object(Xml xml, Request request, byte[] key, StoredObject object) {
        xml.put("Key", name(request, key)).put("LastModified", object.modified()).put("ETag", object.etag())
                .put("Size", object.size()).put("StorageClass", "STANDARD");
    }

    static boolean isEncoded(Request request) {
        return request.query().getOrDefault("encoding-type", "").equalsIgnoreCase("url");
    }

    static Xml.Key name(Request request, byte[] key) {
        return new Xml.Key(isEncoded(request) ? Uris.encode(KeyText.of(key), true) : KeyText.of(key));
    }

    private static byte[] decode(String token) {
        try {
            return Base64.getUrlDecoder().decode(token);
        } catch (IllegalArgumentException e) {
            throw S3Error.INVALID_ARGUMENT.because("the continuation token is none: " + token);
        }
    }
}
