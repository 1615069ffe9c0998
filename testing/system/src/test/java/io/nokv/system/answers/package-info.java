/**
 * Random statements, answered by NoKV and by PostgreSQL over the same rows. Start with {@code AgainstPostgresTest};
 * {@code Queries} and {@code Expressions} are the grammar.
 */
package io.nokv.system.answers;
