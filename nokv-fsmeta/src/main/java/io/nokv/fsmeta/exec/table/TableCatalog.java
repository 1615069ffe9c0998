package io.nokv.fsmeta.exec.table;

import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.StoredTable;
import io.nokv.fsmeta.exec.support.Topic;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.TableKeys;
import io.nokv.fsmeta.record.table.TableRecord;
import io.nokv.fsmeta.txn.Txn;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The writer of the rows that lead from names and ids to tables. */
record TableCatalog(Txn txn, long mount) {
    static List<String> names(@Nullable StoredTable table) {
        return table == null ? List.of() : Stream.concat(Stream.of(table.name()), table.otherNames().stream()).toList();
    }

    /** Returns the ids of the key spaces and the sequences. */
    static List<Long> ids(@Nullable StoredTable table) {
        return table == null ? List.of() : Stream.concat(table.spaces().stream(), table.sequences().stream()).toList();
    }

    /** Validates and writes a table that had the names {@code oldNames} so far. */
    void put(StoredTable table, List<String> oldNames) {
        validate(table, oldNames);
        byte[] row = new TableRecord.Whole(table).encode();
        if (row.length > StoredTable.MAX_DEFINITION_BYTES) {
            throw new NamespaceException(Reason.TOO_LARGE, "the definition and the grants of table " + table.name()
                    + " take " + row.length + " bytes; the limit is " + StoredTable.MAX_DEFINITION_BYTES + " bytes");
        }
        Topic.CATALOG.announce(txn, mount);
        List<String> names = names(table);
        oldNames.stream().filter(name -> !names.contains(name))
                .forEach(name -> txn.delete(TableKeys.name(mount, name)));
        byte[] link = new TableRecord.Link(table.name()).encode();
        txn.put(TableKeys.name(mount, table.name()), row);
        txn.put(TableKeys.byId(mount, table.id()), link);
        table.otherNames().forEach(name -> txn.put(TableKeys.name(mount, name), link));
    }

    void delete(StoredTable table) {
        Topic.CATALOG.announce(txn, mount);
        txn.delete(TableKeys.byId(mount, table.id()));
        names(table).forEach(name -> txn.delete(TableKeys.name(mount, name)));
    }

    private void validate(StoredTable table, List<String> ownNames) {
        if (table.spaces().size() > StoredTable.MAX_SPACES) {
            throw new NamespaceException(Reason.TOO_LARGE,
                    "a table may have at most " + (StoredTable.MAX_SPACES - 1) + " indexes besides its primary key");
        }
        List<Long> ids = ids(table);
        if (table.spaces().isEmpty() || Set.copyOf(ids).size() < ids.size() || Collections.min(ids) <= 0) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "table " + table.name() + " needs a key space, and distinct positive ids; it has " + ids);
        }
        Set<String> seen = new HashSet<>();
        for (String name : names(table)) {
            if (!StoredTableReader.isValidName(name)) {
                throw new NamespaceException(Reason.INVALID_NAME,
                        "the name of a table or index must be 1 to " + StoredTable.MAX_NAME_BYTES + " bytes long");
            }
            if (!seen.add(name) || !(ownNames.contains(name) || claim(name))) {
                throw new NamespaceException(Reason.ALREADY_EXISTS, "relation \"" + name + "\" already exists");
            }
        }
    }

    /** Returns whether a name is free, and makes the commit fail if a view takes it meanwhile. */
    boolean claim(String name) {
        byte[] view = Keys.view(mount, name);
        txn.check(view);
        return txn.get(view) == null && txn.get(TableKeys.name(mount, name)) == null;
    }
}
