package io.nokv.sql.exec.scan;

import io.nokv.fsmeta.api.FileLock;
import io.nokv.fsmeta.api.HeldSpace;
import io.nokv.fsmeta.api.Import;
import io.nokv.fsmeta.api.KeptAttributes;
import io.nokv.fsmeta.api.Mount;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.Quota;
import io.nokv.fsmeta.api.QuotaScope;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.sql.catalog.ImportRow;
import io.nokv.sql.catalog.IndexDefinition;
import io.nokv.sql.catalog.KeptRow;
import io.nokv.sql.catalog.SnapshotRow;
import io.nokv.sql.catalog.SourceRow;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.expr.TextOrder;
import io.nokv.sql.json.ProblemsJson;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Tables of a handful of rows, read whole and sorted by key. */
final class SmallTables {
    private static final int KEPT_ROW_BYTES = 500;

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

    static Source imports(NamespaceView view, String mount, Execution x) {
        return Source.of(importRows(view, mount, x).toList());
    }

    private static Stream<ImportRow> importRows(NamespaceView view, String mount, Execution x) {
        return x.namespace().sources().imports(mount, view.version()).stream()
                .sorted(Comparator.comparingLong(Import::directory).thenComparing(Import::address, TextOrder::compare))
                .map(source -> new ImportRow(source, NameEscapes.escape(view.pathOf(mount, source.directory()))));
    }

    static Source unreadDirectories(NamespaceView view, String mount, Execution x) {
        return Source.of(importRows(view, mount, x).flatMap(row -> row.source().coverage().unreadPaths().stream()
                .map(path -> path.isEmpty() ? row.path() : (row.path().equals("/") ? "" : row.path()) + "/" + path)
                .distinct().sorted(TextOrder::compare).map(path -> new ImportRow(row.source(), path))).toList());
    }

    /** The rows are stored in another order than that of the key, so they count towards the memory of the statement. */
    static Source keptAttributes(NamespaceView view, String mount, Execution x) {
        Set<KeptRow> rows = new TreeSet<>(Comparator.comparingLong((KeptRow row) -> row.kept().entry().inode())
                .thenComparingLong(row -> row.kept().keptAtMillis())
                .thenComparing(row -> row.xattr().name().escaped(), TextOrder::compare));
        KeptAttributes.Query query = new KeptAttributes.Query(0, KeptAttributes.Selection.LOST, List.of(), "",
                view.version());
        do {
            KeptAttributes.Page page = x.namespace().sources().kept(mount, query);
            for (KeptAttributes kept : page.rows()) {
                x.tick();
                for (Xattr xattr : kept.xattrs()) {
                    if (!xattr.name().isAcl() && rows.add(new KeptRow(kept, xattr))) {
                        x.budget().charge(KEPT_ROW_BYTES + 2L * kept.path().length() + xattr.value().length);
                    }
                }
            }
            query = query.continuing(page);
        } while (!query.after().isEmpty());
        return Source.of(List.copyOf(rows));
    }
}
