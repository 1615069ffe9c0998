package io.nokv.sql.catalog;

import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceTxn;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.StoredView;
import io.nokv.fsmeta.api.StoredViews;
import java.util.List;
import java.util.OptionalLong;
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
        StoredView view = findStored(name);
        return view == null ? null : decode(view);
    }

    public @Nullable StoredView findStored(String name) {
        try {
            return version == 0 ? store().find(mount, name) : store().find(mount, name, version);
        } catch (NamespaceException e) {
            // A built-in table is empty in a mount that the user can no longer see, also if a view could hide it.
            if (e.reason() == Reason.MOUNT_NOT_FOUND && Catalog.has(Catalog.SCHEMA, name)) {
                return null;
            }
            throw e;
        }
    }

    /** Returns the owner of a view, or nothing if there is no such view. */
    public OptionalLong ownerOf(String name) {
        StoredView view = version == 0 ? store().find(mount, name) : store().find(mount, name, version);
        return view == null ? OptionalLong.empty() : OptionalLong.of(view.owner());
    }

    public List<ViewDefinition> all() {
        return stored().stream().map(ViewCodec::decode).toList();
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
        store().put(mount, view.name(), ViewCodec.encode(view), view.columns().stream()
                .map(column -> new StoredView.Field(column.label(), column.type().name())).toList(), replace);
    }

    /** Decodes a view. A historical one gets the dialect to which the same text has been bound since. */
    public ViewDefinition decode(StoredView stored) {
        ViewDefinition view = ViewCodec.decode(stored);
        StoredView latest = version == 0 || view.dialect() != null ? null : store().find(mount, view.name());
        ViewDefinition today = latest == null ? view : ViewCodec.decode(latest);
        return today.query().equals(view.query()) && today.columns().equals(view.columns()) ? today : view;
    }
}
