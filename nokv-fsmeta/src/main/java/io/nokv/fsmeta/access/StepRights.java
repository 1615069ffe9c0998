package io.nokv.fsmeta.access;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Change;
import io.nokv.fsmeta.api.Condition;
import io.nokv.fsmeta.api.ConflictSite;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FinishChanges;
import io.nokv.fsmeta.api.JournalConsumer;
import io.nokv.fsmeta.api.KnownPaths;
import io.nokv.fsmeta.api.MayFail;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.MutationResult.Refusal;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.NamespaceView.EntryKey;
import io.nokv.fsmeta.api.Operation;
import io.nokv.fsmeta.api.PathGuard;
import io.nokv.fsmeta.api.Query;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.StepGuard;
import io.nokv.fsmeta.exec.support.InodeSet;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The check of the steps of one transaction. Each step is checked on the resolved inodes, in the state that the earlier steps have left. Every
 * inode that a change names must be in the part that the user may change. So a rename needs the right on both sides, and so does a new link,
 * which would otherwise grant the right to change the file. Not thread-safe.
 */
final class StepRights implements StepGuard {
    private final Rights rights;
    /** The parts that the user may see and change, by mount. */
    private final Map<String, SubtreeView> seen = new TreeMap<>();
    private final Map<String, SubtreeView> changeable = new TreeMap<>();
    private final Map<String, InodeSet> inside = new TreeMap<>();

    StepRights(Rights rights) {
        this.rights = rights;
    }

    @Override
    public MutationResult run(NamespaceView view, Operation step, Supplier<MutationResult> action) {
        require(view, step, LongUnaryOperator.identity());
        MutationResult result;
        try {
            result = action.get();
        } catch (NamespaceException e) {
            throw shown(rights, List.of(step.mount()), e);
        }
        return shown(view, step, result);
    }

    @Override
    public KnownPaths knownPaths(NamespaceView view, String mount) {
        return rights.knownPaths(view, mount);
    }

    @Override
    public @Nullable PathGuard paths(NamespaceView view, String mount) {
        SubtreeView part = seen(view, mount);
        return part == null ? null : new GuardedPaths(part, part(changeable, view, mount, rights.changeable(mount)));
    }

    private static List<Long> startsOf(Stream<@Nullable EntryPath> paths) {
        return paths.filter(Objects::nonNull).map(EntryPath::start).toList();
    }

    /** Returns the inodes that a step names. The last one is its result or the directory of its result. */
    static List<Long> inodesOf(Operation step) {
        return switch (step) {
            case MayFail alone -> inodesOf(alone.mutation());
            case FinishChanges _ -> List.of(Namespace.ROOT_INODE);
            case Query.Lookup query -> List.of(query.parent());
            case Query.GetAttr query -> List.of(query.inode());
            case Query.LookupPath query -> List.of(query.path().start());
            case Query.Require query -> startsOf(Stream.of(query.condition()).map(Condition::path));
            case Change change -> Stream.concat(
                    startsOf(Stream.concat(change.conditions().stream().map(Condition::path),
                            Stream.of(change.path(), change.toPath()))).stream(),
                    inodesOf(change.mutation()).stream()).toList();
            case Mutation.Create create -> List.of(create.parent());
            case Mutation.SetAttr set -> List.of(set.inode());
            case Mutation.WriteContent write -> List.of(write.inode());
            case Mutation.SetXattr set -> List.of(set.inode());
            case Mutation.RemoveXattr remove -> List.of(remove.inode());
            case Mutation.Open open -> List.of(open.inode());
            case Mutation.Close close -> List.of(close.inode());
            case Mutation.Unlink unlink -> List.of(unlink.parent());
            case Mutation.RemoveDir remove -> List.of(remove.parent());
            case Mutation.RemoveSubtree remove -> List.of(remove.parent());
            case Mutation.Link link -> List.of(link.inode(), link.parent());
            case Mutation.Rename rename -> List.of(rename.fromParent(), rename.toParent());
        };
    }

    /**
     * Checks one step. A hidden mount, inode or session fails like one that does not exist; the rest fails with NOT_PERMITTED.
     *
     * @param resolve maps each inode that the step names to the inode that is checked
     */
    void require(NamespaceView view, Operation step, LongUnaryOperator resolve) {
        String mount = step.mount();
        switch (step) {
            case MayFail alone -> require(view, alone.mutation(), resolve);
            case FinishChanges finish -> requireConsumer(view, mount, finish.consumer());
            case Change _,Query.LookupPath _,Query.Require _ -> throw new NamespaceException(Reason.UNSUPPORTED,
                    "internal error: the privileges for a step with a path or a condition were checked "
                            + "before its path was resolved; this is a bug in NoKV, please report it");
            case Query.Lookup query -> {
                SubtreeView part = seen(view, mount);
                if (part != null) {
                    part.requireLookup(resolve.applyAsLong(query.parent()), query.name());
                }
            }
            case Query.GetAttr query -> requireRead(view, mount, resolve.applyAsLong(query.inode()));
            // The owner of a session may close a file wherever it is now.
            case Mutation.Close close -> new SessionRights(rights, this, view, mount).requireUse(close.session(),
                    resolve.applyAsLong(close.inode()));
            case Mutation.Open open -> {
                requireWrite(view, mount, resolve.applyAsLong(open.inode()));
                new SessionRights(rights, this, view, mount).requireUse(open.session(),
                        resolve.applyAsLong(open.inode()));
            }
            case Mutation.RemoveSubtree remove when remove.parent() == Namespace.TRASH_INODE ->
                requireTrashed(view, mount, remove.name());
            case Mutation.Rename rename when !mount.equals(rename.toMount()) -> {
                // The namespace rejects it with CROSS_MOUNT.
                requireWrite(view, mount, resolve.applyAsLong(rename.fromParent()));
                rights.requireRead(rename.toMount());
            }
            case Mutation.Create create when create.inode() != null && create.inode().number() != 0 -> {
                rights.requireRead(mount);
                rights.requireAdministrator("choose an inode number");
            }
            case Mutation.Create create when create.inode() != null && create.inode().creator().id() > 0 -> {
                rights.requireRead(mount);
                rights.requireAdministrator("choose the creator of an entry");
            }
            case Mutation.WriteContent write -> {
                long file = resolve.applyAsLong(write.inode());
                requireWrite(view, mount, file);
                rights.blobs().requireExtents(view, mount, file, BlobRights.newExtents(write.change()));
            }
            case Mutation _ -> inodesOf(step).forEach(inode -> requireWrite(view, mount, resolve.applyAsLong(inode)));
        }
    }

    /** Requires the right to use or drop a consumer, which is the right to change its whole tree. */
    void requireConsumer(NamespaceView view, String mount, String name) {
        if (!rights.isUnrestricted()) {
            JournalConsumer consumer = new GuardedJournalView(view.journals(), rights, _ -> seen(view, mount))
                    .definition(mount, name);
            if (consumer == null) {
                throw JournalConsumer.notFound(mount, name);
            }
            requireWrite(view, mount, consumer.directory());
        }
    }

    /** An entry of the trash belongs to the directory from which it was removed. */
    private void requireTrashed(NamespaceView view, String mount, FileName name) {
        if (rights.changeable(mount) != null) {
            Entry found = view.batchLookup(mount, List.of(new EntryKey(Namespace.TRASH_INODE, name))).getFirst();
            SubtreeView part = seen(view, mount);
            if (found == null || (part != null && !part.has(found.inode()))) {
                throw SubtreeView.noEntry(mount, Namespace.TRASH_INODE, name);
            }
            requireWrite(view, mount, found.inode());
        }
    }

    private void requireRead(NamespaceView view, String mount, long inode) {
        SubtreeView part = seen(view, mount);
        if (part != null) {
            part.require(inode);
        }
    }

    boolean mayChange(NamespaceView view, String mount, long inode) {
        SubtreeView part = part(changeable, view, mount, rights.changeable(mount));
        return part == null || part.has(inode);
    }

    /** Returns whether both the grants and the POSIX permissions allow some change of an inode. A row lock needs that. */
    boolean mayLock(NamespaceView view, String mount, long inode) {
        SubtreeView part = part(changeable, view, mount, rights.changeable(mount));
        return part == null || (part.has(inode) && part.modesAllowChange(inode));
    }

    /** Fails unless {@link #mayLock} holds. */
    void requireLock(NamespaceView view, String mount, long inode) {
        requireWrite(view, mount, inode);
        if (!mayLock(view, mount, inode)) {
            throw new NamespaceException(Reason.PERMISSION_DENIED, "cannot lock or change inode " + inode + " of mount "
                    + mount + ": the user must own it, or have the POSIX permission to write or remove it");
        }
    }

    void requireWrite(NamespaceView view, String mount, long inode) {
        Set<Long> directories = rights.changeable(mount);
        if (directories == null) {
            return;
        }
        if (!mayChange(view, mount, inode)) {
            requireRead(view, mount, inode);
            throw rights.readOnly(directories.isEmpty() ? "mount " + mount : describe(view, mount, inode));
        }
        Objects.requireNonNull(changeable.get(mount)).requireOpen(inode);
        inside.computeIfAbsent(mount, _ -> new InodeSet()).add(inode);
    }

    /** Names a visible inode for an error, with a path that the user may see. */
    private String describe(NamespaceView view, String mount, long inode) {
        String number = "inode " + inode + " of mount " + mount;
        SubtreeView part = seen(view, mount);
        try {
            return number + " (" + NameEscapes.escape(part == null ? view.pathOf(mount, inode) : part.pathOf(inode))
                    + ")";
        } catch (NamespaceException _) {
            // The inode is missing or unlinked, or its path is too long. The caller's error matters more.
            return number;
        }
    }

    private @Nullable SubtreeView seen(NamespaceView view, String mount) {
        return part(seen, view, mount, rights.requireRead(mount));
    }

    /** Returns null for the whole mount. */
    private @Nullable SubtreeView part(Map<String, SubtreeView> parts, NamespaceView view, String mount,
            @Nullable Set<Long> directories) {
        if (directories == null) {
            return null;
        }
        SubtreeView part = parts.get(mount);
        if (part == null || !part.isOf(directories, rights)) {
            part = new SubtreeView(view, mount, directories, rights);
            parts.put(mount, part);
        }
        return part;
    }

    /** Returns, by mount, the inodes that passed a check because the user may change only a part of the mount. */
    Map<String, InodeSet> inside() {
        return inside;
    }

    /** Drops what is cached about directories, after the transaction has changed or rolled back. */
    void invalidate() {
        seen.values().forEach(SubtreeView::invalidate);
        changeable.values().forEach(SubtreeView::invalidate);
    }

    /** Returns what the user may see of a step's result. {@code view} shows the state after the step. */
    MutationResult shown(NamespaceView view, Operation step, MutationResult result) {
        String mount = step.mount();
        Entry entry = result.entry();
        if (step instanceof Mutation && entry != null && (entry.attributes().isDirectory()
                || (result.replaced() != null && result.replaced().attributes().isDirectory()))) {
            invalidate();
        }
        SubtreeView part = seen(view, mount);
        if (part == null) {
            return result;
        }
        Refusal refusal = result.refusal();
        if (refusal != null) {
            String message = maskedMessage(refusal.reason());
            refusal = message == null ? refusal : new Refusal(refusal.reason(), message);
        } else if (entry != null) {
            entry = shown(view, part, step instanceof MayFail alone ? alone.mutation() : step, entry);
        }
        return new MutationResult(result.version(), entry, result.replaced(), result.inodeRemoved(), refusal);
    }

    private Entry shown(NamespaceView view, SubtreeView part, Operation step, Entry entry) {
        return switch (step) {
            case Mutation.Close _ when !part.has(entry.inode()) -> new Entry(0, null, new Attributes(entry.inode(),
                    entry.attributes().type(), 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, null));
            case Query.GetAttr _,Mutation.SetAttr _,Mutation.SetXattr _,Mutation.WriteContent _,Mutation.RemoveXattr _,Mutation.Open _,Mutation.Close _ ->
                part.withVisibleName(entry);
            case Query.Lookup _,Mutation.Create _,Mutation.Link _,Mutation.Rename _ -> {
                part.reached(entry);
                SubtreeView writable = part(changeable, view, step.mount(), rights.changeable(step.mount()));
                if (writable != null) {
                    writable.reached(entry);
                }
                yield entry;
            }
            case Mutation.Unlink _,Mutation.RemoveDir _,Mutation.RemoveSubtree _,MayFail _,Change _,Query.LookupPath _,Query.Require _,FinishChanges _ ->
                entry;
        };
    }

    /** Returns the failure of a change in {@code mounts} without the quota, authority or conflicting row, which may be hidden. */
    static NamespaceException shown(Rights rights, Collection<String> mounts, NamespaceException failure) {
        String message = maskedMessage(failure.reason());
        if (message == null || mounts.stream().allMatch(mount -> rights.requireRead(mount) == null)) {
            return failure;
        }
        NamespaceException masked = new NamespaceException(failure.reason(), message, ConflictSite.of(failure));
        return failure.step() < 0 ? masked : masked.inStep(failure.step());
    }

    private static @Nullable String maskedMessage(Reason reason) {
        return switch (reason) {
            case QUOTA_EXCEEDED -> "the change would exceed a quota";
            case FENCED ->
                "the change is blocked by a subtree authority (exclusive write access to a directory tree); send the"
                        + " authority's current era (fencing token) with the call";
            case CONFLICT -> "the change conflicts with a concurrent change; try again";
            default -> null;
        };
    }
}
