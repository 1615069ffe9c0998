package io.nokv.sql.parse;

import io.nokv.sql.catalog.NamespaceTable;
import io.nokv.sql.catalog.TableDefinition;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The action of a change on each row of its query. The first columns of the query are those in {@link #known}, then one per name in {@link #given}.
 *
 * @param table null if the target is a temporary or permanent table
 * @param definition null if the target is a table of the namespace
 * @param known columns of the row as it is, which identify what to change; empty for an insert
 * @param given columns that the statement sets
 * @param joined whether a join may find a row several times
 * @param conflict null without ON CONFLICT
 * @param actions those of a MERGE, whose given columns make up {@code given}. The last column of the query has the index of the row's action, or NULL.
 */
public record Change(Verb verb, NamespaceTable table, TableDefinition definition, List<String> known,
        List<String> given,
        boolean joined, Conflict conflict, List<Action> actions) {
    public Change(Verb verb, NamespaceTable table, TableDefinition definition, List<String> known, List<String> given,
            boolean joined, Conflict conflict) {
        this(verb, table, definition, known, given, joined, conflict, List.of());
    }

    /**
     * An INSERT, UPDATE or DELETE inside a MERGE.
     *
     * @param offset the index of its first given column in the rows of the query
     */
    public record Action(Change change, int offset) {}
    /** The prefix of a given column that is read-only. In place of its new value, the query returns whether that value equals the present one. */
    public static final String UNCHANGED = "=";

    public enum Verb {
        INSERT, UPDATE, DELETE, MERGE
    }

    /**
     * The action of ON CONFLICT. With DO UPDATE, the inserted values in each row are followed by the columns of that update, which are NULL without a
     * conflict, and by whether its WHERE holds.
     *
     * @param key the columns on which a conflict is handled; empty for every unique key
     * @param partialIndex the index on those columns if the key is unique only among its rows; otherwise null
     * @param update null for DO NOTHING
     */
    public record Conflict(List<String> key, TableDefinition.@Nullable Index partialIndex, Change update) {}

    /** Returns the values in a row of the query, or their types, that follow the known and given columns. RETURNING receives them. */
    public <T> List<T> joinedColumns(List<T> row) {
        return joined || verb == Verb.MERGE
                ? row.subList(known.size() + given.size(), row.size() - (verb == Verb.MERGE ? 1 : 0))
                : List.of();
    }

    /** Returns whether the given {@code xattrs} are merged into the stored ones, instead of replacing them. */
    public boolean patchesXattrs() {
        return verb == Verb.UPDATE && table == NamespaceTable.FILES && given.contains("xattrs")
                && !known.contains("xattrs");
    }

    /** Returns whether the target is a table of the session. */
    public boolean isTemporary() {
        return definition != null && definition.isTemporary();
    }

    public String tableName() {
        return table == null ? definition.name() : table.tableName();
    }

    /** Returns whether a row that exists already is skipped. */
    public boolean skipsConflicts() {
        return conflict != null && conflict.update == null;
    }
}
