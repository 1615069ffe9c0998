/** The comparison of random expressions with PostgreSQL: values, result types and parameter types, over both protocols. */
package io.nokv.system.expressions;
