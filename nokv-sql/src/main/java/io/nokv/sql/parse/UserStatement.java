package io.nokv.sql.parse;

import io.nokv.fsmeta.api.Identity;
import io.nokv.fsmeta.api.Privilege;
import java.util.List;

/** A statement about users and what they may do, in PostgreSQL's words.  */
public sealed interface UserStatement extends ParsedStatement {
    /** @param password as written, or null; @param login of a user unless it says otherwise, of a role when it says so */
    record Create(String user, String password, boolean superuser, boolean login) implements UserStatement {}

    /** What is null stays. */
    record Alter(String user, String password, Boolean superuser, Boolean login) implements UserStatement {}

    /** A statement with UID or NOUID. @param identity null for NOUID */
    record WithIdentity(UserStatement rest, String user, Identity identity) implements UserStatement {}

    /**
     * ALTER USER with SET or RESET.
     *
     * @param assignment null for RESET ALL
     */
    record Configure(String user, SessionCommand.Assignment assignment) implements UserStatement {}

    record AddAccessKey(String user, String id, String verifier) implements UserStatement {}

    record DropAccessKey(String user, String id) implements UserStatement {}

    record Drop(List<String> users, boolean ifExists) implements UserStatement {}

    /**
     * What is granted on: mounts by name, or directories by path.
     *
     * @param names paths are /a/b in the mount of the session, or mount:/a/b
     */
    record Places(boolean areDirectories, List<String> names) {}

    /** A grant on the removed directories that had these paths at {@code version}, which is a label or a number. */
    record GrantRemoved(List<String> paths, String version, List<String> users) implements UserStatement {}

    record Grant(Privilege privilege, Places places, List<String> users) implements UserStatement {}

    /** A grant on directories that scans keep at their paths. */
    record GrantPaths(Grant grant) implements UserStatement {}

    /** @param rest what the users may do afterwards, unless they may do less already; null for nothing */
    record Revoke(Privilege rest, Places places, List<String> users) implements UserStatement {}

    /** @param member whether the users become members of the roles, or are none any more */
    record Membership(List<String> roles, List<String> users, boolean member) implements UserStatement {}

    /** Takes everything that was granted to the users themselves. */
    record DropOwned(List<String> users) implements UserStatement {}
}
