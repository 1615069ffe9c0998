package io.nokv.content.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.content.s3.S3Clients;
import io.nokv.content.s3.S3RequestException;
import io.nokv.content.s3.S3RetryPolicy;
import io.nokv.fsmeta.api.BlobId;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.ResponseInputStream;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.ObjectIdentifier;
import software.amazon.awssdk.services.s3.model.S3Error;
import software.amazon.awssdk.services.s3.model.S3Object;

/** A blob store below a prefix of an S3 bucket. */
public final class S3Store implements BlobStore {
    private static final int CONFLICT = 409;
    private static final int PRECONDITION_FAILED = 412;
    private static final int NOT_IMPLEMENTED = 501;

    /** Whether the service rejects a conditional write of an existing object. */
    private enum Conditions {
        UNKNOWN, CHECKED, NOT_CHECKED
    }

    private final AtomicReference<Conditions> conditions = new AtomicReference<>(Conditions.UNKNOWN);
    private final S3Clients s3;
    private final S3Client client;
    private final String bucket;
    /** Empty, or ends with a slash. */
    private final String prefix;

    /** @param url {@code s3://bucket} or {@code s3://bucket/prefix} */
    public S3Store(S3Clients s3, String url) {
        String[] parts = (url.replaceFirst("/+$", "") + "/").substring("s3://".length()).split("/", 2);
        this.s3 = s3;
        this.client = s3.client();
        this.bucket = parts[0];
        this.prefix = parts[1];
    }

    private String key(BlobId blob) {
        return prefix + BlobStore.name(blob);
    }

    @Override
    public void read(BlobId blob, long offset, byte[] into) throws IOException {
        S3Objects.read(s3, bucket, key(blob), null, offset, into);
    }

    @Override
    public int maxReadBytes() {
        return 16 << 20;
    }

    @Override
    public void write(BlobId blob, byte[] bytes, int length) throws IOException {
        put(blob, bytes, length, false);
    }

    /**
     * Stores a blob in one request, unless it exists. Returns false if the blob may exist, or if the service is not known to check that; see
     * {@link #learnFrom}.
     */
    public boolean tryCreate(BlobId blob, byte[] bytes, int length) throws IOException {
        if (conditions.get() != Conditions.CHECKED) {
            return false;
        }
        try {
            put(blob, bytes, length, true);
            return true;
        } catch (IOException e) {
            if (status(e) != PRECONDITION_FAILED && status(e) != CONFLICT) {
                throw e;
            }
            return false;
        }
    }

    /**
     * Finds out once whether the service checks conditional writes, because some silently ignore the condition. It repeats the write of a blob that has
     * just been stored with these bytes, which is harmless.
     */
    public void learnFrom(BlobId blob, byte[] bytes, int length) {
        if (!conditions.compareAndSet(Conditions.UNKNOWN, Conditions.NOT_CHECKED)) {
            return;
        }
        try {
            put(blob, bytes, length, true);
        } catch (IOException e) {
            if (status(e) == PRECONDITION_FAILED) {
                conditions.set(Conditions.CHECKED);
            } else if (e instanceof S3RequestException request && request.isTemporary()) {
                conditions.set(Conditions.UNKNOWN);
            }
        }
    }

    /** Returns the HTTP status of a rejected request, or 0. */
    private static int status(IOException failure) {
        return failure.getCause() instanceof AwsServiceException rejected ? rejected.statusCode() : 0;
    }

    private void put(BlobId blob, byte[] bytes, int length, boolean ifAbsent) throws IOException {
        try {
            S3Objects.call(s3, "write blob " + blob + " to " + this, () -> {
                if (!(ifAbsent
                        ? s3.tryCreate(bucket, key(blob), bytes, length)
                        : s3.tryWrite(bucket, key(blob), bytes, length))) {
                    client.putObject(put -> put.bucket(bucket).key(key(blob)).ifNoneMatch(ifAbsent ? "*" : null),
                            RequestBody.fromContentProvider(() -> new ByteArrayInputStream(bytes, 0, length), length,
                                    "application/octet-stream"));
                }
                return true;
            });
        } catch (IOException e) {
            throw e.getCause() instanceof AwsServiceException rejected && S3RetryPolicy.meansFull(rejected)
                    ? new StoreFullException(this, e)
                    : e;
        }
    }

    @Override
    public long size(BlobId blob) throws IOException {
        try {
            return S3Objects.call(s3, "read blob " + blob + " of " + this,
                    () -> client.headObject(head -> head.bucket(bucket).key(key(blob))).contentLength());
        } catch (NoSuchFileException e) {
            return -1;
        }
    }

    @Override
    public void delete(List<BlobId> blobs) throws IOException {
        if (blobs.isEmpty()) {
            return;
        }
        List<ObjectIdentifier> keys = blobs.stream().map(blob -> ObjectIdentifier.builder().key(key(blob)).build())
                .toList();
        List<S3Error> errors = S3Objects.call(s3, "delete blobs of " + this, () -> {
            List<S3Error> failed = client
                    .deleteObjects(request -> request.bucket(bucket).delete(all -> all.objects(keys).quiet(true)))
                    .errors();
            // A successful response can report the temporary failures of single keys.
            for (S3Error error : failed) {
                if (String.valueOf(error.code()).matches("SlowDown|InternalError|ServiceUnavailable")) {
                    throw new IOException(error.key() + ": " + error.code());
                }
            }
            return failed;
        });
        for (S3Error error : errors) {
            if (!"NoSuchKey".equals(error.code())) {
                throw new IOException("cannot delete s3://" + bucket + "/" + error.key() + ": " + error.code());
            }
        }
    }

    @Override
    public void list(Visitor visitor) throws IOException {
        String token = null;
        do {
            String from = token;
            ListObjectsV2Response page = S3Objects.call(s3, "list " + this, () -> {
                ListObjectsV2Response response = client
                        .listObjectsV2(list -> list.bucket(bucket).prefix(prefix).continuationToken(from));
                if (response.isTruncated() == null
                        || (response.isTruncated() && response.nextContinuationToken() == null)) {
                    throw new IOException("the service sent an incomplete page");
                }
                return response;
            });
            for (S3Object object : page.contents()) {
                BlobId blob = BlobStore.parse(object.key().substring(prefix.length()));
                if (blob != null) {
                    visitor.visit(blob, object.size());
                }
            }
            token = page.isTruncated() ? page.nextContinuationToken() : null;
        } while (token != null);
    }

    @Override
    public @Nullable String owner() throws IOException {
        try {
            return S3Objects.call(s3, "read the owner of " + this, () -> {
                try (ResponseInputStream<GetObjectResponse> in = client
                        .getObject(get -> get.bucket(bucket).key(prefix + OWNER))) {
                    byte[] owner = in.readNBytes(MAX_OWNER_BYTES);
                    Long size = in.response().contentLength();
                    if (size != null && owner.length < Math.min(size, MAX_OWNER_BYTES)) {
                        throw new IOException("the response ended early");
                    }
                    return new String(owner, UTF_8).strip();
                }
            });
        } catch (NoSuchFileException e) {
            return null;
        }
    }

    /** Returns whether a single attempt can read the owner, or finds that there is none. */
    public boolean isReadable() {
        try {
            s3.retries().once("read the owner of " + this,
                    () -> {
                        client.getObject(get -> get.bucket(bucket).key(prefix + OWNER)).abort();
                        return true;
                    });
            return true;
        } catch (IOException e) {
            return e.getCause() instanceof NoSuchKeyException;
        } catch (IllegalStateException e) {
            // The client has been closed.
            return false;
        }
    }

    @Override
    public void claim(String owner, boolean replace) throws IOException {
        try {
            S3Objects.call(s3, "record the owner of " + this,
                    () -> client.putObject(
                            put -> put.bucket(bucket).key(prefix + OWNER).ifNoneMatch(replace ? null : "*"),
                            RequestBody.fromString(owner + "\n")));
        } catch (IOException e) {
            if (!replace && status(e) == NOT_IMPLEMENTED) {
                // The service has no conditional writes, so two mounts that claim the store at the same moment can both succeed.
                if (owner() == null) {
                    claim(owner, true);
                }
            } else if (replace || (status(e) != PRECONDITION_FAILED && status(e) != CONFLICT)) {
                throw e;
            }
        }
    }

    @Override
    public String toString() {
        return "s3://" + bucket + "/" + prefix;
    }
}
