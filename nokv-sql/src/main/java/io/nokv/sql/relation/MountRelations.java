package io.nokv.sql.relation;

import io.nokv.fsmeta.api.Principals;
import io.nokv.fsmeta.api.StoredTable;
import io.nokv.fsmeta.api.StoredView;
import io.nokv.fsmeta.api.TableReader;
import io.nokv.fsmeta.api.Users;
import io.nokv.sql.catalog.Catalog;
import io.nokv.sql.catalog.DefinitionCodec;
import io.nokv.sql.catalog.RelationShape;
import io.nokv.sql.catalog.SearchPath;
import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.catalog.TempDefinitions;
import io.nokv.sql.catalog.ViewCodec;
import io.nokv.sql.catalog.ViewDefinition;
import io.nokv.sql.parse.syntax.ViewBinder;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The relations of all users of a mount at one version. A name with AS OF finds none.
 *
 * @param views finds a view by its name
 */
public record MountRelations(String mount, SearchPath searchPath, TableReader tables,
        Function<String, @Nullable StoredView> views) implements StoredRelations {
    @Override
    public @Nullable ViewDefinition view(String name) {
        StoredView view = views.apply(name);
        return view == null ? null : ViewCodec.decode(view);
    }

    @Override
    public TableDefinition.@Nullable Stored table(TableUses.Reference reference) {
        StoredTable table = reference.version() == null ? tables.find(reference.name()) : null;
        return table == null ? null : new TableDefinition.Stored(mount, table);
    }

    @Override
    public boolean hasSequence(String name) {
        StoredTable table = tables.findByOtherName(name);
        return table != null && DefinitionCodec.decode(mount, table).columnOfSequence(name) >= 0;
    }

    /** Returns a lookup, which caches its results. */
    private RelationShape.Lookup lookup() {
        return new StatementRelations(TempDefinitions.NONE, this)::shape;
    }

    /** Applies {@link ViewBinder#bind} to a stored view. A built-in name is bound to another view only if the owner accepts that view. */
    public ViewDefinition bind(StoredView view, Users users) {
        ViewDefinition definition = ViewCodec.decode(view);
        RelationShape.Lookup lookup = lookup();
        return ViewBinder.bind(definition, (name, isTemporary, version) -> {
            StoredView other = definition.binding() == null && searchPath == SearchPath.SHARED
                    && Catalog.isShareable(name) ? views.apply(name) : null;
            return other == null || other.owner() == view.owner() || isTrusted(users, other.owner())
                    ? lookup.find(name, isTemporary, version)
                    : null;
        }, searchPath == SearchPath.SHARED ? SearchPath.SHARED : SearchPath.BUILT_IN_FIRST);
    }

    /** Returns whether every reader accepts the names that an owner chooses. */
    public static boolean isTrusted(Users users, long owner) {
        return owner == Principals.NO_ID || users.isEmpty()
                || users.all().stream().anyMatch(user -> user.administrator() && user.id() == owner);
    }
}
