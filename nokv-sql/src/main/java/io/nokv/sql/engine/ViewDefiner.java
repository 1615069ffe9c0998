package io.nokv.sql.engine;

import io.nokv.sql.api.Column;
import io.nokv.sql.catalog.SearchPath;
import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.catalog.ViewDefinition;
import io.nokv.sql.catalog.ViewSource;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.parse.RelationStatement;
import io.nokv.sql.parse.syntax.StoredText;
import io.nokv.sql.parse.syntax.ViewBinder;
import io.nokv.sql.relation.StatementRelations;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The validation and binding of a new stored or temporary view. */
record ViewDefiner(SessionContext context, SessionPlans plans) {
    /**
     * Validates the query of a view, and returns its bound definition.
     *
     * @param old the view that it replaces, whose columns it must keep
     */
    ViewDefinition define(RelationStatement.CreateView statement, @Nullable ViewDefinition old) {
        String name = statement.name();
        StatementRelations.requireNoEffects(statement.query());
        Prepared query = plans.prepareView(statement.query(), statement.temporary(), statement.dialect());
        if (!statement.temporary() && query.views().containsKey(name)) {
            throw SqlState.INVALID_TABLE_DEFINITION.failure(
                    "view " + name + " would refer to itself; remove the circular reference from its definition");
        }
        boolean keepsCase = plans.searchPath() != SearchPath.SHARED;
        List<Column> columns = TableDraft.renamed(query.columns(), statement.columns()).stream()
                .map(column -> new Column(keepsCase ? column.label() : TableDraft.lower(column.label()), name,
                        column.type(), 0, 0, true, ""))
                .toList();
        String label = old == null ? keepsCase ? statement.label() : "" : old.hasLabel() ? old.label() : "";
        StatementRelations relations = plans.relations(statement.temporary());
        Function<String, ViewDefinition> bind = text -> new ViewDefinition(name,
                old == null ? columns : extended(old, columns), text,
                new ViewDefinition.Binding(label, query.dialect(),
                        sources(new ViewDefinition(name, columns, text, null), query, relations)));
        // A source includes the argument of its AS OF, so the final text is bound again.
        return bind.apply(plans.constantsOfView(bind.apply(statement.query()), relations)
                .withFixedTimes(context.state().zone(), OptionalLong.empty()));
    }

    /**
     * Returns a view under another name. Fails with 42P16 if the view reads that name, which would then mean the view itself.
     *
     * @param views finds the views of the same kind, temporary or stored, by their lower-case names
     */
    ViewDefinition rename(ViewDefinition old, String label, boolean isTemporary,
            Function<String, @Nullable ViewDefinition> views) {
        ViewDefinition renamed = old.renamed(label);
        if (renamed.label().equals(old.label())) {
            throw ConstraintsDraft.taken(label);
        }
        Set<String> read = new HashSet<>();
        for (Deque<ViewDefinition> pending = new ArrayDeque<>(List.of(old)); !pending.isEmpty();) {
            ViewDefinition view = pending.remove();
            Stream<String> names = view.binding() == null
                    ? StoredText.ofQuery(view.query()).currentUserRelations().stream()
                    : view.sources().stream()
                            .filter(source -> source.isTemporary() == isTemporary
                                    && source.reference().version().isEmpty())
                            .flatMap(source -> Stream.of(source.reference().name(), source.current()));
            names.filter(read::add).map(views).filter(Objects::nonNull).forEach(pending::add);
        }
        // The caller rejects a name that is taken.
        if (read.contains(renamed.name()) && views.apply(renamed.name()) == null && plans.table(
                new RelationStatement.Name(isTemporary ? TableDefinition.TEMP_SCHEMA : "public",
                        renamed.name())) == null) {
            throw SqlState.INVALID_TABLE_DEFINITION
                    .failure("view " + renamed.name()
                            + " would refer to itself, because it reads a relation by that name")
                    .withHint("replace the view's query first");
        }
        return renamed;
    }

    /** Outside PostgreSQL mode, {@code nokv.changes} means a view of that name only if the user has accepted it. */
    private List<ViewSource> sources(ViewDefinition view, Prepared query, StatementRelations relations) {
        return ViewBinder.bind(view, relations::shape, plans.searchPath()).sources().stream()
                .filter(source -> !source.reference().schema().equals("nokv")
                        || query.acceptedNames().getOrDefault(source.current(), true))
                .toList();
    }

    /** Returns the columns of a replaced view, followed by the new ones. */
    private static List<Column> extended(ViewDefinition old, List<Column> columns) {
        int kept = old.columns().size();
        if (columns.size() < kept || IntStream.range(0, kept)
                .anyMatch(i -> !columns.get(i).label().equalsIgnoreCase(old.columns().get(i).label())
                        || columns.get(i).type() != old.columns().get(i).type())) {
            throw SqlState.INVALID_TABLE_DEFINITION
                    .failure("cannot drop, rename or change the type of a column of view " + old.name()
                            + "; drop the view first");
        }
        return Stream.concat(old.columns().stream(), columns.stream().skip(kept)).toList();
    }
}
