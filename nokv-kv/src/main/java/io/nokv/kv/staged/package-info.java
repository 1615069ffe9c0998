/**
 * Commits that are too large for one batch. The transaction stages its writes in segments, which lock their keys and are invisible. One ordinary
 * commit of a {@link io.nokv.kv.layout.DecisionKey} then decides all of them. Readers see committed segments at once, and the store resolves them into
 * versions in the background. A single server and the leader of a region run the same code, each with its own {@link io.nokv.kv.staged.SegmentHost}.
 *
 * <p>Invariants: a segment is in the index from before its validation until its resolution is durable; the commit timestamp is requested after all
 * segments are stored; a writer resolves a segment before it writes one of its keys; the safe point stays below every segment's start.
 */
package io.nokv.kv.staged;
