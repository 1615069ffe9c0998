package io.nokv.sql.exec.range;

import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.NamespaceView.EntryKey;
import io.nokv.fsmeta.api.StoredTable;
import io.nokv.fsmeta.api.TableReader;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.catalog.RangeRow;
import io.nokv.sql.catalog.StoredTables;
import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.NamespacePath;
import io.nokv.sql.expr.Values;
import io.nokv.sql.pgcatalog.Identifiers;
import io.nokv.sql.table.RowKeyRange;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The function TABLE_RANGES. The ranges of a table cover all possible rows, so only their sizes depend on the version. */
public final class TableRanges {
    private static final int MAX_PARTS = 4_096;
    /** One in this many intervals of a sample of attributes is counted. */
    private static final int COUNTED_INTERVAL = 64;
    private static final Comparator<EntryKey> ENTRY_ORDER = Comparator.comparingLong(EntryKey::parent)
            .thenComparing(EntryKey::name, Comparator.nullsFirst(Comparator.naturalOrder()));

    private TableRanges() {}

    /** Returns the ranges for the arguments (table_name, parts, subtree, snapshot). */
    public static List<RangeRow> of(Execution x, Object[] arguments) {
        if (arguments[0] == null || arguments[1] == null) {
            throw SqlState.NULL_NOT_ALLOWED
                    .failure("the arguments table_name and parts of TABLE_RANGES must not be NULL");
        }
        String table = unqualified(x, (String) arguments[0]);
        long parts = Values.whole(arguments[1]);
        if (parts < 1 || parts > MAX_PARTS) {
            throw SqlState.INVALID_PARAMETER
                    .failure("the number of parts must be between 1 and " + MAX_PARTS + ", not " + parts);
        }
        String subtree = (String) arguments[2];
        if (subtree != null && !(table.equals("files") && subtree.startsWith("/"))) {
            throw SqlState.INVALID_PARAMETER.failure("cannot divide the subtree " + subtree + " of table " + table
                    + "; pass the table files and a path that starts with /");
        }
        RangeRequest request = new RangeRequest(x, x.views().tablesAt(x.views().ofSnapshot(arguments[3]).version()),
                x.mount(),
                (int) parts);
        return switch (table) {
            case "files" -> PathRanges.of(request, subtree == null ? "" : new NamespacePath(x.mount(), subtree).base());
            case "entries" -> ofEntries(request);
            case "xattrs" -> ofXattrs(request);
            default -> ofPermanentTable(request, table);
        };
    }

    /** Returns the lower-case name of a table that is written as in a statement, with optional quotes, schema and mount. */
    private static String unqualified(Execution x, String written) {
        List<String> parts = Identifiers.split(written);
        List<String> qualifiers = parts.subList(0, parts.size() - 1);
        if (!qualifiers.isEmpty() && Stream.of("public", "nokv").noneMatch(
                schema -> qualifiers.equals(List.of(schema)) || qualifiers.equals(List.of(x.mount(), schema)))) {
            throw missing(written);
        }
        return parts.getLast().toLowerCase(Locale.ROOT);
    }

    private static SqlFailure missing(String table) {
        return SqlState.UNDEFINED_TABLE.failure("table \"" + table + "\" does not exist")
                .withHint(
                        "TABLE_RANGES divides files, entries, xattrs and the permanent tables of the session's mount");
    }

    private static List<RangeRow> ofEntries(RangeRequest request) {
        NamespaceView view = request.view();
        String mount = request.mount();
        Histogram<EntryKey> keys = new Histogram<>(ENTRY_ORDER, request.parts(), request.x().budget(),
                _ -> RangeRequest.POSITION_BYTES + FileName.MAX_BYTES);
        Collection<Long> roots = view.checksModes(mount) ? List.of() : request.roots("").values();
        long total = roots.stream().mapToLong(request::countBelow).sum();
        if (!view.checksModes(mount) && request.parts() == 1) {
            return List.of(new RangeRow(0, "TRUE", total));
        }
        List<EntryKey> sample = total <= RangeRequest.MAX_READ_ROWS
                ? List.of()
                : view.sampleEntries(mount, 0, RangeRequest.sampleSize(request.parts()));
        if (RangeRequest.suffices(sample.stream(), request.parts())) {
            keys.addSample(sample, (double) total);
        } else if (total > RangeRequest.MAX_READ_ROWS && view.grantedDirectories(mount) != null) {
            // A sample of the mount would depend on hidden entries.
            roots.forEach(root -> request.forEach(view.countBelow(mount, root, 0), count -> {
                double ranges = (double) count.entries() * request.parts() / total;
                if (ranges < 0.25) {
                    keys.add(new EntryKey(count.directory(), null), (double) count.entries());
                } else {
                    request.spreadNames(count.directory(), count.entries(), ranges,
                            (name, entries) -> keys.add(new EntryKey(count.directory(), name), entries));
                }
            }));
        } else {
            request.forEach(view.scanEntries(mount, NamespaceView.EntryRange.ALL, false),
                    entry -> keys.add(new EntryKey(entry.parent(), entry.name()), 1));
        }
        return keys.ranges((from, to) -> RangeRequest.between("(parent, name)", row(from), row(to)));
    }

    private static @Nullable String row(@Nullable EntryKey key) {
        return key == null
                ? null
                : "(" + key.parent() + ", " + RangeRequest.literal(key.name() == null ? "" : key.name().escaped())
                        + ")";
    }

    private static List<RangeRow> ofXattrs(RangeRequest request) {
        NamespaceView view = request.view();
        Histogram<Long> inodes = new Histogram<>(Comparator.<Long>naturalOrder(), request.parts(),
                request.x().budget(), _ -> RangeRequest.POSITION_BYTES);
        List<Long> sample = view.sampleXattrs(request.mount(), RangeRequest.sampleSize(request.parts()));
        if (RangeRequest.suffices(sample.stream(), request.parts())) {
            inodes.addSample(sample, estimateXattrs(request, sample.stream().distinct().toList()));
        } else {
            request.forEach(view.scanXattrs(request.mount(), 0, 0), xattr -> inodes.add(xattr.inode(), 1));
        }
        return inodes.ranges((from, to) -> RangeRequest.between("inode", from == null ? null : from.toString(),
                to == null ? null : to.toString()));
    }

    /** Extrapolates from the attributes between some neighbors of a sample, because no counter has their number. */
    private static double estimateXattrs(RangeRequest request, List<Long> inodes) {
        long[] rows = new long[1];
        int intervals = 0;
        for (int i = 1; i < inodes.size(); i += COUNTED_INTERVAL, intervals++) {
            request.forEach(request.view().scanXattrs(request.mount(), inodes.get(i - 1), inodes.get(i)),
                    _ -> rows[0]++);
        }
        return (double) rows[0] / intervals * (inodes.size() + 1);
    }

    private static List<RangeRow> ofPermanentTable(RangeRequest request, String name) {
        TableDefinition definition = StoredTables.find(request.view(), request.mount(), name,
                TableDefinition.Kind.TABLE);
        if (definition == null) {
            throw missing(name);
        }
        StoredTable table = Objects.requireNonNull(definition.stored()).table();
        TableReader reader = request.view().tables(request.mount());
        reader.require(table, StoredTable.SELECT);
        long rows = reader.size(table).rows();
        if (request.parts() == 1) {
            return List.of(new RangeRow(0, "TRUE", rows));
        }
        Histogram<byte[]> keys = new Histogram<>(Bytes.ORDER, request.parts(), request.x().budget(),
                key -> RangeRequest.POSITION_BYTES + key.length);
        List<byte[]> sample = rows <= RangeRequest.MAX_READ_ROWS
                ? List.of()
                : reader.sampleKeys(table, RangeRequest.sampleSize(request.parts()));
        if (RangeRequest.suffices(sample.stream().map(ByteBuffer::wrap), request.parts())) {
            keys.addSample(sample, (double) rows);
        } else {
            try (TableReader.Cursor all = reader.scan(table, table.rowSpace(), null, null, false)) {
                while (all.next()) {
                    request.x().tick();
                    keys.add(all.key(), 1);
                }
            }
        }
        return keys.ranges(RowKeyRange::condition);
    }
}
