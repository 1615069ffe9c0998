package io.nokv.fsmeta.exec.table;

import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.api.MountRestore;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Principals;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.StoredTable;
import io.nokv.fsmeta.api.TableCodec;
import io.nokv.fsmeta.api.TableReader;
import io.nokv.fsmeta.api.TableRestore;
import io.nokv.fsmeta.api.TableWriter;
import io.nokv.fsmeta.api.User;
import io.nokv.fsmeta.api.Users;
import io.nokv.fsmeta.exec.mount.Mounts;
import io.nokv.fsmeta.exec.read.Restores;
import io.nokv.fsmeta.exec.support.Attempts;
import io.nokv.fsmeta.exec.support.Topic;
import io.nokv.fsmeta.record.MarkerRecord;
import io.nokv.fsmeta.record.NumberRecord;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.TableKeys;
import io.nokv.fsmeta.record.settings.MountRestoreRecord;
import io.nokv.fsmeta.record.table.TableCreators;
import io.nokv.fsmeta.record.table.TableSize;
import io.nokv.fsmeta.txn.RunWriter;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The steps of a {@link TableRestore}, each in one transaction. A table appears only after all its entries, so no client sees part of one. A marker
 * row explains the entries that belong to no table yet. Thread-safe.
 */
public record TableRestores(TxnRunner runner, Attempts attempts, Mounts mounts, Users users) {
    /** Leaves room for the ids of later tables, and for sums of sizes. */
    private static final long MAX_NUMBER = 1L << 56;

    /** Runs a step, and returns the names in it that are no users or roles. */
    public List<String> apply(String mountName, TableRestore step) {
        return attempts.run(txn -> {
            long mount = mounts.number(txn, mountName);
            mounts.admit(txn, mount, mountName);
            txn.addsData();
            Attempt attempt = new Attempt(txn, mount, mountName);
            switch (step) {
                case TableRestore.Begin begin -> attempt.begin(begin.endId());
                case TableRestore.Entries entries -> attempt.write(entries);
                case TableRestore.Publish publish -> attempt.publish(publish);
                case TableRestore.Finish finish -> attempt.finish(finish);
            }
            attempt.budget.prepareCommit();
            return attempt.unknownUsers;
        }).value();
    }

    /** Runs {@link MountRestore.Check}. */
    public List<String> check(String mountName, MountRestore.Check step) {
        require(step.tables() >= 0 && step.bytes() >= 0 && step.bytes() < MAX_NUMBER, "a size is out of range");
        require(step.names().stream().allMatch(StoredTableReader::isValidName), "a name is empty or too long");
        try (Txn txn = runner.begin(runner.latest().version())) {
            long mount = mounts.number(txn, mountName);
            mounts.admit(txn, mount, mountName);
            TableReader tables = new StoredTableReader(runner, txn, mount, () -> {});
            MountRestoreRecord unfinished = Restores.ofMount(txn, mount);
            if (unfinished != null && unfinished.input().equals(step.input())) {
                return step.names().stream().filter(name -> tables.find(name) != null).toList();
            }
            for (String name : step.names()) {
                if (!new TableCatalog(txn, mount).claim(name)) {
                    throw new NamespaceException(Reason.ALREADY_EXISTS,
                            "nothing was restored, because relation \"" + name
                                    + "\" already exists in mount " + mountName
                                    + "; drop or rename it, or choose another mount with --to-mount");
                }
            }
            if (step.tables() > StoredTable.MAX_PER_MOUNT - tables.list().size()) {
                throw new NamespaceException(Reason.TOO_LARGE,
                        "a mount may have at most " + StoredTable.MAX_PER_MOUNT + " tables");
            }
            new TableBudget(runner, txn).grow(mount, step.bytes());
            return List.of();
        }
    }

    /** Runs {@link MountRestore.ReserveTableIds}. */
    public long reserve(String mountName, long count) {
        require(count >= 0 && count <= Integer.MAX_VALUE, "the number of ids is " + count);
        return attempts.run(txn -> {
            long mount = mounts.number(txn, mountName);
            mounts.admit(txn, mount, mountName);
            return new Attempt(txn, mount, mountName).reserve(count);
        }).value();
    }

    private static void require(boolean condition, String problem) {
        if (!condition) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT, "cannot restore tables: " + problem);
        }
    }

    private final class Attempt {
        final Txn txn;
        final long mount;
        final String mountName;
        final byte[] marker;
        final TableBudget budget;
        final List<String> unknownUsers = new ArrayList<>();

        Attempt(Txn txn, long mount, String mountName) {
            this.txn = txn;
            this.mount = mount;
            this.mountName = mountName;
            this.marker = TableKeys.part(mount, TableKeys.RESTORE);
            this.budget = new TableBudget(runner, txn);
        }

        void begin(long endId) {
            require(endId > 0 && endId < MAX_NUMBER, "the end of the ids is " + endId);
            byte[] ids = TableKeys.part(mount, TableKeys.IDS);
            if (txn.get(ids) != null) {
                throw new NamespaceException(Reason.ALREADY_EXISTS, "cannot restore tables into mount " + mountName
                        + ", because it has or had tables of its own; restore into a new mount");
            }
            txn.insert(ids, NumberRecord.encode(RowKind.TABLE, endId));
            txn.insert(marker, NumberRecord.encode(RowKind.TABLE, endId));
        }

        long reserve(long count) {
            dropUnpublished();
            long first = idAt(TableKeys.IDS);
            txn.put(TableKeys.part(mount, TableKeys.IDS), NumberRecord.encode(RowKind.TABLE, first + count));
            txn.put(TableKeys.part(mount, TableKeys.RESTORE_START), NumberRecord.encode(RowKind.TABLE, first));
            txn.put(marker, NumberRecord.encode(RowKind.TABLE, first + count));
            return first;
        }

        /** Returns the id in a row of the catalog, or the first id if the row is absent. */
        long idAt(int part) {
            byte[] row = txn.get(TableKeys.part(mount, part));
            return row == null ? 1 : NumberRecord.decode(row, RowKind.TABLE);
        }

        /** Schedules the deletion of the reserved key spaces that have entries but no table. */
        void dropUnpublished() {
            Set<Long> published = new HashSet<>();
            new StoredTableReader(runner, txn, mount, () -> {}).list()
                    .forEach(table -> published.addAll(TableCatalog.ids(table)));
            long end = idAt(TableKeys.RESTORE);
            for (long id = firstUsed(idAt(TableKeys.RESTORE_START), end); id < end; id = firstUsed(id + 1, end)) {
                if (!published.contains(id)) {
                    txn.put(TableKeys.dropped(mount, id), MarkerRecord.encode(RowKind.TABLE));
                    Topic.DROPPED_TABLES.announce(txn, mount);
                }
            }
        }

        /** Returns the first id of a range that has rows, or {@code end}. */
        long firstUsed(long from, long end) {
            if (from >= end) {
                return end;
            }
            try (View.Rows rows = txn.scan(TableKeys.data(mount, from), TableKeys.data(mount, end), false)) {
                return rows.next() ? ((RowKey.Table) RowKey.parse(rows.key())).id() : end;
            }
        }

        /** Checks that the restore has begun, and has reserved these ids. */
        void requireReserved(Stream<Long> ids) {
            byte[] row = txn.get(marker);
            require(row != null, "no restore has begun in mount " + mountName);
            // A write, so that a concurrent dropUnpublished runs again and sees this step.
            txn.put(marker, row);
            long firstId = idAt(TableKeys.RESTORE_START);
            long endId = NumberRecord.decode(row, RowKind.TABLE);
            require(ids.allMatch(id -> id >= firstId && id < endId),
                    "an id is outside the reserved range; another restore into mount " + mountName + " may have begun");
        }

        void write(TableRestore.Entries step) {
            requireReserved(Stream.of(step.space()));
            byte[] prefix = TableKeys.data(mount, step.space());
            RunWriter rows = RunWriter.ofPuts(txn);
            for (TableCodec.Entry entry : step.entries()) {
                require(entry.key().length <= TableWriter.MAX_KEY_BYTES
                        && entry.value().length <= TableWriter.MAX_VALUE_BYTES, "an entry is too large");
                rows.add(Bytes.concat(prefix, entry.key()), entry.value());
            }
            rows.flush();
        }

        void publish(TableRestore.Publish step) {
            StoredTable table = step.table();
            requireReserved(Stream.of(List.of(table.id(), table.version()), table.spaces(), table.sequences())
                    .flatMap(List::stream));
            require(step.size().bytes().size() == table.spaces().size()
                    && step.sequences().size() == table.sequences().size()
                    && Stream.of(List.of(step.size().rows()), step.size().bytes(), step.sequences())
                            .flatMap(List::stream).allMatch(number -> number >= 0 && number < MAX_NUMBER),
                    "the sizes or the sequence values do not fit table " + table.name());
            require(txn.get(TableKeys.byId(mount, table.id())) == null, "table " + table.name() + " has a used id");
            List<StoredTable.Access> grants = new ArrayList<>();
            step.grants().forEach((name, privileges) -> idOf(name)
                    .forEach(id -> grants.add(new StoredTable.Access(id, privileges & StoredTable.ALL))));
            long owner = step.owner().isEmpty() || step.owner().equals(TableRestore.PUBLIC)
                    ? Principals.NO_ID
                    : idOf(step.owner()).findFirst().orElse(Principals.NO_ID);
            new TableCatalog(txn, mount).put(table.withAccess(owner, grants), List.of());
            txn.insert(TableKeys.size(mount, table.id(), table.version()), TableSize.encode(step.size()));
            for (int i = 0; i < table.sequences().size(); i++) {
                txn.put(TableKeys.data(mount, table.sequences().get(i)),
                        NumberRecord.encode(RowKind.TABLE_DATA, step.sequences().get(i)));
            }
            budget.grow(mount, step.size().totalBytes());
        }

        void finish(TableRestore.Finish step) {
            requireReserved(Stream.of());
            dropUnpublished();
            txn.delete(marker);
            if (txn.get(TableKeys.part(mount, TableKeys.RESTORE_START)) != null) {
                txn.delete(TableKeys.part(mount, TableKeys.RESTORE_START));
            }
            if (step.limitBytes() != 0) {
                budget.setLimit(mount, step.limitBytes());
            }
            if (!step.creators().isEmpty()) {
                txn.put(TableKeys.part(mount, TableKeys.CREATORS),
                        TableCreators.encode(
                                Stream.concat(new StoredTableReader(runner, txn, mount, () -> {}).creators().stream(),
                                        step.creators().stream().flatMap(this::idOf)).distinct().toList()));
            }
        }

        /** Returns the id of a user or role, or nothing if there is none of that name. */
        Stream<Long> idOf(String name) {
            if (name.equals(TableRestore.PUBLIC)) {
                return Stream.of(StoredTable.PUBLIC);
            }
            User user = users.find(name);
            if (user == null) {
                unknownUsers.add(name);
                return Stream.empty();
            }
            return Stream.of(user.id());
        }
    }
}
