package io.nokv.fsmeta.access;

import io.nokv.fsmeta.api.BoundGrant;
import io.nokv.fsmeta.api.Identity;
import io.nokv.fsmeta.api.Privilege;
import io.nokv.fsmeta.api.ScramVerifier;
import io.nokv.fsmeta.api.User;
import io.nokv.fsmeta.api.Users;
import java.util.List;
import java.util.function.Consumer;

/** The users as one of them sees them: administrators see and change all, others see themselves and their roles and change their passwords. */
record GuardedUsers(Users users, Rights rights) implements Users {
    private Users administer() {
        rights.requireAdministrator("change users");
        return users;
    }

    @Override
    public List<User> all() {
        rights.requireUser();
        return users.all().stream().filter(rights::knows).map(rights::view).toList();
    }

    @Override
    public boolean isEmpty() {
        return users.isEmpty();
    }

    @Override
    public boolean look() {
        return users.look();
    }

    @Override
    public User find(String name) {
        rights.requireUser();
        User user = users.find(name);
        return user != null && rights.knows(user) ? rights.view(user) : null;
    }

    @Override
    public long idOf(String name) {
        rights.requireUser();
        return users.idOf(name);
    }

    @Override
    public User create(String name, ScramVerifier verifier, boolean administrator, boolean login) {
        return rights.asActor(() -> administer().create(name, verifier, administrator, login));
    }

    @Override
    public User alter(String name, ScramVerifier verifier, Boolean administrator, Boolean login) {
        // A password would outlive the token.
        boolean own = administrator == null && login == null && rights.is(name) && !rights.hasToken();
        return rights.asActor(() -> (own ? users : administer()).alter(name, verifier, administrator, login));
    }

    @Override
    public void drop(String name) {
        rights.asActor(() -> {
            administer().drop(name);
            return name;
        });
    }

    @Override
    public User grantRemoved(String name, String mount, long directory, long version) {
        return rights.asActor(() -> administer().grantRemoved(name, mount, directory, version));
    }

    @Override
    public User grant(String name, String mount, long directory, Privilege privilege) {
        return rights.asActor(() -> administer().grant(name, mount, directory, privilege));
    }

    @Override
    public User setMember(String name, String role, boolean member) {
        return rights.asActor(() -> administer().setMember(name, role, member));
    }

    @Override
    public User setIdentity(String name, Identity identity) {
        return rights.asActor(() -> administer().setIdentity(name, identity));
    }

    @Override
    public User setSetting(String name, String setting, String value) {
        return rights.asActor(() -> (rights.is(name) ? users : administer()).setSetting(name, setting, value));
    }

    @Override
    public User addAccessKey(String name, String id, String verifier) {
        return rights.asActor(() -> administer().addAccessKey(name, id, verifier));
    }

    @Override
    public User dropAccessKey(String name, String id) {
        return rights.asActor(() -> (rights.is(name) ? users : administer()).dropAccessKey(name, id));
    }

    @Override
    public void atomically(List<Consumer<Users>> changes) {
        rights.asActor(() -> {
            administer().atomically(changes);
            return changes;
        });
    }

    @Override
    public User grantPath(String name, String mount, long directory, Privilege privilege, String path) {
        return rights.asActor(() -> administer().grantPath(name, mount, directory, privilege, path));
    }

    @Override
    public List<BoundGrant> boundGrants() {
        return rights.isUnrestricted()
                ? users.boundGrants()
                : users.boundGrants().stream().filter(grant -> rights.is(grant.grantee())).toList();
    }

    @Override
    public int resumeGrants(String mount, long directory) {
        return rights.asActor(() -> administer().resumeGrants(mount, directory));
    }
}
