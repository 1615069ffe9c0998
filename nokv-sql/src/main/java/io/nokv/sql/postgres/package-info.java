/**
 * PostgreSQL's wire protocol, version 3, on Netty. Start at {@link io.nokv.sql.postgres.PostgresEndpoint}.
 *
 * <p>
 * Netty's event loops only move bytes: {@link io.nokv.sql.postgres.FrameDecoder} cuts them into messages,
 * {@link io.nokv.sql.postgres.ClientHandler} lets a client in and queues what it sends. One flow of the scheduler at a time
 * serves the queue of a connection, in order, with a {@link io.nokv.sql.postgres.PostgresSession}: it may wait, for the
 * database and for a client that reads slowly. Statements that may take long run on flows of long work.
 *
 * <p>
 * This package only translates messages. Each step goes to a {@link io.nokv.sql.session.Session}, which owns the transaction, the settings and the
 * portals.
 *
 * <p>
 * The database that a client names is the mount. Limits on sessions and on memory are
 * those of the Avatica endpoint, so that both protocols share them.
 */
package io.nokv.sql.postgres;
