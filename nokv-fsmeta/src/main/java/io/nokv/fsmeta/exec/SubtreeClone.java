package io.nokv.fsmeta.exec;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.fsmeta.exec.TreeSide.Place;
import io.nokv.fsmeta.record.DentryRecord;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.txn.TxnRunner;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.function.LongConsumer;

/**
 * Copies a tree as it was at one version, as new inodes. The copy grows in the trash, depth first in the order of names, and gets its name in one
 * step when it is complete. So what is there says where to go on: the same call again does. Whatever is never finished goes with the trash.
 */
final class SubtreeClone {
    /** In the name of the directory that keeps an unfinished copy. */
    static final String MARK = "-clone-";

    /** Entries that are made in one transaction; one with extended attributes, of which there may be a MiB, counts as many. */
    private static final int STEPS = 1_000;
    private static final int WITH_XATTRS = 50;
    private static final int MODE = 0700;
    private static final long NANOS_PER_MILLI = 1_000_000;

    /** A directory that is being copied. */
    private final class Level {
        final long source;
        /** Known when the transaction that makes it has run. */
        long copy;
        private FileName after;
        private final Deque<NamespaceReads.Found> page = new ArrayDeque<>();
        private final Deque<Entry> entries = new ArrayDeque<>();
        private boolean more = true;

        /** @param after the last entry that is copied, or null */
        Level(long source, long copy, FileName after) {
            this.source = source;
            this.copy = copy;
            this.after = after;
        }

        /** Null at the end. */
        Item next() {
            if (page.isEmpty() && more) {
                DirectoryListing.Page read = DirectoryListing.read(from.reads, source, after, Limits.BATCH);
                page.addAll(read.dentries());
                entries.addAll(EntryBatch.entries(from.reads, read.dentries()));
                more = read.more();
                after = page.isEmpty() ? after : page.peekLast().name();
            }
            if (page.isEmpty()) {
                return null;
            }
            NamespaceReads.Found dentry = page.poll();
            boolean mayHaveXattrs = !(dentry.record() instanceof DentryRecord.Embedded e) || e.body().hasXattrs();
            return new Item(this, entries.poll(), mayHaveXattrs,
                    dentry.isDirectory() ? new Level(dentry.inode(), 0, null) : null);
        }
    }

    /**
     * Something to copy.
     *
     * @param entry null when the directory has everything
     * @param below for a directory, else null
     */
    private record Item(Level in, Entry entry, boolean mayHaveXattrs, Level below) {}

    private final Core core;
    private final Transactions transactions;
    private final TreeSide from;
    private final String mount;
    private final long parent;
    private final FileName name;
    private final LongConsumer progress;

    private final Deque<Level> levels = new ArrayDeque<>();
    /** The copies of hard-linked inodes. */
    private final Draft<Long, Long> linked = new Draft<>();
    private long top;
    private boolean resumed;
    private long copied;

    /** @param progress is told all along how many entries were copied; what it throws ends the work between two transactions */
    SubtreeClone(Core core, Transactions transactions, TreeSide from, String mount, long parent, FileName name,
            LongConsumer progress) {
        this.core = core;
        this.transactions = transactions;
        this.from = from;
        this.mount = mount;
        this.parent = parent;
        this.name = name;
        this.progress = progress;
    }

    /** Answers the inode of the copy. */
    long run() {
        FileName keeper = FileName.of(RemoveSubtreePrimitive.name(
                (from.version() >>> TxnRunner.LOGICAL_BITS) * NANOS_PER_MILLI, from.version()) + MARK
                + from.top() + "-" + parent + "-"
                + HexFormat.of().toHexDigits(name.hashCode()));
        long kept = transactions.run(changes -> begin(changes, keeper)).value();
        findPlace();
        while (!levels.isEmpty()) {
            progress.accept(copied);
            List<Item> some = some();
            transactions.run(changes -> {
                linked.drop();
                for (Item item : some) {
                    copy(changes, item);
                    core.ports.scheduler().makeWay();
                }
                return null;
            });
            linked.keep();
            copied += some.size();
        }
        return transactions.run(changes -> {
            changes.requireOutsideTrash(mount, parent);
            Entry entry = changes.apply(new Mutation.Rename(mount, kept, name, mount, parent, name,
                    Mutation.RenameMode.NO_REPLACE)).entry();
            changes.apply(new Mutation.RemoveDir(mount, Inodes.TRASH, keeper));
            return entry.inode();
        }).value();
    }

    /** Makes the beginning of the copy, or finds it; answers the directory that keeps it. ALREADY_EXISTS. */
    private long begin(ChangeSet changes, FileName keeper) {
        MountChanges m = changes.on(mount);
        m.reads.requireDirectory(parent);
        changes.requireOutsideTrash(mount, parent);
        new AuthorityFence(m, CallContext.current().era())
                .admit(new Mutation.Create(mount, parent, name, NewInode.directory(MODE)));
        if (m.reads.dentry(parent, name) != null) {
            throw CreatePrimitive.exists(m, parent, name);
        }
        RemoveSubtreePrimitive.makeRoot(m, Inodes.TRASH);
        NamespaceReads.Found found = m.reads.dentry(Inodes.TRASH, keeper);
        resumed = found != null;
        if (resumed) {
            top = m.reads.requireDentry(found.inode(), name).inode();
            return found.inode();
        }
        long kept = CreatePrimitive.apply(m, new Mutation.Create(mount, Inodes.TRASH, keeper, NewInode.directory(MODE)))
                .entry().inode();
        top = create(changes, kept, name, from.reads.getAttr(from.top()), true);
        return kept;
    }

    /** Where the copy ends, the next entry follows. */
    private void findPlace() {
        NamespaceReads latest = core.mounts.reads(core.runner.latest(), mount);
        long source = from.top();
        long copy = top;
        while (source != 0) {
            NamespaceReads.Found last = DirectoryListing.last(latest, copy);
            levels.push(new Level(source, copy, last == null ? null : last.name()));
            source = last == null || !last.isDirectory() ? 0 : from.reads.requireDentry(source, last.name()).inode();
            copy = last == null ? 0 : last.inode();
        }
    }

    private List<Item> some() {
        List<Item> some = new ArrayList<>(STEPS);
        int steps = 0;
        while (steps < STEPS && !levels.isEmpty()) {
            Level level = levels.peek();
            Item next = level.next();
            steps += next != null && next.mayHaveXattrs ? WITH_XATTRS : 1;
            if (next == null) {
                levels.pop();
                some.add(new Item(level, null, false, null));
            } else {
                some.add(next);
                if (next.below != null) {
                    levels.push(next.below);
                }
            }
        }
        return some;
    }

    private void copy(ChangeSet changes, Item item) {
        long in = item.in.copy;
        if (item.entry == null) {
            long mtime = from.reads.requireDirectory(item.in.source).state().mtimeNs();
            if (changes.on(mount).reads.requireDirectory(in).state().mtimeNs() != mtime) {
                changes.apply(new Mutation.SetAttr(mount, in, null, null, null, null, null, mtime, null));
            }
            return;
        }
        Attributes a = item.entry.attributes();
        Long known = a.isDirectory() || a.linkCount() == 1 ? null : copyOf(changes, a.inode());
        if (known != null) {
            changes.apply(new Mutation.Link(mount, known, in, item.entry.name()));
            return;
        }
        long made = create(changes, in, item.entry.name(), a, item.mayHaveXattrs);
        if (item.below != null) {
            item.below.copy = made;
        } else if (a.linkCount() > 1) {
            linked.put(a.inode(), made);
        }
    }

    /** Of a file with several names, when one of them has been copied; else null. */
    private Long copyOf(ChangeSet changes, long inode) {
        Long known = linked.getOrDefault(inode, null);
        if (known != null || !resumed) {
            return known;
        }
        NamespaceReads reads = changes.on(mount).reads;
        return from.state(inode).places().stream().map(place -> find(reads, place)).filter(Objects::nonNull).findFirst()
                .orElse(null);
    }

    /** What the copy has at {@code place}, or null. */
    private Long find(NamespaceReads reads, Place place) {
        Long at = top;
        int begin = 0;
        byte[] path = place.path();
        for (int end = 0; end <= path.length && at != null; end++) {
            if (end == path.length || path[end] == '/') {
                NamespaceReads.Found found = reads.dentry(at,
                        FileName.of(Arrays.copyOfRange(path, begin, end)));
                at = found == null ? null : found.inode();
                begin = end + 1;
            }
        }
        return at;
    }

    private long create(ChangeSet changes, long in, FileName as, Attributes a, boolean mayHaveXattrs) {
        long made = changes.apply(new Mutation.Create(mount, in, as,
                new NewInode(a.type(), a.mode(), a.uid(), a.gid(), a.target() == null ? a.size() : 0, a.rdev(),
                        new NewInode.Times(a.atimeNs(), a.mtimeNs(), changes.nowNs), a.target())))
                .entry().inode();
        if (mayHaveXattrs) {
            for (Xattr xattr : from.reads.storedXattrs(a.inode())) {
                changes.apply(new Mutation.SetXattr(mount, made, xattr.name(), xattr.value(), Mutation.XattrMode.ANY));
            }
        }
        return made;
    }
}
