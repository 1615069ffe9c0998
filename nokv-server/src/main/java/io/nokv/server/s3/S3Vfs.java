package io.nokv.server.s3;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.Invariant;
import io.nokv.base.error.NokvException;
import io.nokv.base.vfs.Vfs;
import io.nokv.base.vfs.VfsFile;
import io.nokv.content.s3.S3RetryPolicy;
import io.nokv.load.bucket.S3Address;
import io.nokv.load.input.InputException;
import java.io.EOFException;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.ResponseInputStream;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CommonPrefix;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.S3Object;

/**
 * The objects below a prefix as the files of a backup location. A new file is written in order, under its final name with {@code .tmp}
 * appended; its rename publishes the object. Once the location is locked, every change checks the {@link S3Lease}. Several threads can
 * read and write different files.
 */
final class S3Vfs implements Vfs {
    private static final String UNFINISHED = ".tmp";

    record Listing(List<S3Object> objects, List<CommonPrefix> folders) {}

    /** @param bytes negative if the object does not exist */
    private record Head(String path, long bytes) {}

    private final S3Client client;
    private final S3Retries retries;
    private final S3Address root;
    private final Duration leaseLength;
    private volatile @Nullable S3Lease lease;
    /** The last object that was found. Callers check, measure and open a file in a row. */
    private volatile @Nullable Head lastHead;
    private final Map<String, NewFile> pending = new ConcurrentHashMap<>();

    /** @param root a prefix that is empty or ends with a slash */
    S3Vfs(S3Client client, S3Retries retries, S3Address root, Duration leaseLength) {
        this.client = client;
        this.retries = retries;
        this.root = root;
        this.leaseLength = leaseLength;
    }

    private S3Address address(String path) {
        return new S3Address(root.bucket(), root.key() + path);
    }

    /** Runs requests, and translates a permanent failure into that of a file system. */
    private static <T> T translated(Supplier<T> requests) {
        try {
            return requests.get();
        } catch (InputException e) {
            boolean isFull = Stream.<Throwable>iterate(e, Objects::nonNull, Throwable::getCause)
                    .anyMatch(cause -> cause instanceof AwsServiceException rejected
                            && S3RetryPolicy.meansFull(rejected));
            throw new NokvException(isFull ? FailureCode.NO_SPACE : FailureCode.IO_ERROR,
                    String.valueOf(e.getMessage()), e);
        }
    }

    private void requireLease() {
        S3Lease held = lease;
        if (held != null) {
            held.require();
        }
    }

    /** Lists one level of a folder completely. */
    static Listing list(S3Client client, S3Retries retries, S3Address folder) {
        Listing all = new Listing(new ArrayList<>(), new ArrayList<>());
        String next = null;
        do {
            String token = next;
            ListObjectsV2Response page = retries.run(folder, () -> {
                ListObjectsV2Response response = client.listObjectsV2(list -> list.bucket(folder.bucket())
                        .prefix(folder.key()).delimiter("/").continuationToken(token));
                // Pruning would take the parts of a missing backup for garbage.
                if (response.isTruncated() == null
                        || (response.isTruncated() && response.nextContinuationToken() == null)) {
                    throw new IOException("the response is not a complete listing page");
                }
                return response;
            });
            all.objects.addAll(page.contents());
            all.folders.addAll(page.commonPrefixes());
            next = page.isTruncated() ? page.nextContinuationToken() : null;
        } while (next != null);
        return all;
    }

    @Override
    public List<String> list(String directory) {
        S3Address folder = address(directory.isEmpty() ? "" : directory + "/");
        Listing listing = translated(() -> list(client, retries, folder));
        return Stream
                .concat(listing.objects.stream().map(S3Object::key), listing.folders.stream().map(CommonPrefix::prefix))
                .map(key -> key.substring(folder.key().length()).replace("/", "")).filter(name -> !name.isEmpty())
                .distinct().sorted().toList();
    }

    private Head head(String path) {
        Head head = lastHead;
        if (head == null || !head.path.equals(path) || head.bytes < 0) {
            S3Address object = address(path);
            head = new Head(path, translated(() -> retries.run(object, () -> {
                try {
                    return client.headObject(request -> request.bucket(object.bucket()).key(object.key()))
                            .contentLength();
                } catch (S3Exception e) {
                    if (e.statusCode() != HttpURLConnection.HTTP_NOT_FOUND) {
                        throw e;
                    }
                    return -1L;
                }
            })));
            lastHead = head;
        }
        return head;
    }

    @Override
    public boolean exists(String path) {
        return !path.endsWith(UNFINISHED) && head(path).bytes >= 0;
    }

    @Override
    public long size(String path) {
        long bytes = head(path).bytes;
        if (bytes < 0) {
            throw new NokvException(FailureCode.FILE_NOT_FOUND, address(path) + " does not exist");
        }
        return bytes;
    }

    @Override
    public VfsFile open(String path, Mode mode) {
        if (mode == Mode.READ) {
            return new StoredFile(address(path), size(path));
        }
        Invariant.check(mode == Mode.CREATE_NEW && path.endsWith(UNFINISHED), "objects are written once, and renamed");
        long thread = Thread.currentThread().threadId();
        // A thread writes one file at a time, so it has abandoned its previous one.
        pending.values().stream().filter(old -> old.thread == thread || old.path.equals(path))
                .forEach(old -> discardPending(old.path));
        String target = path.substring(0, path.length() - UNFINISHED.length());
        NewFile file = new NewFile(path, thread, new S3Upload(client, retries, address(target), this::requireLease));
        pending.put(path, file);
        return file;
    }

    private void discardPending(String path) {
        NewFile file = pending.remove(path);
        if (file != null) {
            file.upload.abort();
        }
    }

    @Override
    public void rename(String from, String to) {
        NewFile file = pending.get(from);
        if (file == null || !from.equals(to + UNFINISHED)) {
            throw new IllegalStateException("only a new file can be renamed, to its final name: " + from);
        }
        lastHead = null;
        translated(() -> {
            file.upload.commit();
            return to;
        });
        pending.remove(from);
    }

    @Override
    public void delete(String path) {
        if (pending.containsKey(path)) {
            discardPending(path);
            return;
        }
        lastHead = null;
        S3Address object = address(path);
        translated(() -> retries.run("delete", object, () -> {
            requireLease();
            return client.deleteObject(delete -> delete.bucket(object.bucket()).key(object.key()));
        }));
    }

    @Override
    public AutoCloseable lock(String path) {
        S3Lease held = translated(() -> S3Lease.acquire(client, retries, address(path + "/"), leaseLength));
        lease = held;
        lastHead = null;
        return () -> {
            try (held) {
                pending.keySet().forEach(this::discardPending);
            }
        };
    }

    /** Directories are the prefixes of keys. */
    @Override
    public void makeDirectories(String path) {}

    /** An object is durable when it appears. */
    @Override
    public void syncDir(String directory) {}

    @Override
    public void link(String from, String to) {
        throw new UnsupportedOperationException("buckets do not support hard links");
    }

    @Override
    public long freeBytes() {
        return Long.MAX_VALUE;
    }

    /** The operations that no object supports. */
    private interface ObjectFile extends VfsFile {
        @Override
        default void sync() {}

        @Override
        default void truncate(long size) {
            throw new UnsupportedOperationException("cannot change the size of an object");
        }

        @Override
        default void allocate(long size) {
            truncate(size);
        }

        @Override
        default void close() {}
    }

    /** An existing object. Each read is one request for a range. */
    private final class StoredFile implements ObjectFile {
        private final S3Address object;
        private final long size;

        StoredFile(S3Address object, long size) {
            this.object = object;
            this.size = size;
        }

        @Override
        public String path() {
            return object.toString();
        }

        @Override
        public int read(long offset, ByteBuffer into) {
            int count = Math.clamp(size - offset, 0, into.remaining());
            if (count > 0) {
                into.put(translated(() -> retries.run(object, () -> fetch(offset, count))));
            }
            return count;
        }

        private byte[] fetch(long offset, int count) throws IOException {
            try (ResponseInputStream<GetObjectResponse> body = client.getObject(get -> get.bucket(object.bucket())
                    .key(object.key()).range("bytes=" + offset + "-" + (offset + count - 1)))) {
                if (body.response().contentRange() == null) {
                    body.skipNBytes(offset); // The server has ignored the range.
                }
                byte[] bytes = new byte[count];
                int read = body.readNBytes(bytes, 0, count);
                if (read < count) {
                    throw new EOFException("the download ended after " + read + " of " + count + " bytes");
                }
                return bytes;
            }
        }

        @Override
        public int write(long offset, ByteBuffer from) {
            throw new UnsupportedOperationException("cannot change an object");
        }

        @Override
        public long size() {
            return size;
        }
    }

    private record NewFile(String path, long thread, S3Upload upload) implements ObjectFile {
        @Override
        public int read(long offset, ByteBuffer into) {
            throw new UnsupportedOperationException("cannot read an object before it is complete");
        }

        @Override
        public int write(long offset, ByteBuffer from) {
            Invariant.check(offset == upload.size(), "an object is written in order");
            byte[] bytes = new byte[from.remaining()];
            from.get(bytes);
            return translated(() -> {
                upload.write(bytes, 0, bytes.length);
                return bytes.length;
            });
        }

        @Override
        public long size() {
            return upload.size();
        }
    }
}
