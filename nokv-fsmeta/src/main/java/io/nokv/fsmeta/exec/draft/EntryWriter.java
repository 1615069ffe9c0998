package io.nokv.fsmeta.exec.draft;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.NamespaceView.EntryKey;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.exec.change.ChangeSet;
import io.nokv.fsmeta.exec.change.MountChanges;
import io.nokv.fsmeta.exec.change.NewFile;
import io.nokv.fsmeta.exec.change.PrivateChanges;
import io.nokv.fsmeta.exec.change.RemoveSubtreePrimitive;
import io.nokv.fsmeta.exec.change.SiblingBatch;
import io.nokv.fsmeta.exec.content.BlobReferences;
import io.nokv.fsmeta.exec.content.StoredContent;
import io.nokv.fsmeta.exec.read.RowPrefetch;
import io.nokv.fsmeta.exec.snapshot.ContentCopy;
import io.nokv.fsmeta.exec.snapshot.SubtreeClone;
import io.nokv.fsmeta.record.inode.ContentRecord;
import java.util.List;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The mutations that give single entries the state of {@link TreeNode}s, in a transaction that may be large. Not thread-safe. */
final class EntryWriter {
    private static final String TEMPORARY_PREFIX = ".merge-";

    private final ChangeSet changes;
    private final String mount;
    private final LongConsumer progress;
    private final EntryRemover remover;
    private final LongPredicate keepsAttributes;
    private long count;

    /** @param progress receives {@link #count} before each mutation */
    EntryWriter(ChangeSet changes, String mount, LongConsumer progress) {
        this(changes, mount, progress, EntryRemover.toTrash(changes, mount), _ -> false);
    }

    /** @param keepsAttributes selects the inodes that {@link #update} leaves alone */
    EntryWriter(ChangeSet changes, String mount, LongConsumer progress, EntryRemover remover,
            LongPredicate keepsAttributes) {
        this.remover = remover;
        this.keepsAttributes = keepsAttributes;
        this.changes = changes;
        this.mount = mount;
        this.progress = progress;
    }

    /** Returns the number of entries that were created, changed, renamed or removed. */
    long count() {
        return count;
    }

    private void beforeMutation() {
        progress.accept(count);
        changes.limitMemory(List.of());
    }

    private MutationResult apply(Mutation mutation) {
        beforeMutation();
        return changes.apply(mutation);
    }

    /** Fetches the rows that changing these names and sharing the blobs of these sources reads, if they are remote. */
    void prefetch(List<EntryKey> names, Stream<TreeNode> sources) {
        MountChanges m = changes.on(mount);
        if (m.reads.remote() != null) {
            RowPrefetch rows = m.prefetch().removals();
            names.forEach(name -> rows.name(name.parent(), name.name()));
            rows.run();
            BlobReferences.prefetch(m.reads, sources.flatMap(node -> node.content().record().extents().stream()));
        }
    }

    /** Creates a copy of {@code source} without the entries of a directory, and returns its inode. */
    long create(EntryKey at, TreeNode source) {
        Attributes a = source.attributes();
        Mutation.Create create = new Mutation.Create(mount, at.parent(), at.name(),
                SubtreeClone.copyOf(changes, source.reader().reads(), a));
        changes.keepNumber(mount, source.inode());
        StoredContent content = source.content();
        List<MutationResult> withContent = null;
        if (content.hasReferences() && !content.record().isPaged()) {
            beforeMutation();
            withContent = SiblingBatch.tryCreate(changes, List.of(new NewFile(create, content.record(), List.of())));
        }
        long inode = (withContent == null ? apply(create) : withContent.getFirst()).entry().inode();
        if (withContent == null && content.hasReferences()) {
            ContentCopy copy = new ContentCopy(mount, content, a);
            copy.start(new StoredContent(changes.txn, content.mount(), inode, ContentRecord.NONE)).forEach(this::apply);
            for (ContentCopy.Range range : ContentCopy.ranges(content, Content.MAX_EXTENTS)) {
                copy.copy(range, StoredContent.of(changes.on(mount).reads, inode)).forEach(this::apply);
            }
        }
        setXattrs(inode, List.of(), source.xattrs());
        count++;
        return inode;
    }

    /** Gives {@code target} the attributes of {@code source}, which has the same type and content. */
    void update(TreeNode target, TreeNode source) {
        if (keepsAttributes.test(target.inode())) {
            return;
        }
        Attributes is = target.attributes();
        Attributes a = source.attributes();
        PrivateChanges.adopt(changes.on(mount), is.inode(), source.reader().reads(), a);
        apply(new Mutation.SetAttr(mount, is.inode(), ifChanged(a.mode(), is.mode()), ifChanged(a.uid(), is.uid()),
                ifChanged(a.gid(), is.gid()), ifChanged(a.size(), is.size()), null,
                a.isDirectory() ? null : a.mtimeNs(), null).withFacts(a.facts()));
        // A change of the mode can have rewritten the ACL.
        setXattrs(is.inode(), target.mayHaveXattrs() ? changes.on(mount).reads.xattrs(is.inode()) : List.of(),
                source.xattrs());
        count++;
    }

    /** Gives a directory the attributes in which {@code source} differs from {@code base}, and leaves its other attributes alone. */
    void applyChanges(long directory, TreeNode base, TreeNode source) {
        if (TreeNode.areEqual(base, source)) {
            return;
        }
        Attributes was = base.attributes();
        Attributes is = source.attributes();
        apply(new Mutation.SetAttr(mount, directory, ifChanged(is.mode(), was.mode()), ifChanged(is.uid(), was.uid()),
                ifChanged(is.gid(), was.gid()), null, null, null, null));
        List<Xattr> before = base.xattrs();
        List<Xattr> after = source.xattrs();
        Set<XattrName> changed = Stream.concat(before.stream(), after.stream())
                .filter(xattr -> before.contains(xattr) != after.contains(xattr)).map(Xattr::name)
                .collect(Collectors.toSet());
        setXattrs(directory,
                changes.on(mount).reads.xattrs(directory).stream().filter(xattr -> changed.contains(xattr.name()))
                        .toList(),
                after.stream().filter(xattr -> changed.contains(xattr.name())).toList());
        count++;
    }

    /** Gives an entry a mode and the other attributes of a state. */
    void setAttributes(TreeNode entry, int mode, AttributeMerge.State state) {
        Attributes is = entry.attributes();
        if (is.uid() != state.uid() || is.gid() != state.gid()) {
            apply(new Mutation.SetAttr(mount, is.inode(), null, state.uid(), state.gid(), null, null, null, null));
        }
        setXattrs(is.inode(), entry.xattrs(), List.copyOf(state.xattrs().values()));
        // A new owner or ACL can have changed the mode.
        if (is.type() != FileType.SYMLINK && changes.on(mount).reads.getAttr(is.inode()).mode() != mode) {
            PrivateChanges.adopt(changes.on(mount), is.inode(), state.modeSource().reader().reads(),
                    state.modeSource().attributes());
            apply(new Mutation.SetAttr(mount, is.inode(), mode, null, null, null, null, null, null));
        }
    }

    private static <T> @Nullable T ifChanged(T wanted, T present) {
        return wanted.equals(present) ? null : wanted;
    }

    private void setXattrs(long inode, List<Xattr> present, List<Xattr> wanted) {
        // Removing the changed attributes first keeps the inode within its limits at every step.
        present.stream().filter(xattr -> !wanted.contains(xattr))
                .forEach(xattr -> apply(new Mutation.RemoveXattr(mount, inode, xattr.name())));
        wanted.stream().filter(xattr -> !present.contains(xattr)).forEach(xattr -> apply(
                new Mutation.SetXattr(mount, inode, xattr.name(), xattr.value(), Mutation.XattrMode.ANY)));
    }

    void link(long inode, EntryKey at) {
        apply(new Mutation.Link(mount, inode, at.parent(), at.name()));
        count++;
    }

    void rename(EntryKey from, EntryKey to) {
        move(from, to);
        count++;
    }

    /** Frees a name by renaming its entry within its directory, and returns the temporary name. */
    EntryKey putAside(EntryKey at, long inode) {
        EntryKey aside = new EntryKey(at.parent(),
                RemoveSubtreePrimitive.free(changes.on(mount), at.parent(), TEMPORARY_PREFIX + inode));
        move(at, aside);
        return aside;
    }

    private void move(EntryKey from, EntryKey to) {
        apply(new Mutation.Rename(mount, from.parent(), from.name(), mount, to.parent(), to.name(),
                Mutation.RenameMode.NO_REPLACE));
    }

    /** Returns whether an entry can still be renamed after its directory has been removed. */
    boolean keepsRemovedEntries() {
        return !(remover instanceof VersionRemover);
    }

    /** @param isReplaced whether another entry takes the name, and is counted instead */
    void remove(EntryKey at, boolean isReplaced) {
        beforeMutation();
        remover.remove(at, isReplaced);
        count += isReplaced ? 0 : 1;
    }
}
