/**
 * The state of a SQL session, for both protocols: its transaction, savepoints, settings, cursors and prepared statements.
 *
 * <p>
 * Start at {@link io.nokv.sql.session.Session}. JDBC calls it one statement at a time. PostgreSQL's protocol uses its parts, because a client can
 * send each step as a message: {@link io.nokv.sql.session.Preparer} prepares a statement, a {@link io.nokv.sql.session.Portal} binds its parameters,
 * and {@link io.nokv.sql.session.Commands} starts it.
 *
 * <p>
 * {@link io.nokv.sql.session.Transaction} is the state machine. Every query and change passes through it to a {@link io.nokv.sql.api.SqlExecutor},
 * which {@code io.nokv.sql.engine} implements.
 */
package io.nokv.sql.session;
