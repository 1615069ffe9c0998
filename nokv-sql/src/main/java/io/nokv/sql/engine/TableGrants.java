package io.nokv.sql.engine;

import io.nokv.fsmeta.api.Mount;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Principals;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.StoredTable;
import io.nokv.fsmeta.api.StoredView;
import io.nokv.fsmeta.api.StoredViews;
import io.nokv.fsmeta.api.TableReader;
import io.nokv.fsmeta.api.User;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.catalog.DefinitionCodec;
import io.nokv.sql.catalog.StoredTables;
import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.parse.RelationStatement;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The statements that change the owners of permanent tables and the privileges on them. Users are stored by ID, so a later user of the same name inherits
 * nothing. Each method runs inside {@link DefinitionRun#atomically}.
 */
record TableGrants(SessionContext context, DefinitionRun run) {
    void apply(RelationStatement.Grant statement) {
        String mount = context.options().mount();
        TableReader reader = run.txn().tables(mount);
        List<StoredTable> tables = statement.names().isEmpty()
                ? reader.list().stream()
                        .filter(table -> DefinitionCodec.decode(mount, table).kind() == TableDefinition.Kind.TABLE)
                        .toList()
                : statement.names().stream().map(name -> table(reader, name)).toList();
        // Only an owner may learn which users exist.
        tables.forEach(table -> reader.require(table, StoredTable.OWN));
        for (StoredTable table : tables) {
            change(mount, table, grantees(statement.users()), statement.privileges(), statement.grant());
        }
        if (statement.grant()) {
            warnOfUsersWithoutAccess(mount, statement.users());
        }
        if (statement.names().isEmpty() && (statement.privileges() & StoredTable.SELECT) != 0) {
            run.views().stored().forEach(view -> changeReaders(view, statement));
        }
    }

    /** Applies ALL TABLES to a view. As in PostgreSQL, a view of another owner causes only a warning. */
    private void changeReaders(StoredView view, RelationStatement.Grant statement) {
        try {
            run.views().store().setReaders(context.options().mount(), view.name(), statement.users(),
                    statement.grant());
        } catch (NamespaceException e) {
            if (e.reason() != Reason.NOT_PERMITTED) {
                throw e;
            }
            context.state().warn(
                    "the privileges on view " + view.name() + " are unchanged, because it belongs to another user");
        }
    }

    private StoredTable table(TableReader reader, RelationStatement.Name name) {
        StoredTable table = name.mayBeStored() ? reader.find(name.name()) : null;
        if (table == null
                || DefinitionCodec.decode(context.options().mount(), table).kind() != TableDefinition.Kind.TABLE) {
            throw SqlState.UNDEFINED_TABLE.failure("table \"" + name.name() + "\" does not exist")
                    .withHint("grant privileges on views in a statement of their own");
        }
        return table;
    }

    private void change(String mount, StoredTable table, List<Long> grantees, int privileges, boolean grant) {
        Map<Long, Integer> bits = new TreeMap<>();
        table.grants().forEach(access -> bits.put(access.grantee(), access.privileges()));
        for (long grantee : grantees) {
            int held = bits.getOrDefault(grantee, 0);
            bits.put(grantee, grant ? held | privileges : held & ~privileges);
        }
        List<StoredTable.Access> grants = bits.entrySet().stream().filter(entry -> entry.getValue() != 0)
                .map(entry -> new StoredTable.Access(entry.getKey(), entry.getValue())).toList();
        if (!grants.equals(table.grants())) {
            run.writer(mount).setAccess(table, table.owner(), grants);
        }
    }

    void apply(RelationStatement.GrantCreate statement) {
        if (!context.administers.getAsBoolean()) {
            throw SqlState.NOT_PERMITTED
                    .failure("only an administrator may grant or revoke the privilege to create tables");
        }
        for (String mount : statement.mounts().isEmpty() ? List.of(context.options().mount()) : statement.mounts()) {
            changeCreators(mount, grantees(statement.users()), statement.grant());
            if (statement.grant()) {
                warnOfUsersWithoutAccess(mount, statement.users());
            }
        }
    }

    /** Warns of the grantees who cannot open the mount, and so cannot use the privilege. It skips users whom the grantor may not see. */
    private void warnOfUsersWithoutAccess(String mount, List<String> grantees) {
        for (String name : grantees) {
            User user = context.namespace.users().find(name);
            if (user != null && user.login() && !user.sees(mount)) {
                context.state().warn("user " + name + " cannot connect to database " + mount
                        + " yet; a superuser must also grant SELECT ON MOUNT or ON DIRECTORY");
            }
        }
    }

    void apply(RelationStatement.GrantImplied statement) {
        if (!context.administers.getAsBoolean()) {
            throw SqlState.NOT_PERMITTED
                    .failure("only an administrator may grant privileges on a schema or a database");
        }
        var _ = grantees(statement.users());
        for (String mount : statement.mounts()) {
            if (run.txn().mounts().stream().noneMatch(each -> each.name().equals(mount))) {
                throw new SqlFailure("3D000", "MOUNT_NOT_FOUND", "database \"" + mount + "\" does not exist", null);
            }
            context.state().warn("no privileges were granted on database " + mount
                    + "; to use its tables, a user needs a grant ON MOUNT or ON DIRECTORY");
        }
    }

    private void onAllSequences(RelationStatement.Grant grant, String mount) {
        TableReader reader = run.txn().tables(mount);
        for (StoredTable table : reader.list()) {
            TableDefinition holder = DefinitionCodec.decode(mount, table);
            holder.fields().stream().map(TableDefinition.Field::sequence).filter(Objects::nonNull)
                    .forEach(sequence -> onSequence(grant, mount, holder, sequence.name()));
        }
    }

    private void changeCreators(String mount, List<Long> grantees, boolean grant) {
        List<Long> before = run.txn().tables(mount).creators();
        List<Long> after = new ArrayList<>(before);
        after.removeAll(grantees);
        after.addAll(grant ? grantees : List.of());
        Collections.sort(after);
        if (!after.equals(before)) {
            run.writer(mount).setCreators(after);
        }
    }

    /** Revokes what users were granted on the tables and views of all mounts, for DROP OWNED. */
    void revokeAll(List<String> users) {
        List<Long> grantees = grantees(users);
        for (Mount mount : run.txn().mounts()) {
            run.txn().tables(mount.name()).list()
                    .forEach(table -> change(mount.name(), table, grantees, StoredTable.ALL, false));
            changeCreators(mount.name(), grantees, false);
            StoredViews views = context.namespace.storedViews();
            views.list(mount.name()).stream().filter(view -> !Collections.disjoint(view.readers(), grantees))
                    .forEach(view -> views.setReaders(mount.name(), view.name(), users, false));
        }
    }

    void apply(RelationStatement.GrantSequences statement) {
        String mount = context.options().mount();
        RelationStatement.Grant grant = statement.grant();
        if (grant.names().isEmpty()) {
            onAllSequences(grant, mount);
        }
        grant.names().forEach(
                name -> onSequence(grant, mount, SequenceCommands.holder(run.txn(), mount, name), name.name()));
    }

    private void onSequence(RelationStatement.Grant grant, String mount, TableDefinition holder, String name) {
        run.txn().tables(mount).require(TableCommands.storage(holder), StoredTable.OWN);
        List<Long> grantees = grantees(grant.users());
        String problem = "sequence " + name + " has the privileges of table " + holder.name();
        if (holder.kind() == TableDefinition.Kind.SEQUENCE) {
            change(mount, TableCommands.storage(holder), grantees, grant.privileges(), grant.grant());
        } else if (grant.grant()) {
            context.state().warn("no privileges were granted, because " + problem);
        } else {
            throw SqlState.NOT_SUPPORTED.failure(problem).withHint("revoke them on the table");
        }
    }

    void apply(RelationStatement.SetOwner statement) {
        String mount = context.options().mount();
        String name = statement.name().name();
        TableDefinition holder = switch (statement.kind()) {
            case "TYPE" -> EnumCommands.require(run.txn(), mount, statement.name());
            case "SEQUENCE" -> StoredTables.ofSequence(run.txn(), mount, name);
            default -> null;
        };
        if (!statement.name().mayBeStored()
                || (statement.kind().equals("VIEW") ? run.views().find(name) == null : holder == null)) {
            if (!statement.ifExists()) {
                throw SqlState.UNDEFINED_TABLE
                        .failure(TableDraft.lower(statement.kind()) + " \"" + name + "\" does not exist");
            }
        } else if (holder == null) {
            run.views().store().requireOwner(mount, name);
            run.views().store().setOwner(mount, name, ownerId(statement.user()));
        } else {
            StoredTable table = TableCommands.storage(holder);
            run.txn().tables(mount).require(table, StoredTable.OWN);
            if (holder.kind() == TableDefinition.Kind.TABLE && table.owner() != ownerId(statement.user())) {
                throw SqlState.NOT_SUPPORTED.failure("cannot change owner of sequence \"" + name + "\"")
                        .withHint("change the owner of table " + table.name());
            }
            setOwner(table, statement.user());
        }
    }

    void apply(RelationStatement.ReassignOwned statement) {
        if (!context.administers.getAsBoolean()) {
            throw SqlState.NOT_PERMITTED.failure("only a superuser may run REASSIGN OWNED")
                    .withHint("use ALTER ... OWNER TO for each object");
        }
        String mount = context.options().mount();
        List<Long> previous = statement.users().stream().map(this::id).toList();
        long owner = ownerId(statement.newOwner());
        run.txn().tables(mount).list().stream().filter(table -> previous.contains(table.owner()))
                .forEach(table -> run.writer(mount).setAccess(table, owner, table.grants()));
        StoredViews views = run.views().store();
        views.list(mount).stream().filter(view -> previous.contains(view.owner()))
                .forEach(view -> views.setOwner(mount, view.name(), owner));
    }

    /** @param user null for the session's user */
    void setOwner(StoredTable table, @Nullable String user) {
        run.writer(context.options().mount()).setAccess(table, ownerId(user), table.grants());
    }

    /** Accepts the two roles that only the catalogs have, because dumps name them: nokv, and the client of a server without users. */
    private long ownerId(@Nullable String user) {
        String own = Principals.name(Objects.requireNonNullElse(context.options().principal(), ""));
        if (user == null) {
            return own.isEmpty() ? Principals.NO_ID : id(own);
        }
        return user.equals("nokv") || (own.isEmpty() && user.equals(context.options().user()))
                ? context.namespace.users().idOf(user)
                : id(user);
    }

    private List<Long> grantees(List<String> users) {
        return users.stream().map(user -> user.equals("public") ? StoredTable.PUBLIC : id(user)).distinct().toList();
    }

    private long id(String user) {
        long id = context.namespace.users().idOf(user);
        if (id == Principals.NO_ID) {
            throw SqlState.UNDEFINED_OBJECT.failure("role \"" + user + "\" does not exist");
        }
        return id;
    }
}
