/**
 * The coordinator: the duties of the root's leader, for one Raft term. Start at {@link io.nokv.control.coordinator.Coordinator}. It collects
 * heartbeats, stores members and routes in the root, runs the scheduler, and hands the operators to the regions' leaders.
 *
 * <pre>
 * rows in family LOCAL of the root, beside those of the packages members, schedule and root
 * 'p' key   empty   a boundary that an operator has set; no automatic merge removes it
 * </pre>
 */
package io.nokv.control.coordinator;
