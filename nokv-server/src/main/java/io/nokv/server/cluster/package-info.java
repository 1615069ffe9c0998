/**
 * One database on several machines. Start at {@link io.nokv.server.cluster.ClusterNode}.
 *
 * <p>This package wires {@link io.nokv.kv.cluster.KvNode}, the coordinator and the namespace to gRPC and to the data directory.
 */
package io.nokv.server.cluster;
