package io.nokv.server.console;

import io.nokv.fsmeta.access.PermittedActions;
import io.nokv.fsmeta.api.DraftInfo;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.Mount;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.txn.History;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.lsm.EngineStats;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What of the past can be read, and who keeps more of it than the configuration says.
 *
 * @param oldestMillis the oldest version that can be read
 * @param snapshots that the user sees
 * @param readers of versions of the past, but for those snapshots; null for those who are no administrators, as is what follows
 * @param files readers of the store, for whom deleted files stay
 * @param log who keeps how much of the log
 */
record PastPage(long retentionMillis, long nowMillis, long oldestMillis, List<Snapshot> snapshots, List<Reader> readers,
        List<Reader> files, List<Log> log, List<Draft> drafts) {

    /**
     * @param path null when the directory is gone
     * @param at the version as text, which JavaScript does not round
     * @param root the inode of the directory, also as text
     */
    record Snapshot(String mount, String path, String label, long version, String at, String root,
            long createdMillis, boolean fixed, boolean mayRestore, boolean mayRetire) {}

    /**
     * A draft, which keeps its base version as a snapshot does.
     *
     * @param path null when the directory is gone
     */
    record Draft(String mount, @Nullable String path, long baseMillis) {}

    /** @param sinceMillis the version that is read, or when reading began */
    record Reader(String name, long sinceMillis) {}

    record Log(String name, long bytes) {}

    /** @param namespace as the user has it */
    static PastPage of(LocalNamespace namespace, PermittedActions may, long retentionMillis, boolean administrator,
            List<History.Hold> holds, EngineStats store) {
        List<Snapshot> snapshots = new ArrayList<>();
        List<Draft> drafts = new ArrayList<>();
        try (NamespaceView view = namespace.view(0)) {
            for (Mount mount : view.mounts()) {
                for (DraftInfo draft : namespace.drafts().list(mount.name())) {
                    drafts.add(new Draft(mount.name(), EscapedPaths.of(view, mount.name(), draft.inode()),
                            millis(draft.baseVersion())));
                }
                for (SnapshotInfo info : view.snapshots(mount.name())) {
                    snapshots.add(new Snapshot(mount.name(), path(view, info), info.label(), info.readVersion(),
                            Long.toString(info.readVersion()), Long.toString(info.rootInode()),
                            info.createdAtMillis(), info.isFixed(), may.replaceTree(mount.name(), info.rootInode()),
                            may.retire(info)));
                }
            }
        }
        return new PastPage(retentionMillis, System.currentTimeMillis(), millis(namespace.safePoint()), snapshots,
                !administrator
                        ? null
                        : holds.stream().map(hold -> new Reader(hold.holder(), millis(hold.version()))).toList(),
                !administrator
                        ? null
                        : store.snapshots().stream().map(one -> new Reader(one.owner(), one.sinceMillis())).toList(),
                !administrator
                        ? null
                        : store.log().kept().holds().stream().filter(hold -> hold.bytes() > 0)
                                .map(hold -> new Log(hold.name(), hold.bytes())).toList(),
                drafts);
    }

    private static String path(NamespaceView view, SnapshotInfo info) {
        try {
            return NameEscapes.escape(view.pathOf(info.mount(), info.rootInode()));
        } catch (NamespaceException e) {
            return null;
        }
    }

    private static long millis(long version) {
        return version >>> TxnRunner.LOGICAL_BITS;
    }
}
