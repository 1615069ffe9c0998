package io.nokv.sql.exec.tree;

import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.Rows;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.api.XattrValues;
import io.nokv.sql.catalog.FileRow;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.expr.Expr;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The condition {@code xattrs ->> name = value} on the table {@code files}. An index of the attribute can find its rows. */
public record FilesByXattr(Expr name, Expr value) {
    private static final int BATCH = 16;

    /** Returns the files in the order of their inodes, or null if the mount has no such index. */
    @Nullable
    Rows<FileRow> open(Execution x, NamespaceView view, String mount, FileReader reader) {
        if (!(name.eval(null, x) instanceof String attribute && value.eval(null, x) instanceof String text)) {
            return null;
        }
        XattrName parsed;
        try {
            parsed = XattrName.ofEscaped(attribute);
        } catch (NamespaceException _) {
            return null;
        }
        Rows<NamespaceView.InodeXattr> found = view.findXattrs(mount, parsed,
                XattrValues.of(text.getBytes(StandardCharsets.UTF_8)));
        return found == null ? null : new Rows<>() {
            private Rows<FileRow> batch = FileRows.of(List.of());

            @Override
            public @Nullable FileRow next() {
                FileRow row = batch.next();
                while (row == null) {
                    List<Long> inodes = nextInodes(found);
                    if (inodes.isEmpty()) {
                        return null;
                    }
                    batch = FileRows
                            .of(view.namesOf(mount, inodes).stream().<@Nullable FileRow>map(reader::rowOf).toList());
                    row = batch.next();
                }
                return row;
            }

            @Override
            public void close() {
                found.close();
            }
        };
    }

    private static List<Long> nextInodes(Rows<NamespaceView.InodeXattr> found) {
        List<Long> inodes = new ArrayList<>();
        for (var next = found.next(); next != null; next = inodes.size() < BATCH ? found.next() : null) {
            inodes.add(next.inode());
        }
        return inodes;
    }
}
