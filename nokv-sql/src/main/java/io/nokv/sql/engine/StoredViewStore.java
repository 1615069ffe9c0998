package io.nokv.sql.engine;

import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.StoredView;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.catalog.TempDefinitions;
import io.nokv.sql.catalog.ViewCodec;
import io.nokv.sql.catalog.ViewDefinition;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.relation.StatementRelations;
import java.util.List;

/** The stored views of all users of the session's mount. Each method runs inside {@link DefinitionRun#atomically}. */
record StoredViewStore(SessionContext context, DefinitionRun run) implements DependentViews.Store {
    private String mount() {
        return context.options().mount();
    }

    private StoredView require(String name) {
        StoredView view = run.txn().storedViews().forDependencies(mount()).find(mount(), name);
        if (view == null) {
            throw conflict();
        }
        return view;
    }

    private static SqlFailure conflict() {
        return SqlState.CONFLICT
                .failure("a concurrent transaction has created or dropped a dependent view; retry the transaction");
    }

    @Override
    public List<ViewDefinition> all() {
        return run.txn().storedViews().forDependencies(mount()).list(mount()).stream().map(ViewCodec::decode).toList();
    }

    @Override
    public StatementRelations relations() {
        return new StatementRelations(TempDefinitions.NONE, run.allRelations(mount()));
    }

    @Override
    public ViewDefinition bind(ViewDefinition view) {
        return run.allRelations(mount()).bind(require(view.name()), context.engine.unrestricted().users());
    }

    @Override
    public void update(ViewDefinition view) {
        String query = ViewCodec.encode(view);
        try {
            if (!query.equals(require(view.name()).query())) {
                run.views().store().forDependencies(mount()).setQuery(mount(), view.name(), query);
            }
        } catch (NamespaceException e) {
            // The list has the latest views, but the transaction writes at its own version.
            throw e.reason() == Reason.NOT_FOUND ? conflict() : e;
        }
    }

    @Override
    public void drop(String name) {
        run.views().store().forDependencies(mount()).drop(mount(), name);
    }

    @Override
    public String describe(String name) {
        return run.txn().storedViews().find(mount(), name) == null ? "another user's view" : "view " + name;
    }
}
