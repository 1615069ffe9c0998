package io.nokv.sql.engine;

import io.nokv.fsmeta.api.StoredTable;
import io.nokv.sql.catalog.Catalog;
import io.nokv.sql.catalog.DefinitionCodec;
import io.nokv.sql.catalog.StoredTables;
import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.catalog.ViewDefinition;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.parse.Alteration;
import io.nokv.sql.parse.IndexStatement;
import io.nokv.sql.parse.RelationStatement;
import io.nokv.sql.pgcatalog.Identifiers;
import io.nokv.sql.setting.SettingRules;
import io.nokv.sql.temp.TempSchema;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The stricter lookup of DROP and TRUNCATE. Other statements ignore the case of a name and find {@code public} without {@code search_path}.
 * These spare an object that PostgreSQL would not find.
 */
record DropTargets(SessionContext context) {
    /** Returns a statement without the objects that it must spare. Without IF EXISTS it fails instead. */
    RelationStatement narrowed(RelationStatement statement) {
        return switch (statement) {
            case RelationStatement.DropTables drop -> new RelationStatement.DropTables(
                    exact(drop.names(), drop.ifExists()), drop.ifExists(), drop.cascades());
            case RelationStatement.DropViews drop ->
                new RelationStatement.DropViews(exact(drop.names(), drop.ifExists()), drop.ifExists(), drop.cascades());
            case RelationStatement.DropSequences drop -> new RelationStatement.DropSequences(
                    exact(drop.names(), drop.ifExists()), drop.ifExists(), drop.cascades());
            case RelationStatement.DropTypes drop ->
                new RelationStatement.DropTypes(exact(drop.names(), drop.ifExists()), drop.ifExists(), drop.cascades());
            case RelationStatement.Truncate all ->
                new RelationStatement.Truncate(exact(all.names(), false), all.restartsIdentity(), all.cascades());
            default -> statement;
        };
    }

    /** Works like {@link #narrowed(RelationStatement)} for the indexes of permanent tables. */
    IndexStatement.Drop narrowed(IndexStatement.Drop drop) {
        return new IndexStatement.Drop(exact(drop.written(), drop.ifExists()), drop.ifExists(), drop.cascades());
    }

    /** Returns whether DROP COLUMN means the column with a label. */
    boolean isColumn(Alteration.DropColumn drop, String label) {
        boolean isExact = label.equals(drop.column());
        if (!isExact) {
            spare(SqlState.UNDEFINED_COLUMN, "column \"" + drop.column() + "\"", Identifiers.quote(label),
                    drop.ifExists());
        }
        return isExact;
    }

    private List<RelationStatement.Name> exact(List<RelationStatement.Name> names, boolean ifExists) {
        boolean searchesPublic = SettingRules.names(context.state().show("search_path")).stream()
                .anyMatch(Catalog::isStoredSchema);
        List<RelationStatement.Name> exact = new ArrayList<>();
        for (RelationStatement.Name name : names) {
            String label = isTemporary(name) ? null : storedLabel(name);
            if (label == null
                    || (label.equals(name.label()) && (name.schema() == null ? searchesPublic : name.mayBeStored()))) {
                exact.add(name);
            } else {
                spare(SqlState.UNDEFINED_TABLE,
                        "\"" + (name.schema() == null ? "" : name.schema() + ".") + name.label() + "\"",
                        "public." + Identifiers.quote(label), ifExists);
            }
        }
        return exact;
    }

    private void spare(SqlState state, String written, String similar, boolean ifExists) {
        String message = written + " does not exist; to remove " + similar + ", write its name exactly so";
        if (!ifExists) {
            throw state.failure(message);
        }
        context.state().notice(message);
    }

    private boolean isTemporary(RelationStatement.Name name) {
        TempSchema own = context.temporary.current();
        return name.mayBeTemporary()
                && (own.definitions().has(name.name()) || own.sequences().containsKey(name.name()));
    }

    /** Returns the spelling of the stored object with a name, or null if there is none. Sequences and earlier views have recorded none, so any matches. */
    private @Nullable String storedLabel(RelationStatement.Name name) {
        String mount = context.options().mount();
        StoredTable table = context.read(view -> StoredTables.find(view, mount, name.name()));
        if (table != null) {
            TableDefinition definition = DefinitionCodec.decode(mount, table);
            return definition.kind() == TableDefinition.Kind.SEQUENCE ? name.label() : definition.label();
        }
        TableDefinition owner = context.read(view -> StoredTables.findByOtherName(view, mount, name.name()));
        if (owner != null) {
            return owner.indexes().stream().map(TableDefinition.Index::name).filter(name.name()::equalsIgnoreCase)
                    .findFirst().orElse(name.label());
        }
        ViewDefinition view = new SessionViews(context).definitions().find(name.name());
        return view == null ? null : view.hasLabel() ? view.label() : name.label();
    }
}
