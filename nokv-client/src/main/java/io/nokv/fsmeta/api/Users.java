package io.nokv.fsmeta.api;

import java.util.List;
import java.util.function.Consumer;

/**
 * The users of a database, which are part of it. Thread-safe. Every change is durable and in force when its call returns. While there is no
 * user, whoever reaches the database may do everything; so the first one is an administrator, and the last administrator who may log in
 * stays until the others are gone. Roles are users with members, which have the rights of the role as well as their own.
 */
public interface Users {
    /** In name order. */
    List<User> all();

    /** Whether there is no user; asked with every request. */
    boolean isEmpty();

    /** Null when there is none. */
    User find(String name);

    /** Returns the {@link User#id} of a user or role, or {@link Principals#NO_ID}. It also finds users whom {@link #find} hides, so that an owner can name a grantee. */
    default long idOf(String name) {
        User user = find(name);
        return user == null ? Principals.NO_ID : user.id();
    }

    /** Whether they can be asked for without a wait, now and for a moment. */
    default boolean areHere() {
        return true;
    }

    /** Reads them again where others change them, so that who was made a moment ago is known; whether something is different. */
    default boolean look() {
        return false;
    }

    /** As {@link #create(String, ScramVerifier, boolean, boolean)} of a user who may log in. */
    default User create(String name, ScramVerifier verifier, boolean administrator) {
        return create(name, verifier, administrator, true);
    }

    /**
     * ALREADY_EXISTS; INVALID_NAME for anything but 1 to 63 of {@code A-Z a-z 0-9 _ . @ -}, the first a letter, a digit or {@code _};
     * NOT_PERMITTED when the first user would be no administrator.
     *
     * @param verifier null for a user without a password, who shows a certificate
     */
    User create(String name, ScramVerifier verifier, boolean administrator, boolean login);

    /** As {@link #alter(String, ScramVerifier, Boolean, Boolean)}. */
    default User alter(String name, ScramVerifier verifier, Boolean administrator) {
        return alter(name, verifier, administrator, null);
    }

    /**
     * Changes what is not null. NOT_FOUND; NOT_PERMITTED for the last administrator, who stays one.
     */
    User alter(String name, ScramVerifier verifier, Boolean administrator, Boolean login);

    /**
     * With his grants, and out of all roles. NOT_FOUND; NOT_PERMITTED for the last administrator while there are others; NOT_EMPTY for a role
     * through whose grants its members may do something.
     */
    void drop(String name);

    /**
     * Lets the user into a mount or a directory, with {@code privilege} and no other; null: no more, and for the whole mount also into none of
     * its directories. NOT_FOUND, MOUNT_NOT_FOUND; NOT_A_DIRECTORY.
     *
     * @param directory {@link Namespace#ROOT_INODE} for the whole mount
     */
    User grant(String name, String mount, long directory, Privilege privilege);

    /**
     * Lets the user read the earlier versions of a removed directory, which exists at {@code version}. An existing grant on it stays as it is.
     *
     * @throws NamespaceException INVALID_ARGUMENT if the directory has not been removed, because the grant would cover its current files
     */
    User grantRemoved(String name, String mount, long directory, long version);

    /**
     * Grants the directory at an escaped absolute path. Each scan moves the grant to the directory that has this path then.
     *
     * @throws NamespaceException UNSUPPORTED before data format 8
     */
    User grantPath(String name, String mount, long directory, Privilege privilege, String path);

    /** Returns the grants that are suspended or bound to a path. */
    default List<BoundGrant> boundGrants() {
        return List.of();
    }

    /** Gives each suspended grant at or below a directory to the directory that has its path now, and returns their number. */
    int resumeGrants(String mount, long directory);

    /**
     * Makes the user a member of the role, or no more. NOT_FOUND for either; INTO_ITSELF when the role is a member of the user, or the same.
     */
    User setMember(String name, String role, boolean member);

    /** From now on modes and ACLs count for the user as for {@code identity}, unless he is an administrator; null ends that. NOT_FOUND. */
    User setIdentity(String name, Identity identity);

    /**
     * Sets the value with which the user's SQL sessions start. The caller validates it. Fails with NOT_FOUND for an unknown user.
     *
     * @param setting null, with a null value, for all settings
     * @param value null to remove the setting
     */
    User setSetting(String name, String setting, String value);

    /**
     * Gives the user an {@link AccessKey}.
     *
     * @throws NamespaceException NOT_FOUND; ALREADY_EXISTS if any user has that id; INVALID_ARGUMENT; TOO_LARGE
     */
    User addAccessKey(String name, String id, String verifier);

    /** Revokes an access key. Fails with NOT_FOUND unless the user has it. */
    User dropAccessKey(String name, String id);

    /**
     * Applies the changes in one transaction, so that a failure applies none. Each change sees those before it, and may run more than once.
     *
     * @param changes each calls changing methods of the instance that it receives, on the calling thread
     */
    void atomically(List<Consumer<Users>> changes);
}
