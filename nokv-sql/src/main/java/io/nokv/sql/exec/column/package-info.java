/** Directory entries in column batches. Conditions, aggregates and top-N sorts read the columns directly, so that only the rows of the result are built. */
package io.nokv.sql.exec.column;
