package io.nokv.gateway.s3;

import io.nokv.fsmeta.api.Attributes;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The calls that change one object or its multipart upload. Thread-safe. */
final class ObjectCalls {
    /** The size from which receiving a body costs more than a call to the server. */
    private static final int EARLY_CHECK_BYTES = 64 << 10;
    private static final String SOURCE = "x-amz-copy-source";
    private static final Pattern SOURCE_RANGE = Pattern.compile("bytes=(\\d{1,18})-(\\d{1,18})");

    /** The source of a copy. The version is 0 unless the request names one. */
    private record Source(String path, long version, StoredObject object) {}

    private final Objects objects;
    private final Uploads uploads;
    private final boolean copySourcePlusIsSpace;

    ObjectCalls(Objects objects, Uploads uploads, boolean copySourcePlusIsSpace) {
        this.copySourcePlusIsSpace = copySourcePlusIsSpace;
        this.objects = objects;
        this.uploads = uploads;
    }

    void put(Answer answer, Request request, PayloadBody body) throws IOException {
        Preconditions conditions = Preconditions.of(request, "");
        Map<String, String> xattrs = xattrs(request);
        // The commit checks the user's rights, but the user must not write a blob before that.
        try (ObjectData data = ObjectData.receive(objects, body, objects.contents.inlineBytes(),
                () -> requireAcceptable(request, body, conditions))) {
            objects.put(request.bucket(), request.key(), data, xattrs, conditions, List.of());
            acknowledge(answer, data);
        }
    }

    /** Rejects an upload before its bytes are stored. For a large one, it also checks what the commit checks again. */
    private void requireAcceptable(Request request, PayloadBody body, Preconditions conditions) {
        objects.requireWritable(request.bucket(), request.key());
        uploads.limitByQuotas(request, body);
        if (body.expectedLength() >= EARLY_CHECK_BYTES && request.header("expect") != null) {
            objects.requireBucketOfGateway(request.bucket());
            var _ = objects.evaluate(request.bucket(), ObjectKey.of(request.key()), conditions);
        }
    }

    /** Returns the headers and the tags of a new object as extended attributes. */
    static Map<String, String> xattrs(Request request) {
        Map<String, String> xattrs = StoredObject.described(request.headers());
        xattrs.putAll(Tags.of(request));
        return xattrs;
    }

    private static void acknowledge(Answer answer, ObjectData data) throws IOException {
        if (data.checksum() != null) {
            data.checksum().addTo(answer);
        }
        answer.header("ETag", data.etag()).empty(200);
    }

    void delete(Answer answer, Request request) throws IOException {
        requireLatest(request.version());
        new Deletions(objects, request.bucket()).delete(request.key(), Preconditions.of(request, ""));
        answer.empty(204);
    }

    static void requireLatest(long version) {
        if (version != 0) {
            throw S3Error.NOT_IMPLEMENTED.because("a version is a snapshot and cannot be deleted; retire the snapshot");
        }
    }

    /** Reads the source of a copy, and checks its conditions. The copy gets the bytes of that read. */
    private Source source(Request request, Answer answer) {
        String source = HeaderText.decode(request.header(SOURCE));
        int query = source.indexOf('?');
        String path = Uris.decode(query < 0 ? source : source.substring(0, query), copySourcePlusIsSpace)
                .replaceFirst("^/", "");
        Map<String, String> parameters = Uris.query(query < 0 ? null : source.substring(query + 1));
        int slash = path.indexOf('/');
        if (slash < 0 || !Set.of("versionId").containsAll(parameters.keySet())) {
            throw S3Error.INVALID_ARGUMENT.because(SOURCE + " must be /bucket/key[?versionId=N], not " + source);
        }
        long version = Request.version(parameters.get("versionId"));
        StoredObject object = objects.find(path.substring(0, slash), path.substring(slash + 1), version);
        Preconditions.of(request, SOURCE + "-").check(object, S3Error.PRECONDITION_FAILED);
        if (version != 0) {
            answer.header(SOURCE + "-version-id", Long.toString(version));
        }
        return new Source("/" + path, version, object);
    }

    void copy(Answer answer, Request request) throws IOException {
        Preconditions conditions = Preconditions.of(request, "");
        objects.requireWritable(request.bucket(), request.key());
        Source source = source(request, answer);
        StoredObject from = source.object;
        boolean replaces = "REPLACE".equalsIgnoreCase(request.header("x-amz-metadata-directive"));
        if (!replaces && source.version == 0 && source.path.equals(request.path())) {
            throw S3Error.INVALID_REQUEST.because("a copy of an object to itself must replace its metadata");
        }
        Map<String, String> xattrs = replaces
                ? StoredObject.described(request.headers())
                : StoredObject.described(from.xattrs());
        xattrs.putAll("REPLACE".equalsIgnoreCase(request.header("x-amz-tagging-directive"))
                ? Tags.of(request)
                : Tags.of(from.xattrs()));
        try (ObjectData data = ObjectData.copy(objects, from,
                ChecksumAlgorithm.named(request.header("x-amz-checksum-algorithm")),
                bytes -> uploads.limitByQuotas(request, bytes))) {
            Attributes made = objects.putCopy(request.bucket(), request.key(), from.attributes(), data, xattrs,
                    conditions);
            answer.xml(copyResult("CopyObjectResult", made, data));
        }
    }

    private static Xml copyResult(String element, Attributes made, ObjectData data) {
        Xml xml = Xml.of(element).put("LastModified", Instant.ofEpochSecond(0, made.mtimeNs())).put("ETag",
                data.etag());
        if (data.checksum() != null) {
            data.checksum().addTo(xml);
        }
        return xml.close(element);
    }

    Xml beginUpload(Answer answer, Request request) {
        objects.requireWritable(request.bucket(), request.key());
        objects.requireBucket(request.bucket(), 0);
        return Xml.of("InitiateMultipartUploadResult").put("Bucket", request.bucket()).put("Key", request.key())
                .put("UploadId", uploads.begin(answer, request)).close("InitiateMultipartUploadResult");
    }

    void putPart(Answer answer, Request request, PayloadBody body) throws IOException {
        Uploads.Open upload = uploads.findForPart(request, body);
        int number = Uploads.partNumber(request);
        try (ObjectData data = ObjectData.receive(objects, body.storing(upload.algorithm()), 0, () -> {})) {
            uploads.put(upload, request.bucket(), number, data);
            acknowledge(answer, data);
        }
    }

    void copyPart(Answer answer, Request request) throws IOException {
        Uploads.Open upload = uploads.find(request);
        int number = Uploads.partNumber(request);
        StoredObject source = source(request, answer).object;
        long from = 0;
        long to = source.size();
        String text = request.header(SOURCE + "-range");
        if (text != null) {
            Matcher range = SOURCE_RANGE.matcher(text);
            from = range.matches() ? Long.parseLong(range.group(1)) : 0;
            to = range.matches() ? Long.parseLong(range.group(2)) + 1 : 0;
            if (from >= to || to > source.size()) {
                throw S3Error.INVALID_ARGUMENT.because(SOURCE + "-range must be bytes=FIRST-LAST within the "
                        + source.size() + " bytes of the source, not " + text);
            }
        }
        try (ObjectData data = ObjectData.copyPart(objects, source, from, to, upload.algorithm(),
                bytes -> uploads.limitByQuotas(request, bytes))) {
            answer.xml(copyResult("CopyPartResult", uploads.put(upload, request.bucket(), number, data), data));
        }
    }

    Xml completeUpload(Request request, XmlElement body) throws IOException {
        Uploads.Completed object = uploads.complete(request, body);
        Xml xml = Xml.of("CompleteMultipartUploadResult").put("Location", request.path())
                .put("Bucket", request.bucket()).put("Key", request.key()).put("ETag", object.etag());
        if (object.checksum() != null) {
            object.checksum().addTo(xml);
        }
        return xml.close("CompleteMultipartUploadResult");
    }
}
