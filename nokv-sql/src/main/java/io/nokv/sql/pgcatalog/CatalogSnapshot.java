package io.nokv.sql.pgcatalog;

import io.nokv.fsmeta.api.Mount;
import io.nokv.fsmeta.api.Privilege;
import io.nokv.fsmeta.api.User;
import io.nokv.sql.api.Backend;
import io.nokv.sql.catalog.IndexDefinition;
import io.nokv.sql.catalog.StoredViewDefinitions;
import io.nokv.sql.catalog.SystemTable;
import io.nokv.sql.catalog.TempDefinitions;
import io.nokv.sql.catalog.ViewDefinition;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.expr.Frame;
import io.nokv.sql.setting.Setting;
import io.nokv.sql.setting.SettingRegistry;
import io.nokv.sql.setting.Settings;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The objects that the user of one statement can see. Each kind is read once, when it is first needed, through the user's own view of the
 * namespace. Used by one thread.
 */
final class CatalogSnapshot {
    /** The role that owns all tables. It exists even if no user has this name. */
    static final String OWNER = "nokv";

    /** A user or role with its OID. */
    record Role(long oid, User user) {
        String name() {
            return user.name();
        }
    }

    private final Execution execution;
    private final Map<SystemTable, List<Object[]>> rows = new HashMap<>();
    /** The values that this statement has assigned with set_config. */
    private final Map<String, String> assigned = new HashMap<>();
    private @Nullable Relations relations;
    private @Nullable List<ViewDefinition> views;
    private @Nullable Map<String, Role> roles;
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

    String database() {
        return execution.mount();
    }

    List<Object[]> rows(SystemTable table) {
        return rows.computeIfAbsent(table, _ -> SystemRows.compute(table, this));
    }

    Relations relations() {
        if (relations == null) {
            relations = Relations.with(IndexDefinition.of(execution.views().current(), database()), views(),
                    temporary());
        }
        return relations;
    }

    private TempDefinitions temporary() {
        return execution.terms().workspace().temporary().definitions();
    }

    private List<ViewDefinition> views() {
        if (views == null) {
            views = new StoredViewDefinitions(execution.namespace(), database()).all();
        }
        return views;
    }

    /** Returns the schemas. pg_temp exists only while the session has a temporary relation. */
    List<Schema> schemas() {
        return Stream.of(Schema.values())
                .filter(schema -> schema != Schema.PG_TEMP || !temporary().equals(TempDefinitions.NONE)).toList();
    }

    /** Returns the query of a view that a user has defined, or null for any other relation. */
    @Nullable
    String definition(Relation relation) {
        Collection<ViewDefinition> all = switch (relation.schema()) {
            case NOKV -> views();
            case PG_TEMP -> temporary().views().values();
            default -> List.of();
        };
        return all.stream().filter(view -> relation.kind() == Relation.Kind.VIEW && view.name().equals(relation.name()))
                .map(ViewDefinition::query).findFirst().orElse(null);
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

    /** Returns a user's privileges on a relation as the letters of an ACL item. A grant on any directory of the mount counts. */
    String privileges(User user, Relation relation) {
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
        Backend backend = execution.terms().backend();
        if (backend == null) {
            throw SqlState.NOT_SUPPORTED.failure(feature + " requires a connection over the PostgreSQL protocol");
        }
        return backend;
    }

    /** Returns the connections that the user may see and signal: the user's own, or all for a superuser. */
    List<Backend> backends(String feature) {
        Backend own = backend(feature);
        boolean all = isSuperuser();
        return own.all().stream().filter(other -> all || other.principal().equals(own.principal())).toList();
    }
}
