/** Sorts, groupings, joins and windows whose rows do not fit into memory. All of them are built on one external sort. */
package io.nokv.sql.spill;
