package io.nokv.sql.change;

import io.nokv.fsmeta.api.NamespaceTxn;
import io.nokv.fsmeta.api.TableReader;
import io.nokv.fsmeta.api.TableWriter;
import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.exec.Cursor;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.spill.ExternalSort;
import io.nokv.sql.table.Constraints;
import io.nokv.sql.table.RowCodec;
import io.nokv.sql.table.TableLayout;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The build of a permanent table's index. It sorts the entries first, so that duplicates are adjacent and a spilled transaction is only appended to. */
public final class IndexBuilder {
    private static final int BATCH = 256;

    private IndexBuilder() {}

    /**
     * Fills an empty index. Fails with 23505 if a unique index would have a key twice.
     *
     * @param table the definition that the transaction has stored, which includes the index
     */
    public static void build(Execution execution, NamespaceTxn txn, TableDefinition table,
            TableDefinition.Index index) {
        TableLayout layout = new TableLayout(table);
        fill(execution, txn.tables(execution.mount()), table, index, table.spaceOf(index),
                (row, key) -> layout.entry(index, row, key));
    }

    /** Fills the empty key space of the guards of a unique index. The table may belong to another user. */
    public static void buildGuards(Execution execution, NamespaceTxn txn, TableDefinition table,
            TableDefinition.Index index) {
        TableLayout layout = new TableLayout(table);
        byte[] guard = TableWriter.guardValue();
        fill(execution, txn.tables(execution.mount()).forConstraints(), table, index, table.guardSpaceOf(index.id()),
                (row, _) -> {
                    byte[] key = layout.guardKey(index, row);
                    return key == null ? null : new TableLayout.Entry(key, guard, true);
                });
    }

    private interface Encoder {
        /** Returns the entry of a row, or null if it has none. */
        TableLayout.@Nullable Entry entryOf(Object[] row, byte[] rowKey);
    }

    private static void fill(Execution execution, TableWriter storage, TableDefinition table,
            TableDefinition.Index index, long space, Encoder encoder) {
        TableDefinition.Stored place = Objects.requireNonNull(table.stored());
        BitSet columns = new BitSet();
        index.columns().forEach(columns::set);
        RowCodec codec = new RowCodec(table, columns, 0);
        ExternalSort sort = new ExternalSort(
                x -> entries(x, storage.scan(place.table(), place.storage(), null, null, false), codec, encoder),
                (a, b) -> Arrays.compareUnsigned((byte[]) a[0], (byte[]) b[0]));
        List<TableWriter.Write> writes = new ArrayList<>();
        byte[] previous = null;
        try (Cursor sorted = sort.open(execution)) {
            for (Object[] entry = sorted.next(); entry != null; entry = sorted.next()) {
                byte[] key = (byte[]) entry[0];
                byte[] value = (byte[]) entry[1];
                if (Arrays.equals(key, previous)) {
                    byte[] row = storage.get(place.table(), place.storage(), TableLayout.rowKeyOf(key, value));
                    throw Constraints.duplicate(table, index, codec.read(Objects.requireNonNull(row)));
                }
                previous = key;
                writes.add(new TableWriter.Write(key, null, value));
                if (writes.size() == BATCH) {
                    storage.write(place.table(), space, writes);
                    writes = new ArrayList<>();
                }
            }
        }
        if (!writes.isEmpty()) {
            storage.write(place.table(), space, writes);
        }
    }

    /** Returns the key and the value of each row's entry. */
    private static Cursor entries(Execution x, TableReader.Cursor rows, RowCodec codec, Encoder encoder) {
        return new Cursor() {
            private boolean ended;

            @Override
            public Object @Nullable [] next() {
                while (!ended && rows.next()) {
                    x.tick();
                    TableLayout.Entry entry = encoder.entryOf(codec.read(rows.value()), rows.key());
                    if (entry != null) {
                        return new Object[]{entry.key(), entry.value()};
                    }
                }
                ended = true;
                return null;
            }

            @Override
            public void close() {
                ended = true;
                rows.close();
            }
        };
    }
}
