/**
 * The second phase of planning: rewrites of relational algebra that keep its meaning. {@link io.nokv.sql.plan.rewrite.SubPlans} removes correlation, and
 * {@link io.nokv.sql.plan.rewrite.Optimiser} turns subqueries into joins and applies heuristic rules. The next phase is {@code io.nokv.sql.plan.physical}.
 */
package io.nokv.sql.plan.rewrite;
