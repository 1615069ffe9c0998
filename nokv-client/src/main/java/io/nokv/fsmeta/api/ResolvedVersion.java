package io.nokv.fsmeta.api;

import org.jspecify.annotations.Nullable;

/**
 * The result of {@link Namespace#resolveVersion}.
 *
 * @param snapshot null if the name is a number, and no snapshot of that version covers the path
 */
public record ResolvedVersion(long version, @Nullable SnapshotInfo snapshot) {}
