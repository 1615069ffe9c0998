package io.nokv.gateway.s3;

import io.nokv.content.Composition;
import io.nokv.fsmeta.api.Content;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The parts that a CompleteMultipartUpload names, validated against the stored ones. */
final class PartList {
    private static final long MIN_PART_BYTES = 5 << 20;

    private final Objects objects;
    private final Uploads.Open upload;
    private final List<XmlElement> elements;
    private final String etag;
    private final List<Uploads.Part> parts = new ArrayList<>();

    /** @throws S3Exception MALFORMED_XML, INVALID_PART, INVALID_PART_ORDER or ENTITY_TOO_SMALL */
    PartList(Objects objects, Uploads.Open upload, Map<Integer, Uploads.Part> stored, XmlElement body) {
        this.objects = objects;
        this.upload = upload;
        this.elements = body.children();
        body.requireChildren("Part"::equals);
        for (XmlElement element : elements) {
            element.requireChildren(name -> name.equals("PartNumber") || name.equals("ETag")
                    || Arrays.stream(ChecksumAlgorithm.values()).anyMatch(known -> known.element().equals(name)));
            int number = number(element);
            if (!parts.isEmpty() && number <= parts.getLast().number()) {
                throw S3Error.INVALID_PART_ORDER
                        .because("part " + number + " follows part " + parts.getLast().number());
            }
            Uploads.Part part = stored.get(number);
            String etag = partEtag(element);
            if (part == null || !part.etag().equals(etag) || etag.contains("-")) {
                throw S3Error.INVALID_PART.because("there is no part " + number + " with the ETag " + etag);
            }
            if (!parts.isEmpty() && parts.getLast().content().size() < MIN_PART_BYTES) {
                throw S3Error.ENTITY_TOO_SMALL
                        .because("only the last part may have fewer than " + MIN_PART_BYTES + " bytes");
            }
            parts.add(part);
        }
        if (parts.isEmpty()) {
            throw S3Error.MALFORMED_XML.because("the request names no part");
        }
        this.etag = etagOf(body);
    }

    private static String partEtag(XmlElement element) {
        return String.valueOf(element.textOf("ETag")).replace("\"", "").strip();
    }

    /** Returns the ETag, without quotes, of the object that a request describes. It is empty if a part's ETag is no MD5. */
    static String etagOf(XmlElement body) {
        MessageDigest md5 = ChecksumAlgorithm.MD5.newDigest();
        for (XmlElement element : body.children()) {
            String etag = partEtag(element);
            if (!etag.matches("[0-9a-f]{32}")) {
                return "";
            }
            md5.update(HexFormat.of().parseHex(etag));
        }
        return SignatureV4.hex(md5.digest()) + "-" + body.children().size();
    }

    private static int number(XmlElement element) {
        String text = String.valueOf(element.textOf("PartNumber")).strip();
        if (!text.matches("\\d{1,9}")) {
            throw S3Error.MALFORMED_XML.because("invalid PartNumber: " + text);
        }
        return Integer.parseInt(text);
    }

    /** Returns the concatenation of the parts, after verifying the size and the checksums that the request gives. */
    ObjectData join(Request request) throws IOException {
        Content joined;
        try (Composition composition = new Composition(objects.contents)) {
            parts.forEach(part -> composition.add(part.content()));
            joined = composition.finish();
        }
        long size = joined.size();
        String expectedSize = request.header("x-amz-mp-object-size");
        if (expectedSize != null && !expectedSize.equals(Long.toString(size))) {
            throw S3Error.INVALID_REQUEST.because("the parts have " + size + " bytes, not " + expectedSize);
        }
        ObjectChecksum checksum = null;
        for (ChecksumAlgorithm algorithm : ChecksumAlgorithm.values()) {
            String expected = request.header(algorithm.header());
            if (algorithm == upload.algorithm() || expected != null
                    || elements.stream().anyMatch(element -> element.textOf(algorithm.element()) != null)) {
                ObjectChecksum verified = verify(algorithm, expected);
                if (upload.algorithm() == null ? expected != null : algorithm == upload.algorithm()) {
                    checksum = verified;
                }
            }
        }
        return ObjectData.of(joined, etag, checksum,
                PartSizes.format(parts.stream().map(part -> part.content().size()).toList()));
    }

    /** Returns the checksum of the object, which covers its bytes or the checksums of its parts. It reads only the parts that have no such checksum. */
    private ObjectChecksum verify(ChecksumAlgorithm algorithm, @Nullable String expected) throws IOException {
        MessageDigest composite = algorithm.newDigest();
        byte[] crc = algorithm.newDigest().digest();
        for (int i = 0; i < parts.size(); i++) {
            Uploads.Part part = parts.get(i);
            ObjectChecksum stored = part.checksum();
            byte[] checksum = stored != null && stored.algorithm() == algorithm
                    ? Base64.getDecoder().decode(stored.value())
                    : read(List.of(part), algorithm);
            String given = elements.get(i).textOf(algorithm.element());
            if (given != null && !given.strip().equals(base64(checksum))) {
                throw S3Error.INVALID_PART
                        .because("part " + part.number() + " has the checksum " + base64(checksum) + ", not " + given);
            }
            composite.update(checksum);
            crc = algorithm.isCrc() ? algorithm.concatenate(crc, checksum, part.content().size()) : crc;
        }
        String ofParts = base64(composite.digest());
        String withCount = ofParts + "-" + parts.size();
        if (expected == null ? !upload.hasFullChecksum() : expected.equals(ofParts) || expected.equals(withCount)) {
            return new ObjectChecksum(algorithm, withCount);
        }
        ObjectChecksum whole = ObjectChecksum.of(algorithm, algorithm.isCrc() ? crc : read(parts, algorithm));
        if (expected != null && !expected.equals(whole.value())) {
            throw S3Error.BAD_DIGEST.because("the object does not have the checksum " + expected);
        }
        return whole;
    }

    private byte[] read(List<Uploads.Part> some, ChecksumAlgorithm algorithm) throws IOException {
        MessageDigest digest = algorithm.newDigest();
        for (Uploads.Part part : some) {
            try (InputStream bytes = objects.contents.read(part.attributes().inode(), 0, Long.MAX_VALUE,
                    upload.version())) {
                bytes.transferTo(new DigestOutputStream(OutputStream.nullOutputStream(), digest));
            }
        }
        return digest.digest();
    }

    private static String base64(byte[] bytes) {
        return Base64.getEncoder().encodeToString(bytes);
    }
}
