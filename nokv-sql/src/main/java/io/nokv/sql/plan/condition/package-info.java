/**
 * The analysis of the conditions on one table. {@link io.nokv.sql.plan.condition.TableConditions} extracts them once, mainly as ranges per column
 * ({@link io.nokv.sql.plan.condition.Restriction}). From these, {@link io.nokv.sql.plan.condition.KeyAccessBuilder},
 * {@link io.nokv.sql.plan.condition.WalkAccess} and {@link io.nokv.sql.plan.condition.IndexTermsBuilder} take the bounds of a key, a walk and an index.
 * {@code io.nokv.sql.plan.physical} turns the bounds into operators.
 */
package io.nokv.sql.plan.condition;
