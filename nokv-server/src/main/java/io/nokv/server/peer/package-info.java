/**
 * One of several active servers on a PostgreSQL store. Start at {@link io.nokv.server.peer.ActiveNamespace}. Reads and commits go to the database.
 * The servers call each other only for what the leader has in memory, session timers and lock waiters, and to report a change of users.
 */
package io.nokv.server.peer;
