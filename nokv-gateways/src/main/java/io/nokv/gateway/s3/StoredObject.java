package io.nokv.gateway.s3;

import io.nokv.content.MountContents;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentPage;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.fsmeta.api.XattrName;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * An object at one version. Its ETag is the checksum of the file's content, which any write by another client clears.
 *
 * @param content the first page of extents; null unless the entry is a regular file
 * @param storedEtag without quotes; null if the gateway did not write the current bytes
 * @param version the read version
 */
record StoredObject(Attributes attributes, List<Xattr> xattrs, ContentPage content, String storedEtag, long version) {
    /** The attribute in which release 0.2.0 stored the ETag. */
    static final XattrName LEGACY_ETAG = XattrName.of("s3.etag");
    /** The attribute that names the multipart upload from which an object was made, so that a repeated completion is recognized. */
    static final String ORIGIN = "s3.upload-id";
    static final String CHECKSUM = "s3.checksum";
    static final String PARTS = "s3.parts";
    static final String META = "x-amz-meta-";
    static final String EMPTY_MD5 = "d41d8cd98f00b204e9800998ecf8427e";

    private static final String USER = "user.";
    private static final String S3 = "s3.";
    private static final List<String> KEPT = List.of("cache-control", "content-disposition", "content-encoding",
            "content-language", "content-type", "expires");
    /** RFC_1123_DATE_TIME writes days of one digit, which Go's parser rejects. */
    private static final DateTimeFormatter HTTP_TIME = DateTimeFormatter
            .ofPattern("EEE, dd MMM yyyy HH:mm:ss 'GMT'", Locale.US).withZone(ZoneOffset.UTC);
    private static final Pattern ETAG = Pattern.compile("[0-9a-f]{32}(-\\d{1,5})?");
    private static final Pattern HEADER_NAME = Pattern.compile("[-\\w!#$%&'*+.^`|~]+");

    static StoredObject of(Attributes attributes, List<Xattr> xattrs, ContentPage page, long version) {
        Content content = page == null ? null : page.content();
        String etag = content == null ? null : etag(content);
        for (Xattr xattr : xattrs) {
            if (content != null && content.kind() == Content.Kind.NONE && xattr.name().equals(LEGACY_ETAG)) {
                etag = valid(new String(xattr.value(), StandardCharsets.UTF_8));
            }
        }
        return new StoredObject(attributes, xattrs, page, etag, version);
    }

    /** Returns the ETag in a content's checksum or of its imported object, without quotes, or null if there is none. */
    static String etag(Content content) {
        return content.checksum().startsWith(MountContents.ETAG_PREFIX)
                ? valid(content.checksum().substring(MountContents.ETAG_PREFIX.length()))
                : valid(content.etag());
    }

    private static String valid(String etag) {
        return ETAG.matcher(etag).matches() ? etag : null;
    }

    /** Returns the name of an attribute, without the prefix that {@link #withUserNames} has added. */
    static String nameOf(Xattr xattr) {
        String name = xattr.name().escaped();
        String rest = name.startsWith(USER + S3) ? name.substring((USER + S3).length()) : "";
        String plain = S3 + rest;
        return KEPT.contains(rest) || List.of(ORIGIN, CHECKSUM, PARTS).contains(plain) || plain.startsWith(Tags.PREFIX)
                ? plain
                : name;
    }

    /** Renames each {@code s3.NAME} to {@code user.s3.NAME}, because a user with a uid may set only {@code user.} attributes. */
    static Map<String, String> withUserNames(Map<String, String> xattrs) {
        Map<String, String> renamed = new TreeMap<>();
        xattrs.forEach((name, value) -> renamed.put(name.startsWith(S3) ? USER + name : name, value));
        return renamed;
    }

    /** Returns the text of an attribute, or null if there is none. */
    static @Nullable String text(List<Xattr> xattrs, String name) {
        for (Xattr xattr : xattrs) {
            if (nameOf(xattr).equals(name)) {
                return new String(xattr.value(), StandardCharsets.UTF_8);
            }
        }
        return null;
    }

    /** Returns an attribute that describes the bytes, or null. It starts with their ETag, so a write by any client invalidates it. */
    @Nullable
    String ofBytes(String name) {
        String text = storedEtag == null ? null : text(xattrs, name);
        return text != null && text.startsWith(storedEtag + " ") ? text.substring(storedEtag.length() + 1) : null;
    }

    @Nullable
    ObjectChecksum checksum() {
        return ObjectChecksum.parse(ofBytes(CHECKSUM));
    }

    /** Returns the attributes that are headers: {@code user.NAME} for {@code x-amz-meta-NAME}, and {@code s3.content-type} and the like. */
    static SortedMap<String, String> described(List<Xattr> xattrs) {
        SortedMap<String, String> described = new TreeMap<>();
        for (Xattr xattr : xattrs) {
            String name = nameOf(xattr);
            if (name.startsWith(USER) || name.startsWith(S3) && KEPT.contains(name.substring(S3.length()))) {
                described.put(name, KeyText.of(xattr.value()));
            }
        }
        return described;
    }

    /** Returns the names of the attributes that hold headers, metadata and tags. */
    static List<XattrName> metadataNames(List<Xattr> xattrs) {
        Set<String> headers = described(xattrs).keySet();
        return xattrs.stream().filter(xattr -> Tags.isTag(xattr) || headers.contains(nameOf(xattr))).map(Xattr::name)
                .toList();
    }

    /** Returns the extended attributes for the headers of an upload. Metadata becomes text for SQL, and other headers keep their bytes. */
    static SortedMap<String, String> described(SortedMap<String, String> headers) {
        SortedMap<String, String> xattrs = new TreeMap<>();
        headers.forEach((name, value) -> {
            if (name.startsWith(META)) {
                xattrs.put(USER + name.substring(META.length()), HeaderText.decode(value));
            } else if (KEPT.contains(name)) {
                String kept = name.equals("content-encoding") ? withoutChunked(value) : value;
                if (!kept.isEmpty()) {
                    xattrs.put(S3 + name, kept);
                }
            }
        });
        return xattrs;
    }

    private static String withoutChunked(String encoding) {
        return encoding.equals("aws-chunked")
                ? ""
                : encoding.replaceAll("aws-chunked *,? *", "").replaceAll(", *$", "");
    }

    /** Returns the ETag with quotes. A file that another client wrote has one that changes with its ctime, which a compaction keeps. */
    String etag() {
        return '"' + (storedEtag != null
                ? storedEtag
                : size() == 0
                        ? EMPTY_MD5
                        : Long.toHexString(attributes.inode()) + "-" + Long.toHexString(changeStamp()))
                + '"';
    }

    /** Mixes in the mtime and the size, because a load can set the ctime. */
    private long changeStamp() {
        long multiplier = 0x9E3779B97F4A7C15L;
        return (attributes.ctimeNs() * multiplier + attributes.mtimeNs()) * multiplier + attributes.size();
    }

    long size() {
        return attributes.type() == FileType.FILE ? attributes.size() : 0;
    }

    Instant modified() {
        return Instant.ofEpochSecond(0, attributes.mtimeNs());
    }

    /** Returns the response headers. Extended attributes that HTTP cannot carry are counted in {@code x-amz-missing-meta}. */
    SortedMap<String, String> headers() {
        SortedMap<String, String> headers = new TreeMap<>();
        headers.put("content-type", "binary/octet-stream");
        described(xattrs).forEach((name, value) -> {
            if (!HEADER_NAME.matcher(name).matches() || !HeaderText.isValid(value)) {
                headers.merge("x-amz-missing-meta", "1", (count, _) -> Integer.toString(Integer.parseInt(count) + 1));
            } else {
                headers.put(name.startsWith(USER) ? META + name.substring(USER.length()) : name.substring(S3.length()),
                        HeaderText.encode(value));
            }
        });
        int tags = Tags.of(xattrs).size();
        if (tags > 0) {
            headers.put("x-amz-tagging-count", Integer.toString(tags));
        }
        headers.put("etag", etag());
        headers.put("last-modified", HTTP_TIME.format(modified()));
        headers.put("accept-ranges", "bytes");
        return headers;
    }
}
