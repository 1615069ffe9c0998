package io.nokv.sql.engine;

import io.nokv.sql.api.Column;
import io.nokv.sql.catalog.Catalog;
import io.nokv.sql.catalog.ForeignKey;
import io.nokv.sql.catalog.TableColumn;
import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.parse.RelationStatement;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/** The rules for the tables, columns and types that a foreign key can connect. */
final class ForeignKeyResolver {
    /** Within each group, equal values have equal stored keys. */
    private static final List<Set<Column.Type>> COMPATIBLE = List.of(
            Set.of(Column.Type.SMALLINT, Column.Type.INTEGER, Column.Type.BIGINT),
            Set.of(Column.Type.VARCHAR, Column.Type.TEXT));

    private ForeignKeyResolver() {}

    /** Checks that the child is permanent, and that the parent is the child itself or a permanent table that the user can see. */
    static void requirePermanent(RelationStatement.Name parent, String child, boolean isChildTemporary,
            SessionPlans plans) {
        if (isChildTemporary) {
            throw SqlState.NOT_SUPPORTED.failure("a temporary table cannot have a foreign key")
                    .withHint("use a permanent table, or check the reference with a join");
        }
        TableDefinition table = plans.table(parent);
        if (table != null && table.isTemporary()) {
            throw SqlState.INVALID_TABLE_DEFINITION
                    .failure("constraints on permanent tables may reference only permanent tables");
        }
        if (table == null && !(parent.mayBeStored() && parent.name().equals(child))) {
            throw Catalog.has(Catalog.SCHEMA, parent.name()) || plans.hasStoredView(parent.name())
                    ? SqlState.WRONG_OBJECT_TYPE.failure(
                            "a foreign key cannot refer to the view or built-in table \"" + parent.name() + "\"")
                            .withHint("check the reference with a join")
                    : SqlState.UNDEFINED_TABLE.failure("relation \"" + parent.name() + "\" does not exist");
        }
    }

    /** Returns a new constraint with the parent's columns and its unique index on them. */
    static ForeignKey resolve(ForeignKey key, TableDefinition parent) {
        List<Integer> columns = key.positionsIn(parent);
        if (columns.contains(-1)) {
            throw SqlState.UNDEFINED_COLUMN.failure("column \"" + key.parentColumns().get(columns.indexOf(-1))
                    + "\" referenced in foreign key constraint does not exist");
        }
        TableDefinition.Index index = columns.isEmpty()
                ? parent.primaryKey()
                : parent.uniqueKeys().stream()
                        .filter(each -> each.columns().size() == columns.size() && columns.containsAll(each.columns()))
                        .findFirst().orElse(null);
        if (index == null) {
            throw columns.isEmpty()
                    ? SqlState.UNDEFINED_OBJECT
                            .failure("there is no primary key for referenced table \"" + parent.label() + "\"")
                    : SqlState.INVALID_FOREIGN_KEY
                            .failure("there is no unique constraint matching given keys for referenced table \""
                                    + parent.label() + "\"");
        }
        if (index.columns().size() != key.columns().size()) {
            throw SqlState.INVALID_FOREIGN_KEY
                    .failure("number of referencing and referenced columns for foreign key disagree");
        }
        if (Set.copyOf(key.columns()).size() < key.columns().size()) {
            throw SqlState.NOT_SUPPORTED.failure("foreign key \"" + key.name() + "\" cannot use a column twice");
        }
        return key.withParent(parent.label(), (columns.isEmpty() ? index.columns() : columns).stream()
                .map(column -> parent.fields().get(column).label()).toList(), index.id());
    }

    /** Fails with 42804 unless the columns of both tables have compatible types. */
    static void requireTypes(TableDefinition child, ForeignKey key, TableDefinition parent) {
        List<Integer> referenced = key.positionsIn(parent);
        for (int i = 0; i < referenced.size(); i++) {
            TableColumn from = child.columns().get(key.columns().get(i));
            TableColumn to = parent.columns().get(referenced.get(i));
            if ((from.id() != to.id() || !Objects.equals(from.enumType(), to.enumType()))
                    && COMPATIBLE.stream().noneMatch(group -> group.contains(from.id()) && group.contains(to.id()))) {
                throw SqlState.DATATYPE_MISMATCH.failure("foreign key constraint \"" + key.name()
                        + "\" cannot be implemented: columns \"" + from.name() + "\" and \"" + to.name()
                        + "\" have incompatible types").withHint("give both columns the same type");
            }
            if (from.hasExactTimes() != to.hasExactTimes()) {
                throw SqlState.DATATYPE_MISMATCH
                        .failure("foreign key constraint \"" + key.name()
                                + "\" cannot be implemented: only one of the columns \""
                                + from.name() + "\" and \"" + to.name() + "\" has microseconds")
                        .withHint("convert the older column with ALTER COLUMN ... TYPE");
            }
        }
    }
}
