package io.nokv.sql.relation;

import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.StoredTable;
import io.nokv.sql.catalog.StoredTables;
import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.parse.Change;
import io.nokv.sql.parse.HistoricalTable;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The permanent tables on which a plan depends, with the privileges that it needs. Thread-safe. */
public final class TableUses {
    /**
     * A name in a statement.
     *
     * @param version null without AS OF
     */
    public record Reference(String name, HistoricalTable.@Nullable VersionQuery version) {}

    /**
     * The meaning of a name when the statement was planned.
     *
     * @param table null if there was no such table, so that the name means a view
     * @param privileges bits of {@link StoredTable}
     */
    public record Use(TableDefinition.@Nullable Stored table, int privileges) {}

    /** A decoded definition takes about this many times the memory of its encoding. */
    private static final int DECODED_FACTOR = 12;

    private final Map<Reference, Use> uses;
    private final boolean isHistorical;
    private final boolean hasTable;
    private volatile boolean wasStale;

    public TableUses(Map<Reference, Use> uses) {
        this.uses = new LinkedHashMap<>(uses);
        this.isHistorical = uses.keySet().stream().anyMatch(reference -> reference.version != null);
        this.hasTable = uses.values().stream().anyMatch(use -> use.table != null);
    }

    /** Returns these uses with the privileges for a change of a permanent table. Only a plain INSERT works without SELECT. */
    public TableUses with(Change change, boolean returnsRows) {
        Map<Reference, Use> more = new LinkedHashMap<>(uses);
        more.compute(new Reference(change.tableName(), null), (_, use) -> new Use(Objects.requireNonNull(use).table,
                use.privileges | privileges(change) | (returnsRows ? StoredTable.SELECT : 0)));
        return new TableUses(more);
    }

    private static int privileges(Change change) {
        return switch (change.verb()) {
            case INSERT -> StoredTable.INSERT | (change.conflict() == null || change.conflict().update() == null
                    ? 0
                    : StoredTable.UPDATE | StoredTable.SELECT);
            case UPDATE -> StoredTable.UPDATE | StoredTable.SELECT;
            case DELETE -> StoredTable.DELETE | StoredTable.SELECT;
            case MERGE -> change.actions().stream().mapToInt(action -> privileges(action.change()))
                    .reduce(StoredTable.SELECT, (a, b) -> a | b);
        };
    }

    public boolean isEmpty() {
        return uses.isEmpty();
    }

    /** Returns whether one of the names means a table. */
    public boolean hasTable() {
        return hasTable;
    }

    /** Passes each table whose rows the plan reads without AS OF to {@code action}. */
    public void forEachRead(Consumer<StoredTable> action) {
        uses.forEach((reference, use) -> {
            if (reference.version == null && use.table != null && (use.privileges & StoredTable.SELECT) != 0) {
                action.accept(use.table.table());
            }
        });
    }

    /** Returns whether a table is read with AS OF. */
    public boolean isHistorical() {
        return isHistorical;
    }

    /** Returns whether {@link #require} has ever found another definition. */
    public boolean wasStale() {
        return wasStale;
    }

    /** Returns the estimated memory of the definitions. */
    public long bytes() {
        return uses.values().stream().map(Use::table).filter(Objects::nonNull)
                .mapToLong(table -> (long) DECODED_FACTOR * table.table().definition().length).sum();
    }

    /** Returns whether each name still means the same definition. */
    public boolean areCurrent(StoredRelations stored) {
        for (Map.Entry<Reference, Use> use : uses.entrySet()) {
            if (!Objects.equals(use.getValue().table, stored.table(use.getKey()))) {
                return false;
            }
        }
        return true;
    }

    /**
     * Checks that a plan may run on a view. Tables with AS OF are not looked up again.
     *
     * @throws io.nokv.sql.api.SqlFailure STALE_DEFINITION if the view has another definition; 42501 if the user lacks a privilege
     */
    public void require(NamespaceView view, String mount) {
        uses.forEach((reference, use) -> {
            if (reference.version == null) {
                StoredTable now = StoredTables.find(view, mount, reference.name);
                if (use.table == null ? now != null : !use.table.mount().equals(mount) || !use.table.isVersionOf(now)) {
                    wasStale = true;
                    throw SqlState.STALE_DEFINITION.failure("table " + reference.name
                            + " was altered or dropped by a concurrent transaction; run the statement again");
                }
            }
            if (use.table != null) {
                view.tables(mount).require(use.table.table(), use.privileges);
            }
        });
    }
}
