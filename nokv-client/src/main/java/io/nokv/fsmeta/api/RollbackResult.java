package io.nokv.fsmeta.api;

/**
 * The result of {@link Namespace#rollback}.
 *
 * @param commitVersion the first version that has the changes
 * @param changes the number of entries that were created, changed, renamed or removed. A renamed or removed directory counts once
 */
public record RollbackResult(long commitVersion, long changes) {}
