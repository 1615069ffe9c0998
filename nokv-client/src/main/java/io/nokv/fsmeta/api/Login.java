package io.nokv.fsmeta.api;

/**
 * The user who makes the calls of a client.
 *
 * @param id the {@linkplain User#id id of the user}, or {@link Principals#NO_ID}
 */
public record Login(long id, boolean isSuperuser) {
    /** The caller of a database without users, or of a server before 0.10.0. */
    public static final Login NONE = new Login(Principals.NO_ID, false);
}
