/**
 * The last phase of planning. {@link io.nokv.sql.plan.physical.Lowering} chooses operators bottom-up: bounds from conditions
 * ({@code io.nokv.sql.plan.condition}), joins by lookups or hashing, and no sort where the input is already in order. The result is a tree of
 * {@link io.nokv.sql.plan.physical.PlanNode}, which EXPLAIN shows, with an operator of {@code io.nokv.sql.exec} in each node.
 */
package io.nokv.sql.plan.physical;
