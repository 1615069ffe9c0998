/**
 * Calls between the nodes of a cluster. {@link io.nokv.control.rpc.NodeCalls} is the port, which gRPC and the simulator implement;
 * {@link io.nokv.control.rpc.Rpc} adds types and failures.
 */
package io.nokv.control.rpc;
