package io.nokv.sql.exec.scan;

import io.nokv.fsmeta.api.FileLock;
import io.nokv.fsmeta.api.HeldSpace;
import io.nokv.fsmeta.api.Mount;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.Quota;
import io.nokv.fsmeta.api.QuotaScope;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.sql.catalog.IndexDefinition;
import io.nokv.sql.catalog.SnapshotRow;
import io.nokv.sql.catalog.SourceRow;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.expr.TextOrder;
import io.nokv.sql.json.ProblemsJson;
import java.util.Comparator;
import java.util.List;

/** Tables of a handful of rows, read whole and sorted by key. */
final class SmallTables {
    private SmallTables() {}

    /** @param names null: all */
    static Source mounts(NamespaceView view, List<String> names) {
        List<Mount> all = view.mounts().stream().sorted((a, b) -> TextOrder.compare(a.name(), b.name())).toList();
        return Source.of(names == null ? all : all.stream().filter(m -> names.contains(m.name())).toList());
    }

    /** As the view has them: by key. */
    static Source locks(NamespaceView view, String mount) {
        return Source.of(view.locks(mount).stream().sorted(Comparator.comparingLong(FileLock::inode)
                .thenComparing(lock -> lock.kind().name()).thenComparingLong(FileLock::start)
                .thenComparingLong(FileLock::session).thenComparingLong(FileLock::owner)).toList());
    }

    static Source indexes(NamespaceView view, String mount) {
        return Source.of(IndexDefinition.of(view, mount).stream()
                .sorted((a, b) -> TextOrder.compare(a.name(), b.name())).toList());
    }

    /** In the order of the primary key: by scope, or groups before users and each by id. */
    static Source quotas(NamespaceView view, String mount, boolean ofOwners) {
        return Source.of(view.quotas(mount).stream().filter(quota -> QuotaScope.isOwner(quota.scope()) == ofOwners)
                .sorted(ofOwners
                        ? Comparator.comparing((Quota quota) -> QuotaScope.isUser(quota.scope()))
                                .thenComparingLong(quota -> QuotaScope.owner(quota.scope()))
                        : Comparator.comparingLong(Quota::scope))
                .toList());
    }

    static Source snapshots(Namespace namespace, NamespaceView view, String mount) {
        HeldSpace space = new HeldSpace(namespace, mount);
        HeldSpace blobs = HeldSpace.ofBlobs(namespace, mount);
        return Source.of(view.snapshots(mount).stream().sorted(Comparator.comparingLong(SnapshotInfo::rootInode)
                .thenComparingLong(SnapshotInfo::readVersion)).map(info -> new SnapshotRow(info, space::of, blobs::of))
                .toList());
    }

    static Source sources(NamespaceView view, String mount, Execution x) {
        return Source.of(x.namespace().sources().list(mount, view.version()).stream()
                .map(source -> {
                    String path = NameEscapes.escape(view.pathOf(mount, source.directory()));
                    return new SourceRow(source, path, x.statementMillis(), ProblemsJson.of(source, path));
                })
                .toList());
    }
}
