package io.nokv.server.trees;

import io.nokv.fsmeta.api.MountRestore;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Principals;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.StoredTable;
import io.nokv.fsmeta.api.TableCodec;
import io.nokv.fsmeta.api.TableReader;
import io.nokv.fsmeta.api.TableRestore;
import io.nokv.server.backup.BackupMount;
import io.nokv.sql.catalog.DefinitionCodec;
import io.nokv.sql.catalog.TableDefinition;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** The copy of permanent tables from a backup, with their owners and grants. Used once. */
final class TableCopy {
    private static final int BATCH_BYTES = 512 << 10;
    private static final int BATCH_ENTRIES = 4_096;
    private static final int BATCH_NAMES = BATCH_BYTES / StoredTable.MAX_NAME_BYTES;
    private static final TableRestore.Finish NO_SETTINGS = new TableRestore.Finish(0, List.of());

    private final BackupMount source;
    private final TableReader from;
    private final RestoreTarget target;
    private final boolean isOfMount;
    private final List<StoredTable> tables;
    private final TableRestore.Finish finish;

    /** @param isOfMount whether the mount's limit and the users who may create tables are copied too */
    TableCopy(BackupMount source, TableReader from, RestoreTarget target, List<StoredTable> tables,
            boolean isOfMount) {
        this.source = source;
        this.from = from;
        this.target = target;
        this.isOfMount = isOfMount;
        this.tables = RestoredReferences.parentsFirst(tables);
        this.finish = isOfMount
                ? new TableRestore.Finish(from.usage().limitBytes(),
                        source.tableCreators().stream().flatMap(source::granteeName).toList())
                : NO_SETTINGS;
    }

    private boolean isEmpty() {
        return tables.isEmpty() && finish.equals(NO_SETTINGS);
    }

    /** Fails if the target cannot take the tables. It writes nothing. */
    void check(String input) {
        List<String> names = tables.stream()
                .flatMap(table -> Stream.concat(Stream.of(table.name()), table.otherNames().stream())).toList();
        long bytes = tables.stream().mapToLong(table -> from.size(table).totalBytes()).sum();
        Set<String> copied = new TreeSet<>();
        try {
            for (int first = 0; first <= names.size() && !isEmpty(); first += BATCH_NAMES) {
                copied.addAll(target.namespace.restoreMount(target.mount, new MountRestore.Check(input,
                        names.subList(first, Math.min(names.size(), first + BATCH_NAMES)), tables.size(), bytes))
                        .names());
            }
        } catch (NamespaceException e) {
            if (e.reason() != Reason.MOUNT_NOT_FOUND) {
                throw e;
            }
        }
        if (tables.removeIf(table -> copied.contains(table.name()))) {
            target.warn("resuming an interrupted restore; these tables exist already and stay as they are: "
                    + String.join(", ", copied));
        }
        if (!isOfMount) {
            tables.forEach(table -> RestoredReferences.alone(table,
                    key -> target.leftBehind(key, "add it with ALTER TABLE, which checks the rows")));
        }
    }

    /** Copies the tables, and returns their number. A table that was dropped after its snapshot keeps its owner and grants only {@code withGrants}. */
    int run(boolean withGrants) {
        if (isEmpty()) {
            return 0;
        }
        long count = tables.stream().mapToLong(table -> 2L + table.spaces().size() + table.sequences().size()).sum();
        long first = target.send(new MountRestore.ReserveTableIds(count));
        Iterator<Long> ids = LongStream.range(first, first + count).iterator();
        try {
            tables.forEach(table -> copy(table, ids, withGrants));
        } catch (NamespaceException e) {
            abandon(e);
            throw e;
        }
        target.send(finish);
        return tables.size();
    }

    /** Deletes the entries of an incomplete table, unless another restore has taken over. */
    private void abandon(NamespaceException failure) {
        try {
            if (failure.reason() != Reason.INVALID_ARGUMENT) {
                target.send(NO_SETTINGS);
            }
        } catch (NamespaceException e) {
            // The next restore into the mount deletes them.
            failure.addSuppressed(e);
        }
    }

    /** Gives the table new ids. Its definition refers to key spaces and sequences only by their positions. */
    private void copy(StoredTable original, Iterator<Long> ids, boolean withGrants) {
        StoredTable table = isOfMount ? original : RestoredReferences.alone(original, _ -> {});
        TableReader.Size size = from.size(original);
        StoredTable copy = new StoredTable(ids.next(), table.name(), ids.next(), Principals.NO_ID, List.of(),
                table.spaces().stream().map(_ -> ids.next()).toList(),
                table.sequences().stream().map(_ -> ids.next()).toList(),
                table.otherNames(), table.definition());
        for (int i = 0; i < table.spaces().size(); i++) {
            copyEntries(table, table.spaces().get(i), copy.spaces().get(i));
        }
        Map<String, Integer> grants = new TreeMap<>();
        // An old snapshot must not undo a revocation that the backup has.
        StoredTable latest = from.latest(table);
        boolean isType = DefinitionCodec.hasSections(table.definition())
                && DefinitionCodec.decode(source.name(), table).kind() == TableDefinition.Kind.TYPE;
        if (latest == null) {
            latest = withGrants ? table : copy;
            if (!withGrants && (table.owner() != Principals.NO_ID || !table.grants().isEmpty())) {
                target.leftBehind("the owner and the grants of table " + table.name(), ObjectCopy.MAY_BE_REVOKED);
            }
        }
        for (StoredTable.Access grant : latest.grants()) {
            source.granteeName(grant.grantee())
                    .forEach(name -> grants.merge(name, grant.privileges(), (a, b) -> a | b));
        }
        if (isType) {
            // Everybody may use a type.
            grants.put(TableRestore.PUBLIC, StoredTable.SELECT);
        } else if (!isOfMount && !grants.isEmpty()) {
            target.warn("table " + table.name() + " gets its former grants for " + String.join(", ", grants.keySet())
                    + "; revoke any that no longer apply");
        }
        target.send(new TableRestore.Publish(copy,
                new TableReader.Size(size.rows(),
                        table.spaces().stream().map(space -> size.bytes().get(original.spaces().indexOf(space)))
                                .toList()),
                table.sequences().stream().map(sequence -> from.reservedValues(table, sequence)).toList(),
                source.ownerName(latest.owner()), grants));
    }

    private void copyEntries(StoredTable table, long space, long toSpace) {
        List<TableCodec.Entry> batch = new ArrayList<>();
        int bytes = 0;
        try (TableReader.Cursor cursor = from.scan(table, space, null, null, false)) {
            while (cursor.next()) {
                TableCodec.Entry entry = new TableCodec.Entry(cursor.key(), cursor.value());
                batch.add(entry);
                bytes += entry.key().length + entry.value().length;
                if (bytes >= BATCH_BYTES || batch.size() == BATCH_ENTRIES) {
                    target.send(new TableRestore.Entries(toSpace, batch));
                    batch = new ArrayList<>();
                    bytes = 0;
                }
            }
        }
        if (!batch.isEmpty()) {
            target.send(new TableRestore.Entries(toSpace, batch));
        }
    }
}
