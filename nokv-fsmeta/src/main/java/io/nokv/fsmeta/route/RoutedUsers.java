package io.nokv.fsmeta.route;

import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.Identity;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Privilege;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.ScramVerifier;
import io.nokv.fsmeta.api.User;
import io.nokv.fsmeta.api.Users;
import java.util.List;

/** The users, wherever they are at the moment of a call. */
record RoutedUsers(Routes routes) implements Users {
    private Users users() {
        return routes.home().users();
    }

    @Override
    public boolean areHere() {
        return routes.hasUsers() && users().areHere();
    }

    @Override
    public List<User> all() {
        return users().all();
    }

    @Override
    public boolean isEmpty() {
        return users().isEmpty();
    }

    @Override
    public User find(String name) {
        return users().find(name);
    }

    @Override
    public boolean look() {
        return users().look();
    }

    @Override
    public User create(String name, ScramVerifier verifier, boolean administrator, boolean login) {
        return users().create(name, verifier, administrator, login);
    }

    @Override
    public User alter(String name, ScramVerifier verifier, Boolean administrator, Boolean login) {
        return users().alter(name, verifier, administrator, login);
    }

    @Override
    public void drop(String name) {
        users().drop(name);
    }

    @Override
    public User grant(String name, String mount, long directory, Privilege privilege) {
        if (privilege != null && routes.of(mount).getAttr(mount, directory, 0).type() != FileType.DIRECTORY) {
            throw new NamespaceException(Reason.NOT_A_DIRECTORY,
                    "inode " + directory + " of mount " + mount + " is not a directory");
        }
        return users().grant(name, mount, directory, privilege);
    }

    @Override
    public User setMember(String name, String role, boolean member) {
        return users().setMember(name, role, member);
    }

    @Override
    public User setIdentity(String name, Identity identity) {
        if (identity != null && all().stream().allMatch(user -> user.identity() == null)) {
            routes.requireNewFormats();
        }
        return users().setIdentity(name, identity);
    }
}
