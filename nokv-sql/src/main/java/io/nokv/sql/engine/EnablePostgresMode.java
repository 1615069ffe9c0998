package io.nokv.sql.engine;

import io.nokv.fsmeta.api.Mount;
import io.nokv.fsmeta.api.StoredView;
import io.nokv.sql.api.Column;
import io.nokv.sql.api.PreparedSql;
import io.nokv.sql.api.SqlResult;
import io.nokv.sql.catalog.DefinitionCodec;
import io.nokv.sql.catalog.StoredTables;
import io.nokv.sql.catalog.StoredViewDefinitions;
import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.catalog.ViewCodec;
import io.nokv.sql.catalog.ViewDefinition;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.relation.MountRelations;
import io.nokv.sql.relation.OpenDialects;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The statement that puts a database into PostgreSQL mode. It first binds the definitions of earlier releases to the session's dialect. They then mean the same in
 * both modes, so a crash in between is harmless.
 *
 * @param isPreview whether it only lists the definitions whose values depend on that dialect
 */
record EnablePostgresMode(String sql, boolean isPreview) implements PreparedSql {
    private static final List<Column> PREVIEW = Stream.of("mount", "object", "dialect")
            .map(name -> new Column(name, "", Column.Type.VARCHAR, 0, 0, false, "")).toList();

    @Override
    public Kind kind() {
        return isPreview ? Kind.QUERY : Kind.CHANGE;
    }

    @Override
    public List<Column> columns() {
        return isPreview ? PREVIEW : List.of();
    }

    @Override
    public List<Column.Type> parameters() {
        return List.of();
    }

    SqlResult execute(SessionContext context, DefinitionRun run) {
        if (!isPreview) {
            context.transaction.requireImmediate("the settings of the database");
        }
        if (!context.administers.getAsBoolean()) {
            throw SqlState.NOT_PERMITTED.failure("only a superuser may enable PostgreSQL mode");
        }
        boolean isOn = context.namespace.isPostgresMode();
        List<Mount> mounts = isOn ? List.of() : context.namespace.mounts();
        if (isPreview) {
            return new Rows(mounts.stream()
                    .flatMap(mount -> affected(context, mount)
                            .map(object -> new Object[]{mount.name(), object, context.rules().dialect().label()}))
                    .toList().iterator());
        }
        if (!isOn) {
            run.atomically(() -> {
                mounts.forEach(mount -> bind(context, run, mount));
                return 0;
            });
            context.namespace.enablePostgresMode();
            context.state().notice("PostgreSQL mode applies to new sessions; reconnect all clients");
        }
        return new UpdateResult(0);
    }

    private static Stream<String> affected(SessionContext context, Mount mount) {
        return Stream.concat(
                new StoredViewDefinitions(context.namespace, mount.name()).all().stream().filter(OpenDialects::has)
                        .map(view -> "view " + view.name()),
                writableTables(context, mount).stream().flatMap(table -> OpenDialects.in(table).stream()));
    }

    /** A retired mount evaluates no defaults and checks. */
    private static List<TableDefinition> writableTables(SessionContext context, Mount mount) {
        return mount.state() == Mount.State.ACTIVE
                ? context.read(view -> StoredTables.all(view, mount.name()))
                : List.of();
    }

    private static void bind(SessionContext context, DefinitionRun run, Mount mount) {
        String name = mount.name();
        for (TableDefinition table : writableTables(context, mount)) {
            if (!OpenDialects.in(table).isEmpty()) {
                run.lock(name, TableCommands.storage(table));
                run.writer(name).alter(DefinitionCodec.replace(TableCommands.storage(table),
                        OpenDialects.bound(table, context.rules().dialect())));
            }
        }
        MountRelations relations = run.allRelations(name);
        for (StoredView stored : run.txn().storedViews().list(name)) {
            ViewDefinition view = relations.bind(stored, context.namespace.users());
            if (view.dialect() == null) {
                run.views().store().setQuery(name, view.name(),
                        ViewCodec.encode(view.withDialect(context.rules().dialect())));
            }
        }
    }

    private record Rows(Iterator<Object[]> rows) implements SqlResult {
        @Override
        public long updateCount() {
            return -1;
        }

        @Override
        public Object @Nullable [] next() {
            return rows.hasNext() ? rows.next() : null;
        }

        @Override
        public void close() {}
    }
}
