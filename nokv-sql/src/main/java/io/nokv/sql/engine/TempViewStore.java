package io.nokv.sql.engine;

import io.nokv.sql.catalog.SearchPath;
import io.nokv.sql.catalog.ViewDefinition;
import io.nokv.sql.parse.syntax.ViewBinder;
import io.nokv.sql.relation.StatementRelations;
import java.util.List;

/** The temporary views of a session. */
record TempViewStore(TempTables temporary, SessionPlans plans, SessionChanges changes) implements DependentViews.Store {
    @Override
    public List<ViewDefinition> all() {
        return List.copyOf(temporary.current().definitions().views().values());
    }

    @Override
    public StatementRelations relations() {
        return plans.relations(true);
    }

    @Override
    public ViewDefinition bind(ViewDefinition view) {
        return ViewBinder.bind(view, DependentViews.current(relations()), SearchPath.BUILT_IN_FIRST);
    }

    @Override
    public void update(ViewDefinition view) {
        changes.changeTemporary(() -> temporary.current().with(view));
    }

    @Override
    public void drop(String name) {
        changes.changeTemporary(() -> temporary.current().without(name));
    }

    @Override
    public String describe(String name) {
        return "view " + name;
    }
}
