package io.nokv.sql.catalog;

import io.nokv.sql.api.Column;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.error.SqlState;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A relation that a view reads, with the columns that the view uses.
 *
 * <p>
 * The text of a view keeps the names of its definition, and a source maps them to today's. After {@code ALTER TABLE rejected RENAME path TO image}, the text
 * still says {@code path}, and the source has the column {@code (label: path, current: image)}. Columns that the source does not list are hidden from the text.
 *
 * @param current the lower-case name that the relation had when the view was last stored
 * @param id see {@link RelationShape#id}
 */
public record ViewSource(Reference reference, String current, boolean isTemporary, long id, List<BoundColumn> columns) {
    /**
     * The name of a relation in the text, in lower case.
     *
     * @param schema empty if the name is not qualified
     * @param version the query that computes the argument of AS OF, or empty
     */
    public record Reference(String schema, String name, String version) {}

    /** A column that the text calls {@code label}. */
    public record BoundColumn(String label, RelationShape.Attribute current) {}

    /** The relation that a source means now, and the source with that relation's names and IDs. */
    public record Match(RelationShape relation, ViewSource source) {}

    /**
     * Finds the relation, or returns null if none has the columns. A relation with the name in the text precedes the renamed original, so that a table can be
     * replaced under its views. If it has the columns with other types, the result is null, because the original's rows would be outdated.
     */
    public @Nullable Match resolve(RelationShape.Lookup lookup) {
        RelationShape named = lookup.find(reference.name, isTemporary, reference.version);
        Match match = match(named);
        return match != null || current.equals(reference.name) || (named != null && hasColumnNames(named))
                ? match
                : match(lookup.find(current, isTemporary, reference.version));
    }

    private boolean hasColumnNames(RelationShape relation) {
        return columns.stream().allMatch(column -> relation.columns().stream().map(RelationShape.Attribute::label)
                .anyMatch(
                        name -> name.equalsIgnoreCase(column.label) || name.equalsIgnoreCase(column.current.label())));
    }

    private @Nullable Match match(@Nullable RelationShape relation) {
        if (relation == null) {
            return null;
        }
        boolean isOriginal = id == relation.id() && id != RelationShape.NO_ID
                && (!isTemporary || current.equals(relation.name()));
        List<BoundColumn> found = new ArrayList<>();
        for (BoundColumn column : columns) {
            relation.columns().stream().filter(each -> isOriginal && each.id() == column.current.id()).findFirst()
                    .or(() -> named(relation, column.current.label(), column.current.type()))
                    .or(() -> named(relation, column.label, column.current.type()))
                    .ifPresent(each -> found.add(new BoundColumn(column.label, each)));
        }
        return found.stream().map(BoundColumn::current).distinct().count() < columns.size()
                ? null
                : new Match(relation, new ViewSource(reference, relation.name(), isTemporary, relation.id(), found));
    }

    private static Optional<RelationShape.Attribute> named(RelationShape relation, String name, Column.Type type) {
        return relation.columns().stream()
                .filter(each -> each.label().equalsIgnoreCase(name) && areAlike(each.type(), type)).findFirst();
    }

    /** Returns whether two types differ at most in their range, so that an expression has the same value with either. */
    public static boolean areAlike(Column.Type a, Column.Type b) {
        return widest(a) == widest(b);
    }

    private static Column.Type widest(Column.Type type) {
        return switch (type) {
            case SMALLINT, INTEGER -> Column.Type.BIGINT;
            case VARCHAR -> Column.Type.TEXT;
            default -> type.element() == null ? type : widest(type.element()).array();
        };
    }

    /** Returns the error for a view whose source {@link #resolve} does not find. */
    public SqlFailure missing(String view, RelationShape.Lookup lookup) {
        if (lookup.find(current, isTemporary, reference.version) == null
                && lookup.find(reference.name, isTemporary, reference.version) == null) {
            return SqlState.UNDEFINED_TABLE
                    .failure("relation \"" + reference.name + "\" does not exist, but view " + view + " reads it");
        }
        return SqlState.UNDEFINED_COLUMN
                .failure("relation \"" + reference.name + "\" no longer has the columns that view " + view + " reads: "
                        + columns.stream().map(
                                column -> column.label + " " + column.current.type().name().toLowerCase(Locale.ROOT))
                                .collect(Collectors.joining(", ")))
                .withHint("replace or drop the view");
    }

    public ViewSource renamed(String name) {
        return new ViewSource(reference, name, isTemporary, id, columns);
    }

    /** Returns a source that finds its columns only by their names, for a place where another table can have the ID. */
    public ViewSource withoutId() {
        return new ViewSource(reference, current, isTemporary, RelationShape.NO_ID, columns);
    }

    public List<String> columnLabels() {
        return columns.stream().map(BoundColumn::label).toList();
    }
}
