package io.nokv.sql.engine;

import io.nokv.base.format.FormatFeature;
import io.nokv.sql.api.Column;
import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.catalog.ViewDefinition;
import io.nokv.sql.dataset.BoundLabel;
import io.nokv.sql.dataset.VersionNames;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.parse.ColumnResolver;
import io.nokv.sql.parse.RelationStatement;
import io.nokv.sql.parse.syntax.StoredText;
import io.nokv.sql.parse.syntax.ViewBinder;
import io.nokv.sql.pgcatalog.Identifiers;
import io.nokv.sql.relation.StatementRelations;
import io.nokv.sql.type.Dialect;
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
import org.apache.calcite.sql.SqlIdentifier;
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
        Dialect dialect = plans.recordedDialect(statement.dialect(), statement.query());
        StatementRelations read = plans.relations(statement.temporary());
        // A dump turns this setting off, and its views keep the meaning that they were stored with.
        boolean isDumped = "off".equals(context.state().values().get("check_function_bodies"));
        List<Column> results = plan(statement.query(), dialect, isDumped ? read.forStoredQuery() : read);
        if (!isDumped) {
            read.comparedValues().requireValidConstants(statement.query(), !read.usedViews().isEmpty());
        }
        String query = isDumped ? statement.query() : qualified(statement, dialect, read.contestedNames());
        if (!isDumped && (statement.temporary() || context.isActive(FormatFeature.BOUND_LABELS))) {
            query = withBoundLabels(query);
        }
        if (!statement.temporary() && read.usedViews().containsKey(name)) {
            throw SqlState.INVALID_TABLE_DEFINITION.failure(
                    "view " + name + " would refer to itself; remove the circular reference from its definition");
        }
        List<Column> columns = TableDraft.renamed(results, statement.columns()).stream()
                .map(column -> new Column(column.label(), name,
                        column.type(), 0, 0, true, ""))
                .toList();
        String label = old == null ? statement.label() : old.hasLabel() ? old.label() : "";
        StatementRelations relations = plans.relations(statement.temporary());
        Function<String, ViewDefinition> bind = text -> new ViewDefinition(name,
                old == null ? columns : extended(old, columns), text,
                new ViewDefinition.Binding(label, dialect,
                        ViewBinder.bind(new ViewDefinition(name, columns, text, null), relations::shape,
                                plans.searchPath()).sources()));
        // A source includes the argument of its AS OF, so the final text is bound again.
        return bind.apply(plans.constantsOfView(bind.apply(query), relations)
                .withFixedTimes(context.state().zone(), OptionalLong.empty()));
    }

    private List<Column> plan(String query, Dialect recorded, StatementRelations relations) {
        return context.engine.plans().columns(query, plans.plannedDialect(recorded, query), relations,
                context.active::isEnding);
    }

    private String withBoundLabels(String query) {
        VersionNames names = new VersionNames(context.namespace, context.options().mount(), context.state().zone(),
                _ -> 0, _ -> {});
        return StoredText.ofQuery(query).withVersions(text -> {
            BoundLabel label = names.bind(text);
            return label == null
                    ? null
                    : "snapshot_version(" + Identifiers.literal(label.label()) + ", " + label.directory()
                            + (label.version() == 0 ? "" : ", " + label.version()) + ")";
        });
    }

    /** Returns the query in a form that means the same by the rule of stored views. See {@link ColumnResolver}. */
    private String qualified(RelationStatement.CreateView statement, Dialect dialect, List<SqlIdentifier> contested) {
        if (contested.isEmpty()) {
            return statement.query();
        }
        String query = StoredText.ofQuery(statement.query()).withTables(contested);
        List<SqlIdentifier> remaining = contested.stream().filter(SqlIdentifier::isSimple).toList();
        if (remaining.isEmpty()) {
            StatementRelations check = plans.relations(statement.temporary());
            plan(query, dialect, check);
            remaining = check.contestedNames();
        }
        if (!remaining.isEmpty()) {
            throw SqlState.AMBIGUOUS_COLUMN
                    .failure("column reference \"" + remaining.getFirst().names.getLast() + "\" is ambiguous in a view")
                    .withHint("give its table an alias, and write that alias before the column");
        }
        return query;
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
