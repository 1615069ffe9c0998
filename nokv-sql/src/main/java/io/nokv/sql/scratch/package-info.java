/** Rows in temporary files: the storage of temporary tables, and of sorts that do not fit into memory. */
package io.nokv.sql.scratch;
