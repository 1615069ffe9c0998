/**
 * The first phase of planning: from a validated syntax tree to relational algebra. {@link io.nokv.sql.plan.convert.TimedConverter} extends Calcite's
 * converter where its result differs from PostgreSQL's. The next phase is {@code io.nokv.sql.plan.rewrite}.
 */
package io.nokv.sql.plan.convert;
