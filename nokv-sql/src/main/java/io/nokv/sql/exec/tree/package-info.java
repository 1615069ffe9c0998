/** Operators whose rows have paths: the table {@code files}, and the table functions that list, walk, compare or watch a tree. */
package io.nokv.sql.exec.tree;
