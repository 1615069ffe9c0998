package io.nokv.fsmeta.exec.change;

import io.nokv.fsmeta.api.Actor;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.exec.read.Permissions;
import org.jspecify.annotations.Nullable;

/** The rule of sticky directories for ordinary logins without a uid. The creator of an entry or of its directory counts as the owner. */
final class StickyCheck {
    private StickyCheck() {}

    /** Checks a mutation that has just been applied. The caller undoes it after a failure. */
    static void require(MountChanges m, Mutation mutation, MutationResult result) {
        switch (mutation) {
            case Mutation.Unlink unlink -> require(m, unlink.parent(), unlink.name(), result.entry());
            case Mutation.RemoveDir remove -> require(m, remove.parent(), remove.name(), result.entry());
            case Mutation.RemoveSubtree remove -> require(m, remove.parent(), remove.name(), result.entry());
            case Mutation.Rename rename -> {
                require(m, rename.fromParent(), rename.fromName(), result.entry());
                require(m, rename.toParent(), rename.toName(), result.replaced());
            }
            default -> {}
        }
    }

    private static void require(MountChanges m, long directory, FileName name, @Nullable Entry removed) {
        CallContext context = CallContext.current();
        Actor actor = context.actor();
        if (actor == null || context.identity() != null || removed == null
                || !removed.attributes().creator().excludes(actor.id(), 0) || !m.hasPrivateFiles()) {
            return;
        }
        Attributes parent = Creation.parent(m, directory);
        if (parent != null && (parent.mode() & Permissions.STICKY) != 0 && actor.newGuard() != null
                && m.reads.getAttr(directory).creator().id() != actor.id()) {
            throw new NamespaceException(Reason.OPERATION_NOT_PERMITTED,
                    "cannot remove or rename " + name + " in " + m.knownPaths().entry(directory) + " of mount "
                            + m.reads.mountName + ": the directory is sticky, and the entry belongs to user "
                            + removed.attributes().creator().name() + "; ask that user or a superuser");
        }
    }
}
