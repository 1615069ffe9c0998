package io.nokv.fsmeta.forward;

import io.nokv.fsmeta.api.BoundGrant;
import io.nokv.fsmeta.api.Identity;
import io.nokv.fsmeta.api.Privilege;
import io.nokv.fsmeta.api.ScramVerifier;
import io.nokv.fsmeta.api.User;
import io.nokv.fsmeta.api.Users;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The users of an executor that may not be open yet. Calls wait for it. */
record AwaitedUsers(Supplier<Users> users, BooleanSupplier isOpen) implements Users {
    @Override
    public boolean areHere() {
        return isOpen.getAsBoolean() && users.get().areHere();
    }

    @Override
    public List<User> all() {
        return users.get().all();
    }

    @Override
    public boolean isEmpty() {
        return users.get().isEmpty();
    }

    @Override
    public @Nullable User find(String name) {
        return users.get().find(name);
    }

    @Override
    public boolean look() {
        return users.get().look();
    }

    @Override
    public User create(String name, ScramVerifier verifier, boolean administrator, boolean login) {
        return users.get().create(name, verifier, administrator, login);
    }

    @Override
    public User alter(String name, ScramVerifier verifier, Boolean administrator, Boolean login) {
        return users.get().alter(name, verifier, administrator, login);
    }

    @Override
    public void drop(String name) {
        users.get().drop(name);
    }

    @Override
    public User grantRemoved(String name, String mount, long directory, long version) {
        return users.get().grantRemoved(name, mount, directory, version);
    }

    @Override
    public User grant(String name, String mount, long directory, Privilege privilege) {
        return users.get().grant(name, mount, directory, privilege);
    }

    @Override
    public User setMember(String name, String role, boolean member) {
        return users.get().setMember(name, role, member);
    }

    @Override
    public User setIdentity(String name, Identity identity) {
        return users.get().setIdentity(name, identity);
    }

    @Override
    public User setSetting(String name, String setting, String value) {
        return users.get().setSetting(name, setting, value);
    }

    @Override
    public User addAccessKey(String name, String id, String verifier) {
        return users.get().addAccessKey(name, id, verifier);
    }

    @Override
    public User dropAccessKey(String name, String id) {
        return users.get().dropAccessKey(name, id);
    }

    @Override
    public void atomically(List<Consumer<Users>> changes) {
        users.get().atomically(changes);
    }

    @Override
    public User grantPath(String name, String mount, long directory, Privilege privilege, String path) {
        return users.get().grantPath(name, mount, directory, privilege, path);
    }

    @Override
    public List<BoundGrant> boundGrants() {
        return users.get().boundGrants();
    }

    @Override
    public int resumeGrants(String mount, long directory) {
        return users.get().resumeGrants(mount, directory);
    }
}
