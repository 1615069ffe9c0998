package io.nokv.sql.exec.column;

import io.nokv.base.codec.Bytes;
import io.nokv.sql.catalog.TableColumn;
import io.nokv.sql.exec.column.NumberColumn.Form;
import io.nokv.sql.expr.Values;
import io.nokv.sql.table.RowCodec;
import java.util.Arrays;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** A column of a permanent table as the operators read it from {@link PageRows}. */
public final class PageField implements BatchColumn {
    private final RowCodec codec;
    private final int position;
    /** Null if the cells are ranges of encoded values. */
    private final @Nullable Form form;

    private PageField(RowCodec codec, int position, @Nullable Form form) {
        this.codec = codec;
        this.position = position;
        this.form = form;
    }

    /** Returns the field of a column that {@code codec} decodes, or null if the operators need its rows. */
    public static @Nullable PageField of(RowCodec codec, int position, TableColumn column) {
        if (column.enumType() != null) {
            return null;
        }
        return switch (column.id()) {
            case SMALLINT, INTEGER, DATE -> new PageField(codec, position, Form.INTEGER);
            case BIGINT -> new PageField(codec, position, Form.BIGINT);
            case TIMESTAMP, LOCAL_TIMESTAMP ->
                column.hasExactTimes() ? null : new PageField(codec, position, Form.BIGINT);
            case REAL, DOUBLE -> new PageField(codec, position, Form.DOUBLE);
            case DECIMAL -> column.precision() > 0 && column.precision() <= NumberColumn.MAX_DECIMAL_DIGITS
                    && !column.hasPackedModifier()
                            ? new PageField(codec, position, new Form(NumberColumn.Kind.DECIMAL, column.scale()))
                            : null;
            case BOOLEAN, VARCHAR, TEXT, UUID -> new PageField(codec, position, null);
            default -> null;
        };
    }

    /** Returns whether this field can read a column. A dictionary may replace numbers if it has only NULL or the default of an added column. */
    boolean fits(PageColumn column) {
        if (form == null) {
            return column instanceof EncodedColumn;
        }
        if (column instanceof NumberColumn numbers) {
            return numbers.form.equals(form);
        }
        Object only = onlyValue(column);
        return ((EncodedColumn) column).entries() == 1 && (only == null || form.cell(only) != NumberColumn.NULL);
    }

    private @Nullable Object onlyValue(PageColumn column) {
        return PageRows.fromStored(codec, position, column.stored(0));
    }

    private PageColumn columnOf(BatchRows rows) {
        return ((PageRows) rows).column(position);
    }

    @Override
    public boolean isNumber() {
        return form != null;
    }

    @Override
    public boolean isOrdered() {
        return form != null;
    }

    @Override
    public boolean isBigint() {
        return false;
    }

    @Override
    public boolean isBigintIn(BatchRows rows) {
        return columnOf(rows) instanceof NumberColumn numbers && numbers.form.equals(Form.BIGINT)
                && !numbers.hasNulls();
    }

    @Override
    public boolean isDictionaryIn(BatchRows rows) {
        return form == null && ((EncodedColumn) columnOf(rows)).isDictionary();
    }

    @Override
    public void read(BatchRows rows, long[] cells) {
        int[] places = rows.places();
        PageColumn column = columnOf(rows);
        if (column instanceof NumberColumn numbers) {
            numbers.read(places, rows.count(), cells);
        } else if (form != null) {
            Object only = onlyValue(column);
            Arrays.fill(cells, 0, rows.count(), only == null ? NumberColumn.NULL : form.cell(only));
        } else {
            for (int i = 0; i < rows.count(); i++) {
                cells[i] = ((EncodedColumn) column).cell(places[i]);
            }
        }
    }

    /** Writes the {@link Values#hash} of each row's value. */
    public void hash(BatchRows rows, long[] hashes) {
        if (Form.INTEGER.equals(form) || Form.BIGINT.equals(form)) {
            read(rows, hashes);
            for (int i = 0; i < rows.count(); i++) {
                hashes[i] = Long.hashCode(hashes[i]);
            }
        } else {
            for (int i = 0; i < rows.count(); i++) {
                hashes[i] = Values.hash(((PageRows) rows).value(position, rows.places()[i]));
            }
        }
    }

    @Override
    public byte[] bytes(BatchRows rows) {
        return columnOf(rows) instanceof EncodedColumn encoded ? encoded.bytes : Bytes.EMPTY;
    }

    @Override
    public @Nullable Object value(byte[] bytes, long cell) {
        if (form != null) {
            return cell == NumberColumn.NULL ? null : form.value(cell);
        }
        return PageRows.fromStored(codec, position,
                EncodedColumn.decode(bytes, EntryColumn.from(cell), EntryColumn.to(cell)));
    }
}
