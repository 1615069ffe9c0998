/**
 * GROUP BY and the aggregate functions. {@link io.nokv.sql.exec.aggregate.Aggregate} streams over sorted input, and otherwise keeps a hash table within
 * the memory budget.
 */
package io.nokv.sql.exec.aggregate;
