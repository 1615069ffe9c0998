package io.nokv.sql.exec.scan;

import io.nokv.fsmeta.api.Rows;
import io.nokv.sql.catalog.TableColumn;
import java.util.Iterator;
import java.util.List;

/** What the namespace hands out, one by one, before it becomes rows. */
public interface Source extends AutoCloseable {
    /** Null at the end. */
    Object next();

    /** The next one as a row; null at the end. */
    default Object[] row(TableColumn.Reader[] readers, String mount) {
        Object next = next();
        return next == null ? null : RowReader.read(readers, mount, next);
    }

    @Override
    void close();

    static Source of(Rows<?> rows) {
        return new Source() {
            @Override
            public Object next() {
                return rows.next();
            }

            @Override
            public void close() {
                rows.close();
            }
        };
    }

    static Source of(List<?> all) {
        Iterator<?> each = all.iterator();
        return new Source() {
            @Override
            public Object next() {
                return each.hasNext() ? each.next() : null;
            }

            @Override
            public void close() {}
        };
    }
}
