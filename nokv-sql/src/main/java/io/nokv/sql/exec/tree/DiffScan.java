package io.nokv.sql.exec.tree;

import io.nokv.fsmeta.api.Difference;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.NamespaceTxn;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.ReplacedDirectory;
import io.nokv.fsmeta.api.Rows;
import io.nokv.fsmeta.api.TreeRef;
import io.nokv.sql.catalog.TableFunction.DiffRow;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.NamespacePath;
import io.nokv.sql.exec.SnapshotPaths;
import io.nokv.sql.exec.scan.Source;
import java.util.Objects;
import java.util.function.LongConsumer;

/** SNAPSHOT_DIFF: the inodes that may differ are charged to the statement's memory. */
final class DiffScan implements Source {
    private final Rows<Difference> rows;
    private final String base;

    private DiffScan(Rows<Difference> rows, String base) {
        this.rows = rows;
        this.base = base;
    }

    /** @param a path, from_version, to_version */
    static DiffScan open(Execution x, Object[] a) {
        long from = FunctionScans.number(a[1], "from_version");
        NamespaceView to = x.views().ofSnapshot(a[2]);
        NamespacePath path = NamespacePath.parse(FunctionScans.path(a[0]), x.mount());
        long directory = SnapshotPaths.of(x).directory(path, to).inode();
        NamespacePath former = Objects.requireNonNullElse(SnapshotPaths.of(x).recorded(path, from), path);
        warnOfUncommittedChanges(x, to.version());
        return new DiffScan(
                ReplacedDirectory.diff(x.namespace(), EntryPath.of(NameEscapes.unescape(former.path())),
                        x.views().at(from).version(), new TreeRef(path.mount(), directory, to.version()), charging(x)),
                path.base());
    }

    /** Sends a warning if a comparison reads the version of a transaction that has written. It checks once for each statement. */
    static void warnOfUncommittedChanges(Execution x, long version) {
        NamespaceTxn txn = x.views().transaction();
        if (txn != null && txn.version() == version) {
            x.memos().stateOf(DiffScan.class, () -> {
                if (!txn.isReadOnly()) {
                    x.terms().session().warn(
                            "a comparison of trees omits the uncommitted changes of this transaction; SUBTREE includes them");
                }
                return true;
            });
        }
    }

    /** Returns the progress callback of a comparison, which charges its memory to the statement. */
    static LongConsumer charging(Execution x) {
        return bytes -> {
            x.tick();
            if (bytes > 0) {
                x.budget().charge(bytes);
            }
        };
    }

    @Override
    public DiffRow next() {
        Difference next = rows.next();
        return next == null ? null : new DiffRow(path(next.pathBefore()), path(next.pathAfter()), next);
    }

    private String path(byte[] relative) {
        if (relative == null) {
            return null;
        }
        return relative.length > 0 ? base + "/" + NameEscapes.escape(relative) : base.isEmpty() ? "/" : base;
    }

    @Override
    public void close() {
        rows.close();
    }
}
