package io.nokv.sql.exec.tree;

import io.nokv.fsmeta.api.BoundGrant;
import io.nokv.fsmeta.api.Grant;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.Mount;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.OwnedKind;
import io.nokv.fsmeta.api.Principals;
import io.nokv.fsmeta.api.Privilege;
import io.nokv.fsmeta.api.StoredTable;
import io.nokv.fsmeta.api.StoredView;
import io.nokv.fsmeta.api.TableReader;
import io.nokv.fsmeta.api.User;
import io.nokv.sql.catalog.GrantRow;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.exec.Execution;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** One execution of the table function GRANTS. It reads the latest version, because that decides about access. */
final class GrantListing {
    private static final int ROW_BYTES = 96;

    private final LocalNamespace namespace;
    private final List<User> users;
    private final Map<Long, String> names = new HashMap<>(Map.of(StoredTable.PUBLIC, "public"));
    private final List<GrantRow> rows = new ArrayList<>();
    private final Execution execution;

    GrantListing(Execution execution) {
        this.execution = execution;
        this.namespace = execution.namespace();
        this.users = namespace.users().all();
        users.forEach(user -> names.put(user.id(), user.name()));
    }

    List<GrantRow> list() {
        if (!execution.terms().administers().getAsBoolean()) {
            throw SqlState.NOT_PERMITTED.failure("only an administrator may list all grants")
                    .withHint("USERS() lists your own grants");
        }
        try (NamespaceView view = namespace.view(0)) {
            for (Mount mount : view.mounts()) {
                addDirectories(view, mount.name());
                addRelations(view.tables(mount.name()), mount.name());
            }
        }
        return rows;
    }

    private void addDirectories(NamespaceView view, String mount) {
        Map<Long, List<String>> removed = new HashMap<>();
        namespace.detachedObjects(mount).stream().filter(one -> one.kind() == OwnedKind.GRANT)
                .forEach(one -> removed.computeIfAbsent(one.directory(), _ -> new ArrayList<>()).addAll(one.paths()));
        Map<Map.Entry<String, Grant>, BoundGrant> bound = new HashMap<>();
        for (BoundGrant each : namespace.users().boundGrants()) {
            Grant grant = each.grant();
            if (each.isInForce()) {
                bound.put(Map.entry(each.grantee(), grant), each);
            } else if (grant.mount().equals(mount)) {
                add(new GrantRow(mount, each.grantee(), "DIRECTORY", each.path(), grant.directory(),
                        grant.privilege() == Privilege.WRITE ? "ALL" : "SELECT", true, true, each.followsPath()));
            }
        }
        for (User user : users) {
            for (Grant grant : user.grants().stream().filter(one -> one.mount().equals(mount)).toList()) {
                String privilege = grant.privilege() == Privilege.WRITE ? "ALL" : "SELECT";
                if (grant.isWhole()) {
                    add(mount, user.id(), "MOUNT", mount, privilege);
                    continue;
                }
                List<String> former = removed.get(grant.directory());
                String path = former == null
                        ? NameEscapes.escape(view.pathOf(mount, grant.directory()))
                        : former.stream().findFirst().orElse(null);
                BoundGrant state = bound.get(Map.entry(user.name(), grant));
                boolean isSuspended = state != null && state.isSuspended() && former != null;
                add(new GrantRow(mount, user.name(), "DIRECTORY", state != null && isSuspended ? state.path() : path,
                        grant.directory(), privilege, former != null,
                        isSuspended, state != null && state.followsPath()));
            }
        }
    }

    private void addRelations(TableReader tables, String mount) {
        tables.creators().forEach(id -> add(mount, id, "MOUNT", mount, "CREATE"));
        for (StoredTable table : tables.list()) {
            addOwner(mount, table.owner(), "TABLE", table.name());
            for (StoredTable.Access access : table.grants()) {
                StoredTable.PRIVILEGES.entrySet().stream().filter(one -> (access.privileges() & one.getValue()) != 0)
                        .map(Map.Entry::getKey).sorted()
                        .forEach(name -> add(mount, access.grantee(), "TABLE", table.name(), name));
            }
        }
        for (StoredView view : namespace.storedViews().list(mount)) {
            addOwner(mount, view.owner(), "VIEW", view.name());
            view.readers().forEach(
                    id -> add(mount, id == StoredView.PUBLIC ? StoredTable.PUBLIC : id, "VIEW", view.name(), "SELECT"));
        }
    }

    private void addOwner(String mount, long owner, String kind, String name) {
        if (owner != Principals.NO_ID) {
            add(mount, owner, kind, name, "OWNER");
        }
    }

    /** Omits the id of a dropped user, which gives no access. */
    private void add(String mount, long grantee, String kind, String name, String privilege) {
        String user = names.get(grantee);
        if (user != null) {
            add(new GrantRow(mount, user, kind, name, null, privilege, false, false, false));
        }
    }

    private void add(GrantRow row) {
        execution.tick();
        execution.budget().charge(ROW_BYTES + 2L * Objects.toString(row.name(), "").length());
        rows.add(row);
    }
}
