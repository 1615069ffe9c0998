package io.nokv.fsmeta.api;

import java.util.List;

/**
 * The text form of an authenticated user: {@code name#id}. A connection keeps this text, so it cannot become a later user of the same name.
 * The empty text is the anonymous user. A bare name has no id and means the user who has that name now.
 * After a login with a token, the text is {@code name#id#role,role}, with the roles that the token confers; there may be none.
 * After a login with an access key, it is {@code name#id/key}. That form is never sent to another node.
 */
public final class Principals {
    /** The id of no user. It is also the owner of rows that were written without authentication or by an earlier release. */
    public static final long NO_ID = 0;

    /** Cannot occur in a user name. */
    private static final char SEPARATOR = '#';
    private static final char KEY_SEPARATOR = '/';

    private Principals() {}

    public static String of(User user) {
        return of(user.name(), user.id());
    }

    public static String of(String name, long id) {
        return id == NO_ID ? name : name + SEPARATOR + id;
    }

    /** Returns the principal of a login with a token. The roles need not exist, but their names must be valid. */
    public static String ofToken(User user, List<String> roles) {
        return of(user) + SEPARATOR + String.join(",", roles);
    }

    /** Returns the principal of a login with an access key. It is valid only while the user has that key and may log in. */
    public static String ofAccessKey(User user, String key) {
        return user.name() + SEPARATOR + user.id() + KEY_SEPARATOR + key;
    }

    /** Returns the id of the access key with which the user has logged in, or the empty text. */
    public static String accessKey(String principal) {
        int separator = keySeparator(principal);
        return separator < 0 ? "" : principal.substring(separator + 1);
    }

    private static int keySeparator(String principal) {
        int id = principal.indexOf(SEPARATOR);
        return id < 0 || isOfToken(principal) ? -1 : principal.indexOf(KEY_SEPARATOR, id);
    }

    /** Returns whether the user has logged in with a token. */
    public static boolean isOfToken(String principal) {
        return rolesSeparator(principal) >= 0;
    }

    /** Returns the names of the roles that the user's token confers. */
    public static List<String> tokenRoles(String principal) {
        int start = rolesSeparator(principal) + 1;
        return start == 0 || start == principal.length()
                ? List.of()
                : List.of(principal.substring(start).split(",", -1));
    }

    private static int rolesSeparator(String principal) {
        return principal.indexOf(SEPARATOR, principal.indexOf(SEPARATOR) + 1);
    }

    public static String name(String principal) {
        int separator = principal.indexOf(SEPARATOR);
        return separator < 0 ? principal : principal.substring(0, separator);
    }

    /** Returns the user id, or {@link #NO_ID} for a bare name. Fails with NOT_AUTHENTICATED if the id is malformed. */
    public static long id(String principal) {
        int separator = principal.indexOf(SEPARATOR);
        int end = Math.max(rolesSeparator(principal), keySeparator(principal));
        try {
            return separator < 0
                    ? NO_ID
                    : Long.parseLong(principal, separator + 1, end < 0 ? principal.length() : end, 10);
        } catch (NumberFormatException e) {
            throw new NamespaceException(Reason.NOT_AUTHENTICATED,
                    "authentication failed: the caller is identified as \"" + principal
                            + "\", but the user id in that text is not a number",
                    e);
        }
    }
}
