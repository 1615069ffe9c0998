package io.nokv.fsmeta.exec;

import io.nokv.fsmeta.api.RegionScans;
import io.nokv.fsmeta.txn.FragmentHandler;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The other users of the column cache of a cluster node's executor. A node has one cache, because it has one memory limit and one directory. */
public final class NodeColumns {
    private NodeColumns() {}

    /** Makes an executor without a cache use that of {@code owner}, for the views that it opens from now on. */
    public static void share(NamespaceExecutor owner, NamespaceExecutor other) {
        other.parts.viewSources.columns().set(owner.parts.columns);
    }

    /**
     * Returns the handler with which a node runs {@code program} for the scans of other nodes.
     *
     * @param owner returns null while the node's executor is not open
     */
    public static FragmentHandler fragmentHandler(RegionScans.Program program,
            Supplier<@Nullable NamespaceExecutor> owner) {
        return FragmentCalls.handler(program, () -> {
            NamespaceExecutor executor = owner.get();
            return executor == null ? null : executor.parts.columns;
        });
    }
}
