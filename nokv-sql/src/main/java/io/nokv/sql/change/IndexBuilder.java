package io.nokv.sql.change;

import io.nokv.base.codec.Slice;
import io.nokv.base.spill.ExternalSorter;
import io.nokv.fsmeta.api.NamespaceTxn;
import io.nokv.fsmeta.api.TableReader;
import io.nokv.fsmeta.api.TableWriter;
import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.exec.Cursor;
import io.nokv.sql.exec.Execution;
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
    private static final int SORT_BYTES = 64 << 20;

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
        if (index.predicate() != null) {
            index.predicate().columns().forEach(columns::set);
        }
        RowCodec codec = new RowCodec(table, columns, 0);
        List<TableWriter.Write> writes = new ArrayList<>();
        byte[] previous = null;
        try (ExternalSorter sorter = new ExternalSorter(execution.terms().workspace().scratch(), SORT_BYTES)) {
            try (TableReader.Cursor rows = storage.scan(place.table(), place.storage(), null, null, false)) {
                RowCodec.Decoder decoder = codec.new Decoder();
                Object[] row = codec.newRow();
                Slice stored = new Slice();
                while (rows.next()) {
                    execution.tick();
                    rows.lendValue(stored);
                    decoder.start(stored.array(), stored.from(), stored.to());
                    decoder.complete(row);
                    TableLayout.Entry entry = encoder.entryOf(row, rows.key());
                    if (entry != null) {
                        sorter.add(entry.key(), entry.value());
                    }
                }
            }
            for (ExternalSorter.Cursor sorted = sorter.cursor(execution::tick); sorted.next();) {
                execution.tick();
                byte[] key = sorted.key();
                byte[] value = sorted.value();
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
}
