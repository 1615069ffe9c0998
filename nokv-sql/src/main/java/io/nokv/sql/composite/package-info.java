/** The SQL functions, operators and aggregates of arrays and JSON. */
package io.nokv.sql.composite;
