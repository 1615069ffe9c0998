/**
 * The deployments without Raft: a single server on its data directory, and servers on a PostgreSQL store.
 *
 * <p>{@link io.nokv.server.standalone.StandaloneDatabase} opens either for {@code io.nokv.server.supervisor}.
 * {@link io.nokv.server.standalone.PostgresDeployment} adds the standby and the reopening that a PostgreSQL store needs.
 * {@link io.nokv.server.standalone.StandaloneServer} is the API for programs that run a server themselves.
 */
package io.nokv.server.standalone;
