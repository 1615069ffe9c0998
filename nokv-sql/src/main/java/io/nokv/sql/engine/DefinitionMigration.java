package io.nokv.sql.engine;

import io.nokv.fsmeta.api.Mount;
import io.nokv.fsmeta.api.StoredView;
import io.nokv.sql.catalog.DefinitionCodec;
import io.nokv.sql.catalog.SearchPath;
import io.nokv.sql.catalog.StoredTables;
import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.catalog.ViewCodec;
import io.nokv.sql.catalog.ViewDefinition;
import io.nokv.sql.relation.MountRelations;
import io.nokv.sql.relation.OpenDialects;
import io.nokv.sql.type.Dialect;
import java.util.List;

/**
 * The migration of a database that an earlier release has run without PostgreSQL mode. It binds the names and the
 * dialect of the definitions that have recorded none. They then mean the same with and without the marker of the mode,
 * so a crash before the marker is written is harmless.
 *
 * @param dialect the dialect of the definitions that have recorded none
 */
record DefinitionMigration(SessionContext context, DefinitionRun run, Dialect dialect) {
    /** Binds the definitions of one mount in one transaction. */
    void apply(Mount mount) {
        run.atomically(() -> {
            bindTables(mount);
            bindViews(mount.name());
            return 0;
        });
    }

    private void bindTables(Mount mount) {
        String name = mount.name();
        // A retired mount evaluates no defaults and checks.
        List<TableDefinition> tables = mount.state() == Mount.State.ACTIVE
                ? context.read(view -> StoredTables.all(view, name))
                : List.of();
        for (TableDefinition table : tables) {
            if (!OpenDialects.in(table).isEmpty()) {
                run.lock(name, TableCommands.storage(table));
                run.writer(name).alter(
                        DefinitionCodec.replace(TableCommands.storage(table), OpenDialects.bound(table, dialect)));
            }
        }
    }

    private void bindViews(String mount) {
        MountRelations relations = run.allRelations(mount, SearchPath.SHARED);
        for (StoredView stored : run.txn().storedViews().list(mount)) {
            if (ViewCodec.decode(stored).dialect() == null) {
                ViewDefinition view = relations.bind(stored, context.namespace.users());
                run.views().store().setQuery(mount, view.name(), ViewCodec.encode(view.withDialect(dialect)));
            }
        }
    }
}
