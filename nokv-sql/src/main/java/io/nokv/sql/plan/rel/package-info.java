/**
 * The nodes and expressions that NoKV adds to Calcite's relational algebra: subqueries as calls, lateral joins, row locks, volatile expressions and WITH
 * queries that run once. Every phase of the planner uses them.
 */
package io.nokv.sql.plan.rel;
