/** Operators with two inputs: hash, lookup and nested joins, INTERSECT and EXCEPT. */
package io.nokv.sql.exec.join;
