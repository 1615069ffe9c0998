package io.nokv.sql.catalog;

import io.nokv.fsmeta.api.User;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.zip.CRC32;
import org.apache.calcite.sql.type.SqlTypeName;

/** The users as the tables of PostgreSQL's catalog show them. Each user sees there whom he sees in USERS(). */
public final class RoleViews {
    /** Owns the tables, and nobody can be it. */
    private static final String OWNER = "nokv";
    private static final int FIRST_OID = 100_000;
    private static final int OIDS = 2_000_000_000;
    /** As PostgreSQL shows a password, whether there is one or not. */
    private static final String PASSWORD = "********";

    private RoleViews() {}

    /** That {@code member} was granted {@code role}. */
    public record Member(String role, String member) {}

    /** Of pg_roles; source rows: {@link User}. */
    static List<TableColumn> roles() {
        return List.of(text("rolname", User::name), truth("rolsuper", User::administrator),
                truth("rolinherit", _ -> true), truth("rolcreaterole", User::administrator),
                truth("rolcreatedb", User::administrator), truth("rolcanlogin", User::login),
                truth("rolreplication", _ -> false), number("rolconnlimit", _ -> -1),
                text("rolpassword", _ -> PASSWORD),
                text("rolvaliduntil", _ -> null), truth("rolbypassrls", User::administrator),
                text("rolconfig", _ -> null), number("oid", user -> oid(user.name())));
    }

    /** Of pg_user, which has those who may log in; source rows: {@link User}. */
    static List<TableColumn> users() {
        return List.of(text("usename", User::name), number("usesysid", user -> oid(user.name())),
                truth("usecreatedb", User::administrator), truth("usesuper", User::administrator),
                truth("userepl", _ -> false), truth("usebypassrls", User::administrator),
                text("passwd", _ -> PASSWORD), text("valuntil", _ -> null), text("useconfig", _ -> null));
    }

    /** Of pg_auth_members; source rows: {@link Member}. */
    static List<TableColumn> members() {
        return List.of(of("roleid", SqlTypeName.INTEGER, source -> oid(((Member) source).role())),
                of("member", SqlTypeName.INTEGER, source -> oid(((Member) source).member())),
                of("grantor", SqlTypeName.INTEGER, _ -> oid(OWNER)),
                of("admin_option", SqlTypeName.BOOLEAN, _ -> false));
    }

    private static TableColumn text(String name, Function<User, String> value) {
        return of(name, SqlTypeName.VARCHAR, source -> value.apply((User) source));
    }

    private static TableColumn truth(String name, Predicate<User> value) {
        return of(name, SqlTypeName.BOOLEAN, source -> value.test((User) source));
    }

    private static TableColumn number(String name, Function<User, Integer> value) {
        return of(name, SqlTypeName.INTEGER, source -> value.apply((User) source));
    }

    private static TableColumn of(String name, SqlTypeName type, Function<Object, ?> value) {
        return new TableColumn(name, type, 0, true, "", (_, source) -> value.apply(source));
    }

    /** The same at every node and after every restart. */
    private static int oid(String name) {
        if (name.equals(OWNER)) {
            return PostgresCatalog.OWNER;
        }
        CRC32 hash = new CRC32();
        hash.update(name.getBytes(StandardCharsets.UTF_8));
        return FIRST_OID + (int) (hash.getValue() % OIDS);
    }

    /** With the owner of the tables. */
    public static List<User> withOwner(List<User> users) {
        if (users.stream().anyMatch(user -> user.name().equals(OWNER))) {
            return users;
        }
        List<User> all = new ArrayList<>(users);
        all.add(new User(OWNER, false, true, null, 0, List.of(), List.of(), Map.of(), null));
        return all;
    }

    public static List<Member> membersOf(List<User> users) {
        return users.stream().flatMap(user -> user.memberOf().stream().map(role -> new Member(role, user.name())))
                .toList();
    }
}
