package io.nokv.server.s3;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.base.spill.TemporarySpace;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.load.input.InputException;
import io.nokv.load.list.ObjectKeys;
import io.nokv.load.list.PathEntry;
import io.nokv.load.list.PathField;
import io.nokv.load.list.PathList;
import io.nokv.load.list.Rejection;
import io.nokv.server.load.LoadCounters;
import io.nokv.server.load.LoadOptions;
import io.nokv.server.load.TargetDirectory;
import io.nokv.server.load.TreeMerge;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.S3Object;

/**
 * Makes a directory match the objects below a prefix. The listing is written in chunks, and after each one the last key is stored as a
 * checkpoint, from which the same command continues. An import that deletes needs the whole listing, and writes it as one chunk.
 */
public final class BucketImport {
    private static final XattrName ETAG = XattrName.of("user.etag");
    private static final XattrName STORAGE_CLASS = XattrName.of("user.storage_class");
    private static final int BATCHES_PER_CHUNK = 100;

    private final S3Connection s3;
    private final S3Address source;
    private final Namespace namespace;
    private final LoadOptions options;
    private final LoadCounters counters;
    private final TemporarySpace scratch;
    private final Consumer<Rejection> rejects;
    private final Consumer<String> notices;

    private long rejected;
    private byte[] previous = new byte[0];
    /** The earliest key that a later one may need as a directory: "a" while "a-b" and "a/c" are listed. */
    private byte[] openFile = new byte[0];
    private boolean sorted = true;

    public BucketImport(S3Connection s3, S3Address source, Namespace namespace, LoadOptions options,
            LoadCounters counters, TemporarySpace scratch, Consumer<Rejection> rejects, Consumer<String> notices) {
        this.s3 = s3;
        this.source = source.asFolder();
        this.namespace = namespace;
        this.options = options;
        this.counters = counters;
        this.scratch = scratch;
        this.rejects = rejects;
        this.notices = notices;
    }

    /** Runs the import, and returns the number of keys that were rejected, including those before the checkpoint. */
    public long run(String mount, byte[] path) {
        String startAfter = checkpoint(TargetDirectory.existing(namespace, mount, path, true).progress());
        ListObjectsV2Response page = s3.list(source, startAfter, null);
        if (startAfter == null && page.contents().isEmpty() && nextToken(page) == null && !source.key().isEmpty()) {
            throw new InputException("there is no object below " + source + "; check the prefix");
        }
        TargetDirectory target = TargetDirectory.existing(namespace, mount, path, options.dryRun());
        PathList chunk = newChunk();
        try {
            while (true) {
                for (S3Object object : page.contents()) {
                    byte[] key = relativeKey(object);
                    if (mayCutBefore(key) && chunk.size() >= (long) BATCHES_PER_CHUNK * options.batch()) {
                        write(chunk, target, mount);
                        target.setProgress(
                                checkpointPrefix() + rejected + "\n" + source.key() + new String(previous, UTF_8));
                        chunk = newChunk();
                    }
                    previous = key;
                    ObjectKeys.add(chunk, mount, key, entry(object));
                    counters.read.increment();
                }
                String token = nextToken(page);
                if (token == null) {
                    break;
                }
                page = s3.list(source, null, token);
            }
            write(chunk, target, mount);
        } finally {
            chunk.close();
        }
        target.publish(null);
        return rejected;
    }

    private @Nullable String nextToken(ListObjectsV2Response page) {
        boolean truncated = page.isTruncated();
        if (truncated && (page.nextContinuationToken() == null || page.nextContinuationToken().isEmpty())) {
            throw new InputException("the listing of " + source + " is incomplete and has no continuation token;"
                    + " the server must support ListObjectsV2");
        }
        return truncated ? page.nextContinuationToken() : null;
    }

    private String checkpointPrefix() {
        return "import " + source + "\n";
    }

    /** Returns the last key that an interrupted import of the same source has written, or null. */
    private @Nullable String checkpoint(@Nullable String progress) {
        if (progress == null || !progress.startsWith(checkpointPrefix()) || options.delete()) {
            return null;
        }
        String[] parts = progress.substring(checkpointPrefix().length()).split("\n", 2);
        if (parts.length != 2 || !parts[0].matches("\\d{1,18}")) {
            return null;
        }
        rejected = Long.parseLong(parts[0]);
        notices.accept("resuming an interrupted import after the key " + parts[1]
                + (rejected == 0 ? "" : "; it had rejected " + rejected + " keys"));
        return parts[1];
    }

    private byte[] relativeKey(S3Object object) {
        if (!object.key().startsWith(source.key())) {
            throw new InputException(
                    "the S3 server's listing of " + source + " contains the key " + object.key()
                            + ", which is outside the requested prefix");
        }
        return object.key().substring(source.key().length()).getBytes(UTF_8);
    }

    /** A chunk must not end between a file and a key below it, because their conflict is found within one chunk. */
    private boolean mayCutBefore(byte[] key) {
        sorted &= Arrays.compareUnsigned(previous, key) <= 0;
        int length = openFile.length;
        if (length > 0 && key.length > length && (key[length] & 0xFF) <= '/'
                && Arrays.equals(key, 0, length, openFile, 0, length)) {
            return false;
        }
        openFile = key;
        return sorted && !options.delete() && !options.dryRun();
    }

    private PathEntry entry(S3Object object) {
        PathEntry entry = new PathEntry();
        if (object.size() != null) {
            entry.set(PathField.SIZE, object.size());
        }
        if (object.lastModified() != null) {
            entry.set(PathField.MTIME, Instant.EPOCH.until(object.lastModified(), ChronoUnit.NANOS));
        }
        List<Xattr> xattrs = new ArrayList<>();
        if (object.eTag() != null) {
            // An S3 Inventory has the ETag without quotes.
            xattrs.add(new Xattr(ETAG, object.eTag().replace("\"", "").getBytes(UTF_8)));
        }
        if (object.storageClassAsString() != null) {
            xattrs.add(new Xattr(STORAGE_CLASS, object.storageClassAsString().getBytes(UTF_8)));
        }
        entry.xattrs = xattrs;
        entry.content = Content.ofLocation(0, "s3://" + source.bucket() + "/" + object.key())
                .withChecksum(object.eTag() == null ? "" : object.eTag().replace("\"", ""));
        return entry;
    }

    private PathList newChunk() {
        return new PathList(scratch, PathList.SORT_BYTES, rejection -> {
            rejected++;
            rejects.accept(rejection);
        });
    }

    private void write(PathList chunk, TargetDirectory target, String mount) {
        try (chunk; TreeMerge merge = new TreeMerge(namespace, target, options, chunk, counters)) {
            chunk.check();
            chunk.read(mount, merge);
            merge.finish();
        }
    }
}
