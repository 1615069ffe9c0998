package io.nokv.fsmeta.api;

/**
 * The text form of an authenticated user: {@code name#id}. A connection keeps this text, so it cannot become a later user of the same name.
 * The empty text is the anonymous user. A bare name has no id and means the user who has that name now.
 */
public final class Principals {
    /** The id of no user. It is also the owner of rows that were written without authentication or by an earlier release. */
    public static final long NO_ID = 0;

    /** Cannot occur in a user name. */
    private static final char SEPARATOR = '#';

    private Principals() {}

    public static String of(User user) {
        return of(user.name(), user.id());
    }

    public static String of(String name, long id) {
        return id == NO_ID ? name : name + SEPARATOR + id;
    }

    public static String name(String principal) {
        int separator = principal.indexOf(SEPARATOR);
        return separator < 0 ? principal : principal.substring(0, separator);
    }

    /** Returns the user id, or {@link #NO_ID} for a bare name. Fails with NOT_AUTHENTICATED if the id is malformed. */
    public static long id(String principal) {
        int separator = principal.indexOf(SEPARATOR);
        try {
            return separator < 0 ? NO_ID : Long.parseLong(principal, separator + 1, principal.length(), 10);
        } catch (NumberFormatException e) {
            throw new NamespaceException(Reason.NOT_AUTHENTICATED,
                    "authentication failed: the caller is identified as \"" + principal
                            + "\", but the user id in that text is not a number",
                    e);
        }
    }
}
