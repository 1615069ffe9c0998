package io.nokv.sql.change;

import io.nokv.fsmeta.api.BoundGrant;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.Grant;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.Privilege;
import io.nokv.fsmeta.api.ResolvedPath;
import io.nokv.fsmeta.api.ScramVerifier;
import io.nokv.fsmeta.api.User;
import io.nokv.fsmeta.api.Users;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.exec.NamespacePath;
import io.nokv.sql.parse.SessionCommand;
import io.nokv.sql.parse.UserStatement;
import io.nokv.sql.setting.Settings;
import java.security.SecureRandom;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Executes statements about users. Each takes effect at once, in one transaction. */
public final class UserChanges {
    private static final int MAX_SETTING_LENGTH = 1_024;

    private UserChanges() {}

    /** @param mount of paths that name none */
    public static void apply(UserStatement statement, LocalNamespace namespace, String mount,
            Consumer<String> notices) {
        Users users = namespace.users();
        switch (statement) {
            case UserStatement.Create _,UserStatement.Alter _ -> change(statement).accept(users);
            case UserStatement.WithIdentity s -> {
                commit(users, List.of(change(s.rest()), all -> all.setIdentity(s.user(), s.identity())));
                User changed = users.find(s.user());
                if (s.identity() != null && changed != null && !changed.login()) {
                    notices.accept("role " + s.user()
                            + " cannot log in, and its members do not inherit its uid; to enforce POSIX permissions, give each member a uid");
                }
            }
            case UserStatement.Configure s -> configure(users, s.user(), s.assignment());
            case UserStatement.AddAccessKey s -> users.addAccessKey(s.user(), s.id(), s.verifier());
            case UserStatement.DropAccessKey s -> users.dropAccessKey(s.user(), s.id());
            case UserStatement.Drop s -> commit(users,
                    s.users().stream().distinct().filter(name -> !s.ifExists() || users.find(name) != null)
                            .<Consumer<Users>>map(name -> all -> ofRoles(() -> all.drop(name))).toList());
            case UserStatement.Grant s ->
                commit(users, grant(users, places(s.places(), namespace, mount), s, Map.of(), notices));
            case UserStatement.GrantPaths(UserStatement.Grant s) -> {
                List<Place> places = places(s.places(), namespace, mount);
                commit(users, grant(users, places, s, pathsOf(places, namespace), notices));
            }
            case UserStatement.GrantRemoved s -> commit(users, grantRemoved(s, namespace, mount));
            case UserStatement.Revoke s when s.places().areDirectories() ->
                revokeDirectories(s, namespace, mount, notices);
            case UserStatement.Revoke s -> revokeMounts(users, places(s.places(), namespace, mount), s, notices);
            case UserStatement.Membership s -> users.atomically(List.of(all -> s.users().forEach(
                    name -> s.roles().forEach(role -> ofRoles(() -> all.setMember(name, role, s.member()))))));
            case UserStatement.DropOwned s -> commit(users,
                    s.users().stream()
                            .flatMap(name -> Stream
                                    .concat(require(users, name).grants().stream(),
                                            withheld(users, name).map(BoundGrant::grant))
                                    .map(grant -> granting(name, grant.mount(), grant.directory(), null)))
                            .toList());
        }
    }

    /** A statement without changes needs neither a commit nor an administrator. */
    private static void commit(Users users, List<Consumer<Users>> changes) {
        if (!changes.isEmpty()) {
            users.atomically(changes);
        }
    }

    /** Returns the change of a CREATE or an ALTER. The password is hashed first, so that it does not delay other changes. */
    private static Consumer<Users> change(UserStatement statement) {
        if (statement instanceof UserStatement.Create s) {
            ScramVerifier verifier = verifier(s.password());
            return users -> users.create(s.user(), verifier, s.superuser(), s.login());
        }
        UserStatement.Alter s = (UserStatement.Alter) statement;
        ScramVerifier verifier = verifier(s.password());
        return users -> users.alter(s.user(), verifier, s.superuser(), s.login());
    }

    private static Consumer<Users> granting(String name, String mount, long directory, Privilege privilege) {
        return users -> users.grant(name, mount, directory, privilege);
    }

    private static void configure(Users users, String user, SessionCommand.Assignment assignment) {
        if (assignment == null) {
            users.setSetting(user, null, null);
            return;
        }
        String name = Settings.key(assignment.name());
        if (Settings.isMode(name)) {
            throw SqlState.NOT_SUPPORTED.failure("cannot set " + name + " for a user; set default_" + name);
        }
        String value = assignment.values().isEmpty()
                ? null
                : Settings.defaults(user, ZoneOffset.UTC).with(name, assignment.values()).get(name);
        if (value != null && value.length() > MAX_SETTING_LENGTH) {
            throw SqlState.LIMIT_EXCEEDED
                    .failure("the value of " + name + " exceeds the limit of " + MAX_SETTING_LENGTH + " characters");
        }
        users.setSetting(user, name, value);
    }

    /** What the namespace refuses of roles has other codes in PostgreSQL than what it refuses of directories. */
    private static void ofRoles(Runnable change) {
        try {
            change.run();
        } catch (NamespaceException e) {
            throw switch (e.reason()) {
                case NOT_EMPTY -> SqlState.DEPENDENT_OBJECTS.failure(e.getMessage(), e);
                case INTO_ITSELF -> SqlState.INVALID_GRANT.failure(e.getMessage(), e);
                default -> e;
            };
        }
    }

    /** Returns the suspended grants of a user that give no access now, and so are missing from {@link User#grants}. */
    private static Stream<BoundGrant> withheld(Users users, String name) {
        return users.boundGrants().stream().filter(grant -> !grant.isInForce() && grant.grantee().equals(name));
    }

    private static Map<Place, String> pathsOf(List<Place> places, LocalNamespace namespace) {
        try (NamespaceView view = namespace.view(0)) {
            return places.stream().distinct().collect(Collectors.toMap(place -> place,
                    place -> NameEscapes.escape(view.pathOf(place.mount, place.directory))));
        }
    }

    /** Returns the steps of a GRANT, which never lowers a privilege. The grants on the places in {@code paths} are bound to those paths. */
    private static List<Consumer<Users>> grant(Users users, List<Place> places, UserStatement.Grant statement,
            Map<Place, String> paths, Consumer<String> notices) {
        List<Consumer<Users>> steps = new ArrayList<>();
        for (String name : statement.users()) {
            User user = require(users, name);
            for (Place place : places) {
                boolean changes = statement.privilege() == Privilege.WRITE
                        || user.grants().stream().anyMatch(g -> place.isOf(g) && g.privilege() == Privilege.WRITE);
                if (changes && statement.privilege() == Privilege.READ) {
                    notices.accept(name
                            + " keeps write access, because a grant only adds privileges; revoke the earlier grant first");
                }
                Privilege privilege = changes ? Privilege.WRITE : Privilege.READ;
                String path = paths.get(place);
                steps.add(path == null
                        ? granting(name, place.mount, place.directory, privilege)
                        : all -> all.grantPath(name, place.mount, place.directory, privilege, path));
            }
        }
        return steps;
    }

    private static List<Consumer<Users>> grantRemoved(UserStatement.GrantRemoved statement, LocalNamespace namespace,
            String mount) {
        List<Consumer<Users>> steps = new ArrayList<>();
        for (String text : statement.paths()) {
            NamespacePath path = NamespacePath.parse(text, mount);
            ResolvedPath then = namespace
                    .resolvePath(path.mount(), statement.version(), EntryPath.of(NameEscapes.unescape(path.path())))
                    .requireCovered(path.mount(), statement.version());
            try (NamespaceView view = namespace.view(then.version())) {
                long directory = new NamespacePath(path.mount(), then.path().toString()).directory(view).inode();
                statement.users().forEach(
                        name -> steps.add(users -> users.grantRemoved(name, path.mount(), directory, then.version())));
            }
        }
        return steps;
    }

    /** What is taken for a mount is taken for each directory of it, too, as PostgreSQL does with a table and its columns. */
    private static List<Consumer<Users>> revoke(Users users, List<Place> places, UserStatement.Revoke statement) {
        List<Consumer<Users>> steps = new ArrayList<>();
        for (String name : statement.users()) {
            User user = require(users, name);
            for (Place place : places) {
                // A suspended grant cannot be lowered, and must not return with a revoked privilege.
                withheld(users, name).map(BoundGrant::grant)
                        .filter(grant -> place.has(grant) && grant.privilege() != statement.rest())
                        .forEach(grant -> steps.add(granting(name, grant.mount(), grant.directory(), null)));
                List<Grant> meant = user.grants().stream().filter(place::has).toList();
                if (statement.rest() == null || meant.isEmpty()) {
                    steps.add(granting(name, place.mount, place.directory, null));
                } else {
                    meant.forEach(
                            grant -> steps.add(granting(name, grant.mount(), grant.directory(), statement.rest())));
                }
            }
        }
        return steps;
    }

    private static void revokeMounts(Users users, List<Place> places, UserStatement.Revoke statement,
            Consumer<String> notices) {
        List<User> before = statement.users().stream().map(name -> require(users, name)).toList();
        commit(users, revoke(users, places, statement));
        for (User user : before) {
            places.stream().filter(place -> user.grants().stream().noneMatch(place::has))
                    .forEach(place -> notices.accept(user.name() + " has no grant of their own in mount " + place.mount
                            + ", so nothing was revoked there; USERS() lists their other mounts and their roles"));
        }
    }

    /** Revokes the grants on the directories at some paths, and on the removed directories that had those paths. */
    private static void revokeDirectories(UserStatement.Revoke statement, LocalNamespace namespace, String mount,
            Consumer<String> notices) {
        Users users = namespace.users();
        RevokedDirectories directories = new RevokedDirectories(namespace, mount, statement.users());
        List<Place> places = new ArrayList<>();
        List<String> unmatched = new ArrayList<>();
        for (String text : statement.places().names()) {
            List<Place> found = directories.resolve(text);
            places.addAll(found);
            for (String name : statement.users()) {
                if (Stream.concat(require(users, name).grants().stream(), withheld(users, name).map(BoundGrant::grant))
                        .noneMatch(grant -> found.stream().anyMatch(place -> place.has(grant)))) {
                    unmatched.add(name + " has no grant on directory " + text
                            + ", so nothing was revoked there; GRANTS() lists all grants");
                }
            }
        }
        commit(users, revoke(users, places, statement));
        unmatched.forEach(notices);
        directories.renamedNotices(places).forEach(notices);
        directories.remaining(places).ifPresent(
                grant -> notices.accept(grant.details() + " can still read earlier versions of the removed directory "
                        + grant.directory() + " of mount " + grant.mount()
                        + "; list such grants with SELECT * FROM GRANTS() WHERE detached"));
    }

    private static User require(Users users, String name) {
        User user = users.find(name);
        if (user == null) {
            throw SqlState.NOT_FOUND.failure("there is no user " + name);
        }
        return user;
    }

    record Place(String mount, long directory) {
        boolean isOf(Grant grant) {
            return grant.mount().equals(mount) && grant.directory() == directory;
        }

        /** Also of the directories of a mount. */
        boolean has(Grant grant) {
            return isOf(grant) || directory == Namespace.ROOT_INODE && grant.mount().equals(mount);
        }
    }

    private static List<Place> places(UserStatement.Places places, LocalNamespace namespace, String mount) {
        if (!places.areDirectories()) {
            return places.names().stream().map(name -> new Place(name, Namespace.ROOT_INODE)).toList();
        }
        try (NamespaceView view = namespace.view(0)) {
            return places.names().stream().map(name -> NamespacePath.parse(name, mount))
                    .map(path -> new Place(path.mount(), path.directory(view).inode())).toList();
        }
    }

    /** Text that is a verifier is taken as one, as in PostgreSQL; so a client can keep the password to itself. */
    private static ScramVerifier verifier(String password) {
        if (password == null) {
            return null;
        }
        ScramVerifier given = ScramVerifier.parse(password);
        if (given != null) {
            return given;
        }
        if (password.startsWith("SCRAM-SHA-256$")) {
            throw SqlState.INVALID_PARAMETER
                    .failure(
                            "cannot set the password: it starts with SCRAM-SHA-256$, but is not a valid "
                                    + "SCRAM verifier (password hash) with at most 100,000 iterations");
        }
        if (password.isEmpty()) {
            throw SqlState.INVALID_PARAMETER.failure("the password is empty; specify at least one character");
        }
        return ScramVerifier.salted(password, new SecureRandom()::nextBytes);
    }
}
