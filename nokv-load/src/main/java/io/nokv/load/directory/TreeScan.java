package io.nokv.load.directory;

import static java.util.Objects.requireNonNull;

import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.api.EntryDigest;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.SourceFacts;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.load.posix.FileStatus;
import io.nokv.load.posix.Posix;
import io.nokv.load.posix.PosixException;
import io.nokv.load.tree.EntryField;
import io.nokv.load.tree.PathEntry;
import io.nokv.load.tree.TreePaths;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads a local tree with many threads, and returns its entries depth first, with the names of each directory in byte order. Each thread has at most one
 * directory open. One thread consumes the entries.
 */
final class TreeScan implements AutoCloseable {
    /** A directory with more names is read by several threads. */
    private static final int NAMES_PER_READ = 64;
    /** The names of a larger directory are listed by the consumer, so that only one such list is being built at a time. */
    static final long MAX_NAME_BYTES_AHEAD = 1 << 20;
    private static final int ITEM_BYTES = 500;
    private static final int SETTLED_BYTES = 200;
    /** The digest of a directory needs all its entries in memory, so a larger directory has none. */
    private static final int MAX_DIGEST_NAMES = 1 << 17;

    /** A name of a directory, and what became of it. */
    sealed interface Item {}

    /** An entry. For a directory, {@code isEntered} says whether its entries follow, and {@code failure} why they cannot. */
    record Found(FileStatus status, PathEntry entry, boolean isEntered,
            @Nullable PosixException failure) implements Item {}

    /** A file whose entry is probably stored already. {@link LocalEntries#ofSettled} creates the entry if the digest of its directory differs. */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    record Settled(byte[] path, FileStatus status, byte @Nullable [] target, long digest) implements Item {}

    /** A name whose status cannot be read, or an excluded one if there is no failure. */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    record Skipped(byte[] path, @Nullable PosixException failure) implements Item {}

    /** An item, and the read that lists it if it is a directory to enter. */
    private record Scanned(Item item, ReadAhead<Part>.@Nullable Read listing) {}

    /**
     * Consecutive names of a directory.
     *
     * @param rest the reads of the names that follow; null if the directory was too large to be listed ahead
     * @param failure why the directory cannot be listed, or null
     */
    private record Part(List<Scanned> items, @Nullable List<ReadAhead<Part>.Read> rest,
            @Nullable PosixException failure, long bytes) implements ReadAhead.Result {}

    /** A directory on the way to the current entry. */
    private static final class Level {
        private Iterator<Scanned> items;
        private final Deque<ReadAhead<Part>.Read> rest;

        Level(List<Scanned> items, List<ReadAhead<Part>.Read> rest) {
            this.items = items.iterator();
            this.rest = new ArrayDeque<>(rest);
        }
    }

    private final ImportOptions options;
    private final LocalEntries entries;
    private final Posix own;
    private final ReadAhead<Part> reads;
    private final Deque<Level> levels = new ArrayDeque<>();

    /**
     * Lists the top directory.
     *
     * @param entry the entry of the top directory, which receives its digest
     * @param device the device of the top directory
     * @throws PosixException if it cannot be listed
     */
    TreeScan(ImportOptions options, LocalEntries entries, Posix own, ScanThreads threads, PathEntry entry,
            long device) {
        this.options = options;
        this.entries = entries;
        this.own = own;
        this.reads = new ReadAhead<>(threads);
        Part top = list(own, new byte[0], device, null, Long.MAX_VALUE);
        if (top.failure != null) {
            throw top.failure;
        }
        push(top, entry);
    }

    private boolean hasDigest(int names) {
        return entries.hasDigests() && names <= MAX_DIGEST_NAMES;
    }

    /** Continues with the entries of a directory. If it can have a digest, they are all read first. */
    private void push(Part first, PathEntry directory) {
        List<ReadAhead<Part>.Read> rest = requireNonNull(first.rest);
        if (!hasDigest(rest.size() * NAMES_PER_READ)) {
            levels.push(new Level(first.items, rest));
            return;
        }
        List<Scanned> items = new ArrayList<>(first.items);
        rest.forEach(read -> items.addAll(reads.take(read, own).items));
        levels.push(new Level(items, List.of()));
        directory.digest = digestOf(items);
    }

    private static PathEntry.@Nullable Digest digestOf(List<Scanned> items) {
        long count = 0;
        long sum = 0;
        for (Scanned each : items) {
            if (each.item instanceof Settled file) {
                sum += file.digest;
                count++;
            } else if (each.item instanceof Found found && found.entry.isDirectory()) {
                sum += EntryDigest.ofDirectory(TreePaths.lastName(found.entry.path).bytes());
                count++;
            } else if (!(each.item instanceof Skipped skipped && skipped.failure == null)) {
                return null;
            }
        }
        return new PathEntry.Digest(count, sum);
    }

    /** Returns whether the top directory has no entries. Call it before {@link #next}. */
    boolean isEmpty() {
        return !levels.element().items.hasNext() && levels.element().rest.isEmpty();
    }

    /** Returns the next item, or null at the end. */
    @Nullable
    Item next() {
        while (!levels.isEmpty()) {
            Level level = levels.element();
            if (level.items.hasNext()) {
                Scanned next = level.items.next();
                return next.listing != null && next.item instanceof Found found
                        ? enter(found, next.listing)
                        : next.item;
            } else if (level.rest.isEmpty()) {
                levels.pop();
            } else {
                level.items = reads.take(level.rest.pop(), own).items.iterator();
            }
        }
        return null;
    }

    private Found enter(Found directory, ReadAhead<Part>.Read listing) {
        Part first = reads.take(listing, own);
        if (first.rest == null) {
            first = list(own, directory, Long.MAX_VALUE);
        }
        if (first.failure == null) {
            push(first, directory.entry);
            // A directory may be readable without being searchable.
            boolean isDenied = first.items.stream().anyMatch(each -> each.item instanceof Skipped skipped
                    && skipped.failure != null && skipped.failure.isDenied());
            directory.entry.scanState = isDenied ? SourceFacts.ScanState.UNREAD : SourceFacts.ScanState.READ;
        }
        return new Found(directory.status, directory.entry, first.failure == null, first.failure);
    }

    private Posix.Directory open(Posix posix, byte[] path) {
        return posix.openDirectory(entries.localPath(path), path.length == 0);
    }

    private Part list(Posix posix, Found directory, long maxNameBytes) {
        return list(posix, directory.entry.path, directory.status.device(),
                directory.entry.get(EntryField.MOUNT_POINT, 0) == 0 ? null : directory.status, maxNameBytes);
    }

    private Part list(Posix posix, byte[] path, long ownDevice, @Nullable FileStatus mountPoint, long maxNameBytes) {
        try (Posix.Directory directory = open(posix, path)) {
            if (mountPoint != null) {
                directory.requireSame(mountPoint);
            }
            List<byte[]> names = directory.names(maxNameBytes);
            if (names == null) {
                return new Part(List.of(), null, null, 0);
            }
            List<ReadAhead<Part>.Read> rest = new ArrayList<>();
            long bytes = 0;
            for (int from = NAMES_PER_READ; from < names.size(); from += NAMES_PER_READ) {
                List<byte[]> some = List.copyOf(names.subList(from, Math.min(names.size(), from + NAMES_PER_READ)));
                // No name starts with a NUL, so the reads for a digest precede those of the subdirectories.
                byte[] position = hasDigest((names.size() - 1) / NAMES_PER_READ * NAMES_PER_READ)
                        ? Bytes.concat(new byte[1], some.getFirst())
                        : some.getFirst();
                rest.add(
                        reads.new Read(TreePaths.join(path, position), false,
                                other -> read(other, path, some, ownDevice)));
                bytes += path.length;
                for (byte[] name : some) {
                    bytes += Posix.NAME_OVERHEAD_BYTES + name.length;
                }
            }
            reads.add(rest);
            Part first = read(directory, path, names.subList(0, Math.min(names.size(), NAMES_PER_READ)), ownDevice);
            return new Part(first.items, rest, null, first.bytes + bytes);
        } catch (PosixException e) {
            return new Part(List.of(), List.of(), e, ITEM_BYTES);
        }
    }

    private Part read(Posix posix, byte[] path, List<byte[]> names, long parentDevice) {
        try (Posix.Directory directory = open(posix, path)) {
            return read(directory, path, names, parentDevice);
        } catch (PosixException e) {
            return new Part(names.stream().map(name -> new Scanned(new Skipped(TreePaths.join(path, name), e), null))
                    .toList(), List.of(), null, (long) names.size() * (ITEM_BYTES + path.length));
        }
    }

    private Part read(Posix.Directory directory, byte[] parent, List<byte[]> names, long parentDevice) {
        List<Scanned> items = new ArrayList<>(names.size());
        List<ReadAhead<Part>.Read> listings = new ArrayList<>();
        long bytes = ITEM_BYTES;
        for (byte[] name : names) {
            byte[] path = TreePaths.join(parent, name);
            Item item = read(directory, path, name, parentDevice);
            ReadAhead<Part>.Read listing = null;
            if (item instanceof Found found) {
                bytes += extraBytes(found.entry);
                if (entries.enters(found.status, parentDevice)) {
                    listing = reads.new Read(path, true, posix -> list(posix, found, MAX_NAME_BYTES_AHEAD));
                    listings.add(listing);
                }
            }
            items.add(new Scanned(item, listing));
            bytes += (item instanceof Settled ? SETTLED_BYTES : ITEM_BYTES) + path.length;
        }
        if (!listings.isEmpty()) {
            reads.add(listings);
        }
        return new Part(items, List.of(), null, bytes);
    }

    private Item read(Posix.Directory directory, byte[] path, byte[] name, long parentDevice) {
        if (options.excludes(path, null)) {
            return new Skipped(path, null);
        }
        try {
            FileStatus status = entries.status(directory, name);
            if (entries.isSettled(status)) {
                return new Settled(path, status, status.type() == FileType.SYMLINK ? directory.readLink(name) : null,
                        entries.digest(name, status));
            }
            PathReader.Found found = entries.read(directory, path, name, parentDevice, status);
            return found == null ? new Skipped(path, null) : new Found(found.status(), found.entry(), false, null);
        } catch (PosixException e) {
            return new Skipped(path, e);
        }
    }

    private static long extraBytes(PathEntry entry) {
        long bytes = (entry.target == null ? 0L : entry.target.length)
                + (entry.content == null ? 0 : entry.content.location().length());
        for (Xattr xattr : entry.xattrs) {
            bytes += Posix.NAME_OVERHEAD_BYTES + xattr.name().length() + xattr.value().length;
        }
        return bytes;
    }

    @Override
    public void close() {
        reads.close();
    }
}
