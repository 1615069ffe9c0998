/**
 * The scheduler: a pure function from a {@link io.nokv.control.schedule.ClusterView} to the next {@link io.nokv.control.schedule.Operator} of each
 * region. Start at {@link io.nokv.control.schedule.RegionScheduler}. A move in progress is recognized by its learner, so a new coordinator continues it
 * without any stored plan.
 *
 * <pre>
 * row in family LOCAL of the root
 * 'o'   u8:paused varint:splitAbove varint:count bytes:cancelled*
 *       [varint:replicas varint:splitBytes varint:mergeBytes varint:mergeAfterMillis varint:maxMoves varint:restoreAfterMillis
 *       [u8:splitNeedsIdleCpu]]
 * </pre>
 */
package io.nokv.control.schedule;
