/** Operators that run another query: subqueries in expressions with their cached results, WITH queries that run once, and recursion. */
package io.nokv.sql.exec.subquery;
