package io.nokv.sql.pgcatalog;

import io.nokv.fsmeta.api.Mount;
import io.nokv.fsmeta.api.Principals;
import io.nokv.fsmeta.api.Privilege;
import io.nokv.fsmeta.api.StoredTable;
import io.nokv.fsmeta.api.StoredView;
import io.nokv.fsmeta.api.User;
import io.nokv.sql.api.Backend;
import io.nokv.sql.api.ClientSession;
import io.nokv.sql.api.SessionRegistry;
import io.nokv.sql.catalog.IndexDefinition;
import io.nokv.sql.catalog.RelationShape;
import io.nokv.sql.catalog.SearchPath;
import io.nokv.sql.catalog.StoredTables;
import io.nokv.sql.catalog.StoredViewDefinitions;
import io.nokv.sql.catalog.SystemTable;
import io.nokv.sql.catalog.TempDefinitions;
import io.nokv.sql.catalog.ViewDefinition;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.expr.Frame;
import io.nokv.sql.setting.Setting;
import io.nokv.sql.setting.SettingRegistry;
import io.nokv.sql.setting.SettingRules;
import io.nokv.sql.setting.Settings;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The objects that the user of one statement can see. Each kind is read once, when it is first needed, through the user's own view of the
 * namespace. Used by one thread.
 */
final class CatalogSnapshot {
    /** The role that owns the built-in tables. It exists even if no user has this name. */
    static final String OWNER = "nokv";

    /** A user or role with its OID. */
    record Role(long oid, User user) {
        String name() {
            return user.name();
        }
    }

    /**
     * The privileges of a role on a table.
     *
     * @param grantee null for PUBLIC
     * @param letters as in an ACL item
     */
    record TableGrant(@Nullable Role grantee, String letters) {}

    final SessionRows sessionRows = new SessionRows(this);
    private final Execution execution;
    private final Map<SystemTable, List<Object[]>> rows = new HashMap<>();
    /** The values that this statement has assigned with set_config. */
    private final Map<String, String> assigned = new HashMap<>();
    private @Nullable Relations relations;
    private @Nullable List<ViewDefinition> views;
    private final Map<String, StoredView> storedViews = new HashMap<>();
    private @Nullable Map<String, Role> roles;
    private @Nullable Map<Long, Role> rolesById;
    private @Nullable Map<String, Long> databases;

    private CatalogSnapshot(Execution execution) {
        this.execution = execution;
    }

    /** Returns the snapshot of a running statement. The planner never evaluates a function that calls this. */
    static CatalogSnapshot of(Frame frame) {
        Execution execution = (Execution) frame;
        return execution.memos().stateOf(CatalogSnapshot.class, () -> new CatalogSnapshot(execution));
    }

    Execution execution() {
        return execution;
    }

    CatalogNames names() {
        return (CatalogNames) execution.objectNames();
    }

    String database() {
        return execution.mount();
    }

    List<Object[]> rows(SystemTable table) {
        return rows.computeIfAbsent(table, _ -> SystemRows.compute(table, this));
    }

    Relations relations() {
        if (relations == null) {
            relations = Relations.with(searchPath(), IndexDefinition.of(execution.views().current(), database()),
                    views(),
                    StoredTables.all(execution.views().current(), database()), temporary());
        }
        return relations;
    }

    SearchPath searchPath() {
        return SearchPath.of(execution.terms().settings());
    }

    /** Returns whether {@code search_path} names {@code public}. pg_dump clears it to get qualified names. */
    boolean listsPublic() {
        return SettingRules.names(Objects.requireNonNull(setting("search_path"))).contains("public");
    }

    private TempDefinitions temporary() {
        return execution.terms().workspace().temporary().definitions();
    }

    private List<ViewDefinition> views() {
        if (views == null) {
            String pin = execution.setting(SettingRegistry.SNAPSHOT);
            boolean isPinned = pin != null && !pin.isEmpty()
                    && "on".equals(execution.setting(SettingRegistry.SNAPSHOT_VIEWS));
            StoredViewDefinitions definitions = new StoredViewDefinitions(execution.namespace(),
                    execution.views().transaction(), database(), isPinned ? execution.views().current().version() : 0);
            List<StoredView> all = definitions.stored();
            all.forEach(view -> storedViews.put(view.name(), view));
            views = all.stream().map(view -> names().definitions().decode(definitions, view)).toList();
        }
        return views;
    }

    /** Returns the schemas. pg_temp exists only while the session has a temporary relation. */
    List<Schema> schemas() {
        return Stream.of(Schema.values())
                .filter(schema -> schema != Schema.PG_TEMP || !temporary().equals(TempDefinitions.NONE)).toList();
    }

    /** Returns a view that a user has defined, or null for any other relation. */
    @Nullable
    ViewDefinition definition(Relation relation) {
        Collection<ViewDefinition> all = switch (relation.schema()) {
            case PUBLIC -> views();
            case PG_TEMP -> temporary().views().values();
            default -> List.of();
        };
        return all.stream()
                .filter(view -> relation.kind() == Relation.Kind.VIEW && view.label().equals(relation.name()))
                .findFirst().orElse(null);
    }

    /** Implements {@link RelationShape.Lookup}, except that a name with AS OF finds nothing. */
    @Nullable
    RelationShape shape(String name, boolean isTemporary, String version) {
        if (isTemporary) {
            return temporary().shape(name);
        }
        if (!version.isEmpty()) {
            return null;
        }
        return views().stream().filter(view -> view.name().equals(name)).findFirst().map(RelationShape::of)
                .or(() -> relations().find(Schema.PUBLIC, name)
                        .filter(found -> found.kind() != Relation.Kind.INDEX && found.definition() != null)
                        .map(found -> found.kind() == Relation.Kind.SEQUENCE
                                ? RelationShape.ofSequence(name)
                                : RelationShape.of(Objects.requireNonNull(found.definition()))))
                .orElse(null);
    }

    /** Returns whether the session has cleared {@code search_path}, as pg_dump does. */
    boolean isDump() {
        return Set.of("", "\"\"").contains(Objects.requireNonNull(setting("search_path")));
    }

    /** Returns the OIDs of the mounts by their names. */
    Map<String, Long> databases() {
        if (databases == null) {
            databases = new LinkedHashMap<>();
            Oids oids = new Oids();
            for (Mount mount : execution.views().current().mounts()) {
                if (mount.state() == Mount.State.ACTIVE || mount.name().equals(database())) {
                    databases.put(mount.name(), oids.next(mount.name()));
                }
            }
        }
        return databases;
    }

    /** Returns the roles by their names. On a server without users, the client is a superuser under the name that it gave. */
    Map<String, Role> roles() {
        if (roles == null) {
            Map<String, User> users = new LinkedHashMap<>();
            execution.namespace().users().all().forEach(user -> users.put(user.name(), user));
            if (isSuperuser() && !execution.user().isEmpty() && users.isEmpty()) {
                users.put(execution.user(), superuser(execution.user(), true));
            }
            users.putIfAbsent(OWNER, superuser(OWNER, false));
            roles = new LinkedHashMap<>();
            Oids oids = new Oids();
            for (User user : users.values()) {
                roles.put(user.name(), new Role(user.name().equals(OWNER) ? Oids.OWNER : oids.next(user.name()), user));
            }
            roles.putIfAbsent("pg_database_owner", new Role(Oids.DATABASE_OWNER,
                    new User("pg_database_owner", false, false, null, 0, List.of(), List.of(), Map.of(), null)));
        }
        return roles;
    }

    private static User superuser(String name, boolean login) {
        return new User(name, login, true, null, 0, List.of(), List.of(), Map.of(), null);
    }

    Optional<Role> role(long oid) {
        return roles().values().stream().filter(role -> role.oid == oid).findFirst();
    }

    boolean isSuperuser() {
        return execution.terms().administers().getAsBoolean();
    }

    /** Returns the session's user with the rights that the session has. */
    User currentUser() {
        if (isSuperuser()) {
            return superuser(execution.user(), true);
        }
        Role role = roles().get(execution.user());
        if (role == null) {
            throw SqlState.NOT_AUTHENTICATED.failure("user " + execution.user() + " no longer exists");
        }
        return role.user;
    }

    private @Nullable Role roleWithId(long id) {
        if (rolesById == null) {
            rolesById = roles().values().stream()
                    .collect(Collectors.toMap(role -> role.user.id(), role -> role, (first, _) -> first));
        }
        return rolesById.get(id);
    }

    /** Returns the owner of a relation. The role {@link #OWNER} stands for an owner that the user cannot see. */
    Role owner(Relation relation) {
        StoredTable table = relation.stored();
        StoredView view = storedView(relation);
        return owner(table != null ? table.owner() : view != null ? view.owner() : Principals.NO_ID);
    }

    /** Returns the stored view that a relation is, or null. */
    @Nullable
    StoredView storedView(Relation relation) {
        return relation.kind() == Relation.Kind.VIEW && relation.schema() == Schema.PUBLIC
                ? storedViews.get(relation.name().toLowerCase(Locale.ROOT))
                : null;
    }

    /** Returns the grants on a stored view, starting with those of its owner. */
    List<TableGrant> grants(StoredView view) {
        return Stream
                .concat(Stream.of(new TableGrant(owner(view.owner()), "r")),
                        view.readers().stream()
                                .filter(id -> id == StoredView.PUBLIC || (id != view.owner() && roleWithId(id) != null))
                                .map(id -> new TableGrant(id == StoredView.PUBLIC ? null : roleWithId(id), "r")))
                .toList();
    }

    Role owner(long id) {
        Role owner = id == Principals.NO_ID ? null : roleWithId(id);
        return owner != null ? owner : Objects.requireNonNull(roles().get(OWNER));
    }

    /** Returns the grants on a permanent table, or the effective privileges on any other relation. Omits the roles that the user cannot see. */
    List<TableGrant> grants(Relation relation) {
        StoredTable table = relation.stored();
        if (table == null) {
            return roles().values().stream().map(role -> new TableGrant(role, privileges(role.user, relation)))
                    .filter(grant -> !grant.letters.isEmpty()).toList();
        }
        List<TableGrant> grants = new ArrayList<>(
                List.of(new TableGrant(owner(relation), relation.access().superuser())));
        for (StoredTable.Access access : table.grants()) {
            Role grantee = roleWithId(access.grantee());
            if (access.grantee() == StoredTable.PUBLIC || (grantee != null && access.grantee() != table.owner())) {
                grants.add(new TableGrant(grantee, TablePrivilege.letters(access.privileges())));
            }
        }
        return List.copyOf(grants);
    }

    /** Returns whether a user may grant the privileges on a relation. */
    boolean mayGrant(User user, Relation relation) {
        StoredTable table = relation.stored();
        return user.administrator() || (table != null && (bits(user, table) & StoredTable.OWN) != 0);
    }

    /** Returns a user's privileges as bits of {@link StoredTable}. Those of the session's user are today's, also in a pinned session. */
    private int bits(User user, StoredTable table) {
        if (user.name().equals(execution.user())) {
            return execution.views().current().tables(database()).privileges(table);
        }
        if (!user.sees(database())) {
            return 0;
        }
        LongPredicate isHeld = id -> {
            Role role = roleWithId(id);
            return id == StoredTable.PUBLIC || (role != null && PrivilegeFunctions.isMember(this, user, role.name()));
        };
        return table.owner() != StoredTable.PUBLIC && isHeld.test(table.owner())
                ? StoredTable.ALL | StoredTable.OWN
                : table.grants().stream().filter(access -> isHeld.test(access.grantee()))
                        .mapToInt(StoredTable.Access::privileges).reduce(0, (a, b) -> a | b);
    }

    /**
     * Returns a user's privileges on a relation as the letters of an ACL item. For a built-in table, a grant on any directory of the mount counts.
     */
    String privileges(User user, Relation relation) {
        StoredTable table = relation.stored();
        if (table != null && relation.kind() == Relation.Kind.TABLE && !user.administrator()) {
            return TablePrivilege.letters(bits(user, table));
        }
        if (user.administrator()) {
            return relation.access().superuser();
        }
        if (user.privilege(database()) == Privilege.WRITE || !user.directories(database(), Privilege.WRITE).isEmpty()) {
            return relation.access().writer();
        }
        return user.sees(database()) || relation.schema().isSystem() ? relation.access().reader() : "";
    }

    /** Returns a schema's name for information_schema. JDBC's metadata has NoKV's schemas in upper case. */
    String standardName(Schema schema) {
        return schema.isSystem() || schema == Schema.PG_TEMP || execution.isOfPostgres()
                ? schema.label()
                : schema.name();
    }

    /** Returns the session's value of a setting, or null for an unknown name. */
    @Nullable
    String setting(String name) {
        Setting setting = SettingRegistry.find(name);
        if (setting == null) {
            return null;
        }
        String key = setting.key();
        if (Settings.isMode(key)) {
            return execution.terms().session().show(key);
        }
        return Objects.requireNonNullElse(assigned.getOrDefault(key, execution.setting(key)), setting.initial());
    }

    /** Changes a setting of the session, and returns the new value. */
    String assign(String name, @Nullable String value, boolean local) {
        if (execution.isPart()) {
            throw SqlState.INVALID_TRANSACTION_STATE
                    .failure(
                            "cannot set configuration parameters during a parallel scan; call set_config in a"
                                    + " separate statement");
        }
        String result = execution.terms().session().set(name, value, local);
        assigned.put(name.toLowerCase(Locale.ROOT), result);
        return result;
    }

    /** Returns the client's connection. {@code feature} names what fails with 0A000 in a JDBC session. */
    Backend backend(String feature) {
        if (!(execution.terms().client() instanceof Backend backend)) {
            throw SqlState.NOT_SUPPORTED.failure(feature + " requires a connection over the PostgreSQL protocol");
        }
        return backend;
    }

    SessionRegistry sessions() {
        return execution.terms().sessions().sessions();
    }

    /** Returns the principal whose sessions the user may see and signal, or null for a superuser, who may see all. */
    @Nullable
    String sessionOwner() {
        return isSuperuser() ? null : execution.terms().sessions().principal();
    }

    int processId() {
        ClientSession client = execution.terms().client();
        if (client == null) {
            throw SqlState.NOT_SUPPORTED.failure("pg_backend_pid requires a client's connection");
        }
        return client.processId();
    }
}
