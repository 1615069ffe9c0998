package io.nokv.fsmeta.exec;

import io.nokv.fsmeta.api.RestoreResult;

/** A restore that needs a recorded job although it is small, for the tests of other packages. */
public final class SteppedRestore {
    private SteppedRestore() {}

    /** Restores a directory with one difference per transaction. */
    public static RestoreResult run(NamespaceExecutor executor, String mount, long directory, long version) {
        return executor.restoreSubtree(mount, directory, version, RestoreResult.Missing.RECREATE, false, 1, _ -> {});
    }
}
