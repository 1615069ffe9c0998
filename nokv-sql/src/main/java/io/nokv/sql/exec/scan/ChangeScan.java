package io.nokv.sql.exec.scan;

import io.nokv.fsmeta.api.JournalConsumer;
import io.nokv.fsmeta.api.JournalEntry;
import io.nokv.fsmeta.api.JournalQuery;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.SetAsideChange;
import io.nokv.sql.api.Column;
import io.nokv.sql.array.ArrayValue;
import io.nokv.sql.catalog.ChangeRow;
import io.nokv.sql.catalog.TableColumn;
import io.nokv.sql.exec.Cursor;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.Operator;
import io.nokv.sql.exec.bounds.ChangeBounds;
import io.nokv.sql.exec.bounds.KeyBounds;
import io.nokv.sql.exec.bounds.KeyRanges;
import io.nokv.sql.expr.DataTypes;
import io.nokv.sql.expr.Expr;
import io.nokv.sql.json.Jsonb;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads the table {@code changes} mount by mount, in the order of the ids. A mount without a journal has no rows.
 *
 * @param mounts bounds of the mounts
 * @param asOf a time; null for the statement's version
 */
public record ChangeScan(KeyBounds mounts, ChangeBounds bounds, List<TableColumn.Reader> readers,
        @Nullable Expr residual, @Nullable Expr asOf) implements Operator {

    @Override
    public Cursor open(Execution x) {
        NamespaceView view = x.views().tables(asOf, x);
        JournalQuery query = bounds.evaluate(x);
        if (query == null) {
            return Cursor.empty();
        }
        Iterator<String> each = KeyRanges.mounts(mounts, x, view).iterator();
        TableColumn.Reader[] columns = readers.toArray(TableColumn.Reader[]::new);
        return new Cursor() {
            private Cursor ofMount = Cursor.empty();

            @Override
            public Object @Nullable [] next() {
                Object[] row = ofMount.next();
                while (row == null && each.hasNext()) {
                    close();
                    String mount = each.next();
                    ofMount = new SourceCursor(x, mount, changes(x, view, mount, query), columns, residual);
                    row = ofMount.next();
                }
                return row;
            }

            @Override
            public void close() {
                ofMount.close();
                ofMount = Cursor.empty();
            }
        };
    }

    /** Turns a source of {@link JournalEntry}s or {@link SetAsideChange}s into one of {@link ChangeRow}s. */
    public static Source asRows(Source changes) {
        return new Source() {
            @Override
            public @Nullable Object next() {
                return switch (changes.next()) {
                    case JournalEntry change -> rowOf(change, null);
                    case SetAsideChange copy -> rowOf(copy.change(), copy);
                    case null, default -> null;
                };
            }

            @Override
            public void close() {
                changes.close();
            }
        };
    }

    private static ChangeRow rowOf(JournalEntry change, @Nullable SetAsideChange copy) {
        return new ChangeRow(change, copy, Jsonb::ofTexts, texts -> Jsonb.ofTexts(texts).asAttributes(),
                texts -> ArrayValue.of(DataTypes.of(Column.Type.TEXT), texts));
    }

    /** Returns the rows of the table {@code set_aside_changes} in one mount. */
    static Source setAside(NamespaceView view, String mount) {
        Iterator<JournalConsumer> consumers = view.journals().consumers(mount).iterator();
        return asRows(new Source() {
            private Source ofConsumer = Source.of(List.of());

            @Override
            public @Nullable Object next() {
                Object row = ofConsumer.next();
                while (row == null && consumers.hasNext()) {
                    close();
                    ofConsumer = Source.of(view.journals().setAside(mount, consumers.next().name()));
                    row = ofConsumer.next();
                }
                return row;
            }

            @Override
            public void close() {
                ofConsumer.close();
                ofConsumer = Source.of(List.of());
            }
        });
    }

    private static Source changes(Execution x, NamespaceView view, String mount, JournalQuery query) {
        try {
            return asRows(Source.of(view.journals().scan(mount, query, x.cancellation()::tickOfWait)));
        } catch (NamespaceException e) {
            if (e.reason() != Reason.NOT_FOUND && e.reason() != Reason.MOUNT_NOT_FOUND) {
                throw e;
            }
            return Source.of(List.of());
        }
    }
}
