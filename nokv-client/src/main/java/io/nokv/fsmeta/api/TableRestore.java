package io.nokv.fsmeta.api;

import java.util.List;
import java.util.Map;

/**
 * A step of the copy of permanent tables into a mount. The order is {@link MountRestore.ReserveTableIds} or {@link Begin}, then {@link Entries} and
 * {@link Publish} for each table, and last {@link Finish}. Users are named, because their ids differ between databases.
 */
public sealed interface TableRestore {
    /** The name that stands for {@link StoredTable#PUBLIC}. */
    String PUBLIC = "public";

    /** Reserves the ids below {@code endId}, in a mount that has never had a table. */
    record Begin(long endId) implements TableRestore {}

    /** Writes entries of a key space that no table lists yet. */
    record Entries(long space, List<TableCodec.Entry> entries) implements TableRestore {}

    /**
     * Makes a table visible with its entries.
     *
     * @param table its owner and grants are ignored
     * @param sequences the {@link TableReader#reservedValues} of each sequence
     * @param owner empty for none
     * @param grants the privileges by grantee
     */
    record Publish(StoredTable table, TableReader.Size size, List<Long> sequences, String owner,
            Map<String, Integer> grants) implements TableRestore {}

    /** Sets the mount's limit, adds users who may create tables, and ends the restore. Entries that no table lists are deleted. */
    record Finish(long limitBytes, List<String> creators) implements TableRestore {}
}
