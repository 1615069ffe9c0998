/**
 * The life cycle of a server process, whatever stores its data.
 *
 * <p>{@link io.nokv.server.supervisor.ServerSupervisor} owns the ports for clients and operators, the readiness, the draining and the shutdown. A
 * {@link io.nokv.server.supervisor.Deployment} only opens the database: see {@code io.nokv.server.standalone} and {@code io.nokv.server.cluster}.
 *
 * <p>A request arrives at one of the ports of {@link io.nokv.server.supervisor.ClientServers}. A gRPC call, such as a create, continues in
 * {@code io.nokv.fsmeta.grpc}. A SQL statement continues in {@code io.nokv.sql.postgres} or {@code io.nokv.sql.avatica}.
 */
package io.nokv.server.supervisor;
