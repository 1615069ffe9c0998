package io.nokv.sql.exec.index;

import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.NamespaceView.InodeXattr;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.Rows;
import io.nokv.fsmeta.api.XattrIndex;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.sql.catalog.FileRow;
import io.nokv.sql.catalog.NamespaceTable;
import io.nokv.sql.catalog.TableColumn;
import io.nokv.sql.exec.AccessPath;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.Operator;
import io.nokv.sql.exec.RowOperators;
import io.nokv.sql.exec.bounds.ColumnRange;
import io.nokv.sql.exec.bounds.KeyBounds;
import io.nokv.sql.exec.bounds.KeyRanges;
import io.nokv.sql.exec.bounds.PathRange;
import io.nokv.sql.exec.scan.RowReader;
import io.nokv.sql.exec.scan.Source;
import io.nokv.sql.exec.scan.SourceCursor;
import io.nokv.sql.exec.tree.FileRows;
import io.nokv.sql.exec.tree.FileScan;
import io.nokv.sql.expr.Expr;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A scan that returns rows while it reads indexes on extended attributes, in the order of the indexes. It serves the table {@code xattrs}, and claims of
 * {@code files}, which stop after a few rows however many match. Immutable.
 *
 * @param bounds the mounts, the names of the attributes, and optionally their values
 * @param tests conditions over a row whose only field is the column {@code xattrs.text}
 */
public record AttributeIndexScan(KeyBounds bounds, List<Expr> tests, @Nullable Expr asOf) {
    private static final int FILES_PER_BATCH = 16;
    private static final int VALUES = 2;
    private static final TableColumn.Reader TEXT = NamespaceTable.XATTRS.columns()
            .get(NamespaceTable.XATTRS.column("text")).reader();

    /** Returns whether each of the attributes has a complete index in each of the mounts. */
    public boolean isAvailable(Execution x) {
        NamespaceView view = x.views().tables(asOf, x);
        List<XattrName> names = KeyRanges.attributes(bounds, 1, null, x);
        try {
            return KeyRanges.mounts(bounds, x, view).stream().allMatch(mount -> view.indexes(mount).stream()
                    .filter(XattrIndex::ready).map(XattrIndex::attribute).toList().containsAll(names));
        } catch (NamespaceException e) {
            if (e.reason() == Reason.MOUNT_NOT_FOUND) {
                return false;
            }
            throw e;
        }
    }

    private Rows<InodeXattr> entries(Execution x, NamespaceView view, String mount, XattrName name) {
        AccessPath.INDEX.record(x);
        List<PathRange> values = bounds.parts().size() > VALUES
                ? new ColumnRange(bounds.parts().get(VALUES).spans(), false).in(new IndexDomain.AttributeValues(), x)
                : List.of(PathRange.ALL);
        AttributeFilter.Test test = AttributeFilter.orFailing(AttributeFilter.test(tests, x));
        return new AttributeCursor(x, view, mount, name, values,
                entry -> tests.isEmpty() || test.accepts((String) TEXT.read(mount, entry)));
    }

    /**
     * Returns the rows of the table {@code xattrs}. The operator may be opened only if {@link #isAvailable}.
     *
     * @param columns indexes into the table's columns; -1 for a field that stays NULL
     */
    public Operator attributes(int[] columns, @Nullable Expr residual) {
        TableColumn.Reader[] readers = RowReader.readers(NamespaceTable.XATTRS.columns(), columns);
        return x -> {
            NamespaceView view = x.views().tables(asOf, x);
            List<Operator> scans = new ArrayList<>(1);
            for (String mount : KeyRanges.mounts(bounds, x, view)) {
                KeyRanges.attributes(bounds, 1, null, x).forEach(name -> scans.add(
                        _ -> new SourceCursor(x, mount, Source.of(entries(x, view, mount, name)), readers, residual)));
            }
            return RowOperators.unionAll(scans).open(x);
        };
    }

    /** Returns the files that have the attributes. The finder may be used only if {@link #isAvailable}. */
    public FileScan.Finder files() {
        return at -> FileRows.concat(KeyRanges.attributes(bounds, 1, null, at.execution()).iterator(),
                name -> new Files(entries(at.execution(), at.view(), at.mount(), name), at));
    }

    private static final class Files implements Rows<FileRow> {
        private final Rows<InodeXattr> entries;
        private final FileScan.Target at;
        private Iterator<Entry> batch = Collections.emptyIterator();

        Files(Rows<InodeXattr> entries, FileScan.Target at) {
            this.entries = entries;
            this.at = at;
        }

        @Override
        public @Nullable FileRow next() {
            while (!batch.hasNext()) {
                List<Long> inodes = new ArrayList<>();
                for (InodeXattr next = entries.next(); next != null; next = inodes.size() < FILES_PER_BATCH
                        ? entries.next()
                        : null) {
                    inodes.add(next.inode());
                }
                if (inodes.isEmpty()) {
                    return null;
                }
                batch = at.view().namesOf(at.mount(), inodes).iterator();
            }
            return at.reader().rowOf(batch.next());
        }

        @Override
        public void close() {
            entries.close();
        }
    }
}
