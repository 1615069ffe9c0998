package io.nokv.sql.engine;

import io.nokv.fsmeta.api.Mount;
import io.nokv.sql.api.Column;
import io.nokv.sql.api.PreparedSql;
import io.nokv.sql.api.SqlResult;
import io.nokv.sql.catalog.Catalog;
import io.nokv.sql.catalog.StoredViewDefinitions;
import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.catalog.TempDefinitions;
import io.nokv.sql.catalog.ViewDefinition;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.relation.StatementRelations;
import io.nokv.sql.relation.StoredRelations;
import io.nokv.sql.relation.TableUses;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The statement that puts a database into PostgreSQL mode. */
record EnablePostgresMode(String sql) implements PreparedSql {
    @Override
    public Kind kind() {
        return Kind.CHANGE;
    }

    @Override
    public List<Column> columns() {
        return List.of();
    }

    @Override
    public List<Column.Type> parameters() {
        return List.of();
    }

    SqlResult execute(SessionContext context) {
        context.transaction.requireImmediate("the settings of the database");
        if (!context.administers.getAsBoolean()) {
            throw SqlState.NOT_PERMITTED.failure("only a superuser may enable PostgreSQL mode");
        }
        if (!context.namespace.isPostgresMode()) {
            context.namespace.mounts().stream().filter(mount -> mount.state() == Mount.State.ACTIVE)
                    .forEach(mount -> keepBindings(new StoredViewDefinitions(context.namespace, mount.name())));
            context.namespace.enablePostgresMode();
            context.state().notice("PostgreSQL mode applies to new sessions; reconnect all clients");
        }
        return new UpdateResult(0);
    }

    /** Qualifies the references to views that hide a built-in table. The new texts mean the same in both modes, so a crash in between is harmless. */
    private static void keepBindings(StoredViewDefinitions views) {
        List<ViewDefinition> all = views.all();
        List<String> hiding = all.stream().map(ViewDefinition::name).filter(Catalog::isShareable).toList();
        if (hiding.isEmpty()) {
            return;
        }
        for (ViewDefinition view : all) {
            StatementRelations relations = new StatementRelations(TempDefinitions.NONE,
                    new ViewNames(views.mount(), hiding));
            String text = relations.withBindings(view.query());
            if (!relations.usedViews().isEmpty() && !text.equals(view.query())) {
                views.put(new ViewDefinition(view.name(), view.columns(), text), true);
            }
        }
    }

    /** Views without their queries, because only the outermost names of a text are qualified. */
    private record ViewNames(String mount, List<String> names) implements StoredRelations {
        @Override
        public @Nullable ViewDefinition view(String name) {
            return names.contains(name) ? new ViewDefinition(name, List.of(), "SELECT 1") : null;
        }

        @Override
        public TableDefinition.@Nullable Stored table(TableUses.Reference reference) {
            return null;
        }
    }
}
