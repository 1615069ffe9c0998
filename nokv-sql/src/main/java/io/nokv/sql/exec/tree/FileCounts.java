package io.nokv.sql.exec.tree;

import com.google.common.collect.Iterators;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.sql.exec.AccessPath;
import io.nokv.sql.exec.Cursor;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.Operator;
import io.nokv.sql.exec.RowOperators;
import io.nokv.sql.exec.bounds.KeyBounds;
import io.nokv.sql.exec.bounds.KeyRanges;
import io.nokv.sql.exec.scan.CountSource;
import io.nokv.sql.exec.scan.ScannedTree;
import io.nokv.sql.exec.scan.SourceCursor;
import io.nokv.sql.expr.Expr;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Rows (mount, parent, entries, bytes) that add up to the rows of {@code files} or SUBTREE below one directory, without reading these rows. */
public final class FileCounts implements Operator {
    private final Function<Execution, @Nullable List<ScannedTree>> roots;
    private final Expr prefix;
    private final boolean bytes;

    /**
     * @param roots returns null if the walk has a limited depth
     * @param prefix returns the text with which all paths start, or null if the condition on the path is no prefix
     * @param bytes whether the query needs the sizes
     */
    FileCounts(Function<Execution, @Nullable List<ScannedTree>> roots, Expr prefix, boolean bytes) {
        this.roots = roots;
        this.prefix = prefix;
        this.bytes = bytes;
    }

    /** Returns the counts of the table {@code files}. */
    public static FileCounts of(KeyBounds mounts, Expr prefix, boolean bytes, @Nullable Expr asOf) {
        return new FileCounts(x -> {
            NamespaceView view = x.views().tables(asOf, x);
            return KeyRanges.mounts(mounts, x, view).stream()
                    .map(mount -> ScannedTree.of(view, mount)).toList();
        }, prefix, bytes);
    }

    /** Returns whether the prefix selects a whole directory, and no file modes hide entries from the user. Only then may the operator be opened. */
    public boolean isAvailable(Execution x) {
        if (!(prefix.eval(null, x) instanceof String text && text.endsWith("/"))) {
            return false;
        }
        List<ScannedTree> all = roots.apply(x);
        return all != null
                && all.stream().allMatch(root -> root.coversDirectory(text) && !root.view().checksModes(root.mount()));
    }

    @Override
    public Cursor open(Execution x) {
        AccessPath.TOTALS.record(x);
        String text = (String) prefix.eval(null, x);
        return RowOperators.unionAll(Objects.requireNonNull(roots.apply(x)).stream()
                .<Operator>map(root -> _ -> countsBelow(x, root, text)).toList()).open(x);
    }

    private Cursor countsBelow(Execution x, ScannedTree root, String text) {
        NamespaceView view = root.view();
        String mount = root.mount();
        List<Long> directories = ScanRoots.of(root, text, x).outermost();
        if (directories.isEmpty()) {
            return Cursor.empty();
        }
        CountSource counts = new CountSource(x, view, mount,
                Iterators.transform(directories.iterator(), each -> CountSource.subtree(x, view, mount, each, bytes)),
                bytes);
        return new SourceCursor(x, mount, root.isRestricted() ? counts.merged() : counts, CountSource.COLUMNS, null);
    }
}
