package io.nokv.fsmeta.exec.read;

import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.api.Rows;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.inode.DentryRecord;
import io.nokv.fsmeta.record.inode.DirectoryState;
import io.nokv.fsmeta.txn.ChainedRows;
import io.nokv.fsmeta.txn.ForwardingView;
import io.nokv.fsmeta.txn.RemoteReads;
import io.nokv.fsmeta.txn.Span;
import io.nokv.fsmeta.txn.View;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A view for one depth-first walk over remote regions. When the walk lists a directory that is not cached, this also fetches the directories that it
 * will list next, with the rows of their subdirectories. So a round of calls serves many directories. Not thread-safe.
 */
public final class TreeReadAhead extends ForwardingView {
    /** A round covers so many upcoming directories and bytes. Both double with each round, so that a short walk wastes little. */
    private static final int FIRST_DIRECTORIES = 256;
    private static final int FIRST_BYTES = 128 << 10;
    private static final int MAX_DOUBLINGS = 3;
    /** For a walk that may stop early, a round covers as many directories as it has left, and as many bytes as it has listed, but at least these. */
    private static final int MIN_BYTES = 8 << 10;

    /** A directory that the walk is in or will come to. The upcoming ones are linked in depth-first order. */
    private final class Directory {
        final long inode;
        final int depth;
        final byte[] end;
        /** The subdirectories below this key have been found. */
        byte[] examined;
        /** The size of the examined entries that {@link TreeReadAhead#listedBytes} does not yet include. */
        long unlistedBytes;
        /** Whether this object is in the list. A directory that the walk is in can also be upcoming, as another object. */
        boolean isLinked;
        @Nullable
        Directory next;

        Directory(long inode, int depth) {
            this.inode = inode;
            this.depth = depth;
            this.examined = Keys.kindPrefix(mount, Inodes.group(inode), RowKind.DENTRY);
            this.end = Keys.kindEnd(mount, Inodes.group(inode), RowKind.DENTRY);
        }
    }

    private record Child(Directory parent, long inode) {}

    private final View view;
    private final RemoteReads remote;
    private final long mount;
    private final int maxDepth;
    private final Predicate<DirectoryState> isListed;
    /** The head of the list of upcoming directories. */
    private final Directory head;
    private final Set<Long> upcoming = new HashSet<>();
    /** The directories that the walk is in, the innermost first. */
    private final Deque<Directory> entered = new ArrayDeque<>();
    private final Map<Long, Directory> enteredByInode = new HashMap<>();
    private final boolean mayStopEarly;
    private int rounds;
    private long listedDirectories;
    private long listedBytes;

    private TreeReadAhead(NamespaceReads reads, RemoteReads remote, int maxDepth, Predicate<DirectoryState> isListed,
            boolean mayStopEarly) {
        this.mayStopEarly = mayStopEarly;
        this.view = reads.view;
        this.remote = remote;
        this.mount = reads.mount;
        this.maxDepth = maxDepth;
        this.isListed = isListed;
        this.head = new Directory(0, 0);
    }

    /** Returns the reads for a walk that lists every directory down to {@code maxDepth} levels (0: all). They are {@code reads} itself if it is local. */
    public static NamespaceReads of(NamespaceReads reads, int maxDepth) {
        return of(reads, maxDepth, false);
    }

    /** Works like {@link #of(NamespaceReads, int)}. A walk that {@code mayStopEarly} fetches about twice the rows that it lists, in more rounds. */
    public static NamespaceReads of(NamespaceReads reads, int maxDepth, boolean mayStopEarly) {
        return of(reads, maxDepth, _ -> true, List.of(), mayStopEarly);
    }

    /**
     * As {@link #of(NamespaceReads, int)}, for a walk that lists only some directories.
     *
     * @param roots the directories at which the walk will start, if there are several
     */
    static NamespaceReads of(NamespaceReads reads, int maxDepth, Predicate<DirectoryState> isListed, List<Long> roots) {
        return of(reads, maxDepth, isListed, roots, false);
    }

    private static NamespaceReads of(NamespaceReads reads, int maxDepth, Predicate<DirectoryState> isListed,
            List<Long> roots, boolean mayStopEarly) {
        RemoteReads remote = reads.remote();
        if (remote == null) {
            return reads;
        }
        TreeReadAhead ahead = new TreeReadAhead(reads, remote, maxDepth, isListed, mayStopEarly);
        roots.reversed().forEach(root -> ahead.insertAfter(ahead.head, root, 1));
        return new NamespaceReads(ahead, reads.mount, reads.mountName) {
            @Override
            public LongPredicate hidden(boolean one) {
                return reads.hidden(one);
            }

            @Override
            public boolean hides(long directory) {
                return reads.hides(directory);
            }
        };
    }

    @Override
    protected View delegate() {
        return view;
    }

    @Override
    public View.Rows scan(byte[] from, byte[] to, boolean reverse) {
        long group = RowKey.group(from);
        if (reverse || !Arrays.equals(to, Keys.kindEnd(mount, group, RowKind.DENTRY))) {
            return view.scan(from, to, reverse);
        }
        Directory directory = enter(Inodes.directory(group), from);
        return new ChainedRows() {
            private byte[] next = from;

            @Override
            protected View.@Nullable Rows open() {
                byte[] start = next;
                if (Bytes.ORDER.compare(start, to) >= 0) {
                    return null;
                }
                next = load(directory, start);
                return view.scan(start, next, false);
            }
        };
    }

    /** Notes that the walk is in a directory now. It has left the directories below it, and has skipped the upcoming ones before it. */
    private Directory enter(long inode, byte[] from) {
        Directory directory = enteredByInode.get(inode);
        if (directory != null) {
            while (entered.getFirst().inode != inode) {
                enteredByInode.remove(entered.pop().inode);
            }
            return directory;
        }
        while (upcoming.contains(inode)) {
            directory = Objects.requireNonNull(head.next);
            upcoming.remove(directory.inode);
            directory.isLinked = false;
            head.next = directory.next;
        }
        if (directory == null) {
            directory = new Directory(inode, 1);
            directory.examined = from;
        } else {
            while (!entered.isEmpty() && entered.getFirst().depth >= directory.depth) {
                enteredByInode.remove(entered.pop().inode);
            }
        }
        entered.push(directory);
        listedDirectories++;
        enteredByInode.put(inode, directory);
        return directory;
    }

    private void insertAfter(Directory before, long inode, int depth) {
        if (upcoming.add(inode)) {
            Directory directory = new Directory(inode, depth);
            directory.next = before.next;
            before.next = directory;
            directory.isLinked = true;
        }
    }

    /** Caches entries of a directory from {@code start} on, and returns the key up to which to scan. */
    private byte[] load(Directory directory, byte[] start) {
        List<Directory> round = new ArrayList<>(List.of(directory));
        if (Arrays.equals(remote.cachedUpTo(start), start)) {
            int doublings = Math.min(rounds++, MAX_DOUBLINGS);
            int directories = mayStopEarly
                    ? Math.clamp(listedDirectories - entered.size() + 1, 1, FIRST_DIRECTORIES << MAX_DOUBLINGS)
                    : FIRST_DIRECTORIES << doublings;
            int bytes = mayStopEarly
                    ? Math.clamp(listedBytes, MIN_BYTES, FIRST_BYTES << MAX_DOUBLINGS)
                    : FIRST_BYTES << doublings;
            List<Span> spans = new ArrayList<>(List.of(new Span(start, directory.end)));
            for (Directory next = head.next; next != null && round.size() < directories; next = next.next) {
                round.add(next);
                spans.add(new Span(Keys.kindPrefix(mount, Inodes.group(next.inode), RowKind.DENTRY), next.end));
            }
            remote.prefetch(spans, bytes);
        }
        if (Bytes.ORDER.compare(directory.examined, start) < 0) {
            directory.examined = start;
        }
        examine(round);
        listedBytes += directory.unlistedBytes;
        directory.unlistedBytes = 0;
        byte[] cached = remote.cachedUpTo(start);
        return Arrays.equals(cached, start) || Bytes.ORDER.compare(cached, directory.end) > 0 ? directory.end : cached;
    }

    /** Finds the subdirectories in the newly cached entries, and fetches the rows with the attributes of directories and hard links. */
    private void examine(List<Directory> round) {
        List<Child> children = new ArrayList<>();
        List<byte[]> keys = new ArrayList<>();
        List<Span> xattrs = new ArrayList<>();
        for (Directory directory : round) {
            byte[] cached = remote.cachedUpTo(directory.examined);
            Span span = new Span(directory.examined,
                    Bytes.ORDER.compare(cached, directory.end) > 0 ? directory.end : cached);
            directory.examined = span.to();
            if (!span.isEmpty()) {
                examine(directory, span, children, keys, xattrs);
            }
        }
        if (keys.isEmpty()) {
            return;
        }
        remote.prefetch(keys);
        remote.prefetch(xattrs, FIRST_BYTES);
        for (Child child : children.reversed()) {
            byte[] key = Keys.directory(mount, child.inode);
            byte[] state = view.get(key);
            if (state != null && isListed.test(NamespaceReads.decoded(key, state, DirectoryState::decode))) {
                insertAfter(child.parent.isLinked ? child.parent : head, child.inode,
                        child.parent.depth + 1);
            }
        }
    }

    private void examine(Directory directory, Span span, List<Child> children, List<byte[]> keys, List<Span> xattrs) {
        try (View.Rows rows = view.scan(span.from(), span.to(), false)) {
            while (rows.next()) {
                directory.unlistedBytes += rows.key().length + rows.value().length;
                DentryRecord dentry = NamespaceReads.decoded(rows.key(), rows.value(),
                        value -> DentryRecord.decode(value, directory.inode));
                if (dentry instanceof DentryRecord.Embedded embedded && embedded.body().isDirectory()) {
                    // A check of rights reads the inode and its ACL.
                    keys.add(Keys.directory(mount, dentry.inode()));
                    keys.add(Keys.inode(mount, dentry.inode()));
                    RowPrefetch.wantXattrs(remote, mount, dentry.inode(),
                            embedded.body().hasXattrs() || rows.version() == 0, xattrs);
                    if (maxDepth == 0 || directory.depth < maxDepth) {
                        children.add(new Child(directory, dentry.inode()));
                    }
                } else if (dentry instanceof DentryRecord.Remote) {
                    keys.add(Keys.inode(mount, dentry.inode()));
                }
            }
        }
    }
}
