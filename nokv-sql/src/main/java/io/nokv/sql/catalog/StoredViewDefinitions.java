package io.nokv.sql.catalog;

import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceTxn;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.StoredView;
import io.nokv.fsmeta.api.StoredViews;
import io.nokv.sql.api.Column;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The stored views of one mount that a user may read, as the planner and the catalog need them.
 *
 * @param txn the transaction whose changes are included, or null
 * @param version the version of the definitions, or 0 for the latest
 */
public record StoredViewDefinitions(LocalNamespace namespace, @Nullable NamespaceTxn txn, String mount, long version) {
    public StoredViewDefinitions(LocalNamespace namespace, String mount) {
        this(namespace, null, mount, 0);
    }

    public StoredViews store() {
        return txn == null ? namespace.storedViews() : txn.storedViews();
    }

    public @Nullable ViewDefinition find(String name) {
        try {
            StoredView view = version == 0
                    ? store().find(mount, name)
                    : store().find(mount, name, version);
            return view == null ? null : definition(view);
        } catch (NamespaceException e) {
            // A built-in table is empty in a mount that the user can no longer see, also if a view could hide it.
            if (e.reason() == Reason.MOUNT_NOT_FOUND && Catalog.has(Catalog.SCHEMA, name)) {
                return null;
            }
            throw e;
        }
    }

    public List<ViewDefinition> all() {
        return stored().stream().map(StoredViewDefinitions::definition).toList();
    }

    /** A mount that the user can no longer see has no views, as its tables have no rows. */
    public List<StoredView> stored() {
        try {
            return version == 0 ? store().list(mount) : store().list(mount, version);
        } catch (NamespaceException e) {
            if (e.reason() == Reason.MOUNT_NOT_FOUND) {
                return List.of();
            }
            throw e;
        }
    }

    public void put(ViewDefinition view, boolean replace) {
        store().put(mount, view.name(), view.query(), view.columns().stream()
                .map(column -> new StoredView.Field(column.label(), column.type().name())).toList(), replace);
    }

    public static ViewDefinition definition(StoredView view) {
        return new ViewDefinition(view.name(), view.columns().stream()
                .map(field -> new Column(field.name(), view.name(), Column.Type.valueOf(field.type()), 0, 0, true, ""))
                .toList(), view.query());
    }
}
