package io.nokv.fsmeta.exec.read;

import io.nokv.base.codec.Bytes;
import io.nokv.base.tree.Ancestors;
import io.nokv.fsmeta.acl.PosixAcl;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NamespaceView.EntryKey;
import io.nokv.fsmeta.exec.support.Limits;
import io.nokv.fsmeta.record.ContentKeys;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.inode.DentryRecord;
import io.nokv.fsmeta.record.inode.InodeRecord;
import io.nokv.fsmeta.txn.RemoteReads;
import io.nokv.fsmeta.txn.Span;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The entry point for fetching rows in bulk, before code that reads them one by one. The caller names inodes, names or mutations. If their rows are in
 * remote regions, {@link #run} fetches them into the view's cache in a few rounds of calls; otherwise it does nothing. For local rows, only
 * {@link #siblings} is cheaper than point reads. Not thread-safe.
 */
public final class RowPrefetch {
    private static final int REMOTE_BATCH = 4_096;
    private static final int SPAN_BYTES = 2 << 20;
    /** Further rounds would evict the rows of the first ones. */
    private static final int MAX_SPAN_ROUNDS = 3;
    /** Fewer inodes need no more calls if each is read alone. */
    private static final int MIN_INODES = 3;

    private final NamespaceReads reads;
    private final Set<Long> inodes = new LinkedHashSet<>();
    private final Set<Long> directories = new LinkedHashSet<>();
    private final List<EntryKey> names = new ArrayList<>();
    private final List<Span> spans = new ArrayList<>();
    private final List<byte[]> contents = new ArrayList<>();
    private boolean withAncestors;
    private boolean withOpenFiles;
    private boolean withContents = true;
    private Supplier<byte[]> removalPrefix = () -> Bytes.EMPTY;

    /** Returns how many inodes a caller should process together. */
    public static int batchSize(NamespaceReads reads) {
        return reads.remote() == null ? Limits.BATCH : REMOTE_BATCH;
    }

    /** Reads files whose numbers are in one group with range scans. In a cluster the result is empty, because {@link #run} serves them from the cache. */
    public static SiblingFiles siblings(NamespaceReads reads, List<Long> inodes) {
        return new SiblingFiles(reads, reads.view.remote() == null ? inodes : List.of());
    }

    /** Implements {@link io.nokv.fsmeta.api.NamespaceView#prefetchInodes}. */
    public static boolean inodes(NamespaceReads reads, Collection<Long> inodes, boolean withContents) {
        if (inodes.size() < MIN_INODES || reads.remote() == null) {
            return false;
        }
        RowPrefetch prefetch = new RowPrefetch(reads);
        prefetch.withContents = withContents;
        inodes.forEach(prefetch::inode);
        // A query also reads the row of a file without contents. A mutation skips it.
        prefetch.inodes.stream().filter(inode -> !Inodes.mayBeDirectory(inode))
                .forEach(inode -> prefetch.contents.add(ContentKeys.content(reads.mount, inode)));
        prefetch.run();
        return true;
    }

    public RowPrefetch(NamespaceReads reads) {
        this.reads = reads;
    }

    /** Adds an inode with its attributes, names and extended attributes. Invalid numbers are ignored, here and below. */
    public RowPrefetch inode(long inode) {
        if (inode > 0) {
            inodes.add(inode);
        }
        return this;
    }

    /** Adds a name, its directory, and the inode that it has. */
    public RowPrefetch name(long parent, @Nullable FileName name) {
        if (parent > 0 && Inodes.mayBeDirectory(parent) && name != null) {
            directories.add(parent);
            names.add(new EntryKey(parent, name));
        }
        return this;
    }

    /** Adds the entries of a directory whose names start with {@code prefix}. */
    public RowPrefetch entries(long directory, byte[] prefix) {
        spans.add(Span
                .ofPrefix(Bytes.concat(Keys.kindPrefix(reads.mount, Inodes.group(directory), RowKind.DENTRY), prefix)));
        return this;
    }

    /** Adds the rows that a mutation reads. It need not be valid. */
    public RowPrefetch mutation(Mutation mutation) {
        return switch (mutation) {
            case Mutation.Create create -> name(create.parent(), create.name());
            case Mutation.Link link -> name(link.parent(), link.name()).inode(link.inode());
            case Mutation.Unlink unlink -> name(unlink.parent(), unlink.name());
            case Mutation.RemoveDir remove -> name(remove.parent(), remove.name());
            case Mutation.RemoveSubtree remove -> name(remove.parent(), remove.name()).removals();
            case Mutation.Rename rename -> name(rename.fromParent(), rename.fromName())
                    .name(rename.toParent(), rename.toName()).ancestors(true);
            case Mutation.SetAttr set -> inode(set.inode());
            case Mutation.WriteContent write -> inode(write.inode());
            case Mutation.SetXattr set -> inode(set.inode());
            case Mutation.RemoveXattr remove -> inode(remove.inode());
            case Mutation.Open open -> inode(open.inode());
            case Mutation.Close close -> inode(close.inode());
        };
    }

    /** Adds the rows that moving entries to the trash reads. */
    public RowPrefetch removals() {
        byte[] prefix = removalPrefix.get();
        return ancestors(true).inode(Inodes.TRASH).inode(Inodes.RECLAIMED).entries(Inodes.TRASH, prefix)
                .entries(Inodes.RECLAIMED, prefix);
    }

    /** Sets the prefix of the names that the caller's {@link #removals} get in the trash. */
    public RowPrefetch removalPrefix(Supplier<byte[]> prefix) {
        removalPrefix = prefix;
        return this;
    }

    /** Sets whether to fetch the way from each directory to its root, which takes a round for each level. */
    public RowPrefetch ancestors(boolean wanted) {
        withAncestors = wanted;
        return this;
    }

    /** Sets whether to fetch the rows that say whether a file is open. */
    public RowPrefetch openFiles(boolean wanted) {
        withOpenFiles = wanted;
        return this;
    }

    public void run() {
        RemoteReads remote = reads.remote();
        if (remote == null) {
            return;
        }
        long mount = reads.mount;
        List<byte[]> keys = new ArrayList<>();
        names.forEach(name -> keys.add(Keys.dentry(mount, name.parent(), name.name())));
        directories.forEach(directory -> keys.add(Keys.xattr(mount, directory, PosixAcl.DEFAULT)));
        remote.prefetch(withInodes(keys));
        for (EntryKey name : names) {
            NamespaceReads.Found found = reads.dentry(name.parent(), name.name());
            inode(found == null ? 0 : found.inode());
        }
        remote.prefetch(withInodes(new ArrayList<>()));
        List<Long> linked = fetchAttributes(remote);
        for (int round = 0; round < MAX_SPAN_ROUNDS; round++) {
            remote.prefetch(spans, SPAN_BYTES);
        }
        linked.forEach(
                inode -> reads.linkNames(inode, Limits.MAX_NAMES_TOLD).forEach(name -> directories.add(name.parent())));
        remote.prefetch(withInodes(withContents ? contents : new ArrayList<>()));
        if (withAncestors) {
            fetchAncestors(remote);
        }
    }

    private List<byte[]> withInodes(List<byte[]> keys) {
        for (Set<Long> some : List.of(inodes, directories)) {
            for (long inode : some) {
                keys.add(Keys.inode(reads.mount, inode));
                if (Inodes.mayBeDirectory(inode)) {
                    keys.add(Keys.directory(reads.mount, inode));
                }
            }
        }
        return keys;
    }

    /** Fetches the entries that hold the attributes of the inodes, notes their further rows, and returns the inodes with several names. */
    private List<Long> fetchAttributes(RemoteReads remote) {
        long mount = reads.mount;
        Map<Long, NamespaceReads.FoundInode> found = new LinkedHashMap<>();
        List<byte[]> keys = new ArrayList<>();
        for (long inode : inodes) {
            NamespaceReads.FoundInode row = reads.inode(inode);
            if (row != null) {
                found.put(inode, row);
            }
            if (row != null && row.record() instanceof InodeRecord.Located at) {
                directories.add(at.parent());
                keys.add(Keys.dentry(mount, at.parent(), at.name()));
            }
            if (withOpenFiles) {
                keys.add(Keys.openings(mount, inode));
                spans.add(Span.ofPrefix(Keys.openFiles(mount, inode)));
            }
        }
        remote.prefetch(withInodes(keys));
        List<Long> linked = new ArrayList<>();
        found.forEach((inode, row) -> {
            NamespaceReads.Found dentry = row.record() instanceof InodeRecord.Located at
                    ? reads.dentry(at.parent(), at.name())
                    : null;
            boolean hasNone = dentry != null && dentry.version() != 0
                    && dentry.record() instanceof DentryRecord.Embedded embedded && !embedded.body().hasXattrs();
            wantXattrs(remote, mount, inode, !hasNone, spans);
            if (row.record() instanceof InodeRecord.Whole whole
                    ? whole.body().hasContent()
                    : dentry != null && dentry.record() instanceof DentryRecord.Embedded file
                            && file.body().hasContent()) {
                contents.add(ContentKeys.content(mount, inode));
            }
            if (row.record() instanceof InodeRecord.Whole) {
                linked.add(inode);
                spans.add(Span.ofPrefix(Keys.linkNames(mount, inode)));
            } else if (row.version() != 0) {
                remote.assumeEmpty(Span.ofPrefix(Keys.linkNames(mount, inode)));
            }
        });
        return linked;
    }

    /** Adds the span of an inode's extended attributes to {@code spans}, or caches that it is empty. */
    public static void wantXattrs(RemoteReads remote, long mount, long inode, boolean mayHaveAny, List<Span> spans) {
        Span span = Inodes.seq(inode) == Inodes.SEQ_MASK
                ? Span.ofPrefix(Keys.xattrs(mount, inode))
                : new Span(Keys.xattrs(mount, inode), Keys.xattrs(mount, inode + 1));
        if (mayHaveAny) {
            spans.add(span);
        } else {
            remote.assumeEmpty(span);
        }
    }

    private void fetchAncestors(RemoteReads remote) {
        Ancestors.byLevel(directories, level -> {
            remote.prefetch(level.stream().map(directory -> Keys.inode(reads.mount, directory)).toList());
            List<Long> parents = new ArrayList<>();
            for (long directory : level) {
                NamespaceReads.FoundInode row = reads.inode(directory);
                if (row != null && row.record() instanceof InodeRecord.Located at) {
                    parents.add(at.parent());
                }
            }
            return parents;
        });
    }
}
