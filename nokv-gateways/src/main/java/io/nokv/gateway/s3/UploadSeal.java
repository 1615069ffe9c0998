package io.nokv.gateway.s3;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.Extent;
import io.nokv.fsmeta.api.Xattr;
import java.security.MessageDigest;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The HMACs that bind a multipart upload and each of its parts to the initiator's access key, the upload's id and its target. Other logins can change
 * the upload's directory and move its parts. They cannot compute a seal, and cannot change the seal of a part, which is a private file.
 */
final class UploadSeal {
    /** The attribute that holds the seal of an upload's directory or of a part. */
    static final String XATTR = "s3.seal";

    private final byte[] key;

    /** @param secret the secret of the request's access key, or empty for a request without a key */
    UploadSeal(String secret, String id, String target) {
        key = SignatureV4.hmac(("nokv s3 upload " + secret).getBytes(UTF_8), id + " " + target);
    }

    /** Returns the seal of a directory with these attributes. It covers the headers, metadata and tags that the object will get. */
    String ofUpload(List<Xattr> xattrs) {
        Map<String, String> described = new TreeMap<>(StoredObject.described(xattrs));
        described.putAll(Tags.of(xattrs));
        StringBuilder text = new StringBuilder("upload");
        described.forEach((name, value) -> text.append(' ').append(SignatureV4.hex(KeyText.bytes(name))).append('=')
                .append(SignatureV4.hex(KeyText.bytes(value))));
        return seal(text);
    }

    /** Returns the seal of a part. It covers the extents, because any client can claim a checksum. */
    String ofPart(int number, Content content) {
        StringBuilder text = new StringBuilder("part " + number + " " + content.size());
        long end = 0;
        Extent last = null;
        for (Extent extent : content.extents()) {
            // The seal stays valid if the server merges adjacent ranges of a blob.
            if (last == null || extent.offset() != end || !extent.blob().equals(last.blob())
                    || extent.blobOffset() != last.blobOffset() + last.length()) {
                text.append(' ').append(end).append(' ').append(extent.offset()).append(' ').append(extent.blob())
                        .append(' ').append(extent.blobOffset());
            }
            end = extent.offset() + extent.length();
            last = extent;
        }
        return seal(text.append(' ').append(end));
    }

    private String seal(StringBuilder text) {
        return SignatureV4.hex(SignatureV4.hmac(key, text.toString()));
    }

    /** Returns whether an entry has the expected seal. */
    static boolean matches(List<Xattr> xattrs, String expected) {
        String stored = StoredObject.text(xattrs, XATTR);
        return stored != null && MessageDigest.isEqual(stored.getBytes(UTF_8), expected.getBytes(UTF_8));
    }
}
