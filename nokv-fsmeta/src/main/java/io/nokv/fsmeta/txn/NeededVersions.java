package io.nokv.fsmeta.txn;

import java.util.List;

/**
 * The versions that the stored rows require to stay readable, such as those of snapshots. Every store {@linkplain History#protect reads them} in each round of
 * garbage collection.
 *
 * @param allFrom this version and all later ones are needed; {@link Long#MAX_VALUE} if there is no such version
 * @param exact single versions, in any order
 */
public record NeededVersions(long allFrom, List<Long> exact) {}
