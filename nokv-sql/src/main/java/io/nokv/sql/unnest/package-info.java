/**
 * Set-returning functions, in FROM and in select lists. Each column of such a function is a scalar call that evaluates to a
 * <em>set</em>: an {@link Iterable} that the planner types as an array. {@link io.nokv.sql.unnest.Unnest} turns sets into rows.
 */
package io.nokv.sql.unnest;
