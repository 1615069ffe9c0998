package io.nokv.load.bucket;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.base.spill.TemporarySpace;
import io.nokv.fsmeta.api.Import;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.ScanStatus;
import io.nokv.fsmeta.api.SourceHealth;
import io.nokv.load.input.InputException;
import io.nokv.load.list.ObjectKeys;
import io.nokv.load.list.PathList;
import io.nokv.load.list.Rejection;
import io.nokv.load.posix.FileSystems;
import io.nokv.load.tree.LoadCounters;
import io.nokv.load.tree.LoadOptions;
import io.nokv.load.tree.LossCheck;
import io.nokv.load.tree.PathEntry;
import io.nokv.load.tree.ScanOrigin;
import io.nokv.load.tree.ScanRecord;
import io.nokv.load.tree.TargetDirectory;
import io.nokv.load.tree.TreeWriter;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Makes a directory match the objects below a prefix. The listing is written in chunks, and after each one the last key is stored as a
 * checkpoint, from which the same command continues. A later import that deletes needs the whole listing, and writes it as one chunk.
 */
public final class BucketImport {
    private static final int BATCHES_PER_CHUNK = 100;

    private final ObjectEntries objects;
    private final S3Address source;
    private final Namespace namespace;
    private final LoadOptions options;
    private final LoadCounters counters;
    private final TemporarySpace scratch;
    private final Consumer<Rejection> rejects;
    private final Consumer<String> notices;

    private ScanOrigin origin;
    /** Not {@code NONE} only in the dry run that precedes an import. */
    private LossCheck lossCheck = LossCheck.NONE;
    private long rejected;
    private boolean isFirst;
    private boolean isResumed;
    private byte[] previous = new byte[0];
    /** The earliest key that a later one may need as a directory: "a" while "a-b" and "a/c" are listed. */
    private byte[] openFile = new byte[0];
    private boolean sorted = true;

    public BucketImport(ObjectEntries objects, Namespace namespace, LoadOptions options,
            LoadCounters counters, TemporarySpace scratch, Consumer<Rejection> rejects) {
        this.objects = objects;
        this.source = objects.source();
        this.namespace = namespace;
        this.options = options;
        this.counters = counters;
        this.scratch = scratch;
        this.rejects = rejects;
        this.notices = objects.notices();
        this.origin = ScanOrigin.of(source.toString());
    }

    /** Sets the facts by which the server recognizes the bucket. Without them, it has only the address. */
    public BucketImport withOrigin(ScanOrigin value) {
        origin = value;
        return this;
    }

    /** Runs the import, and returns the number of keys that were rejected, including those before the checkpoint. */
    public long run(String mount, byte[] path) {
        TargetDirectory existing = TargetDirectory.existing(namespace, mount, path, true);
        ScanStatus.Owners owners = newScan(existing).preview();
        boolean isGuarded = options.deletesByDefault() && lossCheck == LossCheck.NONE;
        // The first import of a source has nothing to delete, and so can be written in chunks.
        isFirst = isGuarded && owners.joint().isEmpty() && (owners.own() == 0 || isUnfinished(owners, mount, existing));
        String startAfter = checkpoint(existing.progress());
        try (ParallelListing listing = objects.list(startAfter)) {
            List<BucketListing.Item> first = listing.next();
            if (startAfter == null && first == null && !source.key().isEmpty()) {
                throw new InputException("there is no object below " + source + "; check the prefix");
            } else if (startAfter == null && first == null && isGuarded) {
                existing.requireNoEntriesOf(owners, source.toString(), List.of());
            }
            if (isGuarded && !isFirst && owners.history().hasAccumulated()) {
                BucketImport rehearsal = new BucketImport(objects, namespace, options.asDryRun(), new LoadCounters(),
                        scratch, _ -> {}).withOrigin(origin);
                rehearsal.lossCheck = LossCheck.ALL;
                rehearsal.run(mount, path);
            }
            return copy(first, listing, mount, path);
        }
    }

    /** Returns whether the source has a checkpoint, and none of its imports has finished. */
    private boolean isUnfinished(ScanStatus.Owners owners, String mount, TargetDirectory target) {
        return target.progress() != null && namespace.sources().imports(mount, 0).stream()
                .anyMatch(each -> each.number() == owners.own() && each.coverage().startedAtMillis() == 0);
    }

    private boolean deletes() {
        return options.delete() && !isFirst;
    }

    private ScanRecord newScan(TargetDirectory target) {
        ScanRecord scan = target.scanWith(namespace,
                new ScanRecord.Settings(origin, Import.Kind.IMPORT, options, true, notices));
        scan.kept().setImported(ObjectEntries.ATTRIBUTES);
        scan.setLossCheck(lossCheck);
        return scan;
    }

    private long copy(@Nullable List<BucketListing.Item> first, ParallelListing listing, String mount, byte[] path) {
        TargetDirectory target = TargetDirectory.existing(namespace, mount, path, options.dryRun());
        ScanRecord scan = newScan(target);
        scan.begin();
        PathList chunk = newChunk();
        try {
            for (List<BucketListing.Item> page = first; page != null; page = listing.next()) {
                Iterator<PathEntry> entries = objects.of(page).iterator();
                for (BucketListing.Item object : page) {
                    byte[] key = objects.relativeKey(object);
                    if (mayCutBefore(key) && chunk.size() >= (long) BATCHES_PER_CHUNK * options.batch()) {
                        write(chunk, target, mount);
                        target.setProgress(
                                checkpointPrefix() + rejected + "\n" + source.key() + new String(previous, UTF_8));
                        chunk = newChunk();
                    }
                    previous = key;
                    ObjectKeys.add(chunk, mount, key, entries.next());
                    counters.read.increment();
                }
            }
            write(chunk, target, mount);
        } finally {
            chunk.close();
        }
        target.publish(null);
        scan.coverage().setOmitted(rejected, isResumed ? Import.Coverage.UNKNOWN : listing.noncurrentBytes());
        scan.finish(isResumed ? Import.Coverage.UNKNOWN : counters.read.sum(),
                options.delete() && !isResumed,
                FileSystems.Space.UNKNOWN, SourceHealth.AccessTimes.NOT_MAINTAINED);
        return rejected;
    }

    private String checkpointPrefix() {
        return "import " + source + "\n";
    }

    /** Returns the last key that an interrupted import of the same source has written, or null. */
    private @Nullable String checkpoint(@Nullable String progress) {
        if (progress == null || !progress.startsWith(checkpointPrefix()) || deletes()) {
            return null;
        }
        String[] parts = progress.substring(checkpointPrefix().length()).split("\n", 2);
        if (parts.length != 2 || !parts[0].matches("\\d{1,18}")) {
            return null;
        }
        rejected = Long.parseLong(parts[0]);
        isResumed = true;
        notices.accept("resuming an interrupted import after the key " + parts[1]
                + (rejected == 0 ? "" : "; it had rejected " + rejected + " keys"));
        return parts[1];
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
        return sorted && !deletes() && !options.dryRun();
    }

    private PathList newChunk() {
        return new PathList(scratch, PathList.SORT_BYTES, rejection -> {
            rejected++;
            rejects.accept(rejection);
        });
    }

    private void write(PathList chunk, TargetDirectory target, String mount) {
        try (chunk;
                TreeWriter writer = new TreeWriter(namespace, target, deletes() ? options : options.withoutDelete(),
                        chunk, counters)) {
            chunk.setHasObjectKeys();
            chunk.check();
            chunk.read(mount, entry -> {
                entry.listsXattrs = objects.hasDetails();
                writer.accept(entry);
            });
            writer.finish();
        }
    }
}
