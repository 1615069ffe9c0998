package io.nokv.fsmeta.api;

import java.util.ArrayList;
import java.util.List;

/** Finds out whether a caller's steps would succeed, without committing them. */
public final class DryRun {
    private DryRun() {}

    /**
     * Runs steps and rolls them back, by two contradictory conditions on a path.
     *
     * @throws NamespaceException if one of the steps fails
     */
    public static void run(Namespace caller, String mount, List<? extends Operation> steps, EntryPath path) {
        List<Operation> all = new ArrayList<>(steps);
        all.add(new Query.Require(mount, Condition.absent().of(path)));
        all.add(new Query.Require(mount, Condition.exists().of(path)));
        try {
            caller.transact(all, null);
        } catch (NamespaceException e) {
            if (e.reason() != Reason.CONDITION_FAILED) {
                throw e;
            }
        }
    }

    /** Returns whether the caller may make a change of the entry at {@code path}. */
    public static boolean mayApply(Namespace caller, String mount, Mutation change, EntryPath path) {
        try {
            run(caller, mount, List.of(change), path);
            return true;
        } catch (NamespaceException e) {
            if (e.reason().isTemporary()) {
                throw e;
            }
            return false;
        }
    }
}
