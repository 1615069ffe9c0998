package io.nokv.gateway.s3;

import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The checksum of an object or a part.
 *
 * @param value in Base64. A composite checksum, which covers the checksums of the parts, ends with a hyphen and their number
 */
record ObjectChecksum(ChecksumAlgorithm algorithm, String value) {
    static final String FULL_OBJECT = "FULL_OBJECT";
    static final String COMPOSITE = "COMPOSITE";
    private static final Pattern STORED = Pattern.compile("(\\w+) ([A-Za-z0-9+/]{6,86}={0,2}(-\\d{1,5})?)");

    static ObjectChecksum of(ChecksumAlgorithm algorithm, byte[] digest) {
        return new ObjectChecksum(algorithm, Base64.getEncoder().encodeToString(digest));
    }

    /** Parses a result of {@link #stored}. Returns null for any other text, because every writer of the file can set the attribute. */
    static @Nullable ObjectChecksum parse(@Nullable String text) {
        Matcher stored = STORED.matcher(text == null ? "" : text);
        ChecksumAlgorithm algorithm = stored.matches() ? ChecksumAlgorithm.named(stored.group(1)) : null;
        return algorithm == null ? null : new ObjectChecksum(algorithm, stored.group(2));
    }

    String stored() {
        return algorithm + " " + value;
    }

    String type() {
        return value.contains("-") ? COMPOSITE : FULL_OBJECT;
    }

    void addTo(Answer answer) {
        answer.header(algorithm.header(), value).header("x-amz-checksum-type", type());
    }

    void addTo(Xml xml) {
        xml.put(algorithm.element(), value).put("ChecksumType", type());
    }
}
