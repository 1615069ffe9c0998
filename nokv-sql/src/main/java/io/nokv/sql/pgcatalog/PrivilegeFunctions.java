package io.nokv.sql.pgcatalog;

import static io.nokv.sql.api.Column.Type.BOOLEAN;
import static io.nokv.sql.api.Column.Type.NAME;
import static io.nokv.sql.api.Column.Type.OID;
import static io.nokv.sql.api.Column.Type.REGCLASS;
import static io.nokv.sql.api.Column.Type.REGNAMESPACE;
import static io.nokv.sql.api.Column.Type.SMALLINT;
import static io.nokv.sql.api.Column.Type.TEXT;

import io.nokv.fsmeta.api.User;
import io.nokv.sql.api.Column;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.pgcatalog.CatalogFunctions.Arguments;
import io.nokv.sql.pgcatalog.CatalogSnapshot.Role;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * {@code has_table_privilege} and its relatives. Each takes an optional role, an object, and a list of privileges of which one must be held. A role
 * or mount that the user cannot see is reported as nonexistent.
 */
final class PrivilegeFunctions {
    private static final String GRANT_OPTION = " WITH GRANT OPTION";
    private static final List<String> OF_TABLE = Arrays.stream(TablePrivilege.values()).map(Enum::name).toList();
    private static final List<String> OF_COLUMN = List.of("SELECT", "INSERT", "UPDATE", "REFERENCES");

    /** Returns the privileges that a user has on an object, or null if an OID names no object. */
    private interface Rule {
        @Nullable
        Collection<String> held(CatalogSnapshot catalog, User user, Arguments object);
    }

    private PrivilegeFunctions() {}

    static void register(CatalogFunctions into) {
        for (Column.Type object : List.of(TEXT, OID)) {
            add(into, "has_table_privilege", List.of(object), OF_TABLE, PrivilegeFunctions::onTable);
            add(into, "has_any_column_privilege", List.of(object), OF_COLUMN, PrivilegeFunctions::onTable);
            add(into, "has_column_privilege", List.of(object, TEXT), OF_COLUMN, PrivilegeFunctions::onColumn);
            add(into, "has_column_privilege", List.of(object, SMALLINT), OF_COLUMN, PrivilegeFunctions::onColumn);
            add(into, "has_schema_privilege", List.of(object), List.of("USAGE", "CREATE"),
                    PrivilegeFunctions::onSchema);
            add(into, "has_database_privilege", List.of(object), List.of("CONNECT", "CREATE", "TEMP", "TEMPORARY"),
                    PrivilegeFunctions::onDatabase);
            add(into, "pg_has_role", List.of(object), List.of("MEMBER", "USAGE"), PrivilegeFunctions::onRole);
        }
        add(into, "has_function_privilege", List.of(OID), List.of("EXECUTE"),
                (_, _, function) -> Routines.find(function.number(0)).isEmpty() ? null : List.of("EXECUTE"));
        add(into, "has_type_privilege", List.of(OID), List.of("USAGE"),
                (_, _, type) -> CatalogType.find(type.number(0)).isEmpty() ? null : List.of("USAGE"));
        add(into, "has_sequence_privilege", List.of(OID), List.of("USAGE", "SELECT", "UPDATE"), (_, _, _) -> null);
    }

    private static void add(CatalogFunctions into, String name, List<Column.Type> object, List<String> known,
            Rule rule) {
        for (List<Column.Type> role : List.of(List.<Column.Type>of(), List.of(NAME), List.of(OID))) {
            into.add(name, BOOLEAN, Stream.of(role, object, List.of(TEXT)).flatMap(List::stream).toList(),
                    (catalog, a) -> {
                        User user = role.isEmpty() ? catalog.currentUser() : user(catalog, a);
                        Collection<String> held = user == null
                                ? List.of()
                                : rule.held(catalog, user, a.from(role.size()));
                        return held == null
                                ? null
                                : holdsAny(a.text(a.count() - 1), known, held, user != null && user.administrator());
                    });
        }
    }

    private static boolean holdsAny(String wanted, List<String> known, Collection<String> held, boolean mayGrant) {
        boolean any = false;
        for (String item : wanted.split(",", -1)) {
            String text = item.strip().toUpperCase(Locale.ROOT);
            String privilege = text.replace(GRANT_OPTION, "");
            if (!known.contains(privilege)) {
                throw SqlState.INVALID_PARAMETER.failure("unrecognized privilege type: \"" + item.strip() + "\"");
            }
            any |= held.contains(mayGrant ? privilege : text);
        }
        return any;
    }

    /** Returns the role of the first argument, or null for an unknown OID and for PUBLIC, which has no grants. */
    private static @Nullable User user(CatalogSnapshot catalog, Arguments a) {
        if (!a.isText(0)) {
            return catalog.role(a.number(0)).map(Role::user).orElse(null);
        }
        if (a.text(0).equals(catalog.execution().user())) {
            return catalog.currentUser();
        }
        Role role = catalog.roles().get(a.text(0));
        if (role == null && !a.text(0).equals("public")) {
            throw SqlState.UNDEFINED_OBJECT.failure("role \"" + a.text(0) + "\" does not exist");
        }
        return role == null ? null : role.user();
    }

    private static Optional<Relation> relation(CatalogSnapshot catalog, Arguments a) {
        return catalog.relations().find(a.isText(0) ? CatalogNames.require(REGCLASS, a.text(0), catalog) : a.number(0));
    }

    private static @Nullable List<String> onTable(CatalogSnapshot catalog, User user, Arguments a) {
        return relation(catalog, a)
                .map(table -> TablePrivilege.in(catalog.privileges(user, table)).stream().map(Enum::name)
                        .flatMap(name -> catalog.mayGrant(user, table)
                                ? Stream.of(name, name + GRANT_OPTION)
                                : Stream.of(name))
                        .toList())
                .orElse(null);
    }

    private static @Nullable List<String> onColumn(CatalogSnapshot catalog, User user, Arguments a) {
        Optional<Relation> table = relation(catalog, a);
        if (a.isText(1)) {
            table.ifPresent(found -> DescriptionFunctions.requireColumn(found, a.text(1)));
        } else if (table.flatMap(found -> found.column(a.number(1))).isEmpty()) {
            return null;
        }
        return onTable(catalog, user, a);
    }

    private static @Nullable List<String> onSchema(CatalogSnapshot catalog, User user, Arguments a) {
        long oid = a.isText(0)
                ? CatalogNames.require(REGNAMESPACE, Identifiers.quote(a.text(0)), catalog)
                : a.number(0);
        return Schema.of(oid).isEmpty() ? null : List.of("USAGE");
    }

    private static @Nullable List<String> onDatabase(CatalogSnapshot catalog, User user, Arguments a) {
        for (Map.Entry<String, Long> database : catalog.databases().entrySet()) {
            if (a.isText(0) ? database.getKey().equals(a.text(0)) : database.getValue() == a.number(0)) {
                return user.sees(database.getKey()) ? List.of("CONNECT") : List.of();
            }
        }
        if (a.isText(0)) {
            throw new SqlFailure("3D000", "MOUNT_NOT_FOUND", "database \"" + a.text(0) + "\" does not exist", null);
        }
        return null;
    }

    private static List<String> onRole(CatalogSnapshot catalog, User user, Arguments a) {
        User role = user(catalog, a);
        return role != null && isMember(catalog, user, role.name())
                ? List.of("MEMBER", "USAGE")
                : List.of();
    }

    /** Returns whether the user has a role's privileges: as the role itself, as a direct or indirect member, or as a superuser. */
    static boolean isMember(CatalogSnapshot catalog, User user, String role) {
        Set<String> reached = new HashSet<>(Set.of(user.name()));
        ArrayDeque<String> pending = new ArrayDeque<>(user.memberOf());
        while (!pending.isEmpty()) {
            String next = pending.remove();
            Role parent = catalog.roles().get(next);
            if (reached.add(next) && parent != null) {
                pending.addAll(parent.user().memberOf());
            }
        }
        return user.administrator() || reached.contains(role);
    }
}
