package io.nokv.fsmeta.api;

import java.util.regex.Pattern;

/** The extended attributes in which the S3 gateway and imports store the headers of an upload. */
public final class UploadHeaders {
    /** The directory in a mount's root that has a private directory of parts for each multipart upload. */
    public static final String MULTIPART_DIRECTORY = ".s3-uploads";
    /** The attribute of such a private directory that has the path of the upload's object. */
    public static final XattrName MULTIPART_TARGET = XattrName.of("s3.upload");

    /** The content encoding, the checksum, the sizes of the parts, and the metadata in which S3 tools record the times and digests of the uploaded bytes. */
    private static final Pattern OF_BYTES = Pattern.compile("(user\\.)?s3\\.(content-encoding|checksum|parts)|user\\.("
            + "(file-)?[acm]time|btime|goog-reserved-file-[am]time|src_last_modified_millis|(s3cmd|mc)-attrs"
            + "|content-md5|md5chksum|(md5|sha1|sha256|sha512)(sum)?|crc32c?)");

    private static final Pattern DIGEST = Pattern.compile("user\\.((md5|sha\\d+|blake\\d[bs]?\\d*|sm3)(sum)?|crc32c?)");

    private UploadHeaders() {}

    /** Returns whether an attribute is named after a hash function, as {@code user.md5} is. */
    public static boolean isDigest(XattrName name) {
        return DIGEST.matcher(name.escaped()).matches();
    }

    /** Returns whether an attribute holds a standard header, such as the content type, as opposed to metadata or a tag. */
    public static boolean isHeader(XattrName name) {
        String text = name.escaped();
        return (text.startsWith("s3.") || text.startsWith("user.s3.")) && !text.contains("s3.tag.");
    }

    /** Returns whether the server removes an attribute when the bytes of an uploaded file change. */
    public static boolean describesBytes(XattrName name) {
        return OF_BYTES.matcher(name.escaped()).matches();
    }
}
