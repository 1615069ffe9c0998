package io.nokv.fsmeta.exec.snapshot;

import io.nokv.base.codec.ByteWriter;
import io.nokv.base.codec.Bytes;
import io.nokv.base.tree.Ancestors;
import io.nokv.base.tree.Memo;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.NamespaceView.EntryKey;
import io.nokv.fsmeta.api.NamespaceView.TreeEntry;
import io.nokv.fsmeta.exec.read.DentryListing;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.read.NamespaceReads.Found;
import io.nokv.fsmeta.exec.read.NamespaceReads.FoundInode;
import io.nokv.fsmeta.exec.read.SiblingRows;
import io.nokv.fsmeta.exec.read.SubtreeEntries;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.record.inode.DentryRecord;
import io.nokv.fsmeta.record.inode.InodeBody;
import io.nokv.fsmeta.record.inode.InodeRecord;
import io.nokv.fsmeta.txn.RowCache;
import io.nokv.fsmeta.txn.View;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongFunction;
import java.util.stream.LongStream;

/** A directory with everything below at one version, asked about single inodes. Not thread-safe. */
public final class TreeSide {
    private static final long MAX_PATHS_BYTES = 10 << 20;
    private static final int ARRAY_BYTES = 16;
    private static final long NO_TOP = Long.MIN_VALUE;
    /** The path of a directory elsewhere. */
    private static final byte[] ELSEWHERE = {'/'};

    /**
     * A name in the tree.
     *
     * @param parent 0 for the directory itself, which has no name in its tree
     * @param path relative to the directory
     */
    public record Place(long parent, FileName name, byte[] path) {
        static final Place TOP = new Place(0, null, Bytes.EMPTY);

        public EntryKey key() {
            return new EntryKey(parent, name);
        }
    }

    /**
     * An inode of the tree.
     *
     * @param places all of its names in the tree, by parent and name; not empty
     * @param links how many names it has anywhere; 1 for a directory
     * @param version of the row that has {@code body}
     */
    public record State(List<Place> places, long links, InodeBody body, long version) {}

    public final NamespaceReads reads;
    private final long top;
    private final boolean isDirectory;
    /** Of directories, as far as they were asked for. */
    private final Memo<byte[]> paths = Memo.bounded(MAX_PATHS_BYTES, path -> ARRAY_BYTES + path.length);

    /** NOT_FOUND, NOT_A_DIRECTORY. */
    public TreeSide(NamespaceReads reads, long top) {
        this(reads, top, true);
    }

    private TreeSide(NamespaceReads reads, long top, boolean isDirectory) {
        this.reads = reads;
        this.top = top;
        this.isDirectory = isDirectory;
        requireReadable();
    }

    /** Returns the tree of a directory, or a tree that consists of one other inode. NOT_FOUND. */
    public static TreeSide ofEntry(NamespaceReads reads, long inode) {
        return new TreeSide(reads, inode, Inodes.mayBeDirectory(inode) && reads.getAttr(inode).isDirectory());
    }

    /** Returns a tree without any inode. */
    static TreeSide empty(NamespaceReads reads) {
        return new TreeSide(reads, NO_TOP, false);
    }

    /** Returns the same tree with a cache for {@link #siblings}. The caller must retain its version. */
    TreeSide caching() {
        return reads.remote() != null
                ? this
                : new TreeSide(new NamespaceReads(new RowCache(reads.view), reads.mount, reads.mountName), top,
                        isDirectory);
    }

    /** Returns a prefetch for these inodes, which does nothing unless this is a result of {@link #caching}. */
    SiblingRows siblings(List<Long> inodes) {
        return reads.view instanceof RowCache cache
                ? new SiblingRows(reads, cache::prefetch, inodes)
                : new SiblingRows(reads, (_, _) -> {}, List.of());
    }

    /** The i-th answer belongs to the i-th inode; null when it is not in the tree. */
    public List<State> states(List<Long> inodes) {
        siblings(inodes).entries();
        List<byte[]> keys = inodes.stream().map(inode -> Keys.inode(reads.mount, inode)).toList();
        List<View.Versioned> rows = reads.view.multiGetVersioned(keys);
        List<InodeRecord> records = new ArrayList<>(rows.size());
        for (int i = 0; i < rows.size(); i++) {
            records.add(rows.get(i) == null
                    ? null
                    : NamespaceReads.decoded(keys.get(i), rows.get(i).value(), InodeRecord::decode));
        }
        readPaths(records.stream().filter(InodeRecord.Located.class::isInstance)
                .map(record -> ((InodeRecord.Located) record).parent()).toList());
        List<State> states = new ArrayList<>(inodes.size());
        List<Integer> located = new ArrayList<>();
        List<Place> places = new ArrayList<>();
        List<byte[]> dentries = new ArrayList<>();
        for (int i = 0; i < inodes.size(); i++) {
            View.Versioned row = rows.get(i);
            InodeRecord record = records.get(i);
            if (record instanceof InodeRecord.Located at) {
                Place place = inodes.get(i) == top ? Place.TOP : place(at.parent(), at.name());
                if (place != null) {
                    located.add(i);
                    places.add(place);
                    dentries.add(Keys.dentry(reads.mount, at.parent(), at.name()));
                }
            }
            states.add(record instanceof InodeRecord.Whole whole ? whole(inodes.get(i), row, whole) : null);
        }
        List<View.Versioned> found = dentries.isEmpty() ? List.of() : reads.view.multiGetVersioned(dentries);
        for (int i = 0; i < located.size(); i++) {
            long inode = inodes.get(located.get(i));
            View.Versioned row = found.get(i);
            long parent = Inodes.directory(RowKey.group(dentries.get(i)));
            DentryRecord dentry = row == null
                    ? null
                    : NamespaceReads.decoded(dentries.get(i), row.value(), v -> DentryRecord.decode(v, parent));
            if (!(dentry instanceof DentryRecord.Embedded embedded) || dentry.inode() != inode) {
                throw reads.damaged("inode " + inode + " is not at the location that its record specifies");
            }
            states.set(located.get(i), new State(List.of(places.get(i)), 1, embedded.body(), row.version()));
        }
        return states;
    }

    private State whole(long inode, View.Versioned row, InodeRecord.Whole whole) {
        InodeBody body = whole.body();
        if (inode == top) {
            return new State(List.of(Place.TOP), 1, body, row.version());
        }
        List<Place> places = new ArrayList<>();
        if (!body.isDirectory()) {
            for (RowKey.LinkName name : reads.linkNames(inode, Integer.MAX_VALUE)) {
                Place place = place(name.parent(), name.name());
                if (place != null) {
                    places.add(place);
                }
            }
        }
        return places.isEmpty() ? null : new State(places, whole.links(), body, row.version());
    }

    /** Returns the place of a name, or null if its directory is outside the tree. */
    public Place place(long parent, FileName name) {
        byte[] directory = pathOf(parent);
        return directory == null ? null : new Place(parent, name, below(directory, name));
    }

    static byte[] below(byte[] directory, FileName name) {
        return directory.length == 0
                ? name.bytes()
                : new ByteWriter(directory.length + 1 + name.length()).raw(directory).u8('/').raw(name.bytes())
                        .toBytes();
    }

    public long top() {
        return top;
    }

    public long version() {
        return reads.view.version();
    }

    /** VERSION_TOO_OLD when history at this version may be gone. */
    void requireReadable() {
        if (isDirectory) {
            reads.requireDirectory(top);
        } else if (top != NO_TOP) {
            reads.getAttr(top);
        }
    }

    /** Null when the inode is not in the tree. */
    public State state(long inode) {
        return states(List.of(inode)).getFirst();
    }

    /** Whether the inode is a directory of the tree. */
    public boolean hasDirectory(long inode) {
        return isDirectory && Inodes.mayBeDirectory(inode) && pathOf(inode) != null;
    }

    /** Caches the paths of those {@code inodes} that are directories, with one read per level of the tree. */
    void readPaths(List<Long> inodes) {
        Map<Long, FoundInode> rows = new HashMap<>();
        List<Long> directories = inodes.stream().filter(Inodes::mayBeDirectory).distinct().toList();
        Ancestors.byLevel(directories, level -> {
            List<Long> unknown = level.stream().filter(at -> at != top && !Inodes.isRoot(at) && paths.get(at) == null)
                    .toList();
            List<byte[]> keys = unknown.stream().map(at -> Keys.inode(reads.mount, at)).toList();
            List<View.Versioned> found = keys.isEmpty() ? List.of() : reads.view.multiGetVersioned(keys);
            List<Long> parents = new ArrayList<>();
            for (int i = 0; i < keys.size(); i++) {
                View.Versioned row = found.get(i);
                InodeRecord record = row == null
                        ? null
                        : NamespaceReads.decoded(keys.get(i), row.value(), InodeRecord::decode);
                rows.put(unknown.get(i), row == null ? null : new FoundInode(record, row.version()));
                if (record instanceof InodeRecord.Located located) {
                    parents.add(located.parent());
                }
            }
            return parents;
        });
        directories
                .forEach(directory -> pathOf(directory, at -> rows.containsKey(at) ? rows.get(at) : reads.inode(at)));
    }

    /** Returns the inodes of the tree, once for each name. */
    LongStream inodes(Runnable tick) {
        LongStream.Builder all = LongStream.builder();
        if (top != NO_TOP) {
            all.add(top);
        }
        if (isDirectory) {
            visit(Long.MAX_VALUE, (inode, _) -> {
                tick.run();
                all.add(inode);
            });
        }
        return all.build();
    }

    /** Relative to the top, whose own is empty; null when the directory is elsewhere or not there. */
    private byte[] pathOf(long directory) {
        return pathOf(directory, reads::inode);
    }

    private byte[] pathOf(long directory, LongFunction<FoundInode> inodes) {
        // The walk reads the names on its way up, and the paths are built on the way back.
        Deque<FileName> names = new ArrayDeque<>();
        byte[] path = Ancestors.of(reads.mountName, at -> {
            FoundInode found = inodes.apply(at);
            if (found == null && at == directory) {
                return Ancestors.NONE;
            }
            if (found == null || !(found.record() instanceof InodeRecord.Located located)) {
                throw reads.damaged("directory " + directory + " is not connected to a root");
            }
            names.push(located.name());
            return located.parent();
        }).inherited(directory, at -> at == top ? Bytes.EMPTY : Inodes.isRoot(at) ? ELSEWHERE : null, ELSEWHERE,
                (above, _) -> above == ELSEWHERE ? above : below(above, names.pop()), paths);
        return path == ELSEWHERE ? null : path;
    }

    /** Hears of an inode. */
    interface Visitor {
        /** @param version that last changed the inode; of a directory also what changed its entries */
        void inode(long inode, long version);
    }

    /** Visits every name below the top, but no more than {@code most}; false when there are others. */
    boolean visit(long most, Visitor visitor) {
        try (SubtreeEntries walk = new SubtreeEntries(reads, top, 0)) {
            long visited = 0;
            for (TreeEntry next = walk.next(); next != null; next = walk.next()) {
                if (visited++ == most) {
                    return false;
                }
                visitor.inode(next.entry().inode(), next.entry().attributes().version());
            }
            return true;
        }
    }

    /** The inodes that {@code directory} has names for. */
    List<Long> entries(long directory) {
        List<Long> entries = new ArrayList<>();
        DentryListing listing = DentryListing.whole(() -> reads, directory);
        for (Found found = listing.next(); found != null; found = listing.next()) {
            entries.add(found.inode());
        }
        return entries;
    }
}
