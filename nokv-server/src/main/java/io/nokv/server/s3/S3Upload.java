package io.nokv.server.s3;

import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.load.bucket.S3Address;
import io.nokv.load.input.InputException;
import java.io.ByteArrayInputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.S3Exception;

/**
 * A new object, which appears only when it is committed. A large one is sent in parts, and only one part is in memory. The methods throw the
 * exceptions of {@link S3Retries}. Not thread-safe.
 */
public final class S3Upload extends OutputStream {
    private static final int FIRST_PART_BYTES = 8 << 20;
    /** S3 accepts 10,000 parts, so their size doubles after this many. */
    private static final int PARTS_PER_SIZE = 2_000;

    private final S3Client client;
    private final S3Retries retries;
    private final S3Address object;
    private final Runnable beforeRequest;
    private final List<CompletedPart> parts = new ArrayList<>();
    private byte[] buffer = new byte[0];
    private int buffered;
    private long size;
    private @Nullable String uploadId;

    /** @param beforeRequest runs before each attempt to publish the object, and may fail it */
    S3Upload(S3Client client, S3Retries retries, S3Address object, Runnable beforeRequest) {
        this.client = client;
        this.retries = retries;
        this.object = object;
        this.beforeRequest = beforeRequest;
    }

    /** Returns the number of bytes written so far. */
    public long size() {
        return size;
    }

    @Override
    public void write(int b) {
        write(new byte[]{(byte) b}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) {
        for (int done = 0; done < length;) {
            if (buffered == partBytes()) {
                sendPart();
            }
            int count = Math.min(length - done, partBytes() - buffered);
            if (buffered + count > buffer.length) {
                buffer = Arrays.copyOf(buffer, Math.min(partBytes(), 2 * (buffered + count)));
            }
            System.arraycopy(bytes, offset + done, buffer, buffered, count);
            buffered += count;
            size += count;
            done += count;
        }
    }

    private int partBytes() {
        return FIRST_PART_BYTES << (parts.size() / PARTS_PER_SIZE);
    }

    private void sendPart() {
        if (uploadId == null) {
            uploadId = retries.run("write", object, () -> client
                    .createMultipartUpload(create -> create.bucket(object.bucket()).key(object.key())).uploadId());
        }
        int number = parts.size() + 1;
        String etag = retries.run("write", object, () -> client.uploadPart(part -> part.bucket(object.bucket())
                .key(object.key()).uploadId(uploadId).partNumber(number), body()).eTag());
        parts.add(CompletedPart.builder().partNumber(number).eTag(etag).build());
        buffered = 0;
    }

    private RequestBody body() {
        return RequestBody.fromContentProvider(() -> new ByteArrayInputStream(buffer, 0, buffered), buffered,
                "application/octet-stream");
    }

    /** Returns the ETag that the parts give their object: the MD5 of their own ETags, and their number. */
    private String etagOfParts() {
        try {
            MessageDigest digest = MessageDigest.getInstance("MD5");
            parts.forEach(part -> digest.update(HexFormat.of().parseHex(part.eTag().replace("\"", ""))));
            return "\"" + HexFormat.of().formatHex(digest.digest()) + "-" + parts.size() + "\"";
        } catch (NoSuchAlgorithmException | IllegalArgumentException _) {
            return "";
        }
    }

    /** Completes the upload. After a lost response, some services no longer know it, and only the object shows that it was completed. */
    private Object complete() {
        beforeRequest.run();
        try {
            return client.completeMultipartUpload(complete -> complete.bucket(object.bucket()).key(object.key())
                    .uploadId(uploadId).multipartUpload(upload -> upload.parts(parts)));
        } catch (S3Exception e) {
            if (e.statusCode() != HttpURLConnection.HTTP_NOT_FOUND) {
                throw e;
            }
            try {
                HeadObjectResponse found = client.headObject(head -> head.bucket(object.bucket()).key(object.key()));
                if (etagOfParts().equals(found.eTag())) {
                    return found;
                }
            } catch (NoSuchKeyException missing) {
                e.addSuppressed(missing);
            }
            throw e;
        }
    }

    /** Publishes the object atomically, in place of any other with its key. */
    public void commit() {
        if (uploadId == null) {
            retries.run("write", object, () -> {
                beforeRequest.run();
                return client.putObject(put -> put.bucket(object.bucket()).key(object.key()), body());
            });
            return;
        }
        sendPart();
        retries.run("write", object, this::complete);
        uploadId = null;
    }

    /** Tries once to delete the parts of an upload that was not committed. */
    public void abort() {
        String id = uploadId;
        uploadId = null;
        try {
            if (id != null) {
                retries.once("write", object, () -> client
                        .abortMultipartUpload(abort -> abort.bucket(object.bucket()).key(object.key()).uploadId(id)));
            }
        } catch (InputException | NamespaceException e) {
            // The parts are invisible, as after a kill, and the caller reports the failure that led here.
            return;
        }
    }
}
