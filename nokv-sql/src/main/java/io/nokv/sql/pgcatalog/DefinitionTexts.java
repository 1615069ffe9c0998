package io.nokv.sql.pgcatalog;

import io.nokv.sql.catalog.Catalog;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The SQL texts that describe users' objects. They name the schema if {@code search_path} lacks it, so that a dump can be loaded. */
record DefinitionTexts(CatalogSnapshot catalog) {
    boolean qualifies() {
        return catalog.storedSchema() == Schema.PUBLIC
                ? !catalog.listsPublic()
                : Set.of("", "\"\"").contains(Objects.requireNonNull(catalog.setting("search_path")));
    }

    private String prefix() {
        return qualifies() ? catalog.storedSchema().label() + "." : "";
    }

    /** Returns the name of a user's type. */
    Optional<String> type(long oid) {
        return catalog.relations().types().find(oid).map(type -> prefix() + type.sqlName());
    }

    String expression(String text) {
        return qualifies()
                ? catalog.names().parseExpression(text).qualified(catalog.storedSchema().label(), _ -> false)
                : text;
    }

    /** Returns the default of a column. Tools recognize a serial column by PostgreSQL's spelling. */
    @Nullable
    String initial(Relation table, Relation.Attribute column) {
        String text = column.initial();
        if (text == null || table.stored() == null) {
            return text;
        }
        String sequence = SequenceFunctions.drawnBy(text);
        if (sequence != null && (catalog.storedSchema() == Schema.PUBLIC || qualifies())) {
            return "nextval(" + Identifiers.literal(prefix() + Identifiers.quote(sequence)) + "::regclass)";
        }
        String label = column.type().isBuiltIn() ? null : catalog.names().parseExpression(text).onlyString();
        return label == null
                ? expression(text)
                : Identifiers.literal(label) + "::" + prefix() + column.type().sqlName();
    }

    /** Returns the query of a user's view. For pg_dump it names the view's columns, and ends with the semicolon that pg_dump cuts off. */
    @Nullable
    String query(Relation view) {
        String query = catalog.definition(view);
        if (query == null || !qualifies()) {
            return query;
        }
        ParsedText text = catalog.names().parseQuery(query);
        String qualified = text.qualified(catalog.storedSchema().label(),
                name -> !Catalog.isReserved(Catalog.SCHEMA, name)
                        && catalog.relations().find(catalog.storedSchema(), name).isPresent());
        List<String> labels = view.columns().stream().map(Relation.Attribute::name).toList();
        String columns = labels.stream().map(label -> '"' + label.replace("\"", "\"\"") + '"')
                .collect(Collectors.joining(", "));
        return (text.hasLabels(labels)
                ? qualified
                : "SELECT " + columns + " FROM (" + qualified + "\n) AS named (" + columns + ")") + ";";
    }
}
