package io.nokv.sql.typing;

/** A property of a function that restricts where a statement may call it. It is declared with {@link FunctionTable#declaring}. */
public enum Effect {
    /** Two calls with equal arguments can differ, so the planner neither merges nor repeats them. */
    VOLATILE,
    /** It reads the namespace or the catalogs with the user's privileges, so a default or a check cannot call it. */
    PRIVILEGED_READ,
    /** It changes the database or a session, so a view, a default or a check cannot call it. */
    CHANGE,
    /**
     * Its change concerns a sequence, an advisory lock or a setting. Programs rely on the rows for which PostgreSQL makes such a call, as when they lock
     * keys that a later join does not find. Every other change is made only for the rows that pass all conditions.
     */
    POSTGRES_PLACEMENT,
    /** It sets a sequence, which the session stores when the query has ended. */
    SEQUENCE_ASSIGNMENT
}
