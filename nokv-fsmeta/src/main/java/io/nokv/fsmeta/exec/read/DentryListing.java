package io.nokv.fsmeta.exec.read;

import io.nokv.base.codec.Bytes;
import io.nokv.base.tree.PathBounds;
import io.nokv.base.tree.PathListing;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.NamespaceView.EntryKey;
import io.nokv.fsmeta.exec.read.NamespaceReads.Found;
import io.nokv.fsmeta.exec.support.Limits;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The entries of one directory for the walks of {@link io.nokv.base.tree}. It holds one page of rows and no open scan. Pass it reads from
 * {@link TreeReadAhead} to read ahead. Not thread-safe.
 */
public final class DentryListing implements PathListing<DentryListing> {
    /** The first page of a walk that may stop early. Each further page is twice as large, up to {@link Limits#BATCH}. */
    private static final int SMALL_PAGE = 32;

    private final Supplier<NamespaceReads> reads;
    private final int firstPage;
    private final long directory;
    private final PathBounds bounds;
    /** Null for the root of the walk. */
    private final @Nullable DentryListing parent;
    private final @Nullable Found self;
    private final byte[] key;
    private byte @Nullable [] path;

    /** The name at which the next page starts; null after the last page. */
    private byte @Nullable [] from;
    private int pageSize;
    private List<Found> page = List.of();
    private @Nullable List<Entry> entries;
    private int at = -1;
    private boolean hasListed;

    private DentryListing(Supplier<NamespaceReads> reads, int firstPage, long directory, PathBounds bounds,
            @Nullable DentryListing parent, @Nullable Found self, byte[] key) {
        this.reads = reads;
        this.firstPage = firstPage;
        this.directory = directory;
        this.bounds = bounds;
        this.parent = parent;
        this.self = self;
        this.key = key;
        this.from = firstName(bounds.from());
        this.pageSize = firstPage;
    }

    /** Returns a listing for a caller that reads everything. Each page is read from the reads that {@code reads} returns at that time. */
    public static DentryListing whole(Supplier<NamespaceReads> reads, long directory) {
        return new DentryListing(reads, Limits.BATCH, directory, PathBounds.ALL, null, null, Bytes.EMPTY);
    }

    /** As {@link #whole}, without the names before {@code start}. */
    public static DentryListing rest(Supplier<NamespaceReads> reads, long directory, byte[] start) {
        return new DentryListing(reads, Limits.BATCH, directory, new PathBounds(start, null), null, null, Bytes.EMPTY);
    }

    /** Returns a listing that starts at the relative path {@code start}, for a caller that may stop early. */
    static DentryListing from(NamespaceReads reads, long directory, byte[] start) {
        return new DentryListing(() -> reads, SMALL_PAGE, directory, new PathBounds(start, null), null, null,
                Bytes.EMPTY);
    }

    /** Cuts a path after its first slash, so that a long path does not exceed the size of a key. No name is between the two. */
    private static byte[] firstName(byte[] path) {
        for (int i = 0; i < path.length; i++) {
            if (path[i] == '/') {
                return Arrays.copyOf(path, i + 1);
            }
        }
        return path;
    }

    @Override
    public Position advance() {
        if (at + 1 == page.size()) {
            if (from == null) {
                return Position.END;
            }
            DirectoryListing.Page read = DirectoryListing.from(reads.get(), directory, from, pageSize);
            page = read.dentries();
            entries = null;
            at = -1;
            from = read.more() ? Bytes.successor(page.getLast().name().bytes()) : null;
            pageSize = Math.min(2 * pageSize, Limits.BATCH);
            if (page.isEmpty()) {
                return Position.END;
            }
            hasListed = true;
        }
        return page.get(++at).isDirectory() ? Position.DIRECTORY : Position.FILE;
    }

    /** Moves to the next entry and returns it, for a caller that lists only this directory. Returns null at the end. */
    public @Nullable Found next() {
        return advance() == Position.END ? null : dentry();
    }

    /** Returns the current entry as it is stored. */
    public Found dentry() {
        return page.get(at);
    }

    /** Returns the current entry with all its attributes. One read fetches those of the whole page. */
    public Entry entry() {
        if (entries == null) {
            entries = EntryBatch.entries(reads.get(), page);
        }
        return entries.get(at);
    }

    /** Returns the entry of the listed directory, or null for the root of the walk. */
    public @Nullable Found self() {
        return self;
    }

    /** Returns whether a finished listing has shown that its directory is empty. */
    boolean wasEmpty() {
        return !hasListed && bounds.from().length == 0;
    }

    /** Returns the path of the listed directory from the root of the walk, with a slash at its end. That of the root is empty. */
    byte[] path() {
        if (path == null) {
            Deque<byte[]> parts = new ArrayDeque<>();
            int length = 0;
            for (DentryListing above = this; above != null; above = above.path == null ? above.parent : null) {
                parts.push(above.path == null ? above.key : above.path);
                length += parts.element().length;
            }
            path = new byte[length];
            length = 0;
            for (byte[] part : parts) {
                System.arraycopy(part, 0, path, length, part.length);
                length += part.length;
            }
        }
        return path;
    }

    /** Returns the path of the current entry from the root of the walk. */
    byte[] entryPath() {
        return Bytes.concat(path(), dentry().name().bytes());
    }

    /** Drops the path, because the paths of all levels together grow with the square of the depth. */
    @Override
    public void suspend() {
        path = null;
    }

    @Override
    public void close() {
        page = List.of();
        entries = null;
    }

    @Override
    public @Nullable DentryListing subdirectory() {
        return below(dentry());
    }

    private @Nullable DentryListing below(Found subdirectory) {
        byte[] name = subdirectory.name().bytes();
        byte[] childKey = PathBounds.key(name, 0, name.length);
        PathBounds inside = bounds.below(childKey);
        return inside == null
                ? null
                : new DentryListing(reads, firstPage, subdirectory.inode(), inside, this, subdirectory, childKey);
    }

    @Override
    public List<DentryListing> subdirectories(List<byte[]> names) {
        List<DentryListing> found = new ArrayList<>();
        for (Found dentry : EntryBatch.dentries(reads.get(),
                names.stream().map(name -> new EntryKey(directory, FileName.of(name))).toList())) {
            if (dentry != null && dentry.isDirectory()) {
                found.add(Objects.requireNonNull(below(dentry), "an earlier name has paths within the bounds"));
            }
        }
        return found;
    }

    @Override
    public long directory() {
        return directory;
    }

    @Override
    public PathBounds bounds() {
        return bounds;
    }

    @Override
    public byte[] key() {
        return key;
    }

    @Override
    public int compareName(byte[] other) {
        return Arrays.compareUnsigned(dentry().name().bytes(), other);
    }
}
