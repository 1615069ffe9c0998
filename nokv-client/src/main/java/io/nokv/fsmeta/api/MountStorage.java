package io.nokv.fsmeta.api;

import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The places from which clients may take the bytes of a mount's files. An empty value is not set. The settings never contain credentials.
 *
 * @param blobStore an absolute directory, a {@code file:///} URL, or {@code s3://bucket/prefix}
 * @param locationPrefixes the URLs below which locations may be read
 * @param s3Endpoint the URL of an S3 service other than AWS
 * @param inlineBytes the size up to which gateways store a new file in the database instead of a blob; 0 for none
 */
public record MountStorage(String blobStore, List<String> locationPrefixes, String s3Endpoint, String s3Region,
        int inlineBytes) {
    public static final MountStorage NONE = new MountStorage("", List.of(), "", "");
    public static final int MAX_PREFIXES = 64;
    public static final int MAX_URL_BYTES = 1_024;

    private static final Pattern BUCKET_URL = Pattern
            .compile("(?!file:)[a-z][a-z0-9+.-]*://\\w[\\w.-]*(:\\d+)?(/[^?#]*)?");
    /** An Azure URL names its container before the at sign, where other URLs have a user. */
    private static final Pattern AZURE_URL = Pattern.compile("abfss?://[a-z0-9-]+@[\\w.-]+(/[^?#]*)?");
    private static final Pattern DOT_SEGMENT = Pattern
            .compile("(^|[/\\\\]|%2f|%5c)(\\.|%2e){1,2}(\\z|[/\\\\]|%2f|%5c)");

    public MountStorage {
        locationPrefixes = List.copyOf(locationPrefixes);
    }

    public MountStorage(String blobStore, List<String> locationPrefixes, String s3Endpoint, String s3Region) {
        this(blobStore, locationPrefixes, s3Endpoint, s3Region, 0);
    }

    public MountStorage withBlobStore(String url) {
        return new MountStorage(url, locationPrefixes, s3Endpoint, s3Region, inlineBytes);
    }

    public MountStorage withLocationPrefixes(List<String> prefixes) {
        return new MountStorage(blobStore, prefixes, s3Endpoint, s3Region, inlineBytes);
    }

    public MountStorage withS3(String endpoint, String region) {
        return new MountStorage(blobStore, locationPrefixes, endpoint, region, inlineBytes);
    }

    public MountStorage withInlineBytes(int bytes) {
        return new MountStorage(blobStore, locationPrefixes, s3Endpoint, s3Region, bytes);
    }

    /**
     * Returns the prefix that allows a location, or null. Whole path segments are compared, and a location with a segment "." or ".." is never allowed. The
     * reader of a local file must also resolve symbolic links.
     */
    public @Nullable String prefixOf(String location) {
        String wanted = comparable(location);
        if (wanted == null) {
            return null;
        }
        for (String prefix : locationPrefixes) {
            String start = comparable(prefix);
            if (start != null && wanted.startsWith(start.endsWith("/") ? start : start + "/")) {
                return prefix;
            }
        }
        return null;
    }

    /** Returns the spelling in which URLs are compared, or null if the URL is not safe to follow. */
    private static @Nullable String comparable(String url) {
        if (hasDotSegment(url) || url.indexOf('\0') >= 0) {
            return null;
        }
        if (!url.startsWith("file:")) {
            return url.startsWith("s3a://") ? "s3" + url.substring("s3a".length()) : url;
        }
        try {
            URI uri = new URI(url);
            String path = uri.getPath();
            return path == null || uri.getRawAuthority() != null || uri.getRawQuery() != null
                    || uri.getRawFragment() != null || path.indexOf('\0') >= 0 ? null : "file://" + path;
        } catch (URISyntaxException e) {
            return null;
        }
    }

    private static boolean hasDotSegment(String url) {
        return DOT_SEGMENT.matcher(url.toLowerCase(Locale.ROOT)).find();
    }

    /** Throws INVALID_ARGUMENT or TOO_LARGE unless a mount can have these settings. A message never repeats a value, which may contain a secret. */
    public void validate() {
        if (locationPrefixes.size() > MAX_PREFIXES) {
            throw new NamespaceException(Reason.TOO_LARGE,
                    locationPrefixes.size() + " location prefixes exceed the limit of " + MAX_PREFIXES);
        }
        require("the blob store", blobStore,
                blobStore.isEmpty() || (blobStore.startsWith("/") && !hasDotSegment(blobStore))
                        || (blobStore.matches("(file:|s3://).*") && isPrefix(blobStore)),
                "an absolute directory or a URL such as s3://bucket/prefix");
        for (int i = 0; i < locationPrefixes.size(); i++) {
            require("location prefix " + (i + 1), locationPrefixes.get(i), isPrefix(locationPrefixes.get(i)),
                    "a URL such as s3://bucket/prefix/ or file:///directory/");
        }
        require("the S3 endpoint", s3Endpoint, s3Endpoint.isEmpty() || isEndpoint(s3Endpoint),
                "a URL such as https://host:9000");
        if (inlineBytes < 0 || inlineBytes > Content.MAX_INLINE_BYTES) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "the size limit of inline files must be 0 to " + Content.MAX_INLINE_BYTES + " bytes");
        }
        if (!s3Region.matches("[\\w-]{0,64}")) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT, "the S3 region must be a name such as us-east-1");
        }
    }

    private static boolean isPrefix(String url) {
        return comparable(url) != null
                && (url.startsWith("file:") || BUCKET_URL.matcher(url).matches() || AZURE_URL.matcher(url).matches());
    }

    private static boolean isEndpoint(String url) {
        try {
            URI uri = new URI(url);
            return url.matches("https?://[^@?#]+") && uri.getHost() != null;
        } catch (URISyntaxException e) {
            return false;
        }
    }

    private static void require(String what, String value, boolean isValid, String expected) {
        if (value.getBytes(StandardCharsets.UTF_8).length > MAX_URL_BYTES) {
            throw new NamespaceException(Reason.TOO_LARGE, what + " exceeds the limit of " + MAX_URL_BYTES + " bytes");
        }
        if (!isValid || value.chars().anyMatch(Character::isISOControl)) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    what + " must be " + expected + ", without credentials, a query, or a segment \".\" or \"..\"");
        }
    }
}
