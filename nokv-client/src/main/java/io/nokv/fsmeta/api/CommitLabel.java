package io.nokv.fsmeta.api;

/**
 * The label of a {@linkplain Namespace#createFixedSnapshot fixed snapshot} that a transaction creates of its own commit.
 *
 * @param author recorded only if the call has no authenticated user
 */
public record CommitLabel(String name, String message, String author) {}
