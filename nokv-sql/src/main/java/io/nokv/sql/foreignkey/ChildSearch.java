package io.nokv.sql.foreignkey;

import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.api.StoredTable;
import io.nokv.fsmeta.api.TableReader;
import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.table.RowCodec;
import io.nokv.sql.table.RowCondition;
import io.nokv.sql.table.TableLayout;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** One search for the children of some keys. It uses the index that starts with the most columns of the foreign key, or else scans the table once. */
final class ChildSearch {
    private static final int MAX_ROWS_PER_READ = 32;

    /** The receiver of the children. It must not write to the transaction. */
    interface Visitor {
        void visit(byte[] rowKey, byte[] row, Object[] key);
    }

    private final LinkedTables tables;
    private final Link link;
    private final StoredTable child;
    private final RowCodec codec;
    private final Map<ByteBuffer, Object[]> keys;
    private final Visitor visitor;

    private ChildSearch(LinkedTables tables, Link link, Map<ByteBuffer, Object[]> keys, Visitor visitor) {
        this.tables = tables;
        this.link = link;
        this.child = Link.stored(link.child).table();
        this.codec = keyCodec(link);
        this.keys = keys;
        this.visitor = visitor;
    }

    /** Returns a codec that decodes only the child's columns of a foreign key. */
    static RowCodec keyCodec(Link link) {
        BitSet columns = new BitSet();
        link.childColumns.forEach(columns::set);
        return new RowCodec(link.child, columns, 0);
    }

    static void forEach(LinkedTables tables, Link link, KeyBatch batch, Visitor visitor) {
        if (!batch.keys.isEmpty()) {
            new ChildSearch(tables, link, batch.keys, visitor).run();
        }
    }

    private int usableColumns(TableDefinition.Index index) {
        return (int) index.columns().stream()
                .takeWhile(column -> link.childColumns.contains(column) && !link.variesInBlanks(column)).count();
    }

    /** A row with a NULL in its foreign key has no parent, so a partial index may omit it. */
    private boolean hasAllChildren(TableDefinition.Index index) {
        return index.predicate() == null
                || RowCondition.of(true, link.childColumns.stream().map(RowCondition::isNotNull).toList())
                        .implies(RowCondition.of(index.predicate(), link.child.columns()));
    }

    private void run() {
        TableDefinition.Index index = link.child.indexes().stream().filter(this::hasAllChildren)
                .max(Comparator.comparingInt(this::usableColumns)).orElse(null);
        int count = index == null ? 0 : usableColumns(index);
        if (index == null || count == 0) {
            scanRows(null, null);
            return;
        }
        TableLayout layout = new TableLayout(link.child);
        Set<ByteBuffer> scanned = new HashSet<>();
        Object[] row = new Object[link.child.columns().size()];
        for (Object[] key : keys.values()) {
            tables.execution.tick();
            for (int i = 0; i < link.width(); i++) {
                row[link.childColumns.get(i)] = link.inChild(i, key[i]);
            }
            byte[] prefix = layout.prefix(index, count, row);
            if (!scanned.add(ByteBuffer.wrap(prefix))) {
                continue;
            }
            if (index.primary()) {
                scanRows(prefix, Bytes.prefixEnd(prefix));
            } else {
                scanIndex(link.child.spaceOf(index), prefix);
            }
        }
    }

    private void scanRows(byte @Nullable [] from, byte @Nullable [] to) {
        try (TableReader.Cursor rows = tables.storage.scan(child, child.rowSpace(), from, to, false)) {
            while (rows.next()) {
                match(rows.key(), rows.value());
            }
        }
    }

    private void scanIndex(long space, byte[] prefix) {
        List<byte[]> rowKeys = new ArrayList<>();
        try (TableReader.Cursor entries = tables.storage.scan(child, space, prefix, Bytes.prefixEnd(prefix), false)) {
            while (entries.next()) {
                rowKeys.add(TableLayout.rowKeyOf(entries.key(), entries.value()));
                if (rowKeys.size() == MAX_ROWS_PER_READ) {
                    read(rowKeys);
                    rowKeys.clear();
                }
            }
        }
        if (!rowKeys.isEmpty()) {
            read(rowKeys);
        }
    }

    private void read(List<byte[]> rowKeys) {
        List<byte @Nullable []> rows = tables.storage.multiGet(child, child.rowSpace(), rowKeys);
        for (int i = 0; i < rows.size(); i++) {
            byte[] row = rows.get(i);
            if (row == null) {
                throw SqlState.CORRUPTION
                        .failure("an index of table " + child.name() + " refers to a missing row; run nokv fsck");
            }
            match(rowKeys.get(i), row);
        }
    }

    private void match(byte[] rowKey, byte[] row) {
        tables.execution.tick();
        Object[] key = keys.get(link.encode(link.keyOfChild(codec.read(row)), 0));
        if (key != null) {
            visitor.visit(rowKey, row, key);
        }
    }
}
