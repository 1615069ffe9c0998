package io.nokv.gateway.s3;

import io.nokv.content.MountContents;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Change;
import io.nokv.fsmeta.api.Condition;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentDirPage;
import io.nokv.fsmeta.api.ContentPage;
import io.nokv.fsmeta.api.Creator;
import io.nokv.fsmeta.api.DirPage;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.MayFail;
import io.nokv.fsmeta.api.MountOption;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NamePage;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Operation;
import io.nokv.fsmeta.api.Query;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.Stat;
import io.nokv.fsmeta.api.UploadHeaders;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.fsmeta.api.XattrName;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Multipart uploads. Each is a directory in an {@link UploadArea} with a file for each part, so it survives a restart and any gateway can continue it.
 * Completing it moves the extents of the parts to the object and copies no bytes.
 *
 * <p>The gateway's own user stores the parts, because the user of a request may have no privilege outside a bucket. Every call on an upload requires that the
 * user may write its object. On a mount with private files, every call but an abort also requires the initiator's {@linkplain UploadSeal seal}. An instance
 * serves one request.
 */
final class Uploads {
    static final String DIRECTORY = UploadHeaders.MULTIPART_DIRECTORY;

    static final int MAX_PARTS = 10_000;
    private static final int MAX_LISTED_PARTS = 1_000;
    /** The parts that one transaction removes. */
    private static final int BATCH = 5_000;
    private static final Pattern PART = Pattern.compile("\\d{5}");
    /** Gateways with different logins share these directories. Each part is private to the login that has stored it. */
    private static final NewInode PRIVATE_DIRECTORY = NewInode.directory(0700).withCreator(Creator.CALLER.shared());
    /** The path of the object. Removing this attribute ends the upload. */
    static final XattrName TARGET = UploadHeaders.MULTIPART_TARGET;
    private static final String ALGORITHM = "s3.checksum-algorithm";
    private static final String TYPE = "s3.checksum-type";

    /** An upload in progress, as read at {@code version}. */
    record Open(UploadArea area, String id, long directory, List<Xattr> xattrs, long version, UploadSeal seal) {
        /** Returns the algorithm of the object's checksum, or null if the upload has named none. */
        @Nullable
        ChecksumAlgorithm algorithm() {
            return ChecksumAlgorithm.named(StoredObject.text(xattrs, ALGORITHM));
        }

        boolean hasFullChecksum() {
            return ObjectChecksum.FULL_OBJECT.equals(StoredObject.text(xattrs, TYPE));
        }
    }

    /** @param etag with quotes */
    record Completed(String etag, @Nullable ObjectChecksum checksum) {}

    /** @param etag without quotes */
    record Part(int number, Attributes attributes, Content content, String etag, @Nullable ObjectChecksum checksum) {}

    private final Objects objects;
    private final Objects user;
    private final Namespace namespace;
    private final String mount;
    private final String secret;
    /** Null until a seal does not match. */
    private @Nullable Boolean hasPrivateFiles;

    /**
     * @param objects with the privileges of the gateway
     * @param secret the secret of the request's access key, or empty for a request without a key
     */
    Uploads(Objects objects, Objects user, String secret) {
        this.secret = secret;
        this.objects = objects;
        this.user = user;
        this.namespace = objects.namespace;
        this.mount = objects.mount;
    }

    /** Returns the limit on the extents of a copied part. It keeps the transaction that completes 10,000 parts below the size limit of a request. */
    static int maxExtents(long bytes) {
        return (int) Math.min(Content.MAX_EXTENTS, 4 + (bytes >>> 23));
    }

    private static FileName name(int number) {
        return FileName.of(Integer.toString(100_000 + number).substring(1));
    }

    /** Makes a large body fail as soon as it exceeds a quota of its object, so that it cannot fill the blob store before its commit is rejected. */
    void limitByQuotas(Request request, PayloadBody body) {
        body.limit(() -> UploadScope.limits(objects, user, request).maxBytes());
    }

    /** Begins an upload, and returns its id. */
    String begin(Answer answer, Request request) {
        Map<String, String> xattrs = ObjectCalls.xattrs(request);
        ChecksumAlgorithm algorithm = ChecksumAlgorithm.named(request.header("x-amz-checksum-algorithm"));
        if (algorithm != null) {
            String type = request.headers().getOrDefault("x-amz-checksum-type",
                    algorithm == ChecksumAlgorithm.CRC64NVME ? ObjectChecksum.FULL_OBJECT : ObjectChecksum.COMPOSITE)
                    .toUpperCase(Locale.ROOT);
            xattrs.putAll(Map.of(ALGORITHM, algorithm.name(), TYPE, type));
            answer.header("x-amz-checksum-algorithm", algorithm.name()).header("x-amz-checksum-type", type);
        }
        xattrs.put(UploadScope.XATTR.escaped(), UploadScope.describe(objects, user, request));
        for (UploadArea area : UploadArea.above(user, request.bucket(), request.key())) {
            try {
                if (area.depth() > 0) {
                    // No periodic task knows this area.
                    expire(area, S3Server.uploadExpiry(namespace));
                }
                return begin(area, request, xattrs);
            } catch (NamespaceException e) {
                if (e.reason() != Reason.NOT_FOUND && e.reason() != Reason.NOT_PERMITTED) {
                    throw e;
                }
            }
        }
        throw S3Error.ACCESS_DENIED.because("the gateway's user may write no directory on the path " + request.path());
    }

    private String begin(UploadArea area, Request request, Map<String, String> xattrs) {
        String id = area.newId();
        List<Operation> steps = new ArrayList<>();
        steps.add(Change.create(mount, area.path(id), PRIVATE_DIRECTORY).creatingParents(PRIVATE_DIRECTORY));
        objects.addXattrs(steps, Mutation.resultOf(0), xattrs);
        String seal = new UploadSeal(secret, id, request.path()).ofUpload(xattrs.entrySet().stream()
                .map(xattr -> new Xattr(XattrName.ofEscaped(xattr.getKey()), KeyText.bytes(xattr.getValue())))
                .toList());
        objects.addXattrs(steps, Mutation.resultOf(0), Map.of(UploadSeal.XATTR, seal));
        steps.add(new Mutation.SetXattr(mount, Mutation.resultOf(0), TARGET,
                request.path().getBytes(StandardCharsets.UTF_8), Mutation.XattrMode.ANY));
        namespace.transact(steps, null);
        return id;
    }

    /** @throws S3Exception NO_SUCH_UPLOAD, or ACCESS_DENIED for the upload of another access key */
    Open find(Request request) {
        return requireInitiator(findOfAnyKey(request));
    }

    private Open findOfAnyKey(Request request) {
        user.requireWritable(request.bucket(), request.key());
        Open upload = read(request);
        if (!UploadScope.of(upload.xattrs).isIn(objects.findBucket(request.bucket(), 0))) {
            throw noSuchUpload(upload.id);
        }
        return upload;
    }

    /** Returns the upload of a part, and limits the part's body. The commit of {@link #put} checks the upload's bucket. */
    Open findForPart(Request request, PayloadBody body) {
        limitByQuotas(request, body);
        // The call for the limit checks the user's rights too.
        if (body.isLimitPending()) {
            user.requireWritable(request.bucket(), request.key());
        }
        return requireInitiator(read(request));
    }

    private Open requireInitiator(Open upload) {
        if (!accepts(upload.xattrs, upload.seal.ofUpload(upload.xattrs))) {
            throw S3Error.ACCESS_DENIED.because("upload " + upload.id + " was begun with another access key or by a"
                    + " gateway before 0.9.0, or another client has changed it;"
                    + " use the key that began the upload, or abort it and begin another");
        }
        return upload;
    }

    /** Returns whether an upload's directory or part has the expected seal, or needs none because the mount has no private files. */
    private boolean accepts(List<Xattr> xattrs, String expected) {
        if (UploadSeal.matches(xattrs, expected)) {
            return true;
        }
        if (hasPrivateFiles == null) {
            hasPrivateFiles = namespace.mount(mount).has(MountOption.PRIVATE_FILES);
        }
        return !hasPrivateFiles;
    }

    private Open read(Request request) {
        String id = request.query().getOrDefault("uploadId", "");
        try {
            UploadArea area = UploadArea.of(user, request, id);
            if (area != null) {
                Stat stat = namespace.stat(mount, area.path(id), Set.of(Stat.Part.XATTRS), 0);
                if (stat.xattrs().stream().anyMatch(xattr -> xattr.name().equals(TARGET)
                        && new String(xattr.value(), StandardCharsets.UTF_8).equals(request.path()))) {
                    return new Open(area, id, stat.entry().inode(), stat.xattrs(), stat.version(),
                            new UploadSeal(secret, id, request.path()));
                }
            }
        } catch (NamespaceException e) {
            if (e.reason() != Reason.NOT_FOUND) {
                throw e;
            }
        }
        throw noSuchUpload(id);
    }

    private static S3Exception noSuchUpload(String id) {
        return S3Error.NO_SUCH_UPLOAD.because("upload " + id + " of this object does not exist");
    }

    static int partNumber(Request request) {
        int number = request.number("partNumber", 0);
        if (number < 1 || number > MAX_PARTS) {
            throw S3Error.INVALID_ARGUMENT.because("partNumber must be 1 to " + MAX_PARTS + ", not " + number);
        }
        return number;
    }

    /** Stores a part in place of one with the same number, and returns its attributes. */
    Attributes put(Open upload, String bucket, int number, ObjectData data) {
        UploadScope scope = UploadScope.of(upload.xattrs);
        List<Operation> steps = new ArrayList<>();
        if (scope.bucket() != 0) {
            steps.add(new Query.Require(mount, Condition.inode(scope.bucket()).of(objects.path(bucket, ""))));
        }
        steps.add(new MayFail(new Mutation.Unlink(mount, upload.directory, name(number))));
        steps.add(new Mutation.Create(mount, upload.directory, name(number), NewInode.file(0600)));
        long file = Mutation.resultOf(steps.size() - 1);
        steps.addAll(MountContents.replace(mount, file, data.content()));
        objects.addXattrs(steps, file, data.xattrs());
        objects.addXattrs(steps, file, Map.of(UploadSeal.XATTR, upload.seal.ofPart(number, data.content())));
        try {
            if (!scope.quotas().isEmpty()) {
                StoredObject replaced = objects.stat(EntryPath.below(upload.directory, name(number).bytes()), 0);
                scope.requireRoom(objects, upload.area,
                        data.content().size() - (replaced == null ? 0 : replaced.size()));
            }
            Attributes part = namespace.transact(steps, null).getLast().entry().attributes();
            data.published();
            return part;
        } catch (NamespaceException e) {
            throw e.reason() == Reason.NOT_FOUND || e.reason() == Reason.CONDITION_FAILED ? noSuchUpload(upload.id) : e;
        }
    }

    /** Returns the parts by number. A file that another client has changed or added is no part. */
    private NavigableMap<Integer, Part> parts(Open upload) {
        NavigableMap<Integer, Part> parts = new TreeMap<>();
        FileName after = null;
        do {
            ContentDirPage page = namespace.contents().readDirPlus(mount, upload.directory, after, MAX_LISTED_PARTS,
                    upload.version);
            List<Long> inodes = page.page().entries().stream().map(Entry::inode).toList();
            List<List<Xattr>> xattrs = new ArrayList<>();
            while (xattrs.size() < inodes.size()) {
                xattrs.addAll(
                        namespace.batchListXattrs(mount, inodes.subList(xattrs.size(), inodes.size()), upload.version));
            }
            for (int i = 0; i < page.contents().size(); i++) {
                Entry entry = page.page().entries().get(i);
                ContentPage content = page.contents().get(i);
                if (content != null && content.next() != 0) {
                    content = namespace.contents().read(mount, entry.inode(), 0, 0, Content.MAX_EXTENTS,
                            upload.version);
                }
                String etag = content == null || content.next() != 0 || content.content().kind() != Content.Kind.EXTENTS
                        ? null
                        : StoredObject.etag(content.content());
                if (etag != null && PART.matcher(entry.name().escaped()).matches()) {
                    int number = Integer.parseInt(entry.name().escaped());
                    if (!accepts(xattrs.get(i), upload.seal.ofPart(number, content.content()))) {
                        continue;
                    }
                    StoredObject part = StoredObject.of(entry.attributes(), xattrs.get(i), content, upload.version);
                    parts.put(number, new Part(number, entry.attributes(), content.content(), etag, part.checksum()));
                }
            }
            after = page.page().next();
        } while (after != null);
        return parts;
    }

    Xml list(Request request) {
        Open upload = find(request);
        int marker = request.number("part-number-marker", 0);
        int max = Math.min(request.number("max-parts", MAX_LISTED_PARTS), MAX_LISTED_PARTS);
        List<Part> rest = List.copyOf(parts(upload).tailMap(marker, false).values());
        List<Part> page = rest.subList(0, Math.min(max, rest.size()));
        Xml xml = Xml.of("ListPartsResult").put("Bucket", request.bucket()).put("Key", request.key())
                .put("UploadId", upload.id).put("PartNumberMarker", marker).put("MaxParts", max)
                .put("NextPartNumberMarker", page.isEmpty() ? marker : page.getLast().number)
                .put("IsTruncated", page.size() < rest.size());
        for (Part part : page) {
            xml.open("Part").put("PartNumber", part.number).put("ETag", '"' + part.etag + '"')
                    .put("Size", part.content.size())
                    .put("LastModified", Instant.ofEpochSecond(0, part.attributes.mtimeNs()));
            if (part.checksum != null) {
                xml.put(part.checksum.algorithm().element(), part.checksum.value());
            }
            xml.close("Part");
        }
        return xml.close("ListPartsResult");
    }

    /** Publishes the object and ends the upload. A repetition succeeds while the key has that object. */
    Completed complete(Request request, XmlElement body) throws IOException {
        Preconditions conditions = Preconditions.of(request, "");
        Open upload = null;
        try {
            upload = find(request);
            Completed object = published(request, body);
            if (object == null) {
                object = publish(upload, request, body, conditions);
            }
            removeEnded(upload);
            return object;
        } catch (S3Exception e) {
            if (e.error() == S3Error.SLOW_DOWN || upload == null && e.error() != S3Error.NO_SUCH_UPLOAD) {
                throw e;
            }
            // Another request may have ended the upload.
            Completed object = published(request, body);
            if (object != null) {
                return object;
            }
            find(request);
            throw e;
        }
    }

    /**
     * Creates the object as the user. If the user may change the upload too, the same transaction ends it. Otherwise the upload ends afterwards, and
     * {@link StoredObject#ORIGIN} covers a crash in between.
     */
    private Completed publish(Open upload, Request request, XmlElement body, Preconditions conditions)
            throws IOException {
        NavigableMap<Integer, Part> parts = parts(upload);
        Mutation end = new Mutation.RemoveXattr(mount, upload.directory, TARGET);
        List<Operation> ending = new ArrayList<>();
        if (user.mayApply(end, upload.area.path(upload.id))) {
            // The parts are removed first, so that they do not count twice toward the quota of the mount.
            ending.add(end);
            parts.keySet().stream().limit(BATCH).forEach(
                    number -> ending.add(new MayFail(new Mutation.Unlink(mount, upload.directory, name(number)))));
        }
        Map<String, String> xattrs = StoredObject.described(upload.xattrs);
        xattrs.putAll(Tags.of(upload.xattrs));
        xattrs.put(StoredObject.ORIGIN, upload.id);
        try (ObjectData data = new PartList(objects, upload, parts, body).join(request)) {
            user.put(request.bucket(), request.key(), data, xattrs, conditions, ending);
            return new Completed(data.etag(), data.checksum());
        }
    }

    /** Returns the object if it was made from this upload and these parts, and otherwise null. */
    private Completed published(Request request, XmlElement body) {
        try {
            StoredObject object = user.find(request.bucket(), request.key(), 0);
            boolean isSame = object.storedEtag() != null && object.storedEtag().equals(PartList.etagOf(body))
                    && request.query().get("uploadId").equals(StoredObject.text(object.xattrs(), StoredObject.ORIGIN));
            return isSame ? new Completed(object.etag(), object.checksum()) : null;
        } catch (S3Exception e) {
            if (e.error() != S3Error.NO_SUCH_KEY && e.error() != S3Error.NO_SUCH_BUCKET) {
                throw e;
            }
        }
        return null;
    }

    void abort(Request request) {
        Open upload = findOfAnyKey(request);
        try {
            namespace.apply(new Mutation.RemoveXattr(mount, upload.directory, TARGET), null);
        } catch (NamespaceException e) {
            throw e.reason() == Reason.NOT_FOUND || e.reason() == Reason.XATTR_NOT_FOUND ? noSuchUpload(upload.id) : e;
        }
        removeEnded(upload);
    }

    private void removeEnded(Open upload) {
        try {
            remove(upload.area, upload.id, upload.directory);
        } catch (NamespaceException e) {
            System.getLogger(Uploads.class.getName()).log(System.Logger.Level.INFO,
                    "cannot remove the parts of upload " + upload.id + "; they will expire: " + e.getMessage());
        }
    }

    /** Removes the directory of an upload without using the trash, which would keep its blobs. */
    private void remove(UploadArea area, String id, long directory) {
        NamePage page;
        do {
            page = namespace.readDir(mount, directory, null, BATCH, 0);
            List<Operation> steps = new ArrayList<>();
            page.items().forEach(item -> steps.add(new Mutation.Unlink(mount, directory, item.name())));
            if (page.next() == null) {
                steps.add(Change.removeDir(mount, area.path(id)));
                steps.add(Change.removeDir(mount, area.path()).ifImplied(PRIVATE_DIRECTORY)
                        .allowingFailure());
            }
            namespace.transact(steps, null);
        } while (page.next() != null);
    }

    /** Removes the uploads that have received no part since {@code before}. */
    void expire(Instant before) {
        expire(UploadArea.OF_MOUNT, before);
    }

    private void expire(UploadArea area, Instant before) {
        try {
            FileName after = null;
            do {
                DirPage page = namespace.readDirPlus(mount, area.path(), after, MAX_LISTED_PARTS, 0);
                for (Entry entry : page.entries()) {
                    if (UploadArea.ID.matcher(entry.name().escaped()).matches() && entry.attributes().isDirectory()
                            && Instant.ofEpochSecond(0, entry.attributes().mtimeNs()).isBefore(before)) {
                        remove(area, entry.name().escaped(), entry.inode());
                    }
                }
                after = page.next();
            } while (after != null);
        } catch (NamespaceException e) {
            // There are no uploads, or another gateway is removing them.
            if (e.reason() != Reason.NOT_FOUND) {
                throw e;
            }
        }
    }
}
