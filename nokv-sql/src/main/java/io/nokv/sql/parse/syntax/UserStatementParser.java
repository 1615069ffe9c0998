package io.nokv.sql.parse.syntax;

import io.nokv.fsmeta.api.Identity;
import io.nokv.fsmeta.api.Privilege;
import io.nokv.fsmeta.api.StoredTable;
import io.nokv.sql.catalog.Catalog;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.parse.ParsedStatement;
import io.nokv.sql.parse.RelationStatement;
import io.nokv.sql.parse.UserStatement;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import org.apache.calcite.sql.parser.SqlParserPos;

/** The parser for statements about users, roles and privileges. Its errors never show the text, which may contain a password. */
final class UserStatementParser {
    private static final Set<String> CHANGES = Set.of("INSERT", "UPDATE", "DELETE");
    /** Options that describe every user. */
    private static final Set<String> DEFAULT_OPTIONS = Keywords
            .words("ENCRYPTED INHERIT NOCREATEDB NOCREATEROLE NOREPLICATION NOBYPASSRLS");
    private static final Set<String> UNSUPPORTED_OPTIONS = Keywords
            .words("""
                    CREATEDB CREATEROLE NOINHERIT REPLICATION BYPASSRLS CONNECTION VALID IN ROLE ADMIN USER SYSID UNENCRYPTED RENAME SET
                    RESET""");

    private final TokenStream in;

    UserStatementParser(TokenStream in) {
        this.in = in;
    }

    /** Reads CREATE, ALTER or DROP of a user or role, or DROP OWNED. */
    UserStatement definition() {
        String verb = in.next().key();
        if (verb.equals("DROP") && in.accept("OWNED")) {
            in.expect("BY");
            List<String> users = in.list(in::name);
            skipDropBehavior();
            return new UserStatement.DropOwned(users);
        }
        boolean role = in.accept("ROLE");
        if (!role) {
            in.couldBe("INDEX");
            in.expect("USER");
        }
        in.hideText();
        if (verb.equals("DROP")) {
            boolean ifExists = in.accept("IF", "EXISTS");
            return new UserStatement.Drop(in.list(in::name), ifExists);
        }
        String name = in.name();
        if (verb.equals("ALTER") && (in.is("SET") || in.is("RESET"))) {
            return new UserStatement.Configure(name, new SessionCommandParser(in).ofUser());
        }
        if (verb.equals("ALTER") && in.acceptUnlisted("ADD", "ACCESS", "KEY")) {
            String id = in.string();
            in.expect("VERIFIER");
            return new UserStatement.AddAccessKey(name, id, in.string());
        }
        if (verb.equals("ALTER") && in.acceptUnlisted("DROP", "ACCESS", "KEY")) {
            return new UserStatement.DropAccessKey(name, in.string());
        }
        return withOptions(verb.equals("CREATE"), role, name);
    }

    private UserStatement withOptions(boolean creates, boolean role, String name) {
        in.accept("WITH");
        String password = null;
        Boolean superuser = null;
        Boolean login = null;
        boolean namesIdentity = false;
        Identity identity = null;
        while (!in.isEnd()) {
            String option = in.key();
            if (UNSUPPORTED_OPTIONS.contains(option) || in.isAhead("PASSWORD", "NULL")) {
                throw SqlState.NOT_SUPPORTED.failure("the user option " + (in.is("PASSWORD") ? "PASSWORD NULL" : option)
                        + " is not supported").withHint("use PASSWORD, SUPERUSER, NOSUPERUSER, LOGIN, NOLOGIN,"
                                + " UID n GID n [GROUPS (n, ...)] or NOUID");
            }
            if (in.accept("PASSWORD")) {
                password = in.string();
            } else if (in.accept("SUPERUSER") || in.accept("NOSUPERUSER")) {
                superuser = option.equals("SUPERUSER");
            } else if (in.accept("LOGIN") || in.accept("NOLOGIN")) {
                login = option.equals("LOGIN");
            } else if (in.accept("UID") || in.accept("NOUID")) {
                namesIdentity = true;
                identity = option.equals("UID") ? identity() : null;
            } else if (DEFAULT_OPTIONS.contains(option)) {
                in.next();
            } else {
                throw in.error();
            }
        }
        UserStatement rest = creates
                ? new UserStatement.Create(name, password, Boolean.TRUE.equals(superuser),
                        login == null ? !role : login)
                : new UserStatement.Alter(name, password, superuser, login);
        return namesIdentity ? new UserStatement.WithIdentity(rest, name, identity) : rest;
    }

    private Identity identity() {
        int uid = id();
        in.expect("GID");
        int gid = id();
        Set<Integer> groups = new TreeSet<>();
        if (in.accept("GROUPS")) {
            in.expect("(");
            groups.addAll(in.list(this::id));
            in.expect(")");
        }
        if (groups.size() > Identity.MAX_GROUPS) {
            throw SqlState.INVALID_PARAMETER.failure("a user can have at most " + Identity.MAX_GROUPS + " groups");
        }
        return new Identity(uid, gid, groups, 0);
    }

    private int id() {
        SqlParserPos position = in.position();
        Long number = in.integer();
        if (number == null || number >>> Integer.SIZE != 0) {
            throw in.invalid("a uid or gid must be an integer between 0 and 4294967295", position);
        }
        return number.intValue();
    }

    /** Reads GRANT or REVOKE. */
    ParsedStatement privileges() {
        boolean grants = in.next().key().equals("GRANT");
        if (in.is(1, "OPTION") && in.is(2, "FOR")) {
            throw in.unsupported("REVOKE " + in.key() + " OPTION FOR");
        }
        List<String> names = in.list(() -> in.acceptUnlisted("ALL", "PRIVILEGES") ? "all" : in.name());
        if (in.is("(")) {
            throw in.unsupported("a privilege on columns");
        }
        if (!in.accept("ON")) {
            return new UserStatement.Membership(names, grantees(grants), grants);
        }
        List<String> ofSequences = names.stream().map(name -> name.equals("usage") ? "insert" : name).toList();
        if (acceptKind("SEQUENCE", grants)) {
            return new RelationStatement.GrantSequences(onRelations(grants, ofSequences));
        }
        if (in.acceptUnlisted("ALL", "SEQUENCES", "IN", "SCHEMA")) {
            storedSchema();
            return new RelationStatement.GrantSequences(
                    new RelationStatement.Grant(grants, bits(ofSequences), List.of(), grantees(grants)));
        }
        if (names.equals(List.of("create"))) {
            return create(grants);
        }
        if (acceptKind("SCHEMA", grants)) {
            requireImplied(grants, names, List.of("usage", "create", "all"));
            storedSchema();
            return names.contains("create") || names.contains("all")
                    ? new RelationStatement.GrantCreate(true, List.of(), grantees(true))
                    : new RelationStatement.GrantImplied(List.of(), grantees(true));
        }
        if (acceptKind("DATABASE", grants)) {
            requireImplied(grants, names, List.of("connect", "temporary", "temp", "all"));
            return new RelationStatement.GrantImplied(in.list(in::name), grantees(true));
        }
        // A table may have the name "path", but no string follows it.
        boolean bindsPaths = in.is("PATH") && in.peek(1).kind() == Token.Kind.STRING;
        if (!bindsPaths && !in.is("DIRECTORY") && !in.is("SUBTREE") && !in.is("MOUNT")) {
            return onRelations(grants, names);
        }
        Set<String> named = privilegeSet(names);
        boolean changes = named.containsAll(CHANGES);
        if ((!changes && named.stream().anyMatch(CHANGES::contains)) || (grants && !named.contains("SELECT"))) {
            throw SqlState.NOT_SUPPORTED
                    .failure("write privileges cannot be " + (grants ? "granted" : "revoked") + " individually")
                    .withHint(grants
                            ? "use GRANT ALL, which grants SELECT, INSERT, UPDATE and DELETE"
                            : "revoke INSERT, UPDATE and DELETE together");
        }
        boolean directories = in.accept("DIRECTORY") || in.accept("SUBTREE") || in.accept("PATH");
        if (!directories) {
            in.expect("MOUNT");
        }
        UserStatement.Places places = new UserStatement.Places(directories,
                in.list(() -> directories ? in.string() : in.name()));
        if (grants && directories && !bindsPaths && !changes && in.accept("FOR", "VERSION", "AS", "OF")) {
            return new UserStatement.GrantRemoved(places.names(), in.string(), grantees(true));
        }
        List<String> users = grantees(grants);
        UserStatement.Grant grant = new UserStatement.Grant(changes ? Privilege.WRITE : Privilege.READ, places, users);
        if (grants && bindsPaths) {
            return new UserStatement.GrantPaths(grant);
        }
        return grants
                ? grant
                : new UserStatement.Revoke(named.contains("SELECT") ? null : Privilege.READ, places, users);
    }

    /** Reads the word for a kind of object, unless it is the name of a table. */
    private boolean acceptKind(String word, boolean grants) {
        return in.is(word) && in.isName(1) && !in.is(1, grants ? "TO" : "FROM") && in.accept(word);
    }

    private static void requireImplied(boolean grants, List<String> names, List<String> known) {
        if (!known.containsAll(names)) {
            throw SqlState.NOT_SUPPORTED.failure("unsupported privilege")
                    .withHint("use " + String.join(", ", known).toUpperCase(Locale.ROOT));
        }
        if (!grants) {
            throw SqlState.NOT_SUPPORTED
                    .failure("USAGE and CONNECT cannot be revoked, because every grant in a mount implies them")
                    .withHint("use REVOKE ALL ON MOUNT, or REVOKE CREATE ON SCHEMA");
        }
    }

    private RelationStatement create(boolean grants) {
        if (in.accept("SCHEMA")) {
            storedSchema();
            return new RelationStatement.GrantCreate(grants, List.of(), grantees(grants));
        }
        in.expect("MOUNT");
        return new RelationStatement.GrantCreate(grants, in.list(in::name), grantees(grants));
    }

    private void storedSchema() {
        SqlParserPos position = in.position();
        String schema = in.name();
        if (!Catalog.isStoredSchema(schema)) {
            throw SqlState.INVALID_SCHEMA.failure("schema \"" + schema + "\" has no permanent tables", position)
                    .withHint("use the schema nokv");
        }
    }

    private static int bits(List<String> names) {
        int privileges = 0;
        for (String name : names) {
            Integer bits = name.equalsIgnoreCase("ALL")
                    ? Integer.valueOf(StoredTable.ALL)
                    : StoredTable.PRIVILEGES.get(name.toUpperCase(Locale.ROOT));
            if (bits == null) {
                throw SqlState.NOT_SUPPORTED.failure("unsupported privilege")
                        .withHint("use SELECT, INSERT, UPDATE, DELETE, TRUNCATE, REFERENCES or ALL");
            }
            privileges |= bits;
        }
        return privileges;
    }

    private RelationStatement.Grant onRelations(boolean grants, List<String> names) {
        int privileges = bits(names);
        if (in.acceptUnlisted("ALL", "TABLES", "IN", "SCHEMA")) {
            storedSchema();
            return new RelationStatement.Grant(grants, privileges, List.of(), grantees(grants));
        }
        in.accept("TABLE");
        if (!(in.is(1, ".") || in.is(1, ",") || in.is(1, grants ? "TO" : "FROM"))) {
            throw SqlState.NOT_SUPPORTED.failure(
                    "privileges can be granted only ON MOUNT name, ON DIRECTORY '/path', or on a table or a view");
        }
        return new RelationStatement.Grant(grants, privileges, in.list(() -> RelationStatementParser.name(in)),
                grantees(grants));
    }

    private static Set<String> privilegeSet(List<String> names) {
        Set<String> named = new TreeSet<>();
        for (String name : names) {
            String privilege = name.toUpperCase(Locale.ROOT);
            if (privilege.equals("ALL")) {
                named.add("SELECT");
                named.addAll(CHANGES);
            } else if (privilege.equals("SELECT") || CHANGES.contains(privilege)) {
                named.add(privilege);
            } else {
                throw SqlState.NOT_SUPPORTED
                        .failure("unsupported privilege")
                        .withHint(
                                "use SELECT, ALL, or INSERT, UPDATE and DELETE together; grant CREATE in a statement of its own");
            }
        }
        return named;
    }

    private List<String> grantees(boolean grants) {
        in.expect(grants ? "TO" : "FROM");
        List<String> users = in.list(in::name);
        if (in.is("WITH") && in.peek(1).isName()) {
            throw in.unsupported("WITH " + in.peek(1).key() + " OPTION");
        }
        in.reject("GRANTED", "BY");
        skipDropBehavior();
        return users;
    }

    private void skipDropBehavior() {
        if (!in.accept("RESTRICT")) {
            in.accept("CASCADE");
        }
    }
}
