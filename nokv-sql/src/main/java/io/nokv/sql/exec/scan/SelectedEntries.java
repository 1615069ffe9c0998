package io.nokv.sql.exec.scan;

import io.nokv.fsmeta.api.EntryBlock;
import io.nokv.fsmeta.api.EntryBlock.Field;
import io.nokv.sql.exec.Cursor;
import io.nokv.sql.exec.column.BlockReader;
import io.nokv.sql.exec.column.EntryRows;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A reader of the entries that regions have selected. Each arrives as a row with its name and the fields that the plan needs. */
final class SelectedEntries implements TreeBatches.Reader {
    private static final int BLOCK_ENTRIES = 256;

    private final Cursor results;
    private final Field[] fields;
    private final EntryBlock block;
    private final EntryRows rows = new EntryRows();

    SelectedEntries(Cursor results, BlockReader reader) {
        this.results = results;
        this.fields = fields(reader);
        this.block = new EntryBlock(BLOCK_ENTRIES, reader.needed());
    }

    private static Field[] fields(BlockReader reader) {
        return reader.needed().stream().sorted().toArray(Field[]::new);
    }

    /** Returns the builder of the rows that a region sends. */
    static TreeBatches.RowBuilder encoder(BlockReader reader) {
        Field[] fields = fields(reader);
        return (_, _, block, i) -> {
            Object[] row = new Object[fields.length + 1];
            for (int f = 0; f < fields.length; f++) {
                row[f] = fields[f].isText() ? block.text(fields[f], i) : (Object) block.number(fields[f], i);
            }
            row[fields.length] = Arrays.copyOfRange(block.names(), block.nameFrom(i), block.nameTo(i));
            return row;
        };
    }

    @Override
    public @Nullable EntryRows next(@Nullable Predicate<EntryBlock> unwanted) {
        block.clear();
        for (Object[] row = results.next(); row != null; row = block.count() < BLOCK_ENTRIES ? results.next() : null) {
            int i = block.count();
            byte[] name = (byte[]) row[fields.length];
            block.add(name, 0, name.length);
            for (int f = 0; f < fields.length; f++) {
                if (row[f] instanceof String text) {
                    block.setText(fields[f], i, text);
                } else {
                    block.numbers(fields[f])[i] = (Long) row[f];
                }
            }
        }
        rows.choose(block, List.of());
        return rows.count() == 0 ? null : rows;
    }

    @Override
    public void close() {
        results.close();
    }
}
