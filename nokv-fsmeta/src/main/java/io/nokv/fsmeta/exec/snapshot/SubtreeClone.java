package io.nokv.fsmeta.exec.snapshot;

import io.nokv.base.port.Ports;
import io.nokv.base.tree.Listing;
import io.nokv.base.tree.NameOrderWalk;
import io.nokv.base.tree.TreeWalk.Step;
import io.nokv.fsmeta.acl.PosixAcl;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.fsmeta.exec.change.AuthorityFence;
import io.nokv.fsmeta.exec.change.BatchSetup;
import io.nokv.fsmeta.exec.change.ChangeSet;
import io.nokv.fsmeta.exec.change.CreatePrimitive;
import io.nokv.fsmeta.exec.change.MountChanges;
import io.nokv.fsmeta.exec.change.NewFile;
import io.nokv.fsmeta.exec.change.PrivateChanges;
import io.nokv.fsmeta.exec.change.QuotaCheck;
import io.nokv.fsmeta.exec.change.RemoveSubtreePrimitive;
import io.nokv.fsmeta.exec.change.SiblingBatch;
import io.nokv.fsmeta.exec.content.BlobReferences;
import io.nokv.fsmeta.exec.content.StoredContent;
import io.nokv.fsmeta.exec.mount.Mounts;
import io.nokv.fsmeta.exec.read.DentryListing;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.read.RowPrefetch;
import io.nokv.fsmeta.exec.read.TreeReadAhead;
import io.nokv.fsmeta.exec.request.Transactions;
import io.nokv.fsmeta.exec.trash.Reclaimer;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.inode.ContentRecord;
import io.nokv.fsmeta.record.inode.DentryRecord;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Copies a tree as it was at one version, as new inodes. The copy is built in the trash and gets its name in one step when it is complete. If the
 * call fails, it deletes the partial copy before it returns; after a crash the {@link Reclaimer} does.
 */
public final class SubtreeClone {
    /** Entries that are made in one transaction. */
    private static final int STEPS = 1_000;
    private static final long MAX_XATTR_BYTES = 8 << 20;
    /** The weight of an attribute without its value. It also bounds the number of rows in a transaction. */
    private static final long XATTR_ROW_BYTES = 1_024;
    /** The extents of a large file that are copied in one transaction. */
    private static final int EXTENTS = 4_000;
    /** The files of one directory that are created in one step. */
    private static final int SIBLINGS = 250;
    private static final int MODE = 0700;

    /** A directory that is being copied. */
    private static final class Level implements Listing<Level> {
        private final DentryListing source;
        private final PathSelection selection;
        final long mtimeNs;
        /** Known when the transaction that makes it has run. */
        long copy;
        /** The current entry. */
        Item item;

        Level(DentryListing source, PathSelection selection, Attributes attributes, long copy) {
            this.source = source;
            this.selection = selection;
            this.mtimeNs = attributes.mtimeNs();
            this.copy = copy;
        }

        @Override
        public long directory() {
            return source.directory();
        }

        @Override
        public Position advance() {
            for (Position position = source.advance(); position != Position.END; position = source.advance()) {
                PathSelection below = selection.below(source.dentry().name());
                if (below == null) {
                    continue;
                }
                DentryRecord dentry = source.dentry().record();
                boolean mayHaveXattrs = !(dentry instanceof DentryRecord.Embedded e) || e.body().hasXattrs();
                boolean mayHaveContent = !(dentry instanceof DentryRecord.Embedded file) || file.body().hasContent();
                Entry entry = source.entry();
                item = new Item(this, entry, mayHaveXattrs, mayHaveContent,
                        position == Position.DIRECTORY
                                ? new Level(source.subdirectory(), below, entry.attributes(), 0)
                                : null);
                return position;
            }
            return Position.END;
        }

        @Override
        public Level subdirectory() {
            return item.below;
        }

        @Override
        public void close() {
            // A parent still refers to this level, which must not retain the levels below it.
            item = null;
            source.close();
        }
    }

    /**
     * Something to copy.
     *
     * @param entry null when the directory has everything
     * @param below for a directory, else null
     */
    private record Item(Level in, Entry entry, boolean mayHaveXattrs, boolean mayHaveContent, Level below) {}

    private final Ports ports;
    private final Reclaimer reclaimer;
    private final Transactions transactions;
    private final TreeSide from;
    /** The reads of {@link #from} that list its directories. */
    private final NamespaceReads walk;
    private final String mount;
    private final long parent;
    private final FileName name;
    private final LongConsumer progress;

    /** The copies of hard-linked inodes. */
    private final TentativeMap<Long, Long> linked = new TentativeMap<>();
    /** The contents of the items that are being copied, by inode. */
    private final Map<Long, StoredContent> contents = new HashMap<>();
    /** Their stored extended attributes. */
    private final Map<Long, List<Xattr>> xattrs = new HashMap<>();
    /** The files of the current transaction whose extents follow in further transactions, by the inode of the copy. */
    private final Map<Long, ContentCopy> large = new LinkedHashMap<>();
    private long top;
    private long copied;

    /** @param progress is told all along how many entries were copied; what it throws ends the work between two transactions */
    public SubtreeClone(Ports ports, Reclaimer reclaimer, Transactions transactions, TreeSide from, String mount,
            long parent, FileName name,
            LongConsumer progress) {
        this.ports = ports;
        this.reclaimer = reclaimer;
        this.transactions = transactions;
        this.from = from;
        this.walk = TreeReadAhead.of(from.reads, 0);
        this.mount = mount;
        this.parent = parent;
        this.name = name;
        this.progress = progress;
    }

    /** Answers the inode of the copy. */
    public long run() {
        return run(PathSelection.ALL, (_, _) -> {});
    }

    /** @param finish runs with the inode of the copy in the transaction that gives the copy its name */
    public long run(PathSelection selection, ObjLongConsumer<ChangeSet> finish) {
        Mounts.Registered registered = new Mounts.Registered(mount, from.reads.mount);
        FileName keeper = reclaimer.beginCopy(registered, from.version());
        boolean complete = false;
        try {
            long inode = build(keeper, selection, finish);
            complete = true;
            return inode;
        } finally {
            reclaimer.endCopy(registered, keeper, complete);
        }
    }

    private long build(FileName keeper, PathSelection selection, ObjLongConsumer<ChangeSet> finish) {
        long kept = transactions.run(changes -> begin(changes, keeper)).value();
        NameOrderWalk<Level> levels = new NameOrderWalk<>(mount,
                new Level(DentryListing.whole(() -> walk, from.top()), selection, from.reads.getAttr(from.top()), top),
                0);
        while (!levels.isDone()) {
            progress.accept(copied);
            copyInParts(some(levels));
        }
        return transactions.run(changes -> {
            changes.requireOutsideTrash(mount, parent);
            Entry entry = changes.apply(new Mutation.Rename(mount, kept, name, mount, parent, name,
                    Mutation.RenameMode.NO_REPLACE)).entry();
            changes.apply(new Mutation.RemoveDir(mount, Inodes.TRASH, keeper));
            finish.accept(changes, entry.inode());
            return entry.inode();
        }).value();
    }

    /** Creates the top of the copy and returns the trash directory that holds it. ALREADY_EXISTS. */
    private long begin(ChangeSet changes, FileName keeper) {
        MountChanges m = changes.on(mount);
        m.reads.requireDirectory(parent);
        changes.requireOutsideTrash(mount, parent);
        new AuthorityFence(m, CallContext.current().era())
                .admit(new Mutation.Create(mount, parent, name, NewInode.directory(MODE)));
        if (m.reads.dentry(parent, name) != null) {
            throw CreatePrimitive.exists(m, parent, name);
        }
        changes.horizons().pin(m.txn, m.reads, from.version(), from.top());
        RemoveSubtreePrimitive.makeRoot(m, Inodes.TRASH);
        changes.deferQuotas();
        long kept = CreatePrimitive.apply(m, new Mutation.Create(mount, Inodes.TRASH, keeper, NewInode.directory(MODE)))
                .entry().inode();
        top = create(changes, kept, name, from.reads.getAttr(from.top()), true);
        QuotaCheck.requireNetGrowthFits(m, 0);
        return kept;
    }

    private List<Item> some(NameOrderWalk<Level> levels) {
        List<Item> some = new ArrayList<>(STEPS);
        while (some.size() < STEPS && !levels.isDone()) {
            Step step = levels.next();
            if (step != Step.ENTER) {
                some.add(step == Step.ENTRY
                        ? levels.listing().item
                        : new Item(levels.listing(), null, false, false, null));
            }
        }
        return some;
    }

    /** Reads the extended attributes of items, and copies the items in parts that are bounded by the size of those. */
    private void copyInParts(List<Item> items) {
        TreeSide cached = from.caching();
        List<Long> withXattrs = items.stream().filter(Item::mayHaveXattrs).map(item -> item.entry.inode()).toList();
        RowPrefetch remote = new RowPrefetch(from.reads);
        withXattrs.forEach(remote::inode);
        remote.run();
        cached.siblings(withXattrs).xattrs();
        int first = 0;
        long bytes = 0;
        for (int i = 0; i < items.size(); i++) {
            if (items.get(i).mayHaveXattrs) {
                long inode = items.get(i).entry.inode();
                List<Xattr> stored = cached.reads.storedXattrs(inode);
                xattrs.put(inode, stored);
                for (Xattr xattr : stored) {
                    bytes += XATTR_ROW_BYTES + xattr.value().length;
                }
            }
            if (bytes > MAX_XATTR_BYTES || i == items.size() - 1) {
                copy(items.subList(first, i + 1), cached);
                xattrs.clear();
                first = i + 1;
                bytes = 0;
            }
        }
    }

    private void copy(List<Item> some, TreeSide cached) {
        contents.clear();
        List<Long> withContent = some.stream().filter(Item::mayHaveContent).map(item -> item.entry.inode()).toList();
        cached.siblings(withContent).contents();
        StoredContent.ofAll(cached.reads, withContent)
                .forEach(content -> contents.put(content.inode(), content));
        List<Mutation> expected = expected(some);
        transactions.run(changes -> {
            linked.drop();
            large.clear();
            changes.deferQuotas();
            BatchSetup.before(changes, expected);
            BlobReferences.prefetch(changes.on(mount).reads,
                    contents.values().stream().flatMap(content -> content.record().extents().stream()));
            for (int first = 0, end; first < some.size(); first = end) {
                end = endOfPlainFiles(some, first);
                List<Item> batch = some.subList(first, end);
                if (batch.size() == 1 || !tryCopyPlainFiles(changes, batch)) {
                    batch.forEach(item -> copy(changes, item));
                }
                ports.scheduler().makeWay();
            }
            QuotaCheck.requireNetGrowthFits(changes.on(mount), 1);
            return null;
        });
        linked.keep();
        large.forEach(this::copyExtents);
        copied += some.size();
    }

    /** Returns the end of the plain files of one directory that start at {@code first}, or the next index if there are none. */
    private int endOfPlainFiles(List<Item> items, int first) {
        int end = first;
        while (end < items.size() && end - first < SIBLINGS && items.get(end).in == items.get(first).in
                && isPlainFile(items.get(end))) {
            end++;
        }
        return Math.max(end, first + 1);
    }

    /** Returns whether an item is a regular file with one name, no ACL and no rows of extents. */
    private boolean isPlainFile(Item item) {
        if (item.entry == null || item.entry.attributes().type() != FileType.FILE
                || item.entry.attributes().linkCount() != 1
                || storedXattrs(item).stream().anyMatch(xattr -> PosixAcl.isAcl(xattr.name()))) {
            return false;
        }
        ContentRecord content = contentOf(item);
        return content == null || !content.isPaged();
    }

    private @Nullable ContentRecord contentOf(Item file) {
        StoredContent content = contents.get(file.entry.inode());
        return content == null ? null : content.record();
    }

    /** Returns false if the files must be copied one by one. */
    private boolean tryCopyPlainFiles(ChangeSet changes, List<Item> files) {
        return SiblingBatch.tryCreate(changes, files.stream()
                .map(file -> new NewFile(new Mutation.Create(mount, file.in.copy, file.entry.name(),
                        copyOf(changes, walk, file.entry.attributes())), contentOf(file), storedXattrs(file)))
                .toList()) != null;
    }

    private List<Xattr> storedXattrs(Item item) {
        return item.mayHaveXattrs ? xattrs.getOrDefault(item.entry.inode(), List.of()) : List.of();
    }

    private void copyExtents(long inode, ContentCopy copy) {
        for (ContentCopy.Range range : ContentCopy.ranges(copy.source(), EXTENTS)) {
            progress.accept(copied);
            transactions.run(changes -> {
                copy.copy(range, StoredContent.of(changes.on(mount).reads, inode)).forEach(changes::apply);
                return null;
            });
        }
    }

    /** Returns steps that read the same rows as the copying of {@code items}. A directory that is not created yet has the number 0. */
    private List<Mutation> expected(List<Item> items) {
        return items.stream().<Mutation>map(item -> {
            if (item.entry == null) {
                return new Mutation.SetAttr(mount, item.in.copy, null, null, null, null, null, item.in.mtimeNs, null);
            }
            Long known = linked.getOrDefault(item.entry.inode(), null);
            return known != null
                    ? new Mutation.Link(mount, known, item.in.copy, item.entry.name())
                    : new Mutation.Create(mount, item.in.copy, item.entry.name(),
                            item.below == null ? NewInode.file(MODE) : NewInode.directory(MODE));
        }).toList();
    }

    private void copy(ChangeSet changes, Item item) {
        long in = item.in.copy;
        if (item.entry == null) {
            long mtime = item.in.mtimeNs;
            if (changes.on(mount).reads.requireDirectory(in).state().mtimeNs() != mtime) {
                changes.apply(new Mutation.SetAttr(mount, in, null, null, null, null, null, mtime, null));
            }
            return;
        }
        Attributes a = item.entry.attributes();
        Long known = a.isDirectory() || a.linkCount() == 1 ? null : linked.getOrDefault(a.inode(), null);
        if (known != null) {
            changes.apply(new Mutation.Link(mount, known, in, item.entry.name()));
            return;
        }
        long made = create(changes, in, item.entry.name(), a, item.mayHaveXattrs);
        StoredContent content = contents.get(a.inode());
        if (content != null) {
            ContentCopy copy = new ContentCopy(mount, content, a);
            copy.start(new StoredContent(changes.txn, content.mount(), made, ContentRecord.NONE))
                    .forEach(changes::apply);
            if (content.record().isPaged()) {
                large.put(made, copy);
            }
        }
        if (item.below != null) {
            item.below.copy = made;
        } else if (a.linkCount() > 1) {
            linked.put(a.inode(), made);
        }
    }

    /** Returns a new inode with the attributes of {@code a}, which was read from {@code source}. */
    public static NewInode copyOf(ChangeSet changes, NamespaceReads source, Attributes a) {
        return new NewInode(a.type(), a.mode(), a.uid(), a.gid(), a.target() == null ? a.size() : 0, a.rdev(),
                new NewInode.Times(a.atimeNs(), a.mtimeNs(), changes.nowNs), a.target()).withFacts(a.facts().unmapped())
                .withCreator(PrivateChanges.creatorOfCopy(changes, source, a));
    }

    private long create(ChangeSet changes, long in, FileName as, Attributes a, boolean mayHaveXattrs) {
        long made = changes.apply(new Mutation.Create(mount, in, as,
                copyOf(changes, walk, a)))
                .entry().inode();
        if (mayHaveXattrs) {
            copyXattrs(changes, a.inode(), made);
        }
        return made;
    }

    private void copyXattrs(ChangeSet changes, long source, long copy) {
        for (Xattr xattr : from.reads.xattrs(source)) {
            changes.apply(new Mutation.SetXattr(mount, copy, xattr.name(), xattr.value(), Mutation.XattrMode.ANY));
        }
    }
}
