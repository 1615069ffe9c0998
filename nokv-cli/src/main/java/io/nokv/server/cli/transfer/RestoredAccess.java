package io.nokv.server.cli.transfer;

import io.nokv.fsmeta.api.Grant;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.Mount;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.StoredTable;
import io.nokv.fsmeta.api.StoredView;
import io.nokv.fsmeta.api.TableReader;
import io.nokv.fsmeta.api.User;
import io.nokv.server.cli.support.Terminal;
import io.nokv.sqlline.ControlCharacters;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The report of the logins, keys and grants that a restore brings back. The operator may have removed some of them after the backup. */
final class RestoredAccess {

    private RestoredAccess() {}

    /** Prints a line for each user and role of an open database. */
    static void print(Terminal terminal, LocalNamespace namespace) {
        List<User> users = namespace.users().all();
        print(terminal, users, grant -> path(namespace, grant),
                users.isEmpty() ? Map.of() : relationPrivileges(namespace));
    }

    /** Prints a line for each user and role of a node. It may lack the regions with the paths, tables and views. */
    static void printForNode(Terminal terminal, List<User> users) {
        print(terminal, users, RestoredAccess::byInode, Map.of());
        if (!users.isEmpty()) {
            terminal.out().println("  the privileges on tables and views are valid again too; list them with"
                    + " information_schema.table_privileges");
        }
    }

    /** Returns the granted privileges on tables and views, by the id of the grantee. */
    private static Map<Long, List<String>> relationPrivileges(LocalNamespace namespace) {
        Map<Long, List<String>> byGrantee = new HashMap<>();
        BiConsumer<Long, String> add = (grantee, text) -> byGrantee.computeIfAbsent(grantee, _ -> new ArrayList<>())
                .add(text);
        try (NamespaceView view = namespace.view(0)) {
            for (Mount mount : namespace.mounts()) {
                TableReader tables = view.tables(mount.name());
                tables.creators().forEach(grantee -> add.accept(grantee, "create tables in " + mount.name()));
                for (StoredTable table : tables.list()) {
                    table.grants().forEach(access -> add.accept(access.grantee(),
                            names(access.privileges()) + " on table " + mount.name() + "." + table.name()));
                }
                for (StoredView stored : namespace.storedViews().list(mount.name())) {
                    stored.readers().forEach(
                            grantee -> add.accept(grantee, "select on view " + mount.name() + "." + stored.name()));
                }
            }
        }
        return byGrantee;
    }

    private static String names(int privileges) {
        return StoredTable.PRIVILEGES.entrySet().stream().filter(named -> (privileges & named.getValue()) != 0)
                .sorted(Map.Entry.comparingByValue()).map(named -> named.getKey().toLowerCase(Locale.ROOT))
                .collect(Collectors.joining("/"));
    }

    /** @param directory returns the name of a granted directory */
    private static void print(Terminal terminal, List<User> users, Function<Grant, String> directory,
            Map<Long, List<String>> relationPrivileges) {
        if (users.isEmpty()) {
            return;
        }
        terminal.out().println("these logins, keys and grants are valid again, with the passwords of that time;"
                + " repeat each later removal and change of a password before you admit clients:");
        for (User user : users) {
            List<String> facts = new ArrayList<>();
            if (user.administrator()) {
                facts.add("superuser");
            }
            user.accessKeys().forEach(key -> facts.add("access key " + key.id()));
            user.memberOf().forEach(role -> facts.add("member of " + role));
            user.grants().forEach(grant -> facts.add(grant.privilege().name().toLowerCase(Locale.ROOT) + " on "
                    + grant.mount() + ":" + directory.apply(grant)));
            facts.addAll(relationPrivileges.getOrDefault(user.id(), List.of()));
            printLine(terminal, (user.login() ? "login " : "role ") + user.name(), facts);
        }
        List<String> ofEverybody = relationPrivileges.get(StoredTable.PUBLIC);
        if (ofEverybody != null) {
            printLine(terminal, "every user", ofEverybody);
        }
    }

    private static void printLine(Terminal terminal, String grantee, List<String> facts) {
        terminal.out().println(
                ControlCharacters.escape("  " + grantee + (facts.isEmpty() ? "" : ": " + String.join(", ", facts))));
    }

    /** Returns the name of a directory whose path is not known. */
    private static String byInode(Grant grant) {
        return grant.directory() == Namespace.ROOT_INODE ? "/" : "inode " + grant.directory();
    }

    private static String path(LocalNamespace namespace, Grant grant) {
        try (NamespaceView view = namespace.view(0)) {
            return NameEscapes.escape(view.pathOf(grant.mount(), grant.directory()));
        } catch (NamespaceException e) {
            if (e.reason() != Reason.NOT_FOUND && e.reason() != Reason.MOUNT_NOT_FOUND) {
                throw e;
            }
            return byInode(grant);
        }
    }
}
