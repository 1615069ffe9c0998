package io.nokv.sql.engine;

import io.nokv.base.system.WaitFree;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.Principals;
import io.nokv.fsmeta.api.User;
import io.nokv.fsmeta.api.Users;
import io.nokv.sql.catalog.Catalog;
import io.nokv.sql.catalog.StoredTables;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.relation.MountRelations;
import io.nokv.sql.setting.SettingRegistry;
import io.nokv.sql.setting.SettingRules;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;

/**
 * The rule by which a user's relation may take the name of a built-in table for one session. A grant is no consent, because the owner chooses the grantees. Used
 * by one thread.
 */
final class SharedNames {
    private final SessionContext context;
    private final Set<String> announced = new HashSet<>();
    private final Set<String> announcedAsHidden = new HashSet<>();

    SharedNames(SessionContext context) {
        this.context = context;
    }

    /** Returns whether an unqualified name may mean the relation of an owner. */
    boolean accepts(String name, long owner, boolean isTable) {
        Users users = context.engine.unrestricted().users();
        String reader = Principals.name(Objects.requireNonNullElse(context.options().principal(), ""));
        User user = reader.isEmpty() ? null : users.find(reader);
        if ((user != null && user.id() == owner) || MountRelations.isTrusted(users, owner)
                || isListed(name) || Catalog.yields(name)) {
            return true;
        }
        if (user == null || user.administrator()) {
            return false;
        }
        // A superuser has allowed the owner to create tables, or has made the reader a member of the owner.
        boolean isOfApplication = isTable
                || user.inherited().keySet().stream().anyMatch(role -> users.idOf(role) == owner);
        if (isOfApplication && !announced.contains(name)) {
            // An attempt that must not wait can be repeated, and would lose the warning.
            WaitFree.refuse();
            announced.add(name);
            context.state()
                    .warn("\"" + name + "\" means another user's public." + name + ", not the built-in nokv." + name
                            + "; to confirm this, SET "
                            + SettingRegistry.ACCEPTED_NAMES + " = '" + name + "'");
        }
        return isOfApplication;
    }

    private boolean isListed(String name) {
        return SettingRules.names(context.state().values().getOrDefault(SettingRegistry.ACCEPTED_NAMES, ""))
                .contains(name);
    }

    /** Warns if a name means a built-in table only because a user's table is hidden. Fails with 42501 if the reader has said that it means the latter. */
    void checkHidden(String name) {
        if (context.administers.getAsBoolean() || !hasTable(context.engine.unrestricted(), name)
                || hasTable(context.namespace, name)) {
            return;
        }
        if (context.namespace.mounts().stream().noneMatch(mount -> mount.name().equals(context.options().mount()))) {
            // The user must not learn that the mount exists.
            return;
        }
        if (isListed(name)) {
            throw SqlState.NOT_PERMITTED.failure("permission denied for table " + name)
                    .withHint("write nokv." + name + " for the built-in table");
        }
        if (!announcedAsHidden.contains(name)) {
            WaitFree.refuse();
            announcedAsHidden.add(name);
            context.state().warn("\"" + name + "\" means the built-in nokv." + name
                    + ", because you have no privilege on public." + name + "; write the schema");
        }
    }

    private boolean hasTable(LocalNamespace namespace, String name) {
        String mount = context.options().mount();
        try (NamespaceView view = namespace.view(0)) {
            return StoredTables.find(view, mount, name) != null;
        }
    }
}
