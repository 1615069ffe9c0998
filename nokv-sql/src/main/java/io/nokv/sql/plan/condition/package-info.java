/** The analysis of the conditions on one table, which yields the bounds that a scan, a walk or an index can use. */
package io.nokv.sql.plan.condition;
