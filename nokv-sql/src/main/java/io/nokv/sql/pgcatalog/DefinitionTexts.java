package io.nokv.sql.pgcatalog;

import io.nokv.sql.catalog.ViewDefinition;
import io.nokv.sql.catalog.ViewSource;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.expr.RelativeTimes;
import io.nokv.sql.type.Dialect;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The SQL texts that describe users' objects. They name the schema if {@code search_path} lacks it, so that a dump can be loaded. */
record DefinitionTexts(CatalogSnapshot catalog) {
    boolean qualifies() {
        return !catalog.listsPublic();
    }

    private String prefix() {
        return qualifies() ? "public." : "";
    }

    /** Returns the name of a user's type. */
    Optional<String> type(long oid) {
        return catalog.relations().types().find(oid).map(type -> prefix() + type.sqlName());
    }

    String expression(String text) {
        return catalog.names().parseExpression(text).print(qualifies());
    }

    /** Returns the comment with which a dumped definition keeps its dialect, or nothing if it has that of sessions. */
    private String dumpComment(@Nullable Dialect recorded, String text) {
        Dialect dialect = catalog.names().definitions().plannedDialect(recorded, text);
        return dialect == Dialect.POSTGRESQL ? "" : dialect.dumpComment() + " ";
    }

    /** Works like {@link #dumpComment} for a default or a check. */
    private String expressionComment(@Nullable Dialect recorded, String text) {
        return qualifies() ? dumpComment(recorded, text) : "";
    }

    /** Returns the comment that precedes the condition of a check in a dump, or nothing. */
    String checkComment(Relation table, String check) {
        return Objects.requireNonNull(table.definition()).checks().stream().filter(each -> each.name().equals(check))
                .findFirst().map(each -> expressionComment(each.dialect(), each.expression())).orElse("");
    }

    /** Returns the default of a column. Tools recognize a serial column by PostgreSQL's spelling. */
    @Nullable
    String initial(Relation table, Relation.Attribute column) {
        String text = column.initial();
        if (text == null || table.stored() == null) {
            return text;
        }
        String sequence = catalog.names().parseExpression(text).drawnSequence();
        if (sequence != null) {
            return "nextval(" + Identifiers.literal(prefix() + Identifiers.quote(sequence)) + "::regclass)";
        }
        String label = column.type().isBuiltIn() ? null : catalog.names().parseExpression(text).onlyString();
        Dialect dialect = Objects.requireNonNull(table.definition()).fields().get(table.columns().indexOf(column))
                .dialect();
        if (label == null && qualifies()
                && catalog.names().parseExpression(text).strings().stream().anyMatch(RelativeTimes::isRelative)) {
            // An earlier release has stored 'now' as the time of each write. Without a comment, it would be that of the load.
            return catalog.names().definitions().plannedDialect(dialect, text).dumpComment() + " " + expression(text);
        }
        return label == null
                ? expressionComment(dialect, text) + expression(text)
                : Identifiers.literal(label) + "::" + prefix() + column.type().sqlName();
    }

    /** Returns the query of a user's view with today's names, or null for any other relation. */
    @Nullable
    String query(Relation relation) {
        ViewDefinition view = catalog.definition(relation);
        return view == null
                ? null
                : catalog.names().definitions().withQualifiedNames(
                        catalog.names().parseQuery(view.query()).print(view, catalog::shape, qualifies()), view);
    }

    /** Returns the lower-case names that the relations of a view have today. */
    List<String> relations(ViewDefinition view) {
        return view.binding() == null
                ? catalog.names().parseQuery(view.query()).relations()
                : view.sources().stream().map(source -> source.resolve(catalog::shape)).filter(Objects::nonNull)
                        .map(match -> match.relation().name()).distinct().toList();
    }

    /** Fails for a view that has lost a relation, a column or a type, because its dump would not load. */
    private void requireValid(ViewDefinition view, ParsedText text) {
        for (ViewSource source : view.sources()) {
            if (source.reference().version().isEmpty() && source.resolve(catalog::shape) == null) {
                throw source.missing(view.name(), catalog::shape);
            }
        }
        Stream.concat(text.types().stream().filter(type -> catalog.relations().types().named(type).isEmpty()),
                text.currentUserRelations().stream().filter(
                        name -> view.sources().stream().noneMatch(source -> source.reference().name().equals(name))
                                && catalog.shape(name, false, "") == null))
                .findFirst().ifPresent(name -> {
                    throw SqlState.UNDEFINED_OBJECT
                            .failure("\"" + name + "\" does not exist, but view " + view.name() + " uses it")
                            .withHint("replace or drop the view");
                });
    }

    /** Implements {@code pg_get_viewdef}. For pg_dump it names the view's columns, and ends with the semicolon that pg_dump cuts off. */
    @Nullable
    String viewDefinition(Relation view) {
        String qualified = query(view);
        if (qualified == null || !qualifies()) {
            return qualified;
        }
        ViewDefinition definition = Objects.requireNonNull(catalog.definition(view));
        ParsedText text = catalog.names().parseQuery(definition.query());
        if (catalog.isDump()) {
            requireValid(definition, text);
            // A dump adds the primary keys after its views.
            qualified = catalog.names().definitions().withImpliedKeys(qualified, definition);
        }
        List<String> labels = view.columns().stream().map(Relation.Attribute::name).toList();
        String columns = labels.stream().map(label -> '"' + label.replace("\"", "\"\"") + '"')
                .collect(Collectors.joining(", "));
        return dumpComment(definition.dialect(), definition.query())
                + (text.hasLabels(labels)
                        ? qualified
                        : "SELECT " + columns + " FROM (" + qualified + "\n) AS named (" + columns + ")")
                + ";";
    }
}
