/** The built-in functions, operators and aggregates for numbers, text and times. */
package io.nokv.sql.function;
