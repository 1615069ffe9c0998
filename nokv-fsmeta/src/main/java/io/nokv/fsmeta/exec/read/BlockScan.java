package io.nokv.fsmeta.exec.read;

import io.nokv.base.codec.KeyValues;
import io.nokv.base.codec.Slice;
import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.EntryBlock;
import io.nokv.fsmeta.api.EntryBlock.Field;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView.EntryRange;
import io.nokv.fsmeta.api.Rows;
import io.nokv.fsmeta.exec.read.NamespaceReads.Found;
import io.nokv.fsmeta.exec.support.Limits;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.inode.DentryHead;
import io.nokv.fsmeta.record.inode.DentryRecord;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * Entries of a mount in (parent, name) order, side by side. Only what is asked for is decoded, where it lies; of directories
 * and hard-linked files, whose other attributes are in further rows, these are read together once a block is full.
 */
public final class BlockScan implements Rows<EntryBlock> {
    private static final int FIRST_BLOCK = 16;
    /** The times, and the link count, which a row stores after them. */
    private static final Set<Field> TIMES = EnumSet.of(Field.ATIME, Field.MTIME, Field.CTIME, Field.CREATED,
            Field.LINK_COUNT);
    private static final Set<Field> OWNERS = EnumSet.of(Field.MODE, Field.UID, Field.GID);

    private final NamespaceReads reads;
    private final MountScan scan;
    private final ScanMemory.Spare spare;
    private final Set<Field> wanted;
    /** As {@link EntryRange#wantedFrom}. */
    private final byte[] wantedFrom;
    private final byte[] wantedTo;
    /** How many wanted names the scan has met in a row: it takes no more at once, as their end may be near. */
    private int streak;
    /** Null when all entries are decoded. */
    private final DentrySieve sieve;
    private ScanMemory memory;
    private EntryBlock block;
    /** Columns of the block; one that it does not have leads nowhere. */
    private long[] parents;
    private long[] inodes;
    private long[] types;
    private long[] sizes;
    private long[] modes;
    private long[] uids;
    private long[] gids;
    private long[] links;
    private long[] atimes;
    private long[] mtimes;
    private long[] ctimes;
    private long[] births;
    private long[] versions;
    /** Whether anything is asked for that is not in the keys. */
    private final boolean values;
    private final boolean owners;
    private final boolean facts;
    private final boolean times;
    private final boolean attributes;
    private final boolean ofDirectories;
    private final DentryHead dentry = new DentryHead();
    private KeyValues rows;
    private final Slice name = new Slice();
    private final Slice value = new Slice();
    private final List<Found> further = new ArrayList<>();
    private final List<Integer> places = new ArrayList<>();
    private final BitSet linked = new BitSet(0);
    private int size = FIRST_BLOCK;
    private boolean ended;

    public BlockScan(NamespaceReads reads, EntryRange range, Set<Field> fields, ScanMemory.Spare spare) {
        this.spare = spare;
        this.wanted = fields;
        this.reads = reads;
        this.scan = EntryScan.dentries(reads, range);
        this.wantedFrom = range.wantedFrom() == null ? null : range.wantedFrom().bytes();
        this.wantedTo = range.wantedTo() == null ? null : range.wantedTo().bytes();
        if (wantedFrom != null) {
            scan.landAt(wantedFrom);
        }
        this.sieve = DentrySieve.of(range.wantedNumbers(), fields);
        this.values = fields.size() > 1 || !fields.contains(Field.PARENT);
        this.owners = fields.stream().anyMatch(OWNERS::contains);
        this.facts = fields.stream().anyMatch(Field::isFact);
        this.times = fields.stream().anyMatch(TIMES::contains);
        this.attributes = EntryBlock.needsAttributes(fields);
        this.ofDirectories = readsDirectories(fields);
        make(FIRST_BLOCK);
    }

    /** Returns whether some of the fields of a subdirectory are stored in the subdirectory's own group. */
    public static boolean readsDirectories(Set<Field> fields) {
        return fields.contains(Field.MTIME) || fields.contains(Field.CTIME) || fields.contains(Field.LINK_COUNT)
                || fields.contains(Field.VERSION);
    }

    /** Returns the entries of the last block whose attributes were read from an inode row. */
    public BitSet linked() {
        return linked;
    }

    private void make(int capacity) {
        memory = spare.take(wanted, capacity);
        block = memory.block();
        rows = memory.rows();
        parents = column(Field.PARENT);
        inodes = column(Field.INODE);
        types = column(Field.TYPE);
        sizes = column(Field.SIZE);
        modes = column(Field.MODE);
        uids = column(Field.UID);
        gids = column(Field.GID);
        links = column(Field.LINK_COUNT);
        atimes = column(Field.ATIME);
        mtimes = column(Field.MTIME);
        ctimes = column(Field.CTIME);
        births = column(Field.CREATED);
        versions = column(Field.VERSION);
    }

    private long[] column(Field field) {
        long[] numbers = block.numbers(field);
        return numbers == null ? memory.nowhere() : numbers;
    }

    @Override
    public EntryBlock next() {
        if (ended) {
            return null;
        }
        if (block.count() == size && size < Limits.BATCH) {
            size *= 2;
            if (size > memory.capacity()) {
                make(size);
            }
        }
        try {
            fill();
        } catch (NokvException e) {
            throw NamespaceException.of(e);
        }
        if (block.count() == 0) {
            close();
            return null;
        }
        return block;
    }

    private void fill() {
        block.clear();
        linked.clear();
        while (block.count() < size && scan.next()) {
            long parent = Inodes.directory(scan.group());
            scan.lendRest(name);
            scan.lendValue(value);
            block.add(name.array(), name.from(), name.to());
            read(block.count() - 1, parent, scan.version());
            if (wantedFrom == null && wantedTo == null) {
                rows.clear(size - block.count());
            } else if (skipsUnwanted()) {
                continue;
            } else {
                rows.clear(Math.min(size - block.count(), streak));
            }
            scan.take(rows);
            int first = block.count();
            block.addAll(rows);
            if (sieve != null && sieve.sift(rows, block, first)) {
                Arrays.fill(parents, first, block.count(), parent);
                for (int k = 0; k < sieve.count(); k++) {
                    readRow(sieve.place(k), first, parent);
                }
            } else {
                for (int i = 0; i < rows.count(); i++) {
                    readRow(i, first, parent);
                }
            }
        }
        if (!further.isEmpty()) {
            List<Entry> entries = EntryBatch.entries(reads, further);
            for (int e = 0; e < entries.size(); e++) {
                block.set(places.get(e), entries.get(e));
            }
            further.clear();
            places.clear();
        }
    }

    /** @param first where the block has the first of {@link #rows} */
    private void readRow(int row, int first, long parent) {
        value.set(rows.values(), rows.valueFrom()[row], rows.valueTo()[row]);
        read(first + row, parent, rows.versions()[row]);
    }

    /** Has the scan skip to the next names that are wanted, unless the present one is. */
    private boolean skipsUnwanted() {
        if (wantedFrom != null && compareName(wantedFrom) < 0) {
            scan.skipToLanding();
        } else if (wantedTo != null && compareName(wantedTo) >= 0) {
            scan.skipGroup();
        } else {
            streak = Math.min(2 * streak + 1, Limits.BATCH);
            return false;
        }
        streak = 0;
        return true;
    }

    private int compareName(byte[] other) {
        return Arrays.compareUnsigned(name.array(), name.from(), name.to(), other, 0, other.length);
    }

    /** Reads the numbers of the i-th entry from {@link #value}. */
    private void read(int i, long parent, long version) {
        parents[i] = parent;
        if (!values) {
            return;
        }
        if (!dentry.readWords(value, parent, attributes, times) && !dentry.read(value, parent, times)) {
            dentry.take(decoded(i, parent));
        }
        if (dentry.isRemote() ? attributes : ofDirectories && dentry.isDirectory()) {
            further.add(new Found(parent, block.name(i), decoded(i, parent), version));
            places.add(i);
            linked.set(i, dentry.isRemote());
        }
        inodes[i] = dentry.inode();
        types[i] = dentry.type();
        sizes[i] = dentry.size();
        if (facts && decoded(i, parent) instanceof DentryRecord.Embedded embedded) {
            block.setFacts(i, embedded.body().facts());
        }
        if (owners) {
            modes[i] = dentry.mode();
            uids[i] = dentry.uid();
            gids[i] = dentry.gid();
        }
        if (times) {
            atimes[i] = dentry.lacksAtime() ? EntryBlock.UNKNOWN_TIME : dentry.atimeNs();
            mtimes[i] = dentry.mtimeNs();
            ctimes[i] = dentry.ctimeNs();
            births[i] = dentry.createdNs();
            links[i] = Math.max(1, dentry.sourceLinks());
        }
        if (ofDirectories) {
            versions[i] = dentry.hasKeptVersion() && decoded(i, parent) instanceof DentryRecord.Embedded e
                    ? e.body().version(version)
                    : version;
        }
    }

    private DentryRecord decoded(int i, long parent) {
        return NamespaceReads.decoded(Keys.dentry(reads.mount, parent, block.name(i)), value.copy(),
                v -> DentryRecord.decode(v, parent));
    }

    @Override
    public void close() {
        if (!ended) {
            ended = true;
            spare.leave(memory);
        }
        scan.close();
    }
}
