/**
 * The statements that the parser in {@code io.nokv.sql.parse.syntax} returns, and the steps from a parsed tree to a validated one:
 * {@link io.nokv.sql.parse.ChangeRewriter} turns a change into a query, {@link io.nokv.sql.parse.TreeRewriter} prepares a query for
 * Calcite, and {@link io.nokv.sql.parse.SqlGrammar} creates the validator. Stateless and thread-safe.
 */
package io.nokv.sql.parse;
