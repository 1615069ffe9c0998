/**
 * The messages between a store and the coordinator. A store sends a {@link io.nokv.control.heartbeat.Heartbeat} with what has changed since its last
 * one. The {@link io.nokv.control.heartbeat.HeartbeatReply} carries the root events that it lacks, and the operators for the regions that it leads.
 */
package io.nokv.control.heartbeat;
