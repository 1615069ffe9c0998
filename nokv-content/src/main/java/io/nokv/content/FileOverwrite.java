package io.nokv.content;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Change;
import io.nokv.fsmeta.api.EarlierReleases;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.MayFail;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Operation;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.Stat;
import io.nokv.fsmeta.api.XattrName;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A transaction that {@linkplain Change#replacing replaces a file} and keeps its protection. A server before release 0.6.0 rejects that option, so this
 * class then reads the old file and copies its protection in further steps. Each instance runs one transaction.
 */
public final class FileOverwrite {
    private static final int MAX_ATTEMPTS = 100;
    private static final int PRIVATE_MODE = 0600;
    private static final XattrName ACL = XattrName.of("system.posix_acl_access");

    private final Namespace namespace;
    private final String mount;
    private final EntryPath path;
    private boolean isEmulated;
    private @Nullable Attributes old;
    private byte @Nullable [] oldAcl;
    /** The index of the step that creates the file. */
    private int creation;

    /** @param path the file, without a {@link Mutation#resultOf} */
    public FileOverwrite(Namespace namespace, String mount, EntryPath path) {
        this.namespace = namespace;
        this.mount = mount;
        this.path = path;
    }

    /** Adds the steps that replace the file. The last of them returns the new inode. */
    public void addCreation(List<Operation> steps, Change create) {
        Attributes replaced = old;
        if (replaced != null && !replaced.isDirectory()) {
            steps.add(Change.unlink(mount, path).ifUnchanged(replaced));
        }
        creation = steps.size();
        if (replaced != null && replaced.type() == FileType.FILE) {
            steps.add(Change.create(mount, path,
                    new NewInode(FileType.FILE, PRIVATE_MODE, replaced.uid(), replaced.gid(), 0, 0, null, null)));
        } else {
            steps.add(isEmulated ? create : create.replacing());
        }
    }

    /**
     * Commits the transaction, and returns the result of its last step.
     *
     * @param plan adds the steps, with at most one {@link #addCreation}. It runs for each attempt
     */
    public MutationResult commit(Consumer<List<Operation>> plan) {
        boolean maySetGroup = true;
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            List<Operation> steps = new ArrayList<>();
            plan.accept(steps);
            int planned = steps.size();
            Attributes replaced = old;
            if (replaced != null && replaced.type() == FileType.FILE && maySetGroup) {
                addProtection(steps, replaced);
            }
            try {
                return namespace.transact(steps, null).get(steps.size() - 1);
            } catch (NamespaceException e) {
                if (e.step() >= planned && e.reason() == Reason.OPERATION_NOT_PERMITTED) {
                    maySetGroup = false; // The old mode would apply to another group, so the file stays private.
                } else if (!needsRead(e)) {
                    throw e;
                }
            }
            isEmulated = true;
            readOld();
        }
        throw new NamespaceException(Reason.CONFLICT,
                "cannot replace " + path + ": other clients keep changing it; try again");
    }

    /** Returns whether the server lacks the option, or another client has changed the file since it was read. */
    private boolean needsRead(NamespaceException e) {
        if (!isEmulated) {
            return EarlierReleases.lacksReplacing(e);
        }
        return old == null
                ? e.reason() == Reason.ALREADY_EXISTS && e.step() == creation
                : e.reason() == Reason.CONDITION_FAILED && e.step() == creation - 1;
    }

    private void readOld() {
        old = null;
        oldAcl = null;
        try {
            Stat stat = namespace.stat(mount, path, 0);
            old = stat.entry().attributes();
            oldAcl = namespace.getXattr(mount, stat.entry().inode(), ACL, stat.version());
        } catch (NamespaceException e) {
            if (!Set.of(Reason.NOT_FOUND, Reason.NOT_A_DIRECTORY, Reason.XATTR_NOT_FOUND).contains(e.reason())) {
                throw e;
            }
        }
    }

    private void addProtection(List<Operation> steps, Attributes replaced) {
        long file = Mutation.resultOf(creation);
        // A caller with a uid owns the new file, which may also have inherited an ACL. Only root can give it away.
        steps.add(new MayFail(new Mutation.RemoveXattr(mount, file, ACL)));
        steps.add(new MayFail(new Mutation.SetAttr(mount, file, null, replaced.uid(), null, null, null, null, null)));
        steps.add(new Mutation.SetAttr(mount, file, replaced.mode() & 0777, null, replaced.gid(), null, null, null,
                null));
        if (oldAcl != null) {
            steps.add(new Mutation.SetXattr(mount, file, ACL, oldAcl, Mutation.XattrMode.ANY));
        }
    }
}
