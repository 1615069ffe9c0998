package io.nokv.kv.staged;

import io.nokv.control.time.Timestamp;
import io.nokv.kv.percolator.Mutation;
import java.util.List;

/**
 * Mutations that a large transaction stages in one store or region.
 *
 * @param startTs identifies the transaction
 * @param readTs the version that the transaction read
 * @param mutations in key order
 */
public record StageRequest(Timestamp startTs, Timestamp readTs, int pass, List<Mutation> mutations) {}
