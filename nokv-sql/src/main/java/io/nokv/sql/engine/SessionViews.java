package io.nokv.sql.engine;

import io.nokv.base.system.WaitFree;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.StoredView;
import io.nokv.sql.catalog.SearchPath;
import io.nokv.sql.catalog.StoredViewDefinitions;
import io.nokv.sql.catalog.ViewDefinition;
import io.nokv.sql.relation.MountRelations;
import io.nokv.sql.setting.SettingRegistry;
import io.nokv.sql.type.Dialect;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The choice between the current definitions of stored views and those of the version to which a session is pinned. */
record SessionViews(SessionContext context) {
    /** Returns the definitions that the session's statements use. */
    StoredViewDefinitions definitions() {
        return context.pin.isSet() && usesPinned()
                ? pinned()
                : new StoredViewDefinitions(context.namespace,
                        context.transaction.isDirty() ? context.transaction.ifBegun() : null, context.options().mount(),
                        0);
    }

    /** Returns the view with a lower-case name as the session's statements read it, or null. */
    @Nullable
    ViewDefinition find(String name) {
        return find(definitions(), name);
    }

    private @Nullable ViewDefinition find(StoredViewDefinitions definitions, String name) {
        StoredView stored = definitions.findStored(name);
        return stored == null ? null : decode(definitions, stored);
    }

    /**
     * Decodes a view. One from before the database's migration, as in history or in a backup, is bound as the migration
     * would have bound it at that version.
     */
    ViewDefinition decode(StoredViewDefinitions definitions, StoredView stored) {
        ViewDefinition view = definitions.decode(stored);
        LocalNamespace all = context.engine.unrestricted();
        long version = definitions.version();
        if (view.dialect() != null || all.isPostgresMode(version)) {
            return view;
        }
        StoredViewDefinitions others = new StoredViewDefinitions(all, null, definitions.mount(), version);
        try (NamespaceView then = all.view(version)) {
            return new MountRelations(others.mount(), SearchPath.SHARED, then.tables(others.mount()),
                    others::findStored).bind(stored, all.users()).withDialect(Dialect.NOKV);
        }
    }

    private boolean usesPinned() {
        return context.state().show(SettingRegistry.SNAPSHOT_VIEWS).equals("on");
    }

    private StoredViewDefinitions pinned() {
        String mount = context.options().mount();
        return new StoredViewDefinitions(context.namespace, null, mount,
                context.pin.version(context.namespace, mount, context.engine.ports().clock()));
    }

    /** Sends a warning if a pinned session uses definitions that its version did not have. */
    void warnOfChanged(Collection<ViewDefinition> used) {
        if (used.isEmpty() || !context.pin.isSet() || usesPinned()) {
            return;
        }
        StoredViewDefinitions then = pinned();
        List<String> changed = used.stream().filter(view -> !isSame(view, find(then, view.name())))
                .map(ViewDefinition::name).sorted().toList();
        if (!changed.isEmpty()) {
            // An attempt that must not wait can be repeated, and would warn twice.
            WaitFree.refuse();
            context.state().warn("view " + String.join(", view ", changed) + (changed.size() == 1 ? " was" : " were")
                    + " created or replaced after snapshot " + context.state().show(SettingRegistry.SNAPSHOT)
                    + ", so the result may differ from that of its time; to use the definitions of the snapshot, SET "
                    + SettingRegistry.SNAPSHOT_VIEWS + " = on");
        }
    }

    /** Ignores the sources, which change with each rename of a column. */
    private static boolean isSame(ViewDefinition view, @Nullable ViewDefinition other) {
        return other != null && view.query().equals(other.query()) && view.columns().equals(other.columns())
                && view.dialect() == other.dialect();
    }
}
