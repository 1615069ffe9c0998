package io.nokv.load.list;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.base.spill.ExternalSorter;
import io.nokv.fsmeta.api.NamespaceLimits;
import io.nokv.load.input.InputException;
import io.nokv.load.tree.EntryField;
import io.nokv.load.tree.PathEntry;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/** Finds the entries that share a device and an inode number, by sorting them on disk. Only the names of one file are in memory at a time. */
final class HardLinks implements AutoCloseable {
    private static final Comparator<PathEntry> TREE_ORDER = Comparator.comparing(HardLinks::key,
            Arrays::compareUnsigned);

    private final ExternalSorter byInode;
    private final Consumer<PathEntry> output;
    private final Function<PathEntry, String> places;
    private final ByteWriter buffer = new ByteWriter();

    /** @param output receives each entry, with {@link PathEntry#linkTo} set for all names of a file but the first in tree order */
    HardLinks(ExternalSorter byInode, Consumer<PathEntry> output, Function<PathEntry, String> places) {
        this.byInode = byInode;
        this.output = output;
        this.places = places;
    }

    private static byte[] key(PathEntry entry) {
        ByteWriter key = new ByteWriter();
        EntryCodec.encodeKey(entry, key);
        return key.toBytes();
    }

    void add(PathEntry entry, byte[] device) {
        long inode = entry.get(EntryField.INODE, 0);
        if (inode == 0 || entry.isDirectory()) {
            output.accept(entry);
            return;
        }
        PathEntry stored = entry;
        if (entry.get(EntryField.LINK_COUNT, 2) < 2) {
            // A file with one name is complete. Only a stub is sorted, to detect a reuse of its number.
            output.accept(entry);
            stored = new PathEntry();
            stored.source = entry.source;
            stored.line = entry.line;
            stored.set(EntryField.LINK_COUNT, 1);
        }
        buffer.reset();
        int keyLength = buffer.u32(entry.mount).u64(inode).raw(device).size();
        EntryCodec.encodeFields(stored, buffer.bytes(key(stored)));
        byInode.add(buffer.array(), keyLength, buffer.size());
    }

    /** @throws InputException if entries with one inode number contradict each other */
    void finish() {
        List<PathEntry> names = new ArrayList<>();
        byte[] inode = new byte[0];
        for (ExternalSorter.Cursor cursor = byInode.cursor(); cursor.next();) {
            if (!Arrays.equals(inode, cursor.key())) {
                emit(names);
                inode = cursor.key();
            }
            ByteReader in = new ByteReader(cursor.value());
            PathEntry entry = EntryCodec.decode(in.bytes(), in);
            if (!names.isEmpty() && contradicts(names.getFirst(), entry)) {
                // The check of the tree reports that this path appears twice.
                output.accept(entry);
                continue;
            }
            if (!names.isEmpty()) {
                join(names.getFirst(), entry, names.size());
            }
            names.add(entry);
        }
        emit(names);
        close();
    }

    private static boolean contradicts(PathEntry first, PathEntry entry) {
        return entry.path.length > 0 && Arrays.equals(first.path, entry.path) && !first.absorb(entry);
    }

    private void join(PathEntry first, PathEntry entry, int namesBefore) {
        long limit = Math.min(first.get(EntryField.LINK_COUNT, Long.MAX_VALUE),
                entry.get(EntryField.LINK_COUNT, Long.MAX_VALUE));
        String problem = null;
        if (namesBefore >= limit) {
            problem = "has more hard links than its \"link_count\"";
        } else if (namesBefore >= NamespaceLimits.MAX_LINKS) {
            problem = "has more than " + NamespaceLimits.MAX_LINKS + " hard links";
        } else if (!first.absorb(entry)) {
            problem = "has different attributes in an earlier line";
        }
        if (problem != null) {
            throw new InputException(places.apply(entry) + ": the inode of " + places.apply(first) + " " + problem
                    + "; rows with the same \"inode\" are hard links, so omit that column if the files are distinct");
        }
        entry.xattrs = List.of();
    }

    private void emit(List<PathEntry> names) {
        if (!names.isEmpty() && names.getFirst().get(EntryField.LINK_COUNT, 2) > 1) {
            PathEntry merged = names.getFirst();
            byte[] primary = names.stream().min(TREE_ORDER).orElseThrow().path;
            for (PathEntry name : names) {
                name.absorb(merged);
                name.set(EntryField.LINK_COUNT, names.size());
                name.linkTo = Arrays.equals(name.path, primary) ? null : primary;
                output.accept(name);
            }
        }
        names.clear();
    }

    @Override
    public void close() {
        byInode.close();
    }
}
