package io.nokv.fsmeta.exec.table;

import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Principals;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.StoredTable;
import io.nokv.fsmeta.api.TableCodec;
import io.nokv.fsmeta.api.TableRestore;
import io.nokv.fsmeta.api.TableWriter;
import io.nokv.fsmeta.api.User;
import io.nokv.fsmeta.api.Users;
import io.nokv.fsmeta.exec.mount.Mounts;
import io.nokv.fsmeta.exec.support.Attempts;
import io.nokv.fsmeta.record.NumberRecord;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.TableCreators;
import io.nokv.fsmeta.record.TableKeys;
import io.nokv.fsmeta.record.TableSize;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.TxnRunner;
import java.util.ArrayList;
import java.util.List;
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
        runner.requireFormat(5, "a permanent table");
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

        /** Checks that the restore has begun, and has reserved these ids. */
        void requireReserved(Stream<Long> ids) {
            byte[] row = txn.get(marker);
            require(row != null, "no restore has begun in mount " + mountName);
            txn.check(marker);
            long endId = NumberRecord.decode(row, RowKind.TABLE);
            require(ids.allMatch(id -> id > 0 && id < endId), "an id is outside the reserved range");
        }

        void write(TableRestore.Entries step) {
            requireReserved(Stream.of(step.space()));
            byte[] prefix = TableKeys.data(mount, step.space());
            for (TableCodec.Entry entry : step.entries()) {
                require(entry.key().length <= TableWriter.MAX_KEY_BYTES
                        && entry.value().length <= TableWriter.MAX_VALUE_BYTES, "an entry is too large");
                txn.put(Bytes.concat(prefix, entry.key()), entry.value());
            }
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
            txn.delete(marker);
            if (step.limitBytes() != 0) {
                budget.setLimit(mount, step.limitBytes());
            }
            if (!step.creators().isEmpty()) {
                txn.put(TableKeys.part(mount, TableKeys.CREATORS),
                        TableCreators.encode(step.creators().stream().flatMap(this::idOf).toList()));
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
