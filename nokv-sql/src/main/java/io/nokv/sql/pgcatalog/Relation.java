package io.nokv.sql.pgcatalog;

import io.nokv.fsmeta.api.StoredTable;
import io.nokv.sql.api.Column;
import io.nokv.sql.catalog.SequenceDefinition;
import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.catalog.TableDefinition.Identity;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A table, view, index or sequence.
 *
 * @param index null unless it is an index
 * @param definition the user's table that the relation is or belongs to; null for any other relation
 */
record Relation(long oid, Schema schema, String name, Kind kind, @Nullable String remarks, List<Attribute> columns,
        Access access, @Nullable Index index, @Nullable TableDefinition definition) {
    Relation(long oid, Schema schema, String name, Kind kind, @Nullable String remarks, List<Attribute> columns,
            Access access) {
        this(oid, schema, name, kind, remarks, columns, access, null, null);
    }

    enum Kind {
        TABLE("r"), VIEW("v"), INDEX("i"), SEQUENCE("S");

        private final String code;

        Kind(String code) {
            this.code = code;
        }

        /** Returns the value of {@code pg_class.relkind}. */
        String code() {
            return code;
        }
    }

    /**
     * A column.
     *
     * @param modifier the value of {@code pg_attribute.atttypmod}
     * @param initial the expression of its default; null if an INSERT must give a value
     * @param sequence null unless it is a serial or identity column
     * @param shown its type in the terms of results
     */
    record Attribute(String name, CatalogType type, int modifier, boolean nullable, @Nullable String remarks,
            @Nullable String initial, Identity identity, @Nullable SequenceDefinition sequence, Column shown) {
        Attribute(String name, CatalogType type, int modifier, boolean nullable, @Nullable String remarks,
                @Nullable String initial, Column shown) {
            this(name, type, modifier, nullable, remarks, initial, Identity.NONE, null, shown);
        }
    }

    /**
     * The statements that the relation supports, as the letters of an ACL item: {@code a} INSERT, {@code r} SELECT, {@code w} UPDATE, {@code d}
     * DELETE, {@code D} TRUNCATE.
     *
     * @param reader those for a user who may read the mount
     * @param writer those for a user who may change it
     * @param superuser those for a superuser
     */
    record Access(String reader, String writer, String superuser) {
        static final Access READ_ONLY = new Access("r", "r", "r");
        static final Access NONE = new Access("", "", "");
    }

    /**
     * The definition of an index.
     *
     * @param keys the numbers of the table's columns, from 1
     * @param predicate null unless it is a partial index
     */
    record Index(Relation table, List<Integer> keys, boolean primary, boolean unique, boolean valid,
            @Nullable String predicate, List<Boolean> descending) {
        Index(Relation table, List<Integer> keys, boolean primary, boolean unique, boolean valid,
                @Nullable String predicate) {
            this(table, keys, primary, unique, valid, predicate, Collections.nCopies(keys.size(), false));
        }

        List<Attribute> columns() {
            return keys.stream().map(key -> table.columns.get(key - 1)).toList();
        }

        String columnList() {
            return IntStream.range(0, keys.size())
                    .mapToObj(i -> Identifiers.quote(columns().get(i).name) + (descending.get(i) ? " DESC" : ""))
                    .collect(Collectors.joining(", ", "(", ")"));
        }
    }

    static Relation ofIndex(long oid, String name, Index index) {
        return new Relation(oid, index.table.schema, name, Kind.INDEX, null,
                index.columns().stream()
                        .map(key -> new Attribute(key.name, key.type, key.modifier, true, null, null, key.shown))
                        .toList(),
                Access.NONE, index, index.table.definition);
    }

    /** Returns the storage of the permanent table that the relation is or belongs to, or null. */
    @Nullable
    StoredTable stored() {
        return definition == null || definition.stored() == null ? null : definition.stored().table();
    }

    String qualifiedName() {
        return schema.label() + "." + Identifiers.quote(name);
    }

    /** Returns the name, qualified only if the schema is not in the search path. */
    String shortName() {
        return schema.isInSearchPath() ? Identifiers.quote(name) : qualifiedName();
    }

    /** Returns a column by its number, from 1. */
    Optional<Attribute> column(long number) {
        return number < 1 || number > columns.size() ? Optional.empty() : Optional.of(columns.get((int) number - 1));
    }

    /** Returns the CREATE INDEX statement, or null if this is not an index. */
    @Nullable
    String indexDefinition(boolean pretty) {
        return index == null
                ? null
                : "CREATE " + (index.unique ? "UNIQUE " : "") + "INDEX " + Identifiers.quote(name) + " ON "
                        + (pretty ? index.table.shortName() : index.table.qualifiedName()) + " USING btree "
                        + index.columnList() + (index.predicate == null ? "" : " WHERE " + index.predicate);
    }
}
