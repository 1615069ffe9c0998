package io.nokv.fsmeta.access;

import io.nokv.fsmeta.api.AccessKey;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.BoundGrant;
import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.Identity;
import io.nokv.fsmeta.api.KnownPaths;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.Principals;
import io.nokv.fsmeta.api.PrivateEntries;
import io.nokv.fsmeta.api.Privilege;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.User;
import io.nokv.fsmeta.api.Users;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongPredicate;
import java.util.function.Supplier;

/** The rules: what one user may do. Thread-safe; asks the users anew each time. */
final class Rights {
    private final AccessControl access;
    private final Users users;
    private final String name;
    /** The id of the user. Once it is known, a later user of the same name is somebody else. */
    private volatile long id;
    /** Null unless the user has logged in with a token. */
    private final TokenRoles tokenRoles;
    /** Empty unless the user has logged in with an access key. */
    private final String accessKey;

    /** @param principal in the form of {@link Principals} */
    Rights(AccessControl access, Users users, String principal) {
        this.access = access;
        this.users = users;
        this.name = Principals.name(principal);
        this.id = Principals.id(principal);
        this.accessKey = Principals.accessKey(principal);
        this.tokenRoles = Principals.isOfToken(principal) ? new TokenRoles(Principals.tokenRoles(principal)) : null;
        if (id == Principals.NO_ID) {
            find();
        }
    }

    private User find() {
        User user = name.isEmpty() ? null : users.find(name);
        if (user != null && id == Principals.NO_ID) {
            id = user.id();
        }
        if (user == null || user.id() != id || (!accessKey.isEmpty() && !acceptsKey(user))) {
            return null;
        }
        return tokenRoles == null ? user : tokenRoles.addTo(user, users);
    }

    private boolean acceptsKey(User user) {
        for (AccessKey key : user.accessKeys()) {
            if (key.id().equals(accessKey)) {
                return user.login();
            }
        }
        return false;
    }

    /** Null: everything is allowed to everybody. NOT_AUTHENTICATED when the user is not there any more. */
    User user() {
        User user = find();
        if (user == null && !access.isOpen()) {
            throw new NamespaceException(Reason.NOT_AUTHENTICATED,
                    name.isEmpty()
                            ? "a user name and a password are required"
                            : "there is no user " + name
                                    + (users.find(name) == null
                                            ? ""
                                            : " with these credentials any more; log in again"));
        }
        return user;
    }

    /** Returns the user in the form of {@link Principals}, or the empty text while everybody may do everything. */
    String principal() {
        User user = user();
        if (user == null) {
            return "";
        }
        return tokenRoles == null ? Principals.of(name, id) : Principals.ofToken(user, tokenRoles.names());
    }

    /** Returns a test of whether the user had a grant on a directory at a version. */
    LongPredicate grantedAt(String mount, long directory) {
        // The users are read first, so that the history has each grant that they have.
        Map<String, User> current = new HashMap<>();
        users.all().forEach(user -> current.put(user.name(), user));
        current.put(name, user());
        GrantHistory history = access.grantHistory(mount);
        return version -> history.wasGranted(current, name, mount, directory, version);
    }

    ListableHistory listableHistory(ListableHistory.Key key, Runnable tick) {
        return access.listableHistory(key, tick);
    }

    /** Returns the limits on the bytes at the version of a view without access control, or null if there are none. */
    LabelledContents labelledContents(NamespaceView view, String mount) {
        return access.labelledContents(this, view, mount);
    }

    BlobRights blobs() {
        return access.blobRights(this);
    }

    JournalCommits.Cache largeCommits() {
        return access.largeCommits;
    }

    /** Returns whether the user has logged in with a token. */
    boolean hasToken() {
        return tokenRoles != null;
    }

    /** Returns {@code other} as this login sees it. A user who is no superuser sees the roles of the own token as memberships. */
    User view(User other) {
        return tokenRoles != null && !other.administrator() && is(other.name())
                ? tokenRoles.addTo(other, users)
                : other;
    }

    /** Returns whether nothing is checked: the user is an administrator, or everybody may do everything. */
    boolean isUnrestricted() {
        User user = user();
        return user == null || user.administrator();
    }

    /** Returns whether {@code owner} is the id of this user. */
    boolean owns(long owner) {
        return owner != Principals.NO_ID && owner == id;
    }

    /** Returns whether {@code owner} is the id of another user who has not been dropped. */
    boolean isOtherUser(long owner) {
        return owner != Principals.NO_ID && !owns(owner) && users.all().stream().anyMatch(user -> user.id() == owner);
    }

    /** Returns whether {@code ids} has the id of this user or of one of the user's roles. */
    boolean isAmong(List<Long> ids) {
        User user = user();
        return user == null || ids.contains(id) || user.inherited().keySet().stream().map(users::find)
                .anyMatch(role -> role != null && ids.contains(role.id()));
    }

    NamespaceException notOwner(String what) {
        return new NamespaceException(Reason.NOT_PERMITTED,
                "user " + name + " does not own " + what + "; ask its owner or a superuser");
    }

    /** Whose modes and ACLs count for the user; null when none do. */
    Identity identity() {
        return identity(user());
    }

    static Identity identity(User user) {
        return user == null || user.administrator() || user.identity() == null || user.identity().isRoot()
                ? null
                : user.identity();
    }

    /** Makes calls with the identity of the user, if he has one, whichever the caller has named. */
    <T> T asUser(Supplier<T> calls) {
        Identity who = identity();
        return who == null ? calls.get() : CallContext.of(who).call(calls);
    }

    /** Runs calls whose changes a journal attributes to the user. */
    <T> T asActor(Supplier<T> calls) {
        return principal().isEmpty() ? calls.get() : CallContext.current().withActor(access.actorOf(this)).call(calls);
    }

    /** UNSUPPORTED for a user with an identity: {@code what} does not look at the permissions below its directory. */
    void requireWholeTrees(String what) {
        if (identity() != null) {
            throw new NamespaceException(Reason.UNSUPPORTED, what + " is not supported for user " + name
                    + " or any other user with a uid, because it cannot enforce POSIX permissions; log in as a user"
                    + " without a uid");
        }
    }

    /** Null, unless modes hide parts of the mount from the user. */
    private static Set<Long> whole(User user, String mount, Privilege privilege) {
        if (identity(user) == null) {
            return null;
        }
        Set<Long> directories = new TreeSet<>(user.directories(mount, privilege));
        directories.add(Namespace.ROOT_INODE);
        return directories;
    }

    /** Whether the mount is there for the user. */
    boolean sees(String mount) {
        User user = user();
        return user == null || user.sees(mount);
    }

    /** That somebody asks who may ask at all. */
    void requireUser() {
        user();
    }

    /**
     * MOUNT_NOT_FOUND, in the words for a mount that does not exist.
     *
     * @return the directories that the user may see with what is below; null for the whole mount
     */
    Set<Long> requireRead(String mount) {
        User user = user();
        if (user != null && user.privilege(mount) == null && !user.sees(mount)) {
            // Only the user's own grants are named, so this reveals no other mount.
            for (BoundGrant each : users.boundGrants()) {
                if (each.isSuspended() && each.grantee().equals(name) && each.grant().mount().equals(mount)) {
                    throw new NamespaceException(Reason.MOUNT_NOT_FOUND, each.explainSuspension());
                }
            }
        }
        return visible(user, mount);
    }

    /** Works like {@link #requireRead(String)}, for a result of {@link #user}. */
    Set<Long> visible(User user, String mount) {
        return limited(user, mount, requireRead(user, mount));
    }

    /** Makes a grant on the whole mount one on its root if private directories may hide parts of the mount. */
    private Set<Long> limited(User user, String mount, Set<Long> granted) {
        return granted == null && privateEntries(user, mount) == PrivateEntries.DIRECTORIES
                ? Set.of(Namespace.ROOT_INODE)
                : granted;
    }

    private PrivateEntries privateEntries(User user, String mount) {
        return user == null || user.administrator() ? PrivateEntries.NONE : access.privateEntries(mount);
    }

    /** Returns the kinds of private entries that limit the user. The result holds for the versions that were read before this call. */
    PrivateEntries privateEntries(String mount) {
        return privateEntries(user(), mount);
    }

    /**
     * Returns the filter for the contents of a view without access control, or null if no private file limits the user.
     *
     * @param closed null if the view has the latest version
     */
    PrivateFilter privateFiles(NamespaceView view, String mount, ClosedFiles closed) {
        return privateEntries(mount) == PrivateEntries.NONE ? null : filterOf(view, mount, closed);
    }

    /** Works like {@link #privateFiles}, for the entries of directories. */
    PrivateFilter privateDirectories(NamespaceView view, String mount) {
        return privateEntries(mount) == PrivateEntries.DIRECTORIES ? filterOf(view, mount, null) : null;
    }

    private PrivateFilter filterOf(NamespaceView view, String mount, ClosedFiles closed) {
        return access.precedesPrivateFiles(view, mount)
                ? null
                : new PrivateFilter(view, mount, id, knownPaths(view, mount), closed);
    }

    /** Returns the files that are closed to the user at a requested version, or null for the version 0, which is the latest. */
    ClosedFiles closedFilesAt(long version) {
        return version == 0 ? null : access.closedFiles(version, id);
    }

    /** Returns the files that are closed to the user outside snapshots. */
    ClosedFiles closedFiles() {
        return access.closedFiles(0, id);
    }

    /** Returns the paths that the user can see, for a view without access control. */
    KnownPaths knownPaths(NamespaceView view, String mount) {
        return inode -> {
            Set<Long> granted = requireRead(mount);
            return granted == null
                    ? view.pathOf(mount, inode)
                    : new SubtreeView(view, mount, granted, this).pathOf(inode);
        };
    }

    /** Returns whether an inode with these attributes is private to another login, and the user must not read it. */
    boolean isExcludedFrom(String mount, Attributes inode, ClosedFiles closed) {
        return privateEntries(mount) != PrivateEntries.NONE
                && (inode.excludes(id) || (closed != null && closed.contains(mount, inode)));
    }

    /** Returns whether the grants and the uid let the user change the whole mount. Private entries do not count. */
    boolean hasWholeMount(String mount) {
        User user = user();
        return user == null || (user.privilege(mount) == Privilege.WRITE && identity(user) == null);
    }

    /** Works like {@link #visible}, but ignores private directories. */
    static Set<Long> requireRead(User user, String mount) {
        if (user == null || user.privilege(mount) != null) {
            return whole(user, mount, Privilege.READ);
        }
        if (!user.sees(mount)) {
            throw new NamespaceException(Reason.MOUNT_NOT_FOUND, "there is no mount " + mount);
        }
        return user.directories(mount, Privilege.READ);
    }

    /**
     * MOUNT_NOT_FOUND.
     *
     * @return the directories that the user may change with what is below; null for the whole mount
     */
    Set<Long> changeable(String mount) {
        User user = user();
        if (user == null || user.privilege(mount) == Privilege.WRITE) {
            return limited(user, mount, whole(user, mount, Privilege.WRITE));
        }
        requireRead(mount);
        return user.directories(mount, Privilege.WRITE);
    }

    /** As {@link #changeable}; NOT_PERMITTED when there is nothing. */
    Set<Long> requireWrite(String mount) {
        Set<Long> directories = changeable(mount);
        if (directories != null && directories.isEmpty()) {
            throw readOnly("mount " + mount);
        }
        return directories;
    }

    NamespaceException readOnly(String what) {
        return new NamespaceException(Reason.NOT_PERMITTED,
                "user " + name + " has read-only access to " + what);
    }

    /** NOT_PERMITTED. */
    void requireAdministrator(String what) {
        if (!isUnrestricted()) {
            throw new NamespaceException(Reason.NOT_PERMITTED, "only an administrator may " + what);
        }
    }

    /** Whether {@code other} is the user himself or a role of his, or he administrates. */
    boolean knows(User other) {
        User user = user();
        return user == null || user.administrator() || user.name().equals(other.name())
                || user.inherited().containsKey(other.name());
    }

    /** Whether that is the name of the user. */
    boolean is(String other) {
        User user = user();
        return user != null && user.name().equals(other);
    }
}
