package io.nokv.fsmeta.access;

import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.MayFail;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.MutationResult.Refusal;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.NamespaceView.EntryKey;
import io.nokv.fsmeta.api.Operation;
import io.nokv.fsmeta.api.Query;
import io.nokv.fsmeta.api.Reason;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;

/**
 * Whether the steps of a change stay within what a user may see and change. Who may change a whole mount is not asked for directories; of
 * others every inode that a step names must be one of theirs or below. So a rename needs the right on both sides, and so does a further name
 * for a file, which would else carry the right to change it along. Not thread-safe.
 */
final class StepRights implements AutoCloseable {
    private static final String PAST_QUOTA = "the change goes past a quota";

    private final Rights rights;
    private final Supplier<NamespaceView> views;
    /** Null until one is wanted. */
    private NamespaceView view;
    /** By mount. */
    private final Map<String, SubtreeView> seen = new TreeMap<>();
    private final Map<String, SubtreeView> changeable = new TreeMap<>();
    /** By step: whether what it answers with may be changed. */
    private final List<Result> results = new ArrayList<>();
    /** By mount, what was found to be in the part that may be changed. */
    private final Map<String, Set<Long>> inside = new TreeMap<>();

    private record Result(String mount, Runnable requireWrite) {}

    /** @param views opens the view in which directories are looked for; closed with this */
    StepRights(Rights rights, Supplier<NamespaceView> views) {
        this.rights = rights;
        this.views = views;
    }

    /** MOUNT_NOT_FOUND and NOT_FOUND, in the words for what does not exist; NOT_PERMITTED. */
    void require(Operation step) {
        results.add(new Result(step.mount(), requireStep(step)));
    }

    /** @return requires that what the step answers with may be changed */
    private Runnable requireStep(Operation step) {
        String mount = step.mount();
        return switch (step) {
            case MayFail alone -> requireStep(alone.mutation());
            case Query.Lookup query -> requireRead(mount, query.parent());
            case Query.GetAttr query -> requireRead(mount, query.inode());
            case Mutation.Create create -> requireWrite(mount, create.parent());
            case Mutation.SetAttr set -> requireWrite(mount, set.inode());
            case Mutation.SetXattr set -> requireWrite(mount, set.inode());
            case Mutation.RemoveXattr remove -> requireWrite(mount, remove.inode());
            case Mutation.Open open -> requireWrite(mount, open.inode());
            case Mutation.Close _ -> {
                // Whose last name went is in no directory; nobody else knows the session.
                rights.requireWrite(mount);
                yield () -> {};
            }
            case Mutation.Unlink unlink -> requireWrite(mount, unlink.parent());
            case Mutation.RemoveDir remove -> requireWrite(mount, remove.parent());
            // The trash is nobody's, and what is in it belongs to who may change where it was.
            case Mutation.RemoveSubtree remove -> remove.parent() == Namespace.TRASH_INODE
                    ? requireTrashed(mount, remove.name())
                    : requireWrite(mount, remove.parent());
            case Mutation.Link link -> {
                requireWrite(mount, link.inode());
                yield requireWrite(mount, link.parent());
            }
            case Mutation.Rename rename -> {
                requireWrite(mount, rename.fromParent());
                yield requireWrite(rename.toMount(), rename.toParent());
            }
        };
    }

    /** That a directory of the trash may be removed; one that is not seen is refused as one that is not there. */
    private Runnable requireTrashed(String mount, FileName name) {
        Set<Long> directories = rights.requireRead(mount);
        if (directories == null) {
            return requireWrite(mount, Namespace.TRASH_INODE);
        }
        List<Entry> found = view().batchLookup(mount, List.of(new EntryKey(Namespace.TRASH_INODE, name)));
        long kept = found.getFirst() == null ? 0 : found.getFirst().inode();
        return requireWrite(mount, part(seen, mount, directories).has(kept) ? kept : 0);
    }

    private NamespaceView view() {
        if (view == null) {
            view = views.get();
        }
        return view;
    }

    /** @return requires that the same may be changed */
    private Runnable requireRead(String mount, long inode) {
        Set<Long> directories = rights.requireRead(mount);
        // What an earlier step answered with was seen there.
        if (directories != null && inode >= 0) {
            part(seen, mount, directories).require(inode);
        }
        return () -> requireWrite(mount, inode);
    }

    /** @return for what the step answers with, which may be changed as well */
    Runnable requireWrite(String mount, long inode) {
        Set<Long> directories = rights.changeable(mount);
        if (directories != null && directories.isEmpty()) {
            requireRead(mount, inode);
            throw rights.readOnly("mount " + mount);
        }
        if (directories != null && inode < 0) {
            requireResult(mount, -1L - inode);
        } else if (directories != null) {
            if (!part(changeable, mount, directories).has(inode)) {
                requireRead(mount, inode);
                throw rights.readOnly("inode " + inode + " of mount " + mount);
            }
            inside.computeIfAbsent(mount, _ -> new TreeSet<>()).add(inode);
        }
        return () -> {};
    }

    private void requireResult(String mount, long step) {
        if (step >= results.size()) {
            return; // Refused where the steps are done.
        }
        Result result = results.get((int) step);
        if (!result.mount.equals(mount)) {
            throw rights.readOnly("the result of step " + step + " in mount " + mount);
        }
        result.requireWrite.run();
    }

    private SubtreeView part(Map<String, SubtreeView> parts, String mount, Set<Long> directories) {
        SubtreeView part = parts.get(mount);
        if (part == null || !part.isOf(directories, rights.identity())) {
            part = new SubtreeView(view(), mount, directories, rights.identity());
            parts.put(mount, part);
        }
        return part;
    }

    /** By mount, the inodes that were asked for because the user may change parts only. */
    Map<String, Set<Long>> inside() {
        return inside;
    }

    /** What is said of a quota above the part tells how full the rest is. */
    NamespaceException shown(NamespaceException failure) {
        return failure.reason() == Reason.QUOTA_EXCEEDED && !inside.isEmpty()
                ? new NamespaceException(Reason.QUOTA_EXCEEDED, PAST_QUOTA)
                : failure;
    }

    /** The same for steps that were refused alone. */
    MutationResult shown(MutationResult result) {
        Refusal refusal = result.refusal();
        return refusal != null && refusal.reason() == Reason.QUOTA_EXCEEDED && !inside.isEmpty()
                ? new MutationResult(result.version(), result.entry(), result.replaced(), result.inodeRemoved(),
                        new Refusal(Reason.QUOTA_EXCEEDED, PAST_QUOTA))
                : result;
    }

    @Override
    public void close() {
        if (view != null) {
            view.close();
        }
    }
}
