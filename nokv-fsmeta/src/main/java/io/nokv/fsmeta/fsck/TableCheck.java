package io.nokv.fsmeta.fsck;

import io.nokv.base.codec.Bytes;
import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.api.StoredTable;
import io.nokv.fsmeta.api.TableCodec;
import io.nokv.fsmeta.api.TableReader;
import io.nokv.fsmeta.exec.read.PrefixScan;
import io.nokv.fsmeta.fsck.Finding.Kind;
import io.nokv.fsmeta.record.MarkerRecord;
import io.nokv.fsmeta.record.NumberRecord;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.TableKeys;
import io.nokv.fsmeta.record.table.TableCreators;
import io.nokv.fsmeta.record.table.TableRecord;
import io.nokv.fsmeta.record.table.TableSize;
import io.nokv.fsmeta.record.table.TableUsage;
import io.nokv.fsmeta.txn.View;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks the permanent tables of one mount. It reads each key space once, and compares an index with the rows by a sum of hashes, so it needs no
 * lookups. Used once.
 */
final class TableCheck {
    private static final int ROWS_PER_TICK = 50_000;

    /** The totals of a key space, which do not depend on the order of its entries. */
    private static final class Digest {
        long entries;
        long bytes;
        long hash;

        void add(byte[] key, byte[] value) {
            entries++;
            bytes += key.length + value.length;
            hash += mix(mix(key.length, key), value);
        }

        private static long mix(long seed, byte[] data) {
            long mixed = seed;
            for (byte b : data) {
                mixed = (mixed ^ (b & 0xFF) ^ 0x100) * 0x9E3779B97F4A7C15L;
                mixed ^= mixed >>> 29;
            }
            return mixed;
        }
    }

    private final CheckContext context;
    private final long mount;
    private final @Nullable TableCodec codec;
    private final Runnable tick;
    private final List<StoredTable> tables = new ArrayList<>();
    /** The links and sizes that no table has accounted for yet. */
    private final Map<byte[], byte[]> unclaimed = new TreeMap<>(Bytes.ORDER);
    /** The key spaces and sequences that may have rows. */
    private final Set<Long> knownIds = new HashSet<>();
    private long endId = 1;
    /** The end of the ids that an unfinished restore may have filled. */
    private long restoreEndId;
    private long restoreFirstId = 1;
    private TableUsage usage = TableUsage.EMPTY;

    /** @param codec null to skip the checks that need the encoding */
    TableCheck(CheckContext context, @Nullable TableCodec codec, Runnable tick) {
        this.context = context;
        this.mount = context.mount.number();
        this.codec = codec;
        this.tick = tick;
    }

    void run() {
        if (context.mount.record().purged()) {
            // The purge deletes the rows in key order, without maintaining the totals.
            return;
        }
        PrefixScan.forEach(context.view, TableKeys.catalogPrefix(mount), (key, value) -> {
            try {
                catalogRow(key, value);
            } catch (NokvException e) {
                context.damaged(key, e);
            }
        });
        long bytes = tables.stream().mapToLong(this::check).sum();
        if (bytes != usage.used()) {
            context.finding(Kind.USAGE, 0, null,
                    "the recorded size of the tables is " + usage.used() + " bytes, but they have " + bytes + " bytes");
        }
        unclaimed.keySet().forEach(key -> context.finding(Kind.STRAY_ROW, 0, null,
                Bytes.show(key) + " is in the catalog of tables, but belongs to no table"));
        findOrphans();
    }

    private void catalogRow(byte[] key, byte[] value) {
        RowKey.Table row = (RowKey.Table) RowKey.parse(key);
        switch (row.part()) {
            case TableKeys.IDS -> endId = NumberRecord.decode(value, RowKind.TABLE);
            case TableKeys.RESTORE -> restoreEndId = NumberRecord.decode(value, RowKind.TABLE);
            case TableKeys.RESTORE_START -> restoreFirstId = NumberRecord.decode(value, RowKind.TABLE);
            case TableKeys.USAGE -> usage = TableUsage.decode(value);
            case TableKeys.CREATORS -> TableCreators.decode(value);
            case TableKeys.DROPPED -> {
                MarkerRecord.verify(value, RowKind.TABLE);
                knownIds.add(row.id());
            }
            default -> {
                if (row.part() == TableKeys.NAME && TableRecord.decode(value) instanceof TableRecord.Whole(var table)
                        && Arrays.equals(key, TableKeys.name(mount, table.name()))) {
                    tables.add(table);
                } else {
                    unclaimed.put(key, value);
                }
            }
        }
    }

    private void finding(Kind kind, StoredTable table, String problem) {
        context.finding(kind, 0, null, "table " + table.name() + " " + problem);
    }

    /** Checks a table, and returns its bytes. */
    private long check(StoredTable table) {
        byte[] link = new TableRecord.Link(table.name()).encode();
        Stream.concat(Stream.of(TableKeys.byId(mount, table.id())),
                table.otherNames().stream().map(name -> TableKeys.name(mount, name))).forEach(key -> {
                    if (!Arrays.equals(unclaimed.remove(key), link)) {
                        finding(Kind.TABLE, table, "lacks its catalog row " + Bytes.show(key));
                    }
                });
        Stream.of(List.of(table.id()), table.spaces(), table.sequences()).flatMap(List::stream).distinct()
                .forEach(id -> {
                    if (id >= endId) {
                        finding(Kind.NUMBER_ABOVE_FENCE, table, "uses id " + id + ", which has not been allocated");
                    }
                    if (!knownIds.add(id)) {
                        finding(Kind.TABLE, table, "uses id " + id + ", which is dropped or belongs to another table");
                    }
                });
        for (long sequence : table.sequences()) {
            context.lookUp(TableKeys.data(mount, sequence), row -> {
                if (row == null) {
                    finding(Kind.TABLE, table, "lacks its sequence " + sequence);
                } else {
                    NumberRecord.decode(row, RowKind.TABLE_DATA);
                }
            });
        }
        TableReader.Size counted = checkEntries(table);
        byte[] key = TableKeys.size(mount, table.id(), table.version());
        byte[] row = unclaimed.remove(key);
        try {
            TableReader.Size stored = row == null ? null : TableSize.decode(row, table.spaces().size());
            if (!counted.equals(stored)) {
                finding(Kind.USAGE, table, "has " + describe(counted) + ", but its recorded size is "
                        + (stored == null ? "missing" : describe(stored)));
            }
        } catch (NokvException e) {
            context.damaged(key, e);
        }
        return counted.totalBytes();
    }

    private static String describe(TableReader.Size size) {
        return size.rows() + " rows and " + size.bytes() + " bytes";
    }

    private TableReader.Size checkEntries(StoredTable table) {
        List<Digest> expected = Stream.generate(Digest::new).limit(table.spaces().size()).toList();
        TableCodec.Layout layout = layoutOf(table);
        long damagedRows = 0;
        long rowCount = 0;
        List<Long> bytes = new ArrayList<>();
        for (int position = 0; position < table.spaces().size(); position++) {
            Digest found = new Digest();
            byte[] prefix = TableKeys.data(mount, table.spaces().get(position));
            try (View.Rows rows = context.view.scan(prefix, Bytes.prefixEnd(prefix), false)) {
                while (rows.next()) {
                    byte[] stored = rows.key();
                    byte[] key = Arrays.copyOfRange(stored, prefix.length, stored.length);
                    byte[] value = rows.value();
                    found.add(key, value);
                    if (position == 0 && layout != null && !expect(layout, key, value, expected)
                            && damagedRows++ == 0) {
                        finding(Kind.DAMAGED_ROW, table,
                                "has rows that cannot be read; the first is " + Bytes.show(key));
                    }
                    if (found.entries % ROWS_PER_TICK == 0) {
                        tick.run();
                    }
                }
            }
            bytes.add(found.bytes);
            if (position == 0) {
                rowCount = found.entries;
            } else if (layout != null && damagedRows == 0 && found.hash != expected.get(position).hash) {
                finding(Kind.INDEX, table, "has an index that does not match its rows: key space "
                        + table.spaces().get(position) + " has " + found.entries + " entries for " + rowCount
                        + " rows; drop the index and create it again");
            }
        }
        return new TableReader.Size(rowCount, bytes);
    }

    private TableCodec.@Nullable Layout layoutOf(StoredTable table) {
        try {
            return codec == null ? null : codec.layoutOf(context.mount.name(), table);
        } catch (RuntimeException e) {
            finding(Kind.DAMAGED_ROW, table, "has a definition that cannot be read: " + e.getMessage());
            return null;
        }
    }

    /** Adds the index entries of a row to the digests. Returns false if the row is damaged. */
    private static boolean expect(TableCodec.Layout layout, byte[] key, byte[] value, List<Digest> expected) {
        try {
            List<TableCodec.@Nullable Entry> entries = layout.indexEntries(key, value);
            for (int i = 1; i < expected.size(); i++) {
                TableCodec.Entry entry = entries.get(i - 1);
                if (entry != null) {
                    expected.get(i).add(entry.key(), entry.value());
                }
            }
            return true;
        } catch (RuntimeException _) {
            return false;
        }
    }

    /** Reads the first row of each id. */
    private void findOrphans() {
        byte[] from = TableKeys.dataPrefix(mount);
        byte[] end = Bytes.prefixEnd(from);
        while (true) {
            byte[] key;
            try (View.Rows rows = context.view.scan(from, end, false)) {
                if (!rows.next()) {
                    return;
                }
                key = rows.key();
            }
            try {
                long id = ((RowKey.Table) RowKey.parse(key)).id();
                if (!knownIds.contains(id) && id >= restoreFirstId && id < restoreEndId) {
                    context.finding(Kind.TABLE, 0, null,
                            "key space " + id + " belongs to a restore of tables that is running"
                                    + " or was interrupted; after an interruption, run the same command again");
                } else if (!knownIds.contains(id)) {
                    context.finding(Kind.STRAY_ROW, 0, null,
                            "key space " + id + " has rows, but belongs to no table and is not being deleted");
                }
                from = Bytes.prefixEnd(TableKeys.data(mount, id));
            } catch (NokvException e) {
                context.damaged(key, e);
                from = Bytes.concat(key, new byte[1]);
            }
        }
    }
}
