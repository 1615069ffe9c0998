package io.nokv.sql.exec.tree;

import io.nokv.fsmeta.api.Mount;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.Reason;
import io.nokv.sql.catalog.FileRow;
import io.nokv.sql.catalog.NamespaceTable;
import io.nokv.sql.exec.Cursor;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.Operator;
import io.nokv.sql.exec.RowOperators;
import io.nokv.sql.exec.bounds.KeyBounds;
import io.nokv.sql.exec.bounds.KeyRanges;
import io.nokv.sql.exec.scan.CountSource;
import io.nokv.sql.expr.Expr;
import io.nokv.sql.expr.TextOrder;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Rows (mount, parent, entries, bytes) that add up to the rows of {@code files} below one directory, without reading these rows. */
public final class FileCounts implements Operator {
    private static final FileColumns TYPE = new FileColumns(new int[]{NamespaceTable.FILES.column("type")});

    private final KeyBounds mounts;
    private final Expr prefix;
    private final boolean bytes;
    private final @Nullable Expr asOf;

    /**
     * @param prefix returns the text with which all paths start, or null if the condition on the path is no prefix
     * @param bytes whether the query needs the sizes
     */
    public FileCounts(KeyBounds mounts, Expr prefix, boolean bytes, @Nullable Expr asOf) {
        this.mounts = mounts;
        this.prefix = prefix;
        this.bytes = bytes;
        this.asOf = asOf;
    }

    /** Returns whether the prefix selects a whole directory, and the user may read all of each mount. Otherwise the rows must be read. */
    public boolean applies(Execution x) {
        if (!(prefix.eval(null, x) instanceof String text && text.startsWith("/") && text.endsWith("/"))) {
            return false;
        }
        NamespaceView view = x.tables(asOf);
        try {
            for (String mount : mounts(x, view)) {
                if (view.grantedDirectories(mount) != null) {
                    return false;
                }
            }
            return true;
        } catch (NamespaceException e) {
            return requireMissingMount(e, false);
        }
    }

    private List<String> mounts(Execution x, NamespaceView view) {
        List<String> named = KeyRanges.texts(mounts, 0, null, x);
        return named != null ? named : view.mounts().stream().map(Mount::name).sorted(TextOrder::compare).toList();
    }

    private static <T> T requireMissingMount(NamespaceException e, T result) {
        if (e.reason() != Reason.MOUNT_NOT_FOUND) {
            throw e;
        }
        return result;
    }

    @Override
    public Cursor open(Execution x) {
        NamespaceView view = x.tables(asOf);
        String text = (String) prefix.eval(null, x);
        String path = text.substring(0, text.length() - 1);
        return RowOperators
                .unionAll(mounts(x, view).stream().<Operator>map(mount -> _ -> open(x, view, mount, path)).toList())
                .open(x);
    }

    private Cursor open(Execution x, NamespaceView view, String mount, String path) {
        try {
            long directory = Namespace.ROOT_INODE;
            if (!path.isEmpty()) {
                FileRow found = FileReader.of(this, x, view, mount).lookUp(List.of(path), TYPE).getFirst();
                if (found == null || !found.entry().attributes().isDirectory()) {
                    return Cursor.empty();
                }
                directory = found.entry().inode();
            }
            return FunctionScans.counts(x, mount, CountSource.ofSubtree(x, view, mount, directory, bytes));
        } catch (NamespaceException e) {
            return requireMissingMount(e, Cursor.empty());
        }
    }
}
