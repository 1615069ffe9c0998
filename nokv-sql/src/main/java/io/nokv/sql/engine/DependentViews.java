package io.nokv.sql.engine;

import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.catalog.RelationShape;
import io.nokv.sql.catalog.SearchPath;
import io.nokv.sql.catalog.ViewDefinition;
import io.nokv.sql.catalog.ViewSource;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.parse.RelationStatement;
import io.nokv.sql.parse.syntax.StoredText;
import io.nokv.sql.parse.syntax.ViewBinder;
import io.nokv.sql.relation.StatementRelations;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The update of the views that depend on the objects of one statement. Used once.
 *
 * <p>
 * The constructor binds the views before the statement, which also gives those of earlier releases their sources. {@link #finish} resolves the same sources after
 * it. A source that has found its columns again is stored with their new names. A view that has lost one is dropped with CASCADE, and otherwise fails the
 * statement.
 */
final class DependentViews {
    /** The stored views of a mount, or the temporary views of a session. */
    interface Store {
        List<ViewDefinition> all();

        /** Returns the relations as they are now. */
        StatementRelations relations();

        /** Applies {@link ViewBinder#bind} to one of the views. */
        ViewDefinition bind(ViewDefinition view);

        void update(ViewDefinition view);

        void drop(String name);

        /** Returns the words for a view in a message to the session's user. */
        String describe(String name);
    }

    /**
     * @param found the sources that were resolved before the statement
     * @param types the types of its text that existed before a DROP TYPE
     */
    private record Dependent(ViewDefinition stored, ViewDefinition bound, List<ViewSource> found, List<String> types) {}

    private final SessionContext context;
    private final SessionPlans plans;
    private final Store store;
    private final RelationChange change;
    private final List<Dependent> dependents = new ArrayList<>();

    /** @param concerns selects the views that the statement may affect */
    DependentViews(SessionContext context, SessionPlans plans, Store store, RelationChange change,
            Predicate<ViewDefinition> concerns) {
        this.context = context;
        this.plans = plans;
        this.store = store;
        this.change = change;
        for (ViewDefinition view : change.names().isEmpty() ? List.<ViewDefinition>of() : store.all()) {
            if (concerns.test(view)) {
                ViewDefinition bound = store.bind(view);
                StatementRelations relations = store.relations();
                RelationShape.Lookup lookup = relations::shape;
                dependents.add(new Dependent(view, withRenamedConstants(bound), bound.sources().stream()
                        .filter(source -> source.reference().version().isEmpty() && source.resolve(lookup) != null)
                        .toList(),
                        change.statement() instanceof RelationStatement.DropTypes
                                ? StoredText.ofQuery(bound.query()).types().stream()
                                        .filter(type -> relations.enumType(type) != null).toList()
                                : List.of()));
            }
        }
    }

    private ViewDefinition withRenamedConstants(ViewDefinition view) {
        try {
            return change.statement() instanceof RelationStatement.OfType
                    ? view.withQuery(plans.constantsOfView(view, store.relations()).after(change.statement()))
                    : view;
        } catch (SqlFailure e) {
            if (!e.sqlState().startsWith("42") && !e.sqlState().startsWith("22")) {
                throw e;
            }
            context.state().warn(store.describe(view.name())
                    + " is invalid or reads an earlier version, so it keeps the old label; replace it if it uses the type");
            return view;
        }
    }

    /** Updates the views after the statement. */
    void finish() {
        if (dependents.isEmpty()) {
            return;
        }
        Set<ViewDefinition> remaining = Set.copyOf(store.all());
        Set<String> dropped = new TreeSet<>();
        for (Dependent view : dependents) {
            if (remaining.contains(view.stored) && !update(view)) {
                dropped.add(view.stored.name());
            }
        }
        RelationChange cascade = new RelationChange(new RelationStatement.DropViews(List.of(), false, true), dropped,
                Map.of(), true);
        DependentViews next = new DependentViews(context, plans, store, cascade, cascade::concerns);
        for (String name : dropped) {
            context.state().notice("drop cascades to " + store.describe(name));
            store.drop(name);
        }
        next.finish();
    }

    /** Stores a view with the new names of its sources. Returns false if it must be dropped instead. */
    private boolean update(Dependent view) {
        StatementRelations relations = store.relations();
        String name = view.bound.name();
        boolean hasLost = view.types.stream().anyMatch(type -> relations.enumType(type) == null);
        List<ViewSource> sources = new ArrayList<>();
        for (ViewSource source : view.bound.sources()) {
            ViewSource next = view.found.contains(source) ? follow(source, relations::shape, name) : source;
            hasLost |= next == null;
            sources.add(next == null ? source : next);
        }
        if (hasLost && change.cascades()) {
            return false;
        }
        if (hasLost) {
            throw SqlState.DEPENDENT_OBJECTS
                    .failure("cannot " + (change.removes() ? "drop" : "replace") + " the object, because "
                            + store.describe(name) + " depends on it")
                    .withHint(change.removes() ? "use CASCADE to drop the view too" : "drop or replace the view first");
        }
        ViewDefinition updated = ViewBinder.bind(view.bound.withSources(sources), current(relations),
                SearchPath.BUILT_IN_FIRST);
        if (!updated.equals(view.stored)) {
            store.update(updated);
        }
        return true;
    }

    /** Returns a lookup that finds nothing with AS OF. No statement changes an earlier version, which may also have expired. */
    static RelationShape.Lookup current(StatementRelations relations) {
        return (name, isTemporary, version) -> version.isEmpty() ? relations.shape(name, isTemporary, version) : null;
    }

    /** Returns a source as it is after the statement, or null if the statement has removed its relation or one of its columns. */
    private @Nullable ViewSource follow(ViewSource source, RelationShape.Lookup lookup, String view) {
        String renamed = change.renames().get(source.current());
        boolean isRenamed = renamed != null && lookup.find(source.current(), source.isTemporary(), "") == null;
        ViewSource.Match match = (isRenamed ? source.renamed(Objects.requireNonNull(renamed)) : source).resolve(lookup);
        if (match == null) {
            return null;
        }
        ViewSource next = match.source();
        boolean isReplaced = next.id() != source.id() || (!isRenamed && !next.current().equals(source.current()));
        for (int i = 0; i < next.columns().size(); i++) {
            RelationShape.Attribute before = source.columns().get(i).current();
            RelationShape.Attribute after = next.columns().get(i).current();
            isReplaced |= before.id() != after.id();
            if (!ViewSource.areAlike(before.type(), after.type())) {
                throw SqlState.NOT_SUPPORTED
                        .failure("cannot alter the type of column \"" + after.label() + "\", because "
                                + store.describe(view) + " uses it")
                        .withHint("drop the view, and create it again afterwards");
            }
        }
        if (isReplaced && change.removes()) {
            return null;
        }
        if (isReplaced) {
            context.state().warn(store.describe(view)
                    + " now reads the table or column that has taken the original name in \"" + next.current() + "\"");
        }
        String written = source.reference().name();
        if (!next.current().equals(written) && change.names().contains(written)
                && lookup.find(written, source.isTemporary(), "") != null) {
            context.state().warn(store.describe(view) + " still reads \"" + next.current() + "\", because the new \""
                    + written + "\" lacks its columns; replace the view to read the new relation");
        }
        return next;
    }
}
