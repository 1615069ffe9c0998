/**
 * The planning of functions with effects, before any rule runs. Such a function runs only for the rows that pass every condition that does not read its
 * result. {@link io.nokv.sql.plan.effect.EffectPlanner} arranges a query so that this holds, or rejects it.
 */
package io.nokv.sql.plan.effect;
