/**
 * A whole node: {@link io.nokv.raft.node.RaftNode} opens engine, Raft logs, transport, snapshot transfer and the store of regions in the order that they
 * need, and closes them in reverse. A program that uses Raft as a library starts here.
 */
package io.nokv.raft.node;
