package io.nokv.sql.change;

import io.nokv.base.codec.Slice;
import io.nokv.base.spill.ExternalSorter;
import io.nokv.fsmeta.api.NamespaceTxn;
import io.nokv.fsmeta.api.StoredTable;
import io.nokv.fsmeta.api.TableReader;
import io.nokv.fsmeta.api.TableWriter;
import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.table.Constraints;
import io.nokv.sql.table.RowCodec;
import io.nokv.sql.table.TableLayout;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The build of a permanent table's index. It sorts the entries first, so that duplicates are adjacent and a spilled transaction is only appended to. */
public final class IndexBuilder {
    private static final int BATCH = 256;
    /** Fewer entries are not worth an SSTable of their own. */
    private static final int MIN_INGESTED_ROWS = 25_000;
    private static final int SORT_BYTES = 64 << 20;

    private IndexBuilder() {}

    /** Prepares the ingestion of a large index. If it returns true, the transaction must move to the latest version before the {@link #build}. */
    public static boolean reserve(NamespaceTxn txn, TableDefinition table, TableDefinition.Index index) {
        TableDefinition.Stored place = Objects.requireNonNull(table.stored());
        TableWriter storage = txn.tables(place.mount());
        return storage.size(place.table()).rows() >= MIN_INGESTED_ROWS
                && storage.reserveForIngestion(place.table(), table.spaceOf(index));
    }

    /**
     * Fills an empty index. Fails with 23505 if a unique index would have a key twice.
     *
     * @param table the definition that the transaction has stored, which includes the index
     * @param ingests the result of {@link #reserve}
     */
    public static void build(Execution execution, NamespaceTxn txn, TableDefinition table,
            TableDefinition.Index index, boolean ingests) {
        TableLayout layout = new TableLayout(table);
        fill(execution, txn.tables(execution.mount()), table, index, table.spaceOf(index), ingests,
                (row, key) -> layout.entry(index, row, key));
    }

    /** Fills the empty key space of the guards of a unique index. The table may belong to another user. */
    public static void buildGuards(Execution execution, NamespaceTxn txn, TableDefinition table,
            TableDefinition.Index index) {
        TableLayout layout = new TableLayout(table);
        byte[] guard = TableWriter.guardValue();
        fill(execution, txn.tables(execution.mount()).forConstraints(), table, index, table.guardSpaceOf(index.id()),
                false,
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
            TableDefinition.Index index, long space, boolean ingests, Encoder encoder) {
        TableDefinition.Stored place = Objects.requireNonNull(table.stored());
        BitSet columns = new BitSet();
        index.columns().forEach(columns::set);
        if (index.predicate() != null) {
            index.predicate().columns().forEach(columns::set);
        }
        RowCodec codec = new RowCodec(table, columns, 0);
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
            Supplier<TableWriter.@Nullable Write> entries = new Supplier<>() {
                private final ExternalSorter.Cursor sorted = sorter.cursor(execution::tick);
                private byte @Nullable [] previous;
                private boolean ended;

                @Override
                public TableWriter.@Nullable Write get() {
                    execution.tick();
                    ended = ended || !sorted.next();
                    if (ended) {
                        return null;
                    }
                    byte[] key = sorted.key();
                    if (Arrays.equals(key, previous)) {
                        byte[] row = storage.get(place.table(), place.storage(),
                                TableLayout.rowKeyOf(key, sorted.value()));
                        throw Constraints.duplicate(table, index, codec.read(Objects.requireNonNull(row)));
                    }
                    previous = key;
                    return new TableWriter.Write(key, null, sorted.value());
                }
            };
            if (ingests) {
                storage.ingest(place.table(), space, entries);
            } else {
                write(storage, place.table(), space, entries);
            }
        }
    }

    private static void write(TableWriter storage, StoredTable table, long space,
            Supplier<TableWriter.@Nullable Write> entries) {
        List<TableWriter.Write> writes = new ArrayList<>();
        for (TableWriter.Write entry = entries.get(); entry != null; entry = entries.get()) {
            writes.add(entry);
            if (writes.size() == BATCH) {
                storage.write(table, space, writes);
                writes = new ArrayList<>();
            }
        }
        storage.write(table, space, writes);
    }
}
