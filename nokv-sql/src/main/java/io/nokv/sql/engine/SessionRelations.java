package io.nokv.sql.engine;

import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.StoredTable;
import io.nokv.sql.catalog.Catalog;
import io.nokv.sql.catalog.SearchPath;
import io.nokv.sql.catalog.StoredTables;
import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.catalog.ViewDefinition;
import io.nokv.sql.parse.HistoricalTable;
import io.nokv.sql.relation.StoredRelations;
import io.nokv.sql.relation.TableUses;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The stored views and permanent tables as a session sees them while it plans one statement. Used by one thread. */
final class SessionRelations implements StoredRelations {
    private static final long UNKNOWN_OWNER = -1;

    private final SessionContext context;
    private final ToLongFunction<HistoricalTable.VersionQuery> versions;
    private boolean mustAdvance;

    /**
     * @param versions computes the argument of AS OF, or returns 0 for the session's own version
     * @param startsStatement whether the transaction may still have to move to the latest version for this statement
     */
    SessionRelations(SessionContext context, ToLongFunction<HistoricalTable.VersionQuery> versions,
            boolean startsStatement) {
        this.context = context;
        this.versions = versions;
        this.mustAdvance = startsStatement;
    }

    @Override
    public String mount() {
        return context.options().mount();
    }

    @Override
    public SearchPath searchPath() {
        return context.searchPath();
    }

    @Override
    public boolean usesRe2() {
        return context.usesRe2;
    }

    @Override
    public @Nullable ViewDefinition view(String name) {
        ViewDefinition view = new SessionViews(context).find(name);
        if (view == null && Catalog.isShareable(name) && searchPath() == SearchPath.PUBLIC_FIRST) {
            context.sharedNames.checkHidden(name);
        }
        return view;
    }

    @Override
    public TableDefinition.@Nullable Stored table(TableUses.Reference reference) {
        if (mustAdvance) {
            context.advanceForStatement(false);
        }
        mustAdvance = false;
        long version = reference.version() == null ? 0 : versions.applyAsLong(reference.version());
        if (version == 0) {
            return context.read(view -> find(view, reference.name()));
        }
        try (NamespaceView view = context.namespace.view(version)) {
            return find(view, reference.name());
        }
    }

    @Override
    public boolean hasSequence(String name) {
        return context.read(view -> StoredTables.ofSequence(view, mount(), name) != null);
    }

    @Override
    public List<String> names() {
        return Stream.concat(context.tables().stream().map(TableDefinition::label),
                new SessionViews(context).definitions().all().stream().map(ViewDefinition::label)).toList();
    }

    @Override
    public boolean accepts(String name) {
        StoredTable table = context.read(view -> StoredTables.find(view, mount(), name));
        OptionalLong owner = table != null
                ? OptionalLong.of(table.owner())
                : new SessionViews(context).definitions().ownerOf(name);
        // Only AS OF finds a relation that has no owner now.
        return context.sharedNames.accepts(name, owner.orElse(UNKNOWN_OWNER), table != null);
    }

    private TableDefinition.@Nullable Stored find(NamespaceView view, String name) {
        StoredTable table = StoredTables.find(view, mount(), name);
        return table == null ? null : new TableDefinition.Stored(mount(), table);
    }
}
