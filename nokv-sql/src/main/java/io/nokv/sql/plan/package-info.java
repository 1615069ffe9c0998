/**
 * From the text of a statement to operators. {@link io.nokv.sql.plan.SqlPlanner} runs the pipeline on one thread, and generates no code. After parsing and
 * validation ({@code io.nokv.sql.parse}), {@code io.nokv.sql.plan.convert} builds relational algebra, {@code io.nokv.sql.plan.effect} places calls with effects,
 * {@code io.nokv.sql.plan.rewrite} simplifies it, and
 * {@code io.nokv.sql.plan.physical} chooses the operators. The resulting {@link io.nokv.sql.plan.PlannedStatement} is cached, and runs in
 * {@code io.nokv.sql.exec}.
 */
package io.nokv.sql.plan;
