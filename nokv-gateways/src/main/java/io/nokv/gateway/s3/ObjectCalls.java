package io.nokv.gateway.s3;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Content;
import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The calls that change one object or its multipart upload. Thread-safe. */
final class ObjectCalls {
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

    void put(Answer answer, Request request, InputStream body) throws IOException {
        objects.requireWritable(request.bucket(), request.key()); // Fails before the bytes arrive.
        Preconditions conditions = Preconditions.of(request, "");
        try (ObjectData data = ObjectData.receive(objects, body)) {
            objects.put(request.bucket(), request.key(), data, StoredObject.described(request.headers()), conditions,
                    List.of());
            answer.header("ETag", data.etag()).empty(200);
        }
    }

    void delete(Answer answer, Request request) throws IOException {
        requireLatest(request.version());
        objects.delete(request.bucket(), request.key(), Preconditions.of(request, ""));
        answer.empty(204);
    }

    static void requireLatest(long version) {
        if (version != 0) {
            throw S3Error.NOT_IMPLEMENTED.because("a version is a snapshot and cannot be deleted; retire the snapshot");
        }
    }

    /** Returns an empty set, because tags cannot be set. The AWS CLI reads the tags before a multipart copy. */
    Xml tags(Request request) {
        objects.find(request.bucket(), request.key(), request.version());
        return Xml.of("Tagging").open("TagSet").close("TagSet").close("Tagging");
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
        try (ObjectData data = ObjectData.copy(objects, from, 0, from.size(), Content.MAX_EXTENTS, from.storedEtag())) {
            Attributes made = objects.put(request.bucket(), request.key(), data,
                    replaces ? StoredObject.described(request.headers()) : from.described(), conditions, List.of());
            answer.xml(copyResult("CopyObjectResult", made, data));
        }
    }

    private static Xml copyResult(String element, Attributes made, ObjectData data) {
        return Xml.of(element).put("LastModified", Instant.ofEpochSecond(0, made.mtimeNs())).put("ETag", data.etag())
                .close(element);
    }

    Xml beginUpload(Request request) {
        objects.requireWritable(request.bucket(), request.key());
        objects.requireBucket(request.bucket(), 0);
        return Xml.of("InitiateMultipartUploadResult").put("Bucket", request.bucket()).put("Key", request.key())
                .put("UploadId", uploads.begin(request)).close("InitiateMultipartUploadResult");
    }

    void putPart(Answer answer, Request request, InputStream body) throws IOException {
        Uploads.Open upload = uploads.find(request);
        int number = Uploads.partNumber(request);
        try (ObjectData data = ObjectData.receive(objects, body)) {
            uploads.put(upload, number, data);
            answer.header("ETag", data.etag()).empty(200);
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
        try (ObjectData data = ObjectData.copy(objects, source, from, to, Uploads.maxExtents(to - from), null)) {
            answer.xml(copyResult("CopyPartResult", uploads.put(upload, number, data), data));
        }
    }

    Xml completeUpload(Request request, InputStream body) throws IOException {
        String etag = uploads.complete(request, XmlElement.parse(body));
        return Xml.of("CompleteMultipartUploadResult").put("Location", request.path()).put("Bucket", request.bucket())
                .put("Key", request.key()).put("ETag", etag).close("CompleteMultipartUploadResult");
    }
}
